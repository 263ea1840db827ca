package regression

import (
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// clientWithLostCreations returns a client whose creations take effect, but get a gateway timeout.
// The read that directly follows does not show the new endpoint yet.
func (w testbed) clientWithLostCreations() *endpoint.Client {
	return w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
		response, err := w.Simulator.Do(r)
		if err != nil || r.Method != http.MethodPut {
			return response, err
		}
		check(w.t, response.Body.Close())
		w.missOnce(w.Spec)
		return answer(r, http.StatusGatewayTimeout, `{"error":{"code":"GatewayTimeout","message":"timeout"}}`)
	})
}

// stateAfterOneCall calls Reconcile once and returns its state. Only a mismatch is an expected error.
func (w testbed) stateAfterOneCall(client *endpoint.Client, spec endpoint.Spec, state string) string {
	w.t.Helper()
	result, err := client.Reconcile(w.t.Context(), spec, &endpoint.ReconcileOptions{State: state})
	if !errors.Is(err, endpoint.ErrMismatch) {
		check(w.t, err)
	}
	return result.State
}

// finalizerMessage runs the finalizer to its end and returns its warning.
func (w testbed) finalizerMessage(spec endpoint.Spec, state string) string {
	w.t.Helper()
	state, _ = w.callUntil((*endpoint.Client).ReconcileDisconnect, spec, state, endpoint.ActionNone)
	result, err := w.process().ReconcileDisconnect(w.t.Context(), spec, &endpoint.ReconcileOptions{State: state})
	check(w.t, err)
	return result.Message
}

// The subnet is edited just after the creation, and Reconcile reads its endpoint until it reports the
// mismatch. The operator deletes that endpoint and renames the spec, and a neighbor takes the old name.
// The finalizer spares the neighbor's endpoint, because it has another network interface.
func TestFinalizerSparesTheSuccessorOfAnEndpointReadUnderAnEditedSpec(t *testing.T) {
	t.Parallel()
	for name, lost := range map[string]bool{"answered": false, "lost": true} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			client, edited := w.process(), w.Spec
			if lost {
				client = w.clientWithLostCreations()
			}
			state := w.stateAfterOneCall(client, w.Spec, "")
			edited.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "other"})
			time.Sleep(time.Minute)
			state = w.callUntilError((*endpoint.Client).Reconcile, edited, state)

			w.deleteInAzure(w.Spec.EndpointID)
			edited.EndpointID.Name = "renamed"
			_, state = w.callUntil((*endpoint.Client).Reconcile, edited, state, endpoint.ActionNone)
			time.Sleep(time.Hour)
			theirs := w.connect(w.Spec)
			if message := w.finalizerMessage(edited, state); !w.works(theirs) {
				t.Errorf("the finalizer deleted a neighbor's working endpoint; its message is %q", message)
			}
		})
	}
}

// The response to the creation is lost and the subnet is edited. The first read lags, later reads show
// the endpoint, and an hour later one read misses it. The finalizer still deletes it after a rename.
func TestTwoSeparateMissedReadsKeepTheRecordOfALostCreation(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		state, edited := w.stateAfterOneCall(w.clientWithLostCreations(), w.Spec, ""), w.Spec
		edited.SubnetID.Name = "misspelled"
		for range 2 {
			w.missOnce(w.Spec)
			state = w.stateAfterOneCall(w.process(), edited, state)
			state = w.callUntilError((*endpoint.Client).Reconcile, edited, state)
			time.Sleep(time.Hour)
		}
		renamed := w.Spec
		renamed.EndpointID.Name = "renamed"
		message := w.finalizerMessage(renamed, state)
		if len(w.Simulator.Snapshot().PrivateEndpoints) != 0 && message == "" {
			t.Error("the finalizer reports success without a warning, and the object's endpoint remains")
		}
	})
}

// The subnet is edited after a lost response to the creation. Reads show the member's endpoint, and then one read misses
// it. Remove still deletes the endpoint.
func TestOneMissedReadKeepsTheClaimOfAnEndpointReadUnderAnEditedSpec(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet, edited := fleetOf(t, w.Spec), w.Spec
		stepOnce(t, w.clientWithLostCreations(), fleet)
		if len(w.Simulator.Snapshot().PrivateEndpoints) != 1 {
			t.Fatal("the step did not create the endpoint")
		}
		time.Sleep(5 * time.Minute)
		edited.SubnetID.Name = "misspelled"
		check(t, fleet.Set(edited))
		time.Sleep(time.Until(stepOnce(t, w.Client, fleet)))
		if fleet.Members()[0].Endpoint.NetworkInterfaceID == "" {
			t.Fatal("the member has not read its endpoint")
		}
		w.missOnce(w.Spec)
		finish(t, w.Client, fleet)
		fleet.Remove(w.Spec.ID())
		if finish(t, w.Client, fleet); len(w.Simulator.Snapshot().PrivateEndpoints) != 0 {
			t.Errorf("the member's own endpoint remains: %v", fleet.Members()[0].Err)
		}
	})
}

// The client disconnects an endpoint with a custom interface name and creates it again. The operation is too
// new to be read, and one stale read shows the deleted endpoint. The creation then fails. CreateEndpoint
// must not return the deleted endpoint as the result.
func TestUnreadableCreationDoesNotReviveADeletedEndpointWithACustomInterface(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Record: true})
		w.Spec.CustomNetworkInterfaceName = "orders-nic"
		w.connect(w.Spec)
		replica, stale := w.rememberReady(), false
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			stale = stale || r.Method == http.MethodPut
			if body, ok := replica.bodies[r.URL.String()]; ok && stale && r.Method == http.MethodGet && time.Now().Before(replica.until) {
				stale = !strings.Contains(r.URL.Path, "/networkInterfaces/")
				return answer(r, http.StatusOK, body)
			}
			return w.Simulator.Do(r)
		})
		service, err := client.Service(t.Context(), w.Spec.NodeGroup, nil)
		check(t, err)
		replica.lagFor(110 * time.Second)
		check(t, client.Disconnect(t.Context(), w.Spec, nil))
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Operations: 30 * time.Second, Steady: true}))
		check(t, w.Simulator.FailNextOperation(w.Spec.EndpointID.String(), "no luck"))
		ep, err := service.CreateEndpoint(t.Context(), w.Spec, nil)
		wantNilOr(t, err, endpoint.ErrFailed, endpoint.ErrTemporary)
		time.Sleep(time.Hour)
		if state := w.Simulator.Snapshot().PrivateEndpoints[0].ProvisioningState; err == nil && state != "Succeeded" {
			seen := ep.Snapshot()
			t.Errorf("CreateEndpoint returns the deleted endpoint as %s and %s, and the new one is %s", seen.ProvisioningState, seen.ConnectionStatus, state)
		}
	})
}
