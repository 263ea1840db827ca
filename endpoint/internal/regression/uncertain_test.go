package regression

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// registrations counts the registrations that are not merely discovered.
func (w testbed) registrations() (n int) {
	for _, c := range w.Simulator.Snapshot().Connections {
		if c.State != "DISCOVERED" {
			n++
		}
	}
	return n
}

// A removal is canceled before any step. Saving the fleet in between must not change the outcome.
func TestCanceledRemovalOfADeadEndpointSurvivesAReload(t *testing.T) {
	t.Parallel()
	for _, saved := range []bool{false, true} {
		bubble(t, fmt.Sprint("saved ", saved), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			fleet := fleetOf(t, w.Spec)
			finish(t, w.Client, fleet)
			check(t, w.Simulator.RejectConnection(w.Spec.EndpointID.String(), "no"))
			if fleet.Remove(w.Spec.EndpointID); saved {
				reload(t, fleet)
			}
			check(t, fleet.Set(w.Spec))
			if finish(t, w.Client, fleet); w.deletions() > 0 {
				t.Errorf("%d deletions after a canceled removal with MaxReplacements 0", w.deletions())
			}
		})
	}
}

// The spec names a cluster whose service is still being created, and the endpoint is another cluster's.
func TestRemovalForANewClusterLeavesAnothersDeadEndpoint(t *testing.T) {
	t.Parallel()
	for name, remove := range removers() {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			w.connect(w.Spec)
			check(t, w.Simulator.RejectConnection(w.Spec.EndpointID.String(), "no"))
			ours, _ := w.another(simulator.Cluster{JustCreated: true})
			err := remove(t, w.Client, fleetOf(t, ours))
			if w.deletions() > 0 {
				t.Errorf("another cluster's endpoint was deleted, %d registration remains, and the error is %v", w.registrations(), err)
			}
		})
	}
}

// The role may not read network interfaces, so the address of the neighbor's endpoint cannot be read.
func TestDisconnectComparesTheAddressWithoutTheInterface(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		theirs, ours := w.connect(w.Spec), w.Spec
		check(t, w.Simulator.RejectConnection(w.Spec.EndpointID.String(), "no"))
		ours.PrivateIPAddress = "10.0.0.99"
		if err := w.Client.Disconnect(t.Context(), ours, nil); !errors.Is(err, endpoint.ErrMismatch) {
			t.Fatalf("with the full role: %v", err)
		}
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			if !strings.Contains(r.URL.Path, "/networkInterfaces/") {
				return w.Simulator.Do(r)
			}
			return &http.Response{StatusCode: http.StatusForbidden, Request: r, Header: http.Header{"Content-Type": {"application/json"}},
				Body: io.NopCloser(strings.NewReader(`{"error":{"code":"AuthorizationFailed","message":"denied"}}`))}, nil
		})
		if err := client.Disconnect(t.Context(), ours, nil); w.deletions() > 0 {
			t.Errorf("the endpoint at %s was deleted for a spec with %s: %v", theirs.PrivateIPAddress, ours.PrivateIPAddress, err)
		}
	})
}

// Release ignores members whose deletion has begun, also if Azure's reply to it was lost.
func TestReleaseAfterADeletionWhoseReplyWasLost(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet := fleetOf(t, w.Spec)
		finish(t, w.Client, fleet)
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			response, err := w.Simulator.Do(r)
			if err == nil && r.Method == http.MethodDelete {
				return nil, errors.Join(io.ErrUnexpectedEOF, response.Body.Close())
			}
			return response, err
		})
		fleet.Remove(w.Spec.EndpointID)
		_, err := client.StepFleet(t.Context(), fleet, nil)
		if check(t, err); w.deletions() != 1 {
			t.Fatalf("%d deletions, want 1", w.deletions())
		}
		memberErr := fleet.Members()[0].Err
		released := fleet.Release(w.Spec.EndpointID)
		finish(t, w.Client, fleet)
		time.Sleep(time.Hour)
		if len(w.Simulator.Snapshot().PrivateEndpoints) == 0 && w.registrations() > 0 {
			t.Errorf("Release returned %d for a member with the error %v; the endpoint is deleted and its registration remains", released, memberErr)
		}
	})
}

