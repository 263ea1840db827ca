package audit

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

func TestDuplicateKeepsItsAdviceUnlessItIsSurplus(t *testing.T) {
	t.Parallel()
	service := model.ServiceSnapshot{NodeGroup: model.NodeGroupID{Cluster: "1", ID: "2"}, ResourceID: servicePrefix + "one"}
	state := func(azure privatelink.ConnectionStatus, tidb model.Status, registeredAddress string) model.EndpointSnapshot {
		return model.EndpointSnapshot{
			ProvisioningState: privatelink.ProvisioningStateSucceeded, ServiceID: service.ResourceID, ConnectionStatus: azure,
			SubnetID: privatelink.SubnetID{Name: "default"}, PrivateIPAddress: "10.0.0.4",
			Connection: model.Connection{Status: tidb, PrivateIPAddress: registeredAddress},
		}
	}
	states := map[string]struct {
		endpoint             model.EndpointSnapshot
		serves, safeToDelete bool
	}{
		"Active":                 {endpoint: state(privatelink.ConnectionStatusApproved, model.StatusActive, "10.0.0.4"), serves: true},
		"Pending":                {endpoint: state(privatelink.ConnectionStatusPending, model.StatusPending, "10.0.0.4"), serves: true},
		"Discovered":             {endpoint: state(privatelink.ConnectionStatusPending, model.StatusDiscovered, ""), safeToDelete: true},
		"Rejected":               {endpoint: state(privatelink.ConnectionStatusRejected, "", ""), safeToDelete: true},
		"Rejected while Pending": {endpoint: state(privatelink.ConnectionStatusRejected, model.StatusPending, "10.0.0.4"), safeToDelete: true},
		"WrongAddress":           {endpoint: state(privatelink.ConnectionStatusApproved, model.StatusActive, "10.0.0.9")},
		"Pending, wrong address": {endpoint: state(privatelink.ConnectionStatusPending, model.StatusPending, "10.0.0.9")},
		"Deleting":               {endpoint: state(privatelink.ConnectionStatusApproved, model.StatusDeleting, "10.0.0.4")},
	}
	for name, subject := range states {
		if name == "Active" {
			continue
		}
		for otherName, other := range states {
			a, b := audited{id: "/a", service: service, endpoint: subject.endpoint}, audited{id: "/b", service: service, endpoint: other.endpoint}
			want := a.judge().Advice
			switch {
			case subject.safeToDelete && other.serves:
				want = "delete it[ with {Client.Disconnect}]: it carries no traffic"
			case want == "": // an operation in progress has no finding
				want = lookAgain
			}
			found := duplicates([]audited{a, b}, map[string]Finding{a.id: a.judge(), b.id: b.judge()})
			if len(found) == 0 || found[0].EndpointID != a.id || found[0].Advice != want {
				t.Errorf("%s beside %s: got %+v, want the advice %q", name, otherName, found, want)
			}
		}
	}
}
