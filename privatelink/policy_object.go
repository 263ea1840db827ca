package privatelink

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"

	"github.com/tidb-azure/tidbprivatelink/internal/pipeline"
)

// wantObject returns a context with [pipeline.Call].WantsObject.
func wantObject(ctx context.Context) context.Context {
	return pipeline.With(ctx, pipeline.Call{WantsObject: true})
}

// responsePolicy implements the fields WantsObject and Response of [pipeline.Call].
type responsePolicy struct{}

// Do implements policy.Policy.
func (responsePolicy) Do(req *policy.Request) (*http.Response, error) {
	resp, err := req.Next()
	call := pipeline.CallOf(req.Raw().Context())
	if call.Response != nil {
		*call.Response = resp
	}
	if err != nil || !call.WantsObject || resp.StatusCode != http.StatusOK {
		return resp, err
	}
	payload, err := runtime.Payload(resp)
	if err != nil {
		return resp, err
	}
	if payload = bytes.TrimLeft(payload, " \t\r\n\ufeff"); !bytes.HasPrefix(payload, []byte("{")) || !json.Valid(payload) {
		found := "the response is not a JSON object"
		if page, ok := pipeline.Page(resp); ok {
			found = strings.TrimSuffix("200"+notFromAzure+": "+page, ": ")
		}
		return resp, &senselessReplyError{found: found}
	}
	return resp, nil
}
