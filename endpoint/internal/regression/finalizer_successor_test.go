package regression

import (
	"fmt"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// The former endpoint had a custom interface name and a recorded registration. A neighbor has reused the
// name and registered its endpoint, which TiDB Cloud's reads do not show yet.
func TestSuccessorWhoseRegistrationIsNotListedYet(t *testing.T) {
	for _, lag := range []time.Duration{0, 30 * time.Second} {
		bubble(t, fmt.Sprint("lag ", lag), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Record: true})
			spec := w.Spec
			spec.CustomNetworkInterfaceName = "orders-nic"
			renamed := withAnotherName(w.Spec)
			state := w.reconciled(renamed, w.reconciled(spec, ""))
			check(t, w.process().Disconnect(t.Context(), spec, nil))
			time.Sleep(24 * time.Hour)
			check(t, w.Simulator.SetReadLag(simulator.ReadLag{TiDBCloud: lag, Steady: true}))
			for r := (endpoint.Reconciliation{State: state}); !r.Endpoint.ID.Equal(spec.EndpointID); {
				// Advance to the last call before the finalizer turns to the former endpoint.
				state = r.State
				time.Sleep(r.After)
				var err error
				r, err = w.process().ReconcileDisconnect(t.Context(), renamed, &endpoint.ReconcileOptions{State: state})
				check(t, err)
			}
			w.callUntil((*endpoint.Client).Reconcile, spec, "", endpoint.ActionAccept)
			time.Sleep(10 * time.Second)
			before := w.remains()
			result, err := w.finalized(renamed, state)
			if after := w.remains(); after != before {
				t.Errorf("the neighbor had %s, and now has %q; the finalizer returns %v, %q", before, after, err, result.Message)
			}
		})
	}
}

// The cluster is removed from the spec, which then describes no endpoint. A neighbor has re-created the endpoint.
func TestSpecWithoutAClusterSparesASuccessor(t *testing.T) {
	for _, cluster := range []string{"1", ""} {
		bubble(t, "cluster "+cluster, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec := w.Spec
			spec.NodeGroup.ID = ""
			edited := spec
			edited.NodeGroup.Cluster = cluster
			state := w.callUntilError((*endpoint.Client).Reconcile, edited, w.reconciled(spec, ""))
			check(t, w.process().Disconnect(t.Context(), spec, nil))
			time.Sleep(24 * time.Hour)
			theirs := w.connect(spec)
			if result, err := w.finalized(edited, state); !w.works(theirs) {
				t.Errorf("the finalizer has deleted a neighbor's working endpoint, and returns %v, %q", err, result.Message)
			}
		})
	}
}

// TestFinalizerReportsARegistrationWhoseCleanupItGivesUp, but the result of the acceptance was lost.
func TestCleanupGivenUpAfterALostAcceptance(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		state, _ := w.callUntil((*endpoint.Client).Reconcile, w.Spec, "", endpoint.ActionAccept)
		time.Sleep(time.Hour)
		ours, renamed, theirs := w.Simulator.Snapshot().Connections[0].ID, withAnotherName(w.Spec), w.Spec
		w.deleteInAzure(w.Spec.EndpointID)
		theirs.SubnetID, theirs.PrivateIPAddress = w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.9.0.0/16"}), "10.9.0.9"
		w.createInAzure(theirs, w.ServiceID)
		for range 8 {
			result, err := w.process().ReconcileDisconnect(t.Context(), renamed, &endpoint.ReconcileOptions{State: state})
			check(t, err)
			state = result.State
			time.Sleep(result.After)
		}
		check(t, w.Simulator.RejectConnection(theirs.EndpointID.String(), "no"))
		result, err := w.finalized(renamed, state)
		if now := w.stateOf(ours); now != "" && err == nil && result.Message == "" {
			t.Errorf("no error or warning, but registration %s is still %s", ours, now)
		}
	})
}

// TestFinalizerReportsItsEndpointWithAnotherAddress with a custom interface name.
func TestOwnEndpointWithACustomInterfaceAndAnotherAddress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		spec := w.Spec
		spec.PrivateIPAddress, spec.CustomNetworkInterfaceName = "10.0.0.50", "orders-nic"
		_, state := w.callUntil((*endpoint.Client).Reconcile, spec, "", endpoint.ActionCreateEndpoint)
		renamed := withAnotherName(w.Spec)
		state = w.reconciled(renamed, state)
		poller, err := w.Azure.BeginCreatePrivateEndpoint(t.Context(), spec.EndpointID, privatelink.PrivateEndpointParameters{
			Location: "eastus2", SubnetID: spec.SubnetID, Service: w.ServiceID, PrivateIPAddress: "10.0.0.51", CustomNetworkInterfaceName: "orders-nic",
		}, nil)
		check(t, err)
		_, err = poller.PollUntilDone(t.Context(), nil)
		check(t, err)
		w.wantNothingSilentlyLeft(w.finalized(renamed, state))
	})
}