// A step deletes the endpoint and its result is lost. Set follows while Azure's reads lag by 30 seconds.
func TestSetAfterALostDeletionWhileReadsLag(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Record: true})
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 30 * time.Second, Steady: true}))
		time.Sleep(5 * time.Minute)
		fleet.Remove(w.Spec.EndpointID)
		saved, err := json.Marshal(fleet)
		check(t, err)
		_, err = w.Client.StepFleet(t.Context(), fleet, nil)
		if check(t, err); w.deletions() != 1 {
			t.Fatalf("the lost step sent %d deletions, want 1", w.deletions())
		}
		check(t, json.Unmarshal(saved, fleet))
		check(t, fleet.Set(w.Spec))
		_, err = w.process().StepFleet(t.Context(), fleet, &endpoint.StepFleetOptions{Resumed: true})
		check(t, err)
		finishSaved(t, w.process(), fleet)
		time.Sleep(time.Hour)
		if m := fleet.Members()[0]; !w.works(m.Endpoint) {
			t.Errorf("the endpoint is gone and %d registration remains; ready: %v, error: %v", w.registrations(), m.Ready, m.Err)
		}
		fleet.LookNow()
		finishSaved(t, w.process(), fleet)
		if m := fleet.Members()[0]; !w.works(m.Endpoint) {
			t.Errorf("another look does not create it again: %v", m.Err)
		}
	})
}

// Disconnect removes a registration without an endpoint. Meanwhile a neighbor uses the free name for
// another cluster, and Azure's reads lag by 30 seconds.
func TestRemovalOfALeftoverSparesANewEndpoint(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Record: true})
		w.connect(w.Spec)
		w.deleteInAzure(w.Spec.EndpointID)
		theirs, _ := w.another(simulator.Cluster{})
		theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "second", AddressPrefix: "10.9.0.0/16"})
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 30 * time.Second, Steady: true}))
		time.Sleep(5 * time.Minute)
		done := make(chan error)
		go func() { done <- w.Client.Disconnect(t.Context(), w.Spec, nil) }()
		time.Sleep(95 * time.Second)
		_, connectErr := w.process().Connect(t.Context(), theirs, nil)
		err := <-done
		if n := w.deletions(); len(w.Simulator.Snapshot().PrivateEndpoints) == 0 {
			t.Errorf("the neighbor's endpoint is gone after %d deletions; Disconnect: %v; their Connect: %v", n, err, connectErr)
		}
	})
}

// Azure's reply to the deletion is lost, and Set follows while Azure's reads lag by 30 seconds.
func TestSetAfterALostReplyOfADeletionWhileReadsLag(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Record: true})
		fleet := fleetOf(t, w.Spec)
		finish(t, w.Client, fleet)
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 30 * time.Second, Steady: true}))
		time.Sleep(5 * time.Minute)
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			response, err := w.Simulator.Do(r)
			if err == nil && r.Method == http.MethodDelete {
				return nil, errors.Join(io.ErrUnexpectedEOF, response.Body.Close())
			}
			return response, err
		})
		fleet.Remove(w.Spec.EndpointID)
		_, err := client.StepFleet(t.Context(), fleet, nil)
		check(t, err)
		check(t, fleet.Set(w.Spec))
		finish(t, w.Client, fleet)
		time.Sleep(time.Hour)
		if m := fleet.Members()[0]; !w.works(m.Endpoint) {
			t.Errorf("the endpoint is gone and %d registration remains; ready: %v, error: %v", w.registrations(), m.Ready, m.Err)
		}
	})
}

// LookNow comes at the instant of the last list. A saved fleet has lost what that list showed of members
// at rest, so it must not take the list for a read of the registration.
func TestSavedListDoesNotHideARegistration(t *testing.T) {
	t.Parallel()
	for name, finish := range map[string]func(*testing.T, *endpoint.Client, *endpoint.Fleet){"in memory": finish, "saved": finishSaved} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			fleet := fleetOf(t, w.Spec)
			finish(t, w.Client, fleet)
			w.deleteInAzure(w.Spec.EndpointID)
			for range 2 {
				fleet.LookNow()
				finish(t, w.Client, fleet)
				finish(t, w.Client, fleet) // a saved fleet is reloaded at rest
			}
			if len(w.Simulator.Snapshot().PrivateEndpoints) > 0 {
				t.Errorf("an endpoint was created although MaxReplacements is 0: %v", fleet.Members()[0].Err)
			}
		})
	}
}

