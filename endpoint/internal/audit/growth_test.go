package audit_test

import (
	"fmt"
	"runtime"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// auditAllocations audits n endpoints that have the same IP address in n virtual networks. Every second
// endpoint is Disconnected.
func auditAllocations(t *testing.T, n int) (allocations uint64) {
	synctest.Test(t, func(t *testing.T) {
		clouds, err := endpointtest.New(&endpointtest.Options{Simulator: simulator.Options{JournalLimit: -1}})
		fixture.Check(t, err)
		sim := clouds.Simulator
		for i := range n {
			e := simulator.Endpoint{Name: fmt.Sprint("e", i), SubnetID: sim.AddVirtualNetwork(simulator.VirtualNetwork{Name: fmt.Sprint("v", i)})}
			if i%2 == 0 {
				e.State = simulator.EndpointStateDisconnected
			}
			_, err := sim.AddEndpoint(e)
			fixture.Check(t, err)
		}
		scope := endpoint.AuditScope{SubscriptionIDs: []string{sim.Account().SubscriptionID}, ClusterIDs: []string{clouds.Spec.NodeGroup.Cluster}}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		audit, err := clouds.Client.Audit(t.Context(), scope, nil)
		runtime.ReadMemStats(&after)
		fixture.Check(t, err)
		allocations = after.Mallocs - before.Mallocs

		if len(audit.Findings) != n/2 {
			t.Fatalf("got %d findings, want %d", len(audit.Findings), n/2)
		}
		want := fmt.Sprintf("points to the IP address of the private endpoint e1 in the virtual network v1 (and of %d more) and may still work", n/2-1)
		for _, f := range audit.Findings {
			if f.HostNameUse != want {
				t.Fatalf("the host name of %s %s, want: %s", f.EndpointID, f.HostNameUse, want)
			}
		}
	})
	return allocations
}

// The test is not parallel, because it counts the allocations of the whole process.
func TestAuditOfOverlappingNetworksIsLinear(t *testing.T) {
	if few, many := auditAllocations(t, 20), auditAllocations(t, 200); many > 12*few {
		t.Errorf("20 endpoints take %d allocations, and 200 take %d; want at most 12 times as many", few, many)
	}
}
