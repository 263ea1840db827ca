package audit

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

func TestChangeSinceTheAudit(t *testing.T) {
	t.Parallel()
	const recreated = "the private endpoint has been re-created"
	service := model.ServiceSnapshot{NodeGroup: model.NodeGroupID{Cluster: "1", ID: "2"}, ResourceID: servicePrefix + "one"}
	rejected := model.EndpointSnapshot{
		ProvisioningState: privatelink.ProvisioningStateSucceeded, SubnetID: privatelink.SubnetID{Name: "a"}, NetworkInterfaceID: "nic",
		ServiceID: service.ResourceID, ConnectionStatus: privatelink.ConnectionStatusRejected, Connection: model.Connection{ID: "7", Status: model.StatusActive},
	}
	finding := audited{service: service, endpoint: rejected}.judge()
	type snapshot = model.EndpointSnapshot
	for name, test := range map[string]struct {
		change func(*snapshot)
		want   string
	}{
		"unchanged":            {func(*snapshot) {}, ""},
		"disconnected":         {func(e *snapshot) { e.ConnectionStatus = privatelink.ConnectionStatusDisconnected }, ""},
		"deleted in Azure":     {func(e *snapshot) { *e = snapshot{Connection: e.Connection} }, ""},
		"unregistered":         {func(e *snapshot) { e.Connection = model.Connection{} }, ""},
		"another interface":    {func(e *snapshot) { e.NetworkInterfaceID = "other" }, recreated},
		"another subnet":       {func(e *snapshot) { e.SubnetID.Name = "b" }, recreated},
		"another service":      {func(e *snapshot) { e.ServiceID = servicePrefix + "two" }, recreated},
		"approved":             {func(e *snapshot) { e.ConnectionStatus = privatelink.ConnectionStatusApproved }, "its connection is now Approved"},
		"another registration": {func(e *snapshot) { e.Connection.ID = "8" }, "TiDB Cloud now shows registration 8 as Active"},
		"another status":       {func(e *snapshot) { e.Connection.Status = model.StatusPending }, "TiDB Cloud now shows registration 7 as Pending"},
	} {
		now := rejected
		test.change(&now)
		if got := finding.Change(service, now); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

// The audit saw another service's endpoint under the name. A later target that cannot be parsed may be this service.
func TestReusedNameNeedsProofAtTheLastCheck(t *testing.T) {
	t.Parallel()
	service := model.ServiceSnapshot{NodeGroup: model.NodeGroupID{Cluster: "1", ID: "2"}, ResourceID: servicePrefix + "one"}
	registration := model.Connection{ID: "7", Status: model.StatusActive}
	finding := audited{service: service, endpoint: model.EndpointSnapshot{Connection: registration}, reusedFor: servicePrefix + "two"}.judge()
	finding.State = model.StateOtherService
	for target, want := range map[string]string{servicePrefix + "two": "", "one": "the private endpoint has been re-created"} {
		now := model.EndpointSnapshot{
			ProvisioningState: privatelink.ProvisioningStateSucceeded, ServiceID: target,
			ConnectionStatus: privatelink.ConnectionStatusApproved, Connection: registration,
		}
		if got := finding.Change(service, now); got != want {
			t.Errorf("target %s: got %q, want %q", target, got, want)
		}
	}
}
