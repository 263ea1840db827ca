package integration

import (
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// TestAuditSeesOtherProjects checks that an endpoint of a cluster in another project is not reported as
// unregistered.
func TestAuditSeesOtherProjects(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		clouds := cloudsWith(t, simulator.TiDBCloudBehavior{DefaultProjectOnly: true})
		scope := endpoint.AuditScope{SubscriptionIDs: []string{clouds.Spec.SubnetID.SubscriptionID}, ClusterIDs: []string{clouds.Spec.NodeGroup.Cluster}}
		other := clouds.Simulator.AddCluster(simulator.Cluster{ProjectID: clouds.Simulator.AddProject("other")})
		clouds.Spec.NodeGroup = endpoint.NodeGroupID{Cluster: other.ClusterID}
		connect(t, clouds)
		audit, err := clouds.Client.Audit(t.Context(), scope, nil)
		check(t, err)
		if audit.Endpoints != 1 || len(audit.Findings) > 0 {
			t.Errorf("got %d endpoints and findings %v, want one endpoint and no findings", audit.Endpoints, audit.Findings)
		}
	})
}
