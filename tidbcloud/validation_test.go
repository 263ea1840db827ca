package tidbcloud_test

import (
	"errors"
	"net/http"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

func TestWhichResponsesAreTheResultOfAValidation(t *testing.T) {
	t.Parallel()
	const internal = `"details":[{"@type":"type.tidbapi.com/tidb.rpc.ErrorInfo","reason":"INTERNAL"}]}`
	for _, test := range []struct {
		status int
		body   string
		want   bool
	}{
		{400, `{"code":400,"message":"m"}`, true},
		{409, `{"code":409,"message":"m"}`, true},
		{404, `{"code":404,"message":"m","details":[]}`, true},
		{404, `{"code":49900004}`, true},
		{500, `{"code":500,"message":"m",` + internal, true},
		{500, `{"code":500,"message":"code=49900004"}`, true},
		{500, `{"code":13,"message":"m"}`, true},
		{500, `{"code":500,"message":"code=49900003",` + internal, false},
		{500, `{"code":500,"details":[{"reason":"RESOURCE_EXHAUSTED"}]}`, false},
		{500, `{"code":14,"message":"m"}`, false},
		{500, `{"code":500,"message":"m","details":[]}`, false},
		{503, `{"code":503,"message":"m",` + internal, false},
		{404, `{"message":"no route"}`, false},
		{404, `<html>Not Found</html>`, false},
		{400, `<html>Blocked</html>`, false},
		{403, `{"code":403,"message":"m"}`, false},
	} {
		options := &tidbcloud.ClientOptions{}
		options.Retry.MaxRetries = -1
		options.Transport = transportFunc(func(req *http.Request) (*http.Response, error) {
			return reply{Status: test.status, Body: test.body}.response(req), nil
		})
		client, err := tidbcloud.NewClient(newCredential(t), options)
		if err != nil {
			t.Fatal(err)
		}
		parameters := tidbcloud.CreatePrivateEndpointConnectionParameters{EndpointID: "e", PrivateIPAddress: " 10.0.0.4\n"}
		err = client.ValidatePrivateEndpointConnection(t.Context(), "1", "2", parameters, nil)
		if got := errors.Is(err, failure.ErrValidationResult); got != test.want {
			t.Errorf("%d %s: got %t, want %t: %v", test.status, test.body, got, test.want, err)
		}
	}
}
