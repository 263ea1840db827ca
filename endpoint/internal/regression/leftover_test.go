package regression

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// removers returns the ways to remove the endpoint of a fleet's only member.
func removers() map[string]func(*testing.T, *endpoint.Client, *endpoint.Fleet) error {
	byFleet := func(finish func(*testing.T, *endpoint.Client, *endpoint.Fleet), attempts int) func(*testing.T, *endpoint.Client, *endpoint.Fleet) error {
		return func(t *testing.T, client *endpoint.Client, fleet *endpoint.Fleet) error {
			fleet.Remove(fleet.Members()[0].Spec.EndpointID)
			for range attempts {
				fleet.LookNow()
				finish(t, client, fleet)
			}
			for _, m := range fleet.Members() {
				return m.Err
			}
			return nil
		}
	}
	return map[string]func(*testing.T, *endpoint.Client, *endpoint.Fleet) error{
		"Disconnect": func(t *testing.T, client *endpoint.Client, fleet *endpoint.Fleet) error {
			return client.Disconnect(t.Context(), fleet.Members()[0].Spec, nil)
		},
		"fleet": byFleet(finish, 1), "saved fleet": byFleet(finishSaved, 1), "saved fleet, second attempt": byFleet(finishSaved, 2),
	}
}

// One cloud starts to deny every request after the first deletion. In either order of deletion, the
// error says which side remains.
func TestErrorSaysWhichSideRemains(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name         string
		dead         bool // the registration is deleted first
		denied, want string
	}{
		{"working, TiDB Cloud denies", false, "/v1beta1/", "TiDB Cloud still has its registration"},
		{"working, Azure denies", false, "/subscriptions/", "TiDB Cloud still has its registration"},
		{"dead, TiDB Cloud denies", true, "/v1beta1/", "the private endpoint remains in Azure"},
		{"dead, Azure denies", true, "/subscriptions/", "the private endpoint remains in Azure"},
	} {
		for name, remove := range removers() {
			bubble(t, test.name+"/"+name, func(t *testing.T) {
				w := newTestbed(t, simulator.Options{})
				fleet := fleetOf(t, w.Spec)
				finish(t, w.Client, fleet)
				if test.dead {
					check(t, w.Simulator.RejectConnection(w.Spec.EndpointID.String(), "no"))
				}
				client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
					if w.deletions() > 0 && strings.HasPrefix(r.URL.Path, test.denied) {
						return answer(r, http.StatusForbidden, `{"code":7,"error":{"code":"AuthorizationFailed","message":"denied"}}`)
					}
					return w.Simulator.Do(r)
				})
				if err := remove(t, client, fleet); err == nil || !strings.Contains(err.Error(), test.want) {
					t.Errorf("error %v, want one that contains %q", err, test.want)
				}
			})
		}
	}
}

// Nothing is deleted until TiDB Cloud has confirmed the API key's role, whatever it responds instead.
func TestRoleCheckFailsClosed(t *testing.T) {
	t.Parallel()
	for _, status := range []int{0, http.StatusUnauthorized, http.StatusNotFound, http.StatusInternalServerError, http.StatusNotImplemented, http.StatusServiceUnavailable} {
		for name, remove := range removers() {
			bubble(t, http.StatusText(status)+"/"+name, func(t *testing.T) {
				w := newTestbed(t, simulator.Options{})
				fleet := fleetOf(t, w.Spec)
				finish(t, w.Client, fleet)
				var asked atomic.Bool
				client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
					if !r.URL.Query().Has("validateOnly") {
						return w.Simulator.Do(r)
					}
					if asked.Store(true); status == 0 {
						return nil, errors.New("connection reset")
					}
					return answer(r, status, `{}`)
				})
				if err := remove(t, client, fleet); err == nil || !asked.Load() || w.deletions() > 0 {
					t.Errorf("error %v after %d deletions", err, w.deletions())
				}
			})
		}
	}
}

// Azure carries out a deletion, but the response is lost. The next read is stale, and the repeated
// deletion is throttled until the deadline. The error must not claim that nothing was deleted.
func TestErrorAfterALostDeletionAndAStaleRead(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{Azure: 75 * time.Second, Steady: true}})
		seen := w.connect(w.Spec)
		time.Sleep(time.Hour)
		sent := false
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			if r.Method != http.MethodDelete || !strings.EqualFold(r.URL.Path, w.Spec.EndpointID.String()) {
				return w.Simulator.Do(r)
			}
			if sent {
				return tooMany(r, "120")
			}
			sent = true
			response, err := w.Simulator.Do(r)
			check(t, err)
			check(t, response.Body.Close())
			return answer(r, http.StatusGatewayTimeout, `{"error":{"code":"GatewayTimeout","message":"no response"}}`)
		})
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
		defer cancel()
		err := client.Disconnect(ctx, w.Spec, nil)
		if err == nil || len(w.Simulator.Snapshot().PrivateEndpoints) != 0 || w.stateOf(seen.Connection.ID) != "ACTIVE" {
			t.Fatal("the deletion did not stop halfway:", err)
		}
		if !strings.Contains(err.Error(), seen.Connection.ID) || strings.Contains(err.Error(), "nothing was deleted") {
			t.Errorf("only the registration remains, but the error is: %v", err)
		}
	})
}

