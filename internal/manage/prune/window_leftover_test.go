package prune

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/clouds/effects"
)

// A registration without an ID is a leftover too, so it limits further deletions.
func TestLeftoverNeedsNoRegistrationID(t *testing.T) {
	t.Parallel()
	for status, want := range map[endpoint.Status]bool{endpoint.StatusActive: true, endpoint.StatusDiscovered: false, endpoint.StatusNotRegistered: false} {
		member := endpoint.FleetMember{Endpoint: endpoint.EndpointSnapshot{Connection: endpoint.Connection{Status: status}}}
		if got := leavesRegistration(member, effects.Endpoint{PrivateEndpoint: effects.Deleted}); got != want {
			t.Errorf("%s: got %t, want %t", status, got, want)
		}
	}
}
