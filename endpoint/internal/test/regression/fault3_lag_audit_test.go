package regression

import (
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// deleteFindings deletes what an audit has marked as safe, without an error.
func (w testbed) deleteFindings(client *endpoint.Client, audit *endpoint.Audit) {
	w.t.Helper()
	for result := range client.DeleteFindings(w.t.Context(), audit.Findings, nil) {
		check(w.t, result.Err)
	}
}

// The new endpoint is a finding too, because Azure does not show it yet. It has the old host name's IP address.
func TestCleanupSparesAHostNameOfAnAcceptedEndpointThatAzureHides(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		old, theirs := w.leaveRegistration()
		theirs.SubnetID = w.subnet(simulator.VirtualNetwork{SubscriptionID: w.Simulator.AddSubscription(simulator.AzureRoleOwner)})
		theirs.EndpointID.SubscriptionID = theirs.SubnetID.SubscriptionID
		scope := w.auditScope()
		scope.SubscriptionIDs = append(scope.SubscriptionIDs, theirs.SubnetID.SubscriptionID)
		hidden := until(time.Now().Add(110 * time.Second))
		client := w.process(
			w.on(hidden, listsEndpoints).respond(noEndpoints),
			w.on(hidden, readsEndpoint(theirs)).respond(azureNotFound),
		)
		w.connectByHand(theirs)

		audit, err := client.Audit(t.Context(), scope, nil)
		check(t, err)
		wantFindings(t, audit, "renamed: NoPrivateEndpoint; tidb: NoPrivateEndpoint")
		w.deleteFindings(client, audit)
		w.wantActive(old.ID)
	})
}

// Only Azure's list lags, so only the read by ID shows that the endpoint has the old host name's IP address.
func TestAuditSparesAHostNameOfAnEndpointRecreatedBetweenItsReads(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		dead, err := w.AddEndpoint("dead", simulator.EndpointStateDiscovered)
		check(t, err)
		w.reject(dead)
		old, _ := w.leaveRegistration()
		stale := w.remember(func(client *endpoint.Client) { w.audit(client, w.Spec.NodeGroup.Cluster) })
		client := w.process(stale.serve(listsEndpoints).enableFor(90 * time.Second))
		time.AfterFunc(time.Second, func() {
			w.deleteInAzure(dead.EndpointID)
			dead.PrivateIPAddress = old.PrivateIPAddress
			w.createInAzure(dead, w.ServiceID)
		})

		audit := w.audit(client, w.Spec.NodeGroup.Cluster)
		wantFindings(t, audit, "dead: NotRegistered; tidb: NoPrivateEndpoint")
		w.deleteFindings(client, audit)
		w.wantActive(old.ID)
	})
}
