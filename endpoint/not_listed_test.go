package endpoint_test

import (
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestRemedyForAnEndpointThatIsNotAcceptedWithoutAzure(t *testing.T) {
	t.Parallel()
	const accept = "accept the endpoint with Endpoint.Accept"
	for state, want := range map[simulator.EndpointState]string{
		simulator.EndpointStateDiscovered: "; " + accept,

		"": "; check the resource ID, then " + accept + ". If it was rejected or its registration was deleted, its owner must re-create it first",
	} {
		asApprover(t, state, func(a approver) {
			ep := a.open(a.ClientWithoutAzure)
			_, build := ep.ConnectionString(endpoint.FormatGoDriver, nil)
			for _, err := range []error{build, ep.WaitUntilActive(a.within(time.Hour), nil)} {
				if endpoint.CodeOf(err) != endpoint.CodeNotReady || !strings.HasSuffix(err.Error(), want) {
					a.t.Errorf("%q: got %v, want NotReady with the remedy %q", state, err, want)
				}
			}
		})
	}
}
