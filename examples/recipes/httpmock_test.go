package recipes

import (
	"errors"
	"net/http"
	"testing"
	"testing/synctest"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/jarcoal/httpmock"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
)

func TestStubbedRegistration(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		mock := httpmock.NewMockTransport()
		clouds := endpointtest.ForTest(t, &endpointtest.Options{
			ClientOptions: azcore.ClientOptions{Transport: &http.Client{Transport: mock}},
		})
		mock.RegisterNoResponder(clouds.Simulator.RoundTrip)
		mock.RegisterResponder("POST", "=~/privateEndpointConnections",
			httpmock.NewJsonResponderOrPanic(403, map[string]any{"code": 403, "message": "permission denied"}))

		_, err := clouds.Client.Connect(t.Context(), clouds.Spec, nil)
		if !errors.Is(err, endpoint.ErrPermission) {
			t.Errorf("got %v, want ErrPermission", err)
		}
		if mock.GetCallCountInfo()["POST =~/privateEndpointConnections"] == 0 {
			t.Error("the stub was not called")
		}
	})
}
