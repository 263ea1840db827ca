package regression

import (
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// readyThenDeletedInAzure returns a fleet whose member was ready and may be replaced, and the spec of
// another cluster. The private endpoint has been deleted in Azure, and a check is due.
func (w testbed) readyThenDeletedInAzure() (*endpoint.Fleet, endpoint.Spec) {
	w.t.Helper()
	spec := w.Spec
	spec.MaxReplacements = 1
	moved, _ := w.another(simulator.Cluster{})
	w.activeService(moved)
	fleet := fleetOf(w.t, spec)
	finishSaved(w.t, w.Client, fleet)
	w.deleteInAzure(spec.EndpointID)
	time.Sleep(time.Hour)
	fleet.LookNow()
	return fleet, moved
}

// stepUntil takes steps of a saved fleet until a condition holds.
func (w testbed) stepUntil(fleet *endpoint.Fleet, done func() bool) {
	w.t.Helper()
	for next := stepOnce(w.t, w.Client, fleet); !done(); next = stepOnce(w.t, w.Client, fleet) {
		if next.IsZero() {
			w.t.Fatal("the fleet has stopped too early")
		}
		time.Sleep(time.Until(next))
		reload(w.t, fleet)
	}
}

// wantMoveAndRemoveToLeaveNothing moves a member, lets it become ready and removes it. No registration
// may remain, unless the member reports an error.
func (w testbed) wantMoveAndRemoveToLeaveNothing(fleet *endpoint.Fleet, moved endpoint.Spec) {
	w.t.Helper()
	check(w.t, fleet.Set(moved))
	finishSaved(w.t, w.Client, fleet)
	if fleet.Members()[0].Err != nil {
		return
	}
	fleet.Remove(moved.ID())
	finishSaved(w.t, w.Client, fleet)
	if time.Sleep(time.Hour); fleet.Len() == 0 && w.registrations() > 0 {
		w.t.Errorf("the move and the removal reported success, but %s remain", w.remains())
	}
}

// A ready member's endpoint is deleted in Azure. The fleet creates another, but cannot delete the old
// registration yet. That endpoint is deleted too, further creations get a server error, and the member
// moves to another cluster. The fleet deletes the registration at the first cluster.
func TestMoveAfterAFailedRecreationDeletesTheOldRegistration(t *testing.T) {
	t.Parallel()
	for name, refused := range map[string]bool{"no further creation": false, "server error": true} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			fleet, moved := w.readyThenDeletedInAzure()
			w.refuseUnregistrations()
			finishSaved(t, w.Client, fleet)
			w.deleteInAzure(w.Spec.EndpointID)
			if time.Sleep(time.Hour); refused {
				w.refuseCreations()
				fleet.LookNow()
				finishSaved(t, w.Client, fleet)
			}
			w.Simulator.ClearFaults()
			time.Sleep(time.Hour)
			w.wantMoveAndRemoveToLeaveNothing(fleet, moved)
		})
	}
}

// A ready member's endpoint is deleted in Azure. One list omits its registration, creations get a server
// error, and the member moves to another cluster. The fleet deletes the registration at the first cluster.
func TestMoveAfterOneIncompleteListDeletesTheOldRegistration(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet, moved := w.readyThenDeletedInAzure()
		omitted := false
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			response, err := w.Simulator.Do(r)
			if err == nil && !omitted && r.Method == http.MethodGet && response.StatusCode == http.StatusOK && strings.HasSuffix(r.URL.Path, "/privateEndpointConnections") {
				omitted = true
				return answer(r, http.StatusOK, `{"privateEndpointConnections":[]}`)
			}
			return response, err
		})
		w.refuseCreations()
		if finishSaved(t, client, fleet); !omitted {
			t.Fatal("no list omitted the registration")
		}
		w.Simulator.ClearFaults()
		time.Sleep(time.Hour)
		w.wantMoveAndRemoveToLeaveNothing(fleet, moved)
	})
}

// The fleet replaces an endpoint that was deleted in Azure, and deletes the old registration. The new
// endpoint is deleted too, and creations get a server error. The error does not claim that an endpoint remains.
func TestErrorOfAFailedRecreationDoesNotClaimAnEndpoint(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet, _ := w.readyThenDeletedInAzure()
		w.stepUntil(fleet, func() bool { return w.deletions() > 1 })
		w.deleteInAzure(w.Spec.EndpointID)
		w.refuseCreations()
		finishSaved(t, w.Client, fleet)
		fleet.LookNow()
		finishSaved(t, w.Client, fleet)
		if err := fleet.Members()[0].Err; err == nil || strings.Contains(err.Error(), "remains in Azure") {
			t.Errorf("Azure has %d private endpoints, and the error is: %v", len(w.Simulator.Snapshot().PrivateEndpoints), err)
		}
	})
}

