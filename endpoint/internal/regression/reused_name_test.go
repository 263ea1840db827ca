package regression

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// One request of a deletion or a replacement takes ten minutes. Meanwhile, the endpoint is deleted and
// another team reuses its name. Whichever request it is, the other team keeps its endpoint.
func TestNameReusedDuringASlowRequest(t *testing.T) {
	t.Parallel()
	calls := map[string]func(testbed) func(*endpoint.Client) error{
		"Disconnect": func(w testbed) func(*endpoint.Client) error {
			spec := w.Spec
			spec.PrivateIPAddress = w.connect(spec).PrivateIPAddress
			return func(client *endpoint.Client) error { return client.Disconnect(w.t.Context(), spec, nil) }
		},
		"replacement": func(w testbed) func(*endpoint.Client) error {
			spec := w.failAcceptance()
			return func(client *endpoint.Client) error {
				_, err := client.Connect(w.t.Context(), spec, nil)
				return err
			}
		},
	}
	for name, prepare := range calls {
		for slow, more := 1, true; more; slow++ {
			synctest.Test(t, func(t *testing.T) {
				w := newTestbed(t, simulator.Options{})
				call, theirs := prepare(w), w.Spec
				theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.9.0.0/16"})
				var seen endpoint.EndpointSnapshot
				requests := 0
				err := call(w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
					if more = more && r.Method != http.MethodDelete; more && !strings.Contains(r.URL.Host, "login.") {
						if requests++; requests == slow {
							check(t, w.process().Disconnect(t.Context(), w.Spec, nil))
							seen = w.connect(theirs)
						}
					}
					return w.Simulator.Do(r)
				}))
				if more = requests >= slow; more && !w.works(seen) {
					t.Errorf("%s, slow request %d: the other team's endpoint is gone: %v", name, slow, err)
				}
			})
		}
	}
}

// Stale reads of both clouds show a deleted endpoint as ready. Connecting creates a new endpoint.
func TestConnectJustAfterARemoval(t *testing.T) {
	t.Parallel()
	start := func(t *testing.T) (testbed, *replica) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		return w, w.rememberReady()
	}
	wantWorking := func(w testbed, seen endpoint.EndpointSnapshot) {
		if w.t.Helper(); !w.works(seen) {
			w.t.Errorf("registration %s is reported as ready, but it does not work", seen.Connection.ID)
		}
	}
	bubble(t, "Connect", func(t *testing.T) {
		w, stale := start(t)
		client := stale.process()
		check(t, client.Disconnect(t.Context(), w.Spec, nil))
		stale.lagFor(30 * time.Second)
		connected, err := client.Connect(t.Context(), w.Spec, nil)
		check(t, err)
		wantWorking(w, connected.Snapshot())
	})
	bubble(t, "Reconcile", func(t *testing.T) {
		w, stale := start(t)
		result, err := w.finalized(w.Spec, "")
		check(t, err)
		stale.lagFor(30 * time.Second)
		for result.Action = ""; result.Action != endpoint.ActionNone; time.Sleep(result.After) {
			result, err = stale.process().Reconcile(t.Context(), w.Spec, &endpoint.ReconcileOptions{State: result.State})
			check(t, err)
		}
		wantWorking(w, result.Endpoint)
	})
	bubble(t, "fleet", func(t *testing.T) {
		w, stale := start(t)
		fleet := fleetOf(t, w.Spec)
		finish(t, w.Client, fleet)
		fleet.Remove(w.Spec.ID())
		finish(t, w.Client, fleet)
		time.Sleep(time.Second)
		stale.lagFor(30 * time.Second)
		check(t, fleet.Set(w.Spec))
		finishSaved(t, stale.process(), fleet)
		member, _ := fleet.Member(w.Spec.ID())
		check(t, member.Err)
		wantWorking(w, member.Endpoint)
	})
}

// Stale reads show the deletion of a predecessor while Azure fails to delete the current endpoint.
func TestFailedDeletionOfARecreatedEndpoint(t *testing.T) {
	t.Parallel()
	removals := map[string]func(testbed) error{
		"Disconnect": func(w testbed) error { return w.process().Disconnect(w.t.Context(), w.Spec, nil) },
		"ReconcileDisconnect": func(w testbed) error {
			_, err := w.finalized(w.Spec, "")
			return err
		},
	}
	for name, remove := range removals {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Record: true})
			w.connect(w.Spec)
			time.Sleep(time.Hour)
			check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 115 * time.Second, Steady: true}))
			_, err := w.Azure.BeginDeletePrivateEndpoint(t.Context(), w.Spec.EndpointID, nil)
			check(t, err)
			time.Sleep(100 * time.Second)
			w.startCreating(w.Spec)
			time.Sleep(10 * time.Second)
			check(t, w.Simulator.InjectFault(simulator.Fault{Method: http.MethodDelete, Path: w.Spec.EndpointID.String(), Kind: simulator.FaultKindRefuse, Later: true}))
			if err := remove(w); err == nil && w.remains() != "" {
				t.Errorf("the removal succeeds and leaves %s", w.remains())
			}
		})
	}
}

