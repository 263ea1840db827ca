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

// A client has connected an endpoint, which Terraform later re-creates at the same address. When the client
// connects again, one list omits the old registration. The client remembers the first network interface, so
// it must keep the new endpoint and register it.
func TestIncompleteListDoesNotEraseTheRememberedInterface(t *testing.T) {
	t.Parallel()
	for name, omissions := range map[string]int{"complete lists": 0, "one incomplete list": 1} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec, omit := w.Spec, 0
			spec.MaxReplacements = 1
			client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
				response, err := w.Simulator.Do(r)
				if err == nil && omit > 0 && r.Method == http.MethodGet && response.StatusCode == http.StatusOK && strings.HasSuffix(r.URL.Path, "/privateEndpointConnections") {
					omit--
					return answer(r, http.StatusOK, `{"privateEndpointConnections":[]}`)
				}
				return response, err
			})
			_, err := client.Connect(t.Context(), spec, nil)
			check(t, err)
			w.deleteInAzure(spec.EndpointID)
			theirs := w.createInAzure(spec, w.ServiceID)
			time.Sleep(time.Hour)
			omit = omissions
			connected, err := client.Connect(t.Context(), spec, nil)
			if err != nil { // the next call reads a complete list
				connected, err = client.Connect(t.Context(), spec, nil)
			}
			if check(t, err); connected.Snapshot().NetworkInterfaceID != theirs.NetworkInterfaceID {
				t.Error("Connect has deleted the endpoint that Terraform had created")
			}
		})
	}
}

// A rejected endpoint with a custom network interface name is replaced, and the new endpoint gets another
// address. For a minute after the deletion, reads of the interface show the old one. Connect must register
// the address of the new endpoint.
func TestReplacementDoesNotRegisterItsPredecessorsAddress(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		spec, other := w.Spec, withAnotherName(w.Spec)
		spec.CustomNetworkInterfaceName, spec.MaxReplacements = "orders-nic", 1
		w.createInAzure(other, w.ServiceID)
		w.connect(spec)
		w.deleteInAzure(other.EndpointID) // frees a lower address
		stale := w.remember(func(client *endpoint.Client) { w.handle(client) })
		check(t, w.Simulator.RejectConnection(spec.EndpointID.String(), "no"))
		time.Sleep(time.Hour)
		var until time.Time
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			if r.Method == http.MethodDelete && r.URL.Host == "management.azure.com" {
				until = time.Now().Add(time.Minute)
			}
			if body, ok := stale.bodies[r.URL.String()]; ok && strings.HasSuffix(r.URL.Path, "/orders-nic") && time.Now().Before(until) {
				return answer(r, http.StatusOK, body)
			}
			return w.Simulator.Do(r)
		})
		_, err := client.Connect(t.Context(), spec, nil)
		check(t, err)
	})
}

// Two programs connect one spec, and only the first may replace. Azure carries out its deletion of the
// broken endpoint, but a gateway reports a timeout 50 seconds later. Meanwhile, the second program creates
// the endpoint. The first program's reads of both clouds lag by up to 90 seconds. It must
// not delete the new endpoint.
func TestRetriedDeletionOfAReplacementSparesTheNewEndpoint(t *testing.T) {
	t.Parallel()
	for status, damage := range map[string]func(testbed){
		"Rejected":     func(w testbed) { check(w.t, w.Simulator.RejectConnection(w.Spec.EndpointID.String(), "no")) },
		"Disconnected": func(w testbed) { w.unregister() },
	} {
		bubble(t, status, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec := w.Spec
			spec.MaxReplacements = 1
			w.connect(spec)
			damage(w)
			time.Sleep(time.Hour)
			stale := w.remember(func(client *endpoint.Client) { w.handle(client) })
			var until time.Time
			var theirs string
			done := make(chan error, 1)
			client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
				if body, ok := stale.bodies[r.URL.String()]; ok && r.Method == http.MethodGet && r.URL.Host == "management.azure.com" && time.Now().Before(until) {
					return answer(r, http.StatusOK, body)
				}
				if r.Method == http.MethodGet && strings.HasSuffix(r.URL.Path, "/privateEndpointConnections") && time.Now().Before(until) {
					return answer(r, http.StatusOK, `{"privateEndpointConnections":[]}`) // as at the time of the deletion
				}
				response, err := w.Simulator.Do(r)
				if r.Method != http.MethodDelete || r.URL.Host != "management.azure.com" || !until.IsZero() {
					return response, err
				}
				until = time.Now().Add(90 * time.Second)
				time.AfterFunc(15*time.Second, func() { // the deletion has finished by then
					_, err := w.process().Connect(t.Context(), w.Spec, nil)
					done <- err
				})
				time.Sleep(50 * time.Second)
				created, err := w.Azure.GetPrivateEndpoint(t.Context(), spec.EndpointID, nil)
				check(t, err)
				theirs = created.NetworkInterfaceID
				return answer(r, http.StatusGatewayTimeout, `{"error":{"code":"GatewayTimeout","message":"timeout"}}`)
			})
			_, first := client.Connect(t.Context(), spec, nil)
			second := <-done
			if now, err := w.Azure.GetPrivateEndpoint(t.Context(), spec.EndpointID, nil); err != nil || now.NetworkInterfaceID != theirs {
				t.Fatalf("the second program's endpoint is gone after %d deletions, and its Connect returns %v", w.deletions(), second)
			}
			check(t, first)
			check(t, second)
		})
	}
}