// A removal is canceled before any step, and then the spec gets another subnet. That is a mismatch,
// and the endpoint keeps working, whether or not the fleet was saved after Remove.
func TestChangedSpecAfterACanceledRemovalKeepsTheEndpoint(t *testing.T) {
	t.Parallel()
	for _, saved := range []bool{false, true} {
		bubble(t, fmt.Sprint("saved ", saved), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			fleet, changed := fleetOf(t, w.Spec), w.Spec
			changed.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "second", AddressPrefix: "10.9.0.0/16"})
			finish(t, w.Client, fleet)
			before := fleet.Members()[0].Endpoint
			if fleet.Remove(w.Spec.EndpointID); saved {
				reload(t, fleet)
			}
			check(t, fleet.Set(w.Spec))
			check(t, fleet.Set(changed))
			if finish(t, w.Client, fleet); !w.works(before) {
				t.Errorf("a working endpoint was deleted after its removal was canceled (%d deletions)", w.deletions())
			}
		})
	}
}

// Azure fails a deletion with 503 for a minute and then carries it out, while its reads lag by 110 seconds.
// A concurrent Connect on the same client must not count its earlier reads as proof that the endpoint is ready.
func TestRetriedDeletionRestartsAConcurrentConfirmation(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{Azure: 110 * time.Second, TiDBCloud: 110 * time.Second, Steady: true}})
		w.connect(w.Spec)
		time.Sleep(time.Hour)
		check(t, w.Simulator.InjectFault(simulator.Fault{
			Cloud: "azure", Method: http.MethodDelete, Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable, For: 50 * time.Second,
		}))
		done := make(chan error)
		go func() { done <- w.Client.Disconnect(t.Context(), w.Spec, nil) }()
		time.Sleep(2 * time.Second)
		ep, err := w.Client.Connect(t.Context(), w.Spec, nil)
		if err == nil && !w.works(ep.Snapshot()) {
			t.Error("Connect reports the endpoint that its client has deleted as ready")
		}
		wantNilOr(t, err, endpoint.ErrUnusable)
		wantNilOr(t, <-done, endpoint.CodeChangeNotApplied)
	})
}

// Azure wrongly reports a working endpoint as not found for 90 seconds, starting with the request to
// delete it. Azure has accepted no deletion, so Disconnect must confirm that the endpoint is gone.
func TestDeletionThatAzureRejectsAsNotFoundIsConfirmed(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		var until time.Time
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			if until.IsZero() && r.Method == http.MethodDelete {
				until = time.Now().Add(90 * time.Second)
			}
			if r.URL.Path == w.Spec.EndpointID.String() && time.Now().Before(until) {
				return answer(r, http.StatusNotFound, `{"error":{"code":"ResourceGroupNotFound","message":"not found"}}`)
			}
			return w.Simulator.Do(r)
		})
		start := time.Now()
		err := client.Disconnect(t.Context(), w.Spec, nil)
		took := time.Since(start)
		wantNilOr(t, err, endpoint.CodeChangeNotApplied)
		if time.Sleep(time.Hour); err == nil && w.remains() != "" {
			t.Errorf("Disconnect succeeds after %v, and this remains: %s", took, w.remains())
		}
	})
}

// A Disconnect times out while TiDB Cloud deletes the registration. Another process then connects the
// endpoint again, and it is later deleted only in Azure. A second Disconnect with a short deadline gets one
// list that omits the new registration. It must not report success while that registration remains.
func TestContinuedDisconnectFindsANewRegistrationAfterOneIncompleteList(t *testing.T) {
	t.Parallel()
	for name, omissions := range map[string]int{"complete lists": 0, "one incomplete list": 1} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			w.connect(w.Spec)
			omit := 0
			client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
				response, err := w.Simulator.Do(r)
				if err == nil && omit > 0 && response.StatusCode == http.StatusOK && strings.HasSuffix(r.URL.Path, "/privateEndpointConnections") {
					omit--
					return answer(r, http.StatusOK, `{"privateEndpointConnections":[]}`)
				}
				return response, err
			})
			within := func(d time.Duration) error {
				ctx, cancel := context.WithTimeout(t.Context(), d)
				defer cancel()
				return client.Disconnect(ctx, w.Spec, nil)
			}
			if err := within(25 * time.Second); !errors.Is(err, context.DeadlineExceeded) {
				t.Fatalf("got %v, want a timeout", err)
			}
			time.Sleep(10 * time.Minute)
			w.connect(w.Spec)
			w.deleteInAzure(w.Spec.EndpointID)
			time.Sleep(10 * time.Minute)
			omit = omissions
			err := within(3*time.Minute + 50*time.Second)
			if wantNilOr(t, err, context.DeadlineExceeded, endpoint.CodeChangeNotApplied); err == nil && w.remains() != "" {
				t.Error("Disconnect reports success, but this remains:", w.remains())
			}
		})
	}
}