// The endpoint is moved to another subnet and the spec is changed back. One stale read shows the first
// endpoint. The finalizer still deletes the second.
func TestFinalizerAfterAnUndoneSubnetChange(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		moved, state := w.Spec, w.reconciled(w.Spec, "")
		stale := w.rememberReady()
		moved.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "second", AddressPrefix: "10.9.0.0/16"})
		check(t, w.process().Disconnect(t.Context(), w.Spec, nil))
		_, state = w.callUntil((*endpoint.Client).Reconcile, moved, state, endpoint.ActionCreateEndpoint)
		stale.lagFor(30 * time.Second)
		result, err := stale.process().Reconcile(t.Context(), w.Spec, &endpoint.ReconcileOptions{State: state})
		if check(t, err); !result.Endpoint.SubnetID.Equal(w.Spec.SubnetID) {
			t.Fatal("the read does not show the first endpoint")
		}
		time.Sleep(time.Hour)
		if _, err := w.finalized(w.Spec, result.State); err != nil || w.remains() != "" {
			t.Errorf("the finalizer leaves %q: %v", w.remains(), err)
		}
	})
}

// wantConnectToKeepSuccessor starts Connect, and re-creates the private endpoint after a delay as
// Terraform does. It fails unless Connect returns that new endpoint.
func (w testbed) wantConnectToKeepSuccessor(spec endpoint.Spec, delay time.Duration) {
	w.t.Helper()
	var connected *endpoint.Endpoint
	done := make(chan error, 1)
	go func() {
		var err error
		connected, err = w.process().Connect(w.t.Context(), spec, nil)
		done <- err
	}()
	time.Sleep(delay)
	w.deleteInAzure(spec.EndpointID)
	theirs := w.createInAzure(spec, w.ServiceID)
	check(w.t, <-done)
	if connected.Snapshot().NetworkInterfaceID != theirs.NetworkInterfaceID {
		w.t.Error("Connect has deleted the endpoint that Terraform had just created")
	}
}

// While Connect confirms that an acceptance has failed, Terraform re-creates the private endpoint at the
// same address. Connect has read both network interfaces, so it must keep the new endpoint and register it.
func TestReplacementKeepsAnEndpointThatIsRecreatedDuringItsConfirmation(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		spec := w.failAcceptance()
		time.Sleep(time.Hour)
		w.wantConnectToKeepSuccessor(spec, 35*time.Second)
	})
}

// Disconnect deletes a leftover registration, whose endpoint was deleted an hour ago. Meanwhile a neighbor
// creates an endpoint with that name and another address, and its connection is rejected. The caller may not
// read network interfaces. Deleting the leftover proves nothing about that endpoint, so it must stay.
func TestDisconnectOfALeftoverSparesARejectedNeighborWithAnotherAddress(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		ours := w.Spec
		ours.PrivateIPAddress = "10.0.0.50"
		leftover := w.connect(ours).Connection.ID
		w.deleteInAzure(ours.EndpointID)
		time.Sleep(time.Hour)
		done := make(chan error, 1)
		go func() { done <- w.withoutInterfaces().Disconnect(t.Context(), ours, nil) }()
		for w.stateOf(leftover) == "ACTIVE" {
			time.Sleep(time.Second)
		}
		theirs := w.createInAzure(w.Spec, w.ServiceID)
		check(t, w.Simulator.RejectConnection(ours.EndpointID.String(), "no"))
		err := <-done
		if wantNilOr(t, err, endpoint.ErrMismatch); len(w.Simulator.Snapshot().PrivateEndpoints) == 0 {
			t.Errorf("Disconnect of %s has deleted the endpoint at %s, and returns %v", ours.PrivateIPAddress, theirs.PrivateIPAddress, err)
		}
	})
}

// Connect reads a registered endpoint, and then Terraform re-creates it at the same address. The
// registration is or becomes FAILED. Connect has read both network interfaces, so it must keep the new
// endpoint and register it.
func TestReplacementKeepsTheSuccessorOfAnEndpointThatItHasRead(t *testing.T) {
	t.Parallel()
	for name, prepare := range map[string]func(testbed){
		"approved and still pending": func(w testbed) { time.Sleep(150 * time.Second) },
		"rejected and failed": func(w testbed) {
			check(w.t, w.Simulator.RejectConnection(w.Spec.EndpointID.String(), "no"))
			time.Sleep(time.Hour)
		},
	} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec := w.Spec
			spec.MaxReplacements = 1
			w.register(spec, w.createInAzure(spec, w.ServiceID).PrivateIPAddress)
			prepare(w)
			w.wantConnectToKeepSuccessor(spec, 35*time.Second)
		})
	}
}