// Terraform has re-created an endpoint at another address. Connect uses its only replacement to delete the
// old registration. While TiDB Cloud's reads lag, somebody accepts the endpoint in the console, and that
// acceptance fails. Connect must keep the endpoint and report ErrUnusable, as it does after its own acceptance.
func TestReplacementEndsWhenSomebodyElseAcceptsTheEndpoint(t *testing.T) {
	t.Parallel()
	for name, byHand := range map[string]bool{"Connect accepts": false, "the console accepts": true} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: 100 * time.Second, Steady: true}})
			spec, old, _ := w.recreateAtAnotherAddress()
			check(t, w.Simulator.FailNextAcceptance(spec.NodeGroup.Cluster, "no luck"))
			client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
				if byHand && w.stateOf(old) == "" {
					byHand = false
					w.register(spec, recreatedAddress)
				}
				return w.Simulator.Do(r)
			})
			_, err := client.Connect(t.Context(), spec, nil)
			if len(w.Simulator.Snapshot().PrivateEndpoints) == 0 {
				t.Error("Connect has deleted Terraform's endpoint in a second replacement, and this remains:", w.remains())
			}
			if !errors.Is(err, endpoint.ErrUnusable) {
				t.Errorf("got %v, want ErrUnusable", err)
			}
		})
	}
}

// A FAILED registration has outlived its endpoint, and a Pending endpoint has the name. While Connect
// confirms the failure, Terraform re-creates that endpoint at the same address. Connect has read both
// network interfaces, so it must keep the new endpoint and register it.
func TestReplacementKeepsTheSuccessorOfAPendingEndpointWithAFailedRegistration(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		spec := w.failAcceptance()
		w.deleteInAzure(spec.EndpointID)
		w.createInAzure(spec, w.ServiceID)
		time.Sleep(time.Hour)
		w.wantConnectToKeepSuccessor(spec, 65*time.Second)
	})
}

// A FAILED registration has outlived its endpoint. While Connect confirms the failure, Terraform creates
// the endpoint again at the same address. Connect must keep the new endpoint and register it.
func TestReplacementKeepsAnEndpointThatAppearsBehindAFailedRegistration(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		spec := w.failAcceptance()
		w.deleteInAzure(spec.EndpointID)
		time.Sleep(time.Hour)
		var connected *endpoint.Endpoint
		done := make(chan error, 1)
		go func() {
			var err error
			connected, err = w.process().Connect(t.Context(), spec, nil)
			done <- err
		}()
		time.Sleep(20 * time.Second)
		theirs := w.createInAzure(spec, w.ServiceID)
		check(t, <-done)
		if connected.Snapshot().NetworkInterfaceID != theirs.NetworkInterfaceID {
			t.Error("Connect has deleted the endpoint that Terraform had just created")
		}
	})
}