// A ready member that may not be replaced loses its endpoint in Azure. One list omits its registration,
// and one creation gets a server error. When the member later moves to another cluster, the fleet deletes
// the registration at the first cluster.
func TestMoveWithoutReplacementsAfterOneIncompleteListDeletesTheOldRegistration(t *testing.T) {
	t.Parallel()
	for name, run := range map[string]func(*testing.T, *endpoint.Client, *endpoint.Fleet){"in memory": finish, "saved": finishSaved} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			moved, _ := w.another(simulator.Cluster{})
			w.activeService(moved)
			fleet := fleetOf(t, w.Spec)
			run(t, w.Client, fleet)
			w.deleteInAzure(w.Spec.EndpointID)
			time.Sleep(time.Hour)

			omitted, refused := false, false
			client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
				if r.Method == http.MethodPut && !refused {
					refused = true
					return answer(r, http.StatusServiceUnavailable, `{"error":{"code":"ServiceUnavailable","message":"try again"}}`)
				}
				response, err := w.Simulator.Do(r)
				if err == nil && !omitted && r.Method == http.MethodGet && response.StatusCode == http.StatusOK && strings.HasSuffix(r.URL.Path, "/privateEndpointConnections") {
					omitted = true
					return answer(r, http.StatusOK, `{"privateEndpointConnections":[]}`)
				}
				return response, err
			})
			fleet.LookNow()
			if run(t, client, fleet); !omitted || !refused {
				t.Fatal("the faults did not occur")
			}
			time.Sleep(time.Hour)

			check(t, fleet.Set(moved))
			run(t, w.Client, fleet)
			check(t, fleet.Members()[0].Err)
			fleet.Remove(moved.ID())
			run(t, w.Client, fleet)
			if time.Sleep(time.Hour); fleet.Len() > 0 {
				t.Fatal(fleet.Members()[0].Err)
			}
			if left := w.remains(); left != "" {
				t.Errorf("the move and the removal reported success, but %s remain", left)
			}
		})
	}
}

// A fleet in memory re-creates and registers the endpoint of a member that was ready. While TiDB Cloud's
// reads do not show the new registration yet, somebody deletes the private endpoint, and the member moves
// to another cluster. The fleet must delete that registration or report it.
func TestMoveDeletesARegistrationThatLaggingReadsHid(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: 100 * time.Second, Steady: true}})
		moved, _ := w.another(simulator.Cluster{})
		fleet := fleetOf(t, w.Spec)
		finish(t, w.Client, fleet)
		if m := fleet.Members()[0]; !m.Ready {
			t.Fatal("the member is not ready:", m.Err)
		}
		check(t, w.process().Disconnect(t.Context(), w.Spec, nil))
		time.Sleep(time.Hour)
		fleet.LookNow()
		until := func(done func(endpoint.EndpointSnapshot) bool) {
			t.Helper()
			for next := stepOnce(t, w.Client, fleet); !done(fleet.Members()[0].Endpoint); next = stepOnce(t, w.Client, fleet) {
				if next.IsZero() {
					t.Fatal("the fleet has stopped too early")
				}
				time.Sleep(time.Until(next))
			}
		}
		until(func(e endpoint.EndpointSnapshot) bool { return w.registrations() == 1 && e.Connection.ID == "" })
		w.deleteInAzure(w.Spec.EndpointID)
		until(func(e endpoint.EndpointSnapshot) bool { return e.ProvisioningState == "" })

		check(t, fleet.Set(moved))
		finish(t, w.Client, fleet)
		check(t, fleet.Members()[0].Err)
		fleet.Remove(moved.ID())
		finish(t, w.Client, fleet)
		if time.Sleep(time.Hour); fleet.Len() == 0 && w.remains() != "" {
			t.Errorf("the removal succeeds and leaves %s", w.remains())
		}
	})
}

// Terraform re-creates a member's endpoint. The fleet registers it again, but TiDB Cloud has an outage
// before it responds. The endpoint is later connected to another cluster, and the member follows it. The
// fleet must delete or report its second registration, although the new endpoint is Approved at the same address.
func TestMoveReportsARegistrationWhoseResponseWasLost(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		spec := w.Spec
		spec.MaxReplacements = 1
		moved, _ := w.another(simulator.Cluster{})
		fleet := fleetOf(t, spec)
		finishSaved(t, w.Client, fleet)
		first := fleet.Members()[0].Endpoint.Connection.ID

		w.deleteInAzure(spec.EndpointID)
		w.createInAzure(spec, w.activeService(spec))
		down := false
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			if down && strings.HasSuffix(r.URL.Host, "tidbapi.com") {
				return answer(r, http.StatusServiceUnavailable, `{}`)
			}
			response, err := w.Simulator.Do(r)
			if err != nil || r.Method != http.MethodPost || w.stateOf(first) != "" || w.registrations() == 0 {
				return response, err
			}
			down = true
			check(t, response.Body.Close())
			return answer(r, http.StatusGatewayTimeout, `{}`)
		})
		fleet.LookNow()
		if finishSaved(t, client, fleet); !down {
			t.Fatal("the fleet did not register the endpoint again")
		}

		time.Sleep(time.Hour) // the registration becomes Active
		w.deleteInAzure(spec.EndpointID)
		w.connect(moved)
		w.wantMoveAndRemoveToLeaveNothing(fleet, moved)
	})
}
