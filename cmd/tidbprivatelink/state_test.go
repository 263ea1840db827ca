package main

import (
	"strings"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// TestStateOf: an endpoint is Active only if both clouds say so.
func TestStateOf(t *testing.T) {
	t.Parallel()
	for want, e := range map[string]endpoint.EndpointSnapshot{
		"Active":          {ProvisioningState: "Succeeded", ConnectionStatus: privatelink.ConnectionStatusApproved, Connection: endpoint.Connection{Status: endpoint.StatusActive}},
		"Rejected":        {ProvisioningState: "Succeeded", ConnectionStatus: privatelink.ConnectionStatusRejected, Connection: endpoint.Connection{Status: endpoint.StatusActive}},
		"Disconnected":    {ProvisioningState: "Succeeded", ConnectionStatus: privatelink.ConnectionStatusDisconnected},
		"Pending":         {ProvisioningState: "Succeeded", ConnectionStatus: privatelink.ConnectionStatusPending, Connection: endpoint.Connection{Status: endpoint.StatusActive}},
		"Discovered":      {ProvisioningState: "Succeeded", ConnectionStatus: privatelink.ConnectionStatusPending, Connection: endpoint.Connection{Status: endpoint.StatusDiscovered}},
		stateGone:         {Connection: endpoint.Connection{Status: endpoint.StatusActive}},
		stateAbsent:       {},
		stateUnregistered: {ProvisioningState: "Succeeded", ConnectionStatus: privatelink.ConnectionStatusPending},
	} {
		e.ServiceID = "service"
		if got := stateAt(endpoint.ServiceSnapshot{ResourceID: e.ServiceID}, e); got != want {
			t.Errorf("%+v is %s, want %s", e, got, want)
		}
	}
}

// newSession returns a populated simulator and a session that uses it.
func newSession(t *testing.T) (*simulator.Simulator, *session) {
	t.Helper()
	m, _, _ := machineFor(nil, "")
	a := &app{machine: m, quiet: true}
	sim := simulator.New(a.worldOptions(false))
	err := a.populate(t.Context(), sim)
	if err != nil {
		t.Fatal(err)
	}
	s, err := a.connectTo(worldParts(sim, a.clock, nil))
	if err != nil {
		t.Fatal(err)
	}
	return sim, s
}

// TestNameAlone checks that an endpoint that TiDB Cloud lists is found without a subscription or
// resource group.
func TestNameAlone(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		_, s := newSession(t)
		s.defaults = defaults{cluster: s.defaults.cluster}
		ep, _, err := names{}.existing(t.Context(), s, strings.ToUpper(connectedName))
		if err != nil || ep.Snapshot().ID.Name != connectedName {
			t.Errorf("%v, %v", ep, err)
		}
		if _, _, err := (names{}).existing(t.Context(), s, "nowhere"); err == nil || !strings.Contains(err.Error(), "no endpoint named") || !strings.Contains(err.Error(), "--subscription") {
			t.Errorf("%v, want that it is not listed and what else names it", err)
		}
	})
}

// TestStatusOfARejectedEndpoint checks that the table shows Rejected although TiDB Cloud reports
// ACTIVE.
func TestStatusOfARejectedEndpoint(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sim, s := newSession(t)
		for _, e := range sim.Snapshot().PrivateEndpoints {
			if strings.HasSuffix(e.ID, "/"+connectedName) {
				if err := sim.RejectConnection(e.ID, "no"); err != nil {
					t.Fatal(err)
				}
			}
		}
		d, err := names{}.list(t.Context(), s, false)
		if err != nil {
			t.Fatal(err)
		}
		var table strings.Builder
		d.table(&table)
		if listed := d.data.(listView).Endpoints[0]; listed.State != "Rejected" || listed.Status != "ACTIVE" || strings.Contains(table.String(), "Active") {
			t.Errorf("%+v\n%s", listed, table.String())
		}
	})
}
