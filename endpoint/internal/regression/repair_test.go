package regression

import (
	"errors"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// endpointWithAFailedUpdate creates the testbed's endpoint with a dynamic address. A tag update then fails,
// which leaves it in provisioning state Failed.
func (w testbed) endpointWithAFailedUpdate() privatelink.PrivateEndpoint {
	w.t.Helper()
	created := w.createInAzure(w.Spec, w.ServiceID)
	check(w.t, w.Simulator.FailNextOperation(w.Spec.EndpointID.String(), "no"))
	poller, err := w.Azure.BeginUpdatePrivateEndpointTags(w.t.Context(), w.Spec.EndpointID, map[string]string{"team": "billing"}, nil)
	check(w.t, err)
	if _, err := poller.PollUntilDone(w.t.Context(), nil); !errors.Is(err, endpoint.ErrFailed) {
		w.t.Fatalf("got %v, want a failed update", err)
	}
	time.Sleep(time.Hour)
	return created
}

// A neighbor has just accepted an endpoint that has a dynamic address and whose last update failed. Connect
// is called with the same name and another address, and cannot read the network interface. The spec does not
// describe the endpoint, so Connect must report ErrMismatch and neither repair nor replace it.
func TestRepairSparesANeighborWhoseAddressCannotBeRead(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		denied       bool
		misses       bool
		replacements int
	}{
		"the interface can be read":                           {replacements: 1},
		"the role may not read interfaces":                    {denied: true},
		"the role may not read interfaces, with replacements": {denied: true, replacements: 1},
		"one read misses the interface":                       {misses: true},
		"one read misses the interface, with replacements":    {misses: true, replacements: 1},
	} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			theirs := w.endpointWithAFailedUpdate()
			registration := w.register(w.Spec, theirs.PrivateIPAddress)
			client, mine := w.process(), w.Spec
			mine.PrivateIPAddress, mine.MaxReplacements = "10.0.0.50", c.replacements
			if c.denied {
				client = w.withoutInterfaces()
			}
			if c.misses {
				check(t, w.Simulator.InjectFault(simulator.Fault{
					Method: http.MethodGet, Path: theirs.NetworkInterfaceID, Kind: simulator.FaultKindRefuse, Status: http.StatusNotFound, Code: "ResourceNotFound",
				}))
			}
			if _, err := client.Connect(t.Context(), mine, nil); !errors.Is(err, endpoint.ErrMismatch) {
				t.Errorf("got %v, want ErrMismatch", err)
			}
			time.Sleep(time.Hour)
			now, err := w.Azure.GetPrivateEndpoint(t.Context(), w.Spec.EndpointID, nil)
			switch check(t, err); {
			case now.NetworkInterfaceID != theirs.NetworkInterfaceID, w.stateOf(registration) != "ACTIVE":
				t.Errorf("Connect has replaced the neighbor's endpoint, with %d deletions", w.deletions())
			case now.PrivateIPAddress != theirs.PrivateIPAddress:
				t.Errorf("Connect has moved the neighbor's endpoint from its registered address %s to %s", theirs.PrivateIPAddress, now.PrivateIPAddress)
			}
		})
	}
}

// A neighbor's endpoint has a dynamic address, is not accepted yet, and its last update failed. Connect is
// called with the same name and another address, and one read misses the network interface. Connect must
// report ErrMismatch and leave the address as it is.
func TestRepairKeepsTheAddressOfAnUnregisteredNeighborAfterOneMissedRead(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		theirs, mine := w.endpointWithAFailedUpdate(), w.Spec
		mine.PrivateIPAddress = "10.0.0.50"
		check(t, w.Simulator.InjectFault(simulator.Fault{
			Method: http.MethodGet, Path: theirs.NetworkInterfaceID, Kind: simulator.FaultKindRefuse, Status: http.StatusNotFound, Code: "ResourceNotFound",
		}))
		if _, err := w.process().Connect(t.Context(), mine, nil); !errors.Is(err, endpoint.ErrMismatch) {
			t.Errorf("got %v, want ErrMismatch", err)
		}
		now, err := w.Azure.GetPrivateEndpoint(t.Context(), w.Spec.EndpointID, nil)
		if check(t, err); now.PrivateIPAddress != theirs.PrivateIPAddress {
			t.Errorf("Connect has moved the neighbor's endpoint from %s to %s", theirs.PrivateIPAddress, now.PrivateIPAddress)
		}
	})
}
