package audit_test

import (
	"slices"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestRequestIsASafeDuplicateOnlyIfTheSubnetIsServed(t *testing.T) {
	t.Parallel()
	for other, safe := range map[simulator.EndpointState]bool{
		simulator.EndpointStateActive: true, simulator.EndpointStateRejected: false, simulator.EndpointStateDiscovered: false,
	} {
		t.Run(string(other), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := fixture.ForTest(t, &endpointtest.Options{EndpointState: simulator.EndpointStateDiscovered})
				_, err := c.AddEndpoint("other", other)
				fixture.Check(t, err)
				scope := endpoint.AuditScope{SubscriptionIDs: []string{c.Spec.SubnetID.SubscriptionID}, ClusterIDs: []string{c.Spec.NodeGroup.Cluster}}
				audit, err := c.Client.Audit(t.Context(), scope, nil)
				fixture.Check(t, err)
				i := slices.IndexFunc(audit.Findings, func(f endpoint.Finding) bool {
					return f.Kind == endpoint.FindingKindDuplicate && f.EndpointID == c.Spec.ID().String()
				})
				if i < 0 || (len(audit.Findings[i].SafeToDelete) > 0) != safe {
					t.Errorf("got %+v, want a duplicate request with safe=%t", audit.Findings, safe)
				}
			})
		})
	}
}
