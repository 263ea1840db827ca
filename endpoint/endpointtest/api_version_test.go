package endpointtest_test

import (
	"strings"
	"testing"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestAPIVersionSelectsTheVersionOfMicrosoftNetwork(t *testing.T) {
	t.Parallel()
	clouds := endpointtest.ForTest(t, &endpointtest.Options{
		ClientOptions: azcore.ClientOptions{APIVersion: "2024-05-01"}, EndpointState: simulator.EndpointStateActive,
	})
	if got, err := clouds.Client.Get(t.Context(), clouds.Spec, nil); err != nil || got.State != endpoint.StateActive {
		t.Fatalf("got the state %q and %v, want Active", got.State, err)
	}
	if journal := clouds.Simulator.Journal().String(); !strings.Contains(journal, "api-version=2024-05-01") {
		t.Errorf("no request has the version:\n%s", journal)
	}
}