// Connect reads an endpoint whose registration is PENDING, and then Terraform re-creates the endpoint at the
// same address. The registration becomes FAILED. Connect has read both network interfaces, so it must keep
// the new endpoint and register it.
func TestReplacementKeepsTheSuccessorOfAnEndpointThatWasNotApproved(t *testing.T) {
	t.Parallel()
	for name, prepare := range map[string]func(testbed){
		"pending":  func(testbed) {},
		"rejected": func(w testbed) { check(w.t, w.Simulator.RejectConnection(w.Spec.EndpointID.String(), "no")) },
	} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec := w.Spec
			spec.MaxReplacements = 1
			w.register(spec, w.createInAzure(spec, w.ServiceID).PrivateIPAddress)
			prepare(w)
			w.wantConnectToKeepSuccessor(spec, 35*time.Second)
		})
	}
}

// Disconnect waits while TiDB Cloud slowly deletes a leftover registration. Meanwhile, another team uses
// the name for a second cluster whose service has the same name, by alias, and registers it. That connection
// is rejected. The endpoint is registered with the other service, so it must stay.
func TestDisconnectSparesADeadAliasThatAppearsWhileItWaitsForTiDBCloud(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Durations: simulator.Durations{ConnectionDeletion: 30 * time.Minute}})
		first := w.alias(w.connect(w.Spec).ServiceID)
		second, ids := w.another(simulator.Cluster{})
		alias := w.alias(ids.ServiceID)
		w.deleteInAzure(w.Spec.EndpointID)
		time.Sleep(time.Hour)
		done := make(chan error, 1)
		go func() { done <- w.clientSeeing(first.Name, alias.Name).Disconnect(t.Context(), w.Spec, nil) }()
		time.Sleep(10 * time.Minute)
		w.register(second, w.createInAzure(second, alias).PrivateIPAddress)
		time.Sleep(10 * time.Minute)
		check(t, w.Simulator.RejectConnection(second.EndpointID.String(), "no"))
		err := <-done
		if wantNilOr(t, err, endpoint.ErrMismatch); len(w.Simulator.Snapshot().PrivateEndpoints) == 0 {
			t.Errorf("Disconnect returns %v, and has deleted the other cluster's endpoint; this remains: %s", err, w.remains())
		}
	})
}

// An endpoint is deleted in Azure during its acceptance, and a neighbor reuses the name with another IP
// address. TiDB Cloud has not noticed yet, and the caller may not read network interfaces. The PENDING
// registration shows only the address of the deleted endpoint, so Disconnect must keep the new one.
func TestPendingLeftoverDoesNotProveTheAddress(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: time.Minute, Steady: true}})
		spec := w.Spec
		spec.PrivateIPAddress = "10.0.0.50"
		w.register(spec, w.createInAzure(spec, w.ServiceID).PrivateIPAddress)
		time.Sleep(2 * time.Minute)
		w.deleteInAzure(spec.EndpointID)
		w.createInAzure(w.Spec, w.ServiceID)
		err := w.withoutInterfaces().Disconnect(t.Context(), spec, nil)
		if len(w.Simulator.Snapshot().PrivateEndpoints) == 0 {
			t.Fatal("Disconnect has deleted the neighbor's endpoint, and returns", err)
		}
		if !errors.Is(err, endpoint.ErrMismatch) {
			t.Errorf("got %v, want ErrMismatch", err)
		}
	})
}

