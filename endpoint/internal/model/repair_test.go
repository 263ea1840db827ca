package model

import (
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// repairSnapshots returns an endpoint of the service "own" in each combination of states.
func repairSnapshots() (all []EndpointSnapshot) {
	for _, status := range append(Statuses(), "") {
		for _, provisioning := range []privatelink.ProvisioningState{"Succeeded", "Updating", "Failed", "Deleting"} {
			for _, connection := range []privatelink.ConnectionStatus{"Pending", "Approved", "Rejected", "Disconnected"} {
				for _, address := range []string{"", "10.0.0.4", "10.0.0.5"} {
					all = append(all, EndpointSnapshot{
						ServiceID: "own", ProvisioningState: provisioning, ConnectionStatus: connection, PrivateIPAddress: address,
						Connection: Connection{ID: "1", Status: status, PrivateIPAddress: "10.0.0.4", Host: "host"},
					})
				}
			}
		}
	}
	return all
}

func TestRepairInEveryState(t *testing.T) {
	t.Parallel()
	own := ServiceSnapshot{ResourceID: "own"}
	for _, e := range repairSnapshots() {
		has := func(service ServiceSnapshot, e EndpointSnapshot, text string) bool {
			return strings.Contains(Repair(service, e, Pairing{}).String(), text)
		}
		deletes := has(own, e, "MaxReplacements") || has(own, e, "Unregister") || has(own, e, "Reject")
		denied := EndpointSnapshot{Connection: e.Connection, ReadError: failure.CodePermissionDenied}
		for rule, broken := range map[string]bool{
			"only a working endpoint has no repair":      (Repair(own, e, Pairing{}) == "") != e.Connectable(),
			"a deletion mentions the host name":          deletes && !has(own, e, "host name"),
			"Unregister follows a second check":          has(own, e, "Unregister") && !has(own, e, "check again"),
			"a live endpoint of another service is kept": e.Alive() && has(ServiceSnapshot{ResourceID: "other"}, e, "delete"),
			"an API key is enough without Azure":         has(own, e.WithoutAzure(), "Client.") || has(own, e.WithoutAzure(), "Spec."),
			"nobody waits for an Active registration":    e.Connection.Status == StatusActive && has(own, denied, "wait"),
		} {
			if broken {
				t.Errorf("%+v breaks the rule that %s", e, rule)
			}
		}
	}
}

func TestPausedClusterHidesNoDefect(t *testing.T) {
	t.Parallel()
	running, paused := ServiceSnapshot{ResourceID: "own"}, ServiceSnapshot{ResourceID: "own", ClusterState: "PAUSED"}
	for _, e := range repairSnapshots() {
		want := failure.Advice("resume the cluster in the TiDB Cloud console, then try again")
		if Judge(Spec{}, running, e, Pairing{}).Defect != DefectNone {
			want = Repair(running, e, Pairing{})
		}
		if got := Repair(paused, e, Pairing{}); got != want {
			t.Errorf("%+v has the repair %q, want %q", e, got, want)
		}
	}
}

func TestFleetsAndControllersAreAdvisedNoClientCall(t *testing.T) {
	t.Parallel()
	for _, service := range []ServiceSnapshot{{ResourceID: "own"}, {ResourceID: "own", ClusterState: "DELETING"}} {
		for _, e := range repairSnapshots() {
			broken := Judge(Spec{}, service, e, Pairing{}).Defect != DefectNone || e.unapproved()
			if !broken || e.ProvisioningState == privatelink.ProvisioningStateDeleting {
				continue // they take the next step themselves
			}
			for _, caller := range []Caller{CallerFleet, CallerController} {
				if got := RepairFor(caller, service, e, Pairing{}).String(); strings.Contains(got, "Client.") || strings.Contains(got, "Endpoint.") {
					t.Errorf("%+v has the repair %q for caller %d", e, got, caller)
				}
			}
		}
	}
}