// An endpoint was accepted a moment ago, and TiDB Cloud's list does not show that yet. A Disconnect
// with a read-only API key must delete nothing, because it cannot delete the registration.
func TestReadOnlyKeyDeletesNothingWhileTheListLags(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: 30 * time.Second, Steady: true}})
		reader := w.client(w.Simulator.AddAPIKey(simulator.RoleProjectViewer, w.Simulator.Account().ProjectID), w.Simulator.Do)
		w.createInAzure(w.Spec, w.ServiceID)
		check(t, w.handle(w.Client).Accept(t.Context(), nil))
		err := reader.Disconnect(t.Context(), w.Spec, nil)
		if !errors.Is(err, endpoint.ErrPermission) {
			t.Fatal("Disconnect returns", err)
		}
		if w.deletions() > 0 {
			t.Errorf("a read-only key deleted the private endpoint of a registration: %v", err)
		}
	})
}

// losingUnregistration returns a client that loses the response to its first deletion in TiDB Cloud, and
// whose further deletions there are throttled.
func (w testbed) losingUnregistration() *endpoint.Client {
	lost := false
	return w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
		unregisters := r.Method == http.MethodDelete && strings.Contains(r.URL.Host, "tidbapi")
		if unregisters && lost {
			return tooMany(r, "60")
		}
		response, err := w.Simulator.Do(r)
		if err == nil && unregisters && response.StatusCode == http.StatusOK {
			lost = true
			return nil, errors.Join(io.ErrUnexpectedEOF, response.Body.Close())
		}
		return response, err
	})
}

// The response to Unregister's deletion is lost, the retry is throttled until the deadline, and reads lag
// by 90 seconds. The client has deleted the registration, so its next Connect must not report it as ready.
func TestConnectAfterALostUnregistrationWhileReadsLag(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{Azure: 90 * time.Second, TiDBCloud: 90 * time.Second, Steady: true}})
		client := w.losingUnregistration()
		ep, err := client.Connect(t.Context(), w.Spec, nil)
		check(t, err)
		time.Sleep(time.Hour)
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
		defer cancel()
		if err := ep.Unregister(ctx, nil); err == nil || w.deletions() != 1 {
			t.Fatal("Unregister was not interrupted after its deletion:", err)
		}
		switch again, err := client.Connect(t.Context(), w.Spec, nil); {
		case err == nil && !w.works(again.Snapshot()):
			t.Error("Connect reports a registration as ready that the client has deleted")
		case err != nil && !errors.Is(err, endpoint.ErrUnusable):
			t.Fatal(err)
		}
	})
}

// Disconnect deletes the registration of a rejected endpoint. The response is lost, and the retry is
// throttled until the deadline. The error must not claim that nothing was deleted.
func TestErrorAfterALostUnregistrationAndAThrottledRetry(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		check(t, w.Simulator.RejectConnection(w.Spec.EndpointID.String(), "no"))
		time.Sleep(time.Hour)
		ctx, cancel := context.WithTimeout(t.Context(), 150*time.Second)
		defer cancel()
		err := w.losingUnregistration().Disconnect(ctx, w.Spec, nil)
		if err == nil || w.deletions() != 1 {
			t.Fatal("Disconnect was not interrupted after its first deletion:", err)
		}
		if strings.Contains(err.Error(), "nothing was deleted") {
			t.Error("only the private endpoint remains, and the error is:", err)
		}
	})
}

// A replacement deletes the private endpoint, and the deadline passes while TiDB Cloud fails to delete
// the registration. ConnectAll must report the remaining registration, as Connect does.
func TestInterruptedReplacementSaysWhichSideRemains(t *testing.T) {
	t.Parallel()
	for _, call := range []string{"Connect", "ConnectAll"} {
		bubble(t, call, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec := w.failAcceptance()
			w.refuseUnregistrations()
			ctx, cancel := context.WithTimeout(t.Context(), 145*time.Second)
			defer cancel()
			var err error
			if call == "Connect" {
				_, err = w.process().Connect(ctx, spec, nil)
			} else {
				for result := range w.process().ConnectAll(ctx, []endpoint.Spec{spec}, nil) {
					err = result.Err
				}
			}
			if !errors.Is(err, context.DeadlineExceeded) || len(w.Simulator.Snapshot().PrivateEndpoints) > 0 {
				t.Fatal("the replacement was not interrupted after the deletion in Azure:", err)
			}
			if !strings.Contains(err.Error(), "TiDB Cloud still has its registration") {
				t.Error("only the registration remains, and the error is:", err)
			}
		})
	}
}

// Connect starts with a read-only API key while a cloud is still deleting an earlier endpoint. As at any
// other time, it must check the key before it creates a private endpoint that it cannot register.
func TestReadOnlyKeyCreatesNothingAfterWaitingForADeletion(t *testing.T) {
	t.Parallel()
	for name, prepare := range map[string]func(testbed){
		"nothing is being deleted": func(testbed) {},
		"TiDB Cloud is deleting the registration": func(w testbed) {
			old := w.connect(w.Spec).Connection
			w.deleteInAzure(w.Spec.EndpointID)
			_, err := w.TiDB.BeginDeletePrivateEndpointConnection(w.t.Context(), old.NodeGroup.Cluster, old.NodeGroup.ID, old.ID, nil)
			check(w.t, err)
		},
		"Azure is deleting the private endpoint": func(w testbed) {
			w.connect(w.Spec)
			w.unregister()
			_, err := w.Azure.BeginDeletePrivateEndpoint(w.t.Context(), w.Spec.EndpointID, nil)
			check(w.t, err)
		},
	} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			prepare(w)
			_, err := w.client(w.Simulator.AddAPIKey(simulator.RoleProjectViewer, w.Simulator.Account().ProjectID), w.Simulator.Do).Connect(t.Context(), w.Spec, nil)
			if !errors.Is(err, endpoint.ErrPermission) {
				t.Fatalf("got %v, want ErrPermission", err)
			}
			if left := w.remains(); left != "" {
				t.Errorf("Connect leaves %s, and the error is: %v", left, err)
			}
		})
	}
}
