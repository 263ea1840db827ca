package endpoint_test

import (
	"net/http"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestFailedDeletionKeepsItsCodeInJSON(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		clouds := fixture.ForTest(t, &endpointtest.Options{EndpointState: simulator.EndpointStateGone})
		scope := endpoint.AuditScope{SubscriptionIDs: []string{clouds.Spec.SubnetID.SubscriptionID}, ClusterIDs: []string{clouds.Spec.NodeGroup.Cluster}}
		audit, err := clouds.Client.Audit(t.Context(), scope, nil)
		fixture.Check(t, err)
		fixture.Check(t, clouds.Simulator.InjectFault(simulator.Fault{Method: http.MethodDelete, Status: http.StatusForbidden, Times: -1}))

		results := slices.Collect(clouds.Client.DeleteFindings(t.Context(), audit.Findings, nil))
		wantEmbeddable(t, struct {
			endpoint.DeleteFindingsResult
			Team string
		}{results[0], "sales"}, endpoint.CodePermissionDenied)
	})
}