// Terraform has re-created an endpoint at another address, so Connect deletes only the old registration.
// The next read of Azure wrongly shows the connection as Disconnected. Connect must keep the endpoint.
func TestReplacementKeepsASuccessorAfterOneWrongConnectionStatus(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		spec, old, theirs := w.recreateAtAnotherAddress()
		wrong := true
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			response, err := w.Simulator.Do(r)
			if err != nil || !wrong || !readsEndpoint(r, spec) || w.stateOf(old) != "" {
				return response, err
			}
			wrong = false
			body, err := io.ReadAll(response.Body)
			check(t, err)
			return answer(r, http.StatusOK, string(bytes.ReplaceAll(body, []byte(`"Pending"`), []byte(`"Disconnected"`))))
		})
		connected, err := client.Connect(t.Context(), spec, nil)
		if check(t, err); connected.Snapshot().NetworkInterfaceID != theirs.NetworkInterfaceID {
			t.Error("Connect has deleted Terraform's endpoint because of one read")
		}
	})
}

// A FAILED registration has outlived its endpoint by an hour. Terraform starts to create the endpoint again,
// at another address, just before Connect begins. Azure names the network interface at once, but creates it
// only at the end of the operation, and reads of it lag by less than ConfirmAfter. The address shows that the
// endpoint is newer than the registration, so Connect must keep the endpoint and register it.
func TestReplacementKeepsASuccessorWhoseInterfaceAppearsLate(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ creation, lag time.Duration }{
		"usual creation, short lag": {20 * time.Second, 60 * time.Second},
		"usual creation, long lag":  {20 * time.Second, 110 * time.Second},
		"slow creation, short lag":  {90 * time.Second, 45 * time.Second},
	} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Durations: simulator.Durations{PrivateEndpoint: c.creation}})
			spec := w.failAcceptance()
			w.deleteInAzure(spec.EndpointID)
			w.createInAzure(withAnotherName(spec), w.ServiceID) // takes the registered address
			time.Sleep(time.Hour)
			w.startCreating(spec)
			visible := time.Now().Add(c.creation + c.lag)
			theirs, err := w.Azure.GetPrivateEndpoint(t.Context(), spec.EndpointID, nil)
			check(t, err)
			client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
				if strings.EqualFold(r.URL.Path, theirs.NetworkInterfaceID) && time.Now().Before(visible) {
					return answer(r, http.StatusNotFound, `{"error":{"code":"ResourceNotFound","message":"not found"}}`)
				}
				return w.Simulator.Do(r)
			})
			connected, err := client.Connect(t.Context(), spec, nil)
			if check(t, err); connected.Snapshot().NetworkInterfaceID != theirs.NetworkInterfaceID {
				t.Error("Connect has deleted the endpoint that Terraform had created at another address")
			}
		})
	}
}

// Connect replaces a Pending endpoint that has a FAILED registration, and the new endpoint gets another
// address. After the creation, reads of Azure come from a replica that shows the old endpoint until 110
// seconds after its deletion. Connect must register the address of the new endpoint.
func TestReplacementDoesNotRegisterTheAddressOfAPendingPredecessor(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		nic string
		lag time.Duration
	}{
		"current reads":            {"", 0},
		"custom interface name":    {"orders-nic", 110 * time.Second},
		"generated interface name": {"", 110 * time.Second},
	} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			w.Spec.CustomNetworkInterfaceName = c.nic
			other := withAnotherName(w.Spec)
			w.createInAzure(other, w.ServiceID)
			spec := w.failAcceptance()
			w.deleteInAzure(spec.EndpointID)
			w.startCreating(spec)
			time.Sleep(time.Hour)
			w.deleteInAzure(other.EndpointID) // frees a lower address
			stale := w.remember(func(client *endpoint.Client) { w.handle(client) })
			var until time.Time
			created := false
			client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
				azure := r.URL.Host == "management.azure.com"
				if azure && r.Method == http.MethodDelete {
					until = time.Now().Add(c.lag)
				}
				created = created || azure && r.Method == http.MethodPut
				if azure && created && r.Method == http.MethodGet && time.Now().Before(until) {
					if body, ok := stale.bodies[r.URL.String()]; ok {
						return answer(r, http.StatusOK, body)
					}
				}
				return w.Simulator.Do(r)
			})
			_, err := client.Connect(t.Context(), spec, nil)
			check(t, err)
		})
	}
}

// Terraform re-creates an endpoint while Connect waits for its registration to become ACTIVE. Connect may
// make one replacement, so it must delete the old registration and then register the new endpoint.
func TestReplacementRegistersASuccessorThatAppearsDuringTheAcceptance(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		spec := w.Spec
		spec.MaxReplacements = 1
		w.wantConnectToKeepSuccessor(spec, 65*time.Second)
	})
}
