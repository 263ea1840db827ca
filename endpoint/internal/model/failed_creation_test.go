package model

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// Only an endpoint that TiDB Cloud has never had is Failed because of Azure's last operation.
func TestStateAfterFailedOperation(t *testing.T) {
	const pending, approved = privatelink.ConnectionStatusPending, privatelink.ConnectionStatusApproved
	for _, test := range []struct {
		inAzure privatelink.ConnectionStatus
		status  Status
		want    State
	}{
		{pending, "", StateFailed},
		{pending, StatusDiscovered, "Discovered"},
		{approved, "", StateUnregistered}, // so that Get reads the list again
		{approved, StatusActive, StateActive},
	} {
		for _, failed := range []privatelink.ProvisioningState{privatelink.ProvisioningStateFailed, privatelink.ProvisioningStateCanceled} {
			e := EndpointSnapshot{ProvisioningState: failed, ConnectionStatus: test.inAzure, Connection: Connection{Status: test.status}}
			if got := e.DetachedState(); got != test.want {
				t.Errorf("%s, %s, %q: got %s, want %s", failed, test.inAzure, test.status, got, test.want)
			}
		}
	}
}
