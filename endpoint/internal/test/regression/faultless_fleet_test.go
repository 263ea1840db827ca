package regression

import (
	"net/http"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// The fleet's list of all connections covers only the default project, so it omits the registration to delete.
func TestRemovalFindsARegistrationThatTheFleetsListOmits(t *testing.T) {
	t.Parallel()
	for name, obstacle := range map[string]func(testbed) *fault{
		"the cluster's project is unknown": func(w testbed) *fault { return w.on(toTiDB).omit("tidb.cloud/project") },
		"the project's list has more pages": func(w testbed) *fault {
			ofProject := func(r *http.Request) bool { return r.URL.Query().Has("projectId") }
			return w.on(listsRegistrations, ofProject).replace(fixture.Respond(http.StatusOK, `{"privateEndpointConnections":[],"nextPageToken":"2"}`))
		},
	} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			other := w.inAnotherProject()
			w.connect(other)
			w.deleteInAzure(other.ID())
			fleet := fleetOf(t, w.Spec, other)
			fleet.Remove(other.ID())
			finish(t, w.process(obstacle(w)), fleet)
			wantMembers(t, fleet, "tidb: ready")
			w.wantClouds("tidb: Approved ACTIVE")
		})
	}
}

// The dead endpoint is deleted while the other removal still waits for Azure.
func TestLeavingTheLoopStopsConcurrentRemovals(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.connect(withAnotherName(w.Spec))
		w.unregister()
		w.leaveRegistration()
		audit, err := w.Client.Audit(t.Context(), endpoint.AuditScope{ClusterIDs: []string{w.Spec.NodeGroup.Cluster}, SubscriptionIDs: []string{w.Spec.SubnetID.SubscriptionID}}, nil)
		check(t, err)
		wantFindings(t, audit, "renamed: Dead, safe in azure; tidb: NoPrivateEndpoint, safe in tidbcloud")
		client := w.process(w.on(readsEndpoint(w.Spec)).respond(delayed(time.Hour, azureNotFound)))
		for result := range client.DeleteFindings(t.Context(), audit.Findings, nil) {
			check(t, result.Err)
			break
		}
		time.Sleep(24 * time.Hour)
		w.wantClouds("tidb: ACTIVE")
	})
}
