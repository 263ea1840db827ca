package wire

import (
	"io"
	"net/http"
	"strings"
)

// Refusal returns a refusal in the form of the cloud that was asked.
func Refusal(r *http.Request, status int, header ...string) *http.Response {
	text := `{"error":{"code":"Chaos","message":"by chaos"}}`
	if status == http.StatusNotFound {
		text = `{"error":{"code":"ResourceNotFound","message":"by chaos"}}`
	}
	if strings.Contains(r.URL.Host, "tidbapi.com") {
		text = `{"code":13,"message":"by chaos","details":[]}`
	}
	resp := &http.Response{Status: http.StatusText(status), StatusCode: status, Request: r, Header: http.Header{"Content-Type": {"application/json"}}}
	for i := 0; i+1 < len(header); i += 2 {
		resp.Header.Set(header[i], header[i+1])
	}
	resp.Body, resp.ContentLength = io.NopCloser(strings.NewReader(text)), int64(len(text))
	return resp
}
