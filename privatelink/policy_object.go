package privatelink

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
)

// wantObject returns a context with [pipeline.Call].WantsObject.
func wantObject(ctx context.Context) context.Context {
	return pipeline.With(ctx, pipeline.Call{WantsObject: true})
}

// responsePolicy implements the fields WantsObject and Response of [pipeline.Call].
type responsePolicy struct{}

// Do implements policy.Policy. It repeats a read once after a blank response, which would otherwise fail a
// check of a working endpoint.
func (responsePolicy) Do(req *policy.Request) (*http.Response, error) {
	resp, err := checkedResponse(req)
	if errors.Is(err, errBlank) {
		return checkedResponse(req)
	}
	return resp, err
}

var errBlank = &senselessReplyError{found: "the response does not describe a resource", err: failure.ErrNotShown}

func checkedResponse(req *policy.Request) (*http.Response, error) {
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
	if isBlank(payload) {
		return resp, errBlank
	}
	return resp, nil
}

// isBlank reports whether a JSON object is neither a resource nor a page of resources. Even an empty
// list has the field "value" (recorded).
func isBlank(object []byte) bool {
	if bytes.Contains(object, []byte(`"provisioningState"`)) { // spares the usual response a second decoding
		return false
	}
	var fields struct{ ID, Properties, Value, NextLink json.RawMessage }
	_ = json.Unmarshal(object, &fields) // the object is valid
	return len(fields.ID)+len(fields.Properties)+len(fields.Value)+len(fields.NextLink) == 0
}