// A neighbor's rejected endpoint connects by alias to another service with the same name, and is registered
// there. One list of the project's connections is incomplete. Disconnect must keep the endpoint.
func TestDisconnectSparesADeadAliasAfterOneIncompleteList(t *testing.T) {
	t.Parallel()
	for name, omissions := range map[string]int{"complete lists": 0, "one incomplete list": 1} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			theirs, ids := w.another(simulator.Cluster{})
			mine, alias := w.alias(w.ServiceID.String()), w.alias(ids.ServiceID)
			w.register(theirs, w.createInAzure(theirs, alias).PrivateIPAddress)
			time.Sleep(time.Hour)
			check(t, w.Simulator.RejectConnection(theirs.EndpointID.String(), "no"))
			time.Sleep(time.Hour)
			client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
				response, err := w.Simulator.Do(r)
				if err != nil {
					return nil, err
				}
				body, err := io.ReadAll(response.Body)
				if omissions > 0 && response.StatusCode == http.StatusOK && strings.Contains(r.URL.Path, "/clusters/-/") {
					omissions, body = omissions-1, []byte(`{"privateEndpointConnections":[]}`)
				}
				body = bytes.ReplaceAll(body, []byte(alias.Name), []byte(mine.Name))
				response.Body, response.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
				return response, err
			})
			err := client.Disconnect(t.Context(), w.Spec, nil)
			if len(w.Simulator.Snapshot().PrivateEndpoints) == 0 {
				t.Fatal("Disconnect has deleted the neighbor's endpoint, and returns", err)
			}
			if !errors.Is(err, endpoint.ErrMismatch) {
				t.Errorf("got %v, want ErrMismatch", err)
			}
		})
	}
}

// The role may not read network interfaces, so only the registration shows an endpoint's address. TiDB Cloud
// throttles Disconnect's role check for nine minutes. Meanwhile, the endpoint is deleted, and five minutes later a
// neighbor connects one with the same names at another address. Disconnect must compare the address again.
func TestThrottledRoleCheckSparesASuccessorWithAnotherAddress(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Durations: simulator.Durations{Acceptance: time.Minute}})
		theirs := w.Spec
		theirs.CustomNetworkInterfaceName = "orders-nic"
		mine := theirs
		mine.PrivateIPAddress = w.connect(theirs).PrivateIPAddress
		time.Sleep(time.Hour)
		until := time.Now().Add(9 * time.Minute)
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			switch {
			case strings.Contains(r.URL.Path, "/networkInterfaces/"):
				return answer(r, http.StatusForbidden, `{"error":{"code":"AuthorizationFailed","message":"denied"}}`)
			case r.URL.Query().Has("validateOnly") && time.Now().Before(until):
				return tooMany(r, "60")
			}
			return w.Simulator.Do(r)
		})
		done := make(chan error, 1)
		go func() { done <- client.Disconnect(t.Context(), mine, nil) }()
		time.Sleep(time.Second)
		check(t, w.process().Disconnect(t.Context(), theirs, nil))
		w.createInAzure(withAnotherName(w.Spec), w.ServiceID) // takes the old address
		time.Sleep(5 * time.Minute)
		successor := w.connect(theirs)
		if successor.PrivateIPAddress == mine.PrivateIPAddress {
			t.Fatal("the successor has the same address")
		}
		if err := <-done; !errors.Is(err, endpoint.ErrMismatch) {
			t.Errorf("got %v, want ErrMismatch", err)
		}
		if !w.works(successor) {
			t.Error("Disconnect has deleted an endpoint with another address")
		}
	})
}

// An endpoint that was never accepted has just been deleted in Azure, and TiDB Cloud's reads still show it as
// DISCOVERED. While Disconnect confirms that, a neighbor creates an endpoint with the same name in another
// subnet, which Azure's reads show 110 seconds late. Reads of the old record confirm nothing about the
// neighbor's record, so Disconnect must not delete it.
func TestReadsOfADiscoveredEndpointConfirmNothingAboutItsSuccessor(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		theirs := w.Spec
		theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "neighbor"})
		w.createInAzure(w.Spec, w.ServiceID)
		time.Sleep(time.Hour)
		stale := w.remember(func(client *endpoint.Client) { check(t, w.handle(client).Refresh(t.Context(), nil)) })
		w.deleteInAzure(w.Spec.EndpointID)
		start := time.Now()
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			if readsEndpoint(r, w.Spec) && time.Since(start) < 130*time.Second {
				return answer(r, http.StatusNotFound, `{"error":{"code":"ResourceNotFound","message":"not found"}}`)
			}
			body, ok := stale.bodies[r.URL.String()]
			if ok && r.Method == http.MethodGet && r.URL.Host != "management.azure.com" && time.Since(start) < 70*time.Second {
				return answer(r, http.StatusOK, body)
			}
			return w.Simulator.Do(r)
		})
		done := make(chan error, 1)
		go func() { done <- client.Disconnect(t.Context(), w.Spec, nil) }()
		time.Sleep(20 * time.Second)
		w.createInAzure(theirs, w.ServiceID)
		if err := <-done; !errors.Is(err, endpoint.ErrMismatch) {
			t.Errorf("got %v, want ErrMismatch", err)
		}
		time.Sleep(time.Hour)
		if status := w.Simulator.Snapshot().PrivateEndpoints[0].ConnectionStatus; status != "Pending" {
			t.Errorf("the neighbor's connection is %s, want Pending", status)
		}
	})
}