// The former endpoint and its registration are long gone. A neighbor has its own registration for that name.
func TestFinalizerSparesANeighborsRegistration(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		renamed, theirs := withAnotherName(w.Spec), w.Spec
		state := w.reconciled(renamed, w.reconciled(w.Spec, ""))
		check(t, w.process().Disconnect(t.Context(), w.Spec, nil))
		time.Sleep(24 * time.Hour)
		theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.9.0.0/16"})
		id := w.connect(theirs).Connection.ID
		w.deleteInAzure(theirs.EndpointID)
		if result, err := w.finalized(renamed, state); w.stateOf(id) == "" {
			t.Errorf("the finalizer has deleted the neighbor's registration, and returns %v, %q", err, result.Message)
		}
	})
}

// The response to a creation is lost. A finalizer reads that endpoint and deletes it, and the object is
// then wanted again under another name. A neighbor that uses the former name a day later keeps its endpoint.
func TestFinalizerRecordsTheEndpointThatItReads(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Record: true})
		time.Sleep(time.Hour)
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 5 * time.Second, Steady: true}))
		check(t, w.Simulator.InjectFault(simulator.Fault{Method: http.MethodPut, Kind: simulator.FaultKindLoseReply}))
		result, err := w.process().Reconcile(t.Context(), w.Spec, &endpoint.ReconcileOptions{})
		check(t, err)
		time.Sleep(time.Minute)
		_, state := w.callUntil((*endpoint.Client).ReconcileDisconnect, w.Spec, result.State, endpoint.ActionDeleteEndpoint)
		renamed := withAnotherName(w.Spec)
		state = w.reconciled(renamed, state)
		time.Sleep(24 * time.Hour)
		theirs := w.connect(w.Spec)
		result, err = w.finalized(renamed, state)
		if check(t, err); !w.works(theirs) {
			t.Errorf("the finalizer has deleted a neighbor's working endpoint, with the message %q", result.Message)
		}
	})
}

// The finalizer has unregistered a rejected former endpoint with a custom interface name, and is then
// stopped for a day. A neighbor reuses the name and registers its endpoint. The finalizer skips that
// endpoint, even if TiDB Cloud's first read does not show the new registration yet.
func TestResumedFinalizerSparesASuccessorWhoseRegistrationIsNotListedYet(t *testing.T) {
	t.Parallel()
	for _, lag := range []time.Duration{0, 30 * time.Second} {
		bubble(t, fmt.Sprint("lag ", lag), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Record: true})
			spec, renamed := w.Spec, withAnotherName(w.Spec)
			spec.CustomNetworkInterfaceName = "orders-nic"
			state := w.reconciled(spec, "")
			check(t, w.Simulator.RejectConnection(spec.EndpointID.String(), "no"))
			_, state = w.callUntil((*endpoint.Client).ReconcileDisconnect, renamed, state, endpoint.ActionUnregister)
			w.deleteInAzure(spec.EndpointID)
			time.Sleep(24 * time.Hour)
			check(t, w.Simulator.SetReadLag(simulator.ReadLag{TiDBCloud: lag, Steady: true}))
			w.callUntil((*endpoint.Client).Reconcile, spec, "", endpoint.ActionAccept)
			time.Sleep(10 * time.Second)
			before := w.remains()
			result, err := w.finalized(renamed, state)
			if check(t, err); w.remains() != before {
				t.Errorf("the neighbor had %s, and now has %q; the message is %q", before, w.remains(), result.Message)
			}
		})
	}
}

// Reconcile re-creates an endpoint that was deleted in both clouds, and the response is lost. The spec
// then gets another name. One call of the finalizer reads the service without its resource ID. Whichever
// call that is, the finalizer deletes the re-created endpoint or warns about it.
func TestFinalizerWarnsAboutARecreatedEndpointDespiteOneUnreadyService(t *testing.T) {
	t.Parallel()
	for wrong := range 8 {
		bubble(t, fmt.Sprint("wrong call ", wrong), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			state := w.reconciled(w.Spec, "")
			check(t, w.process().Disconnect(t.Context(), w.Spec, nil))
			for len(w.Simulator.Snapshot().PrivateEndpoints) == 0 {
				time.Sleep(time.Minute)
				state = w.stateAfterOneCall(w.clientWithLostCreations(), w.Spec, state)
			}
			time.Sleep(time.Hour)
			renamed := withAnotherName(w.Spec)
			for call := 0; call <= wrong; call++ {
				client := w.process()
				if call == wrong {
					client = w.clientWithOneUnreadyService()
				}
				result, err := client.ReconcileDisconnect(t.Context(), renamed, &endpoint.ReconcileOptions{State: state})
				check(t, err)
				state = result.State
				time.Sleep(result.After)
			}
			result, err := w.finalized(renamed, state)
			check(t, err)
			w.wantNothingSilentlyLeft(result, err)
		})
	}
}
