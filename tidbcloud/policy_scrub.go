package tidbcloud

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"
)

// sentSecret is a secret in a request's body.
type sentSecret string

// spellings returns the forms in which a response can quote the secret, longest first. Only some
// JSON encoders escape the characters &, < and >.
func (s sentSecret) spellings() [][]byte {
	inJSON := func(escapeHTML bool) []byte {
		var quoted bytes.Buffer
		encoder := json.NewEncoder(&quoted)
		encoder.SetEscapeHTML(escapeHTML)
		_ = encoder.Encode(string(s)) // any string can be encoded
		return bytes.TrimSuffix(quoted.Bytes()[1:], []byte("\"\n"))
	}
	return [][]byte{inJSON(true), inJSON(false), []byte(s)}
}

// scrubPolicy removes the secret in a request from the reply, because a refusal may quote
// it.
type scrubPolicy struct{}

// Do implements policy.Policy.
func (scrubPolicy) Do(req *policy.Request) (*http.Response, error) {
	resp, err := req.Next()
	var secret sentSecret
	if err != nil || !req.OperationValue(&secret) || secret == "" {
		return resp, err
	}
	payload, err := runtime.Payload(resp)
	if err != nil {
		return resp, err
	}
	for _, text := range secret.spellings() {
		payload = bytes.ReplaceAll(payload, text, []byte("REDACTED"))
	}
	resp.Body = io.NopCloser(bytes.NewReader(payload))
	return resp, nil
}
