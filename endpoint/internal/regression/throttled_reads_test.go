package regression

import (
	"bytes"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// throttledTwice returns a client whose reads of the testbed's endpoint succeed a number of times. Azure
// then throttles one read for 15 seconds, and the next read for nine minutes. The channel is closed
// when the nine minutes begin.
func (w testbed) throttledTwice(skip int) (*endpoint.Client, <-chan struct{}) {
	reads, begun := 0, make(chan struct{})
	return w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
		if !readsEndpoint(r, w.Spec) {
			return w.Simulator.Do(r)
		}
		reads++
		switch n := reads - skip; {
		case n == 1:
			return tooMany(r, "15")
		case n >= 3 && n < 12:
			if n == 3 {
				close(begun)
			}
			return tooMany(r, "60")
		}
		return w.Simulator.Do(r)
	}), begun
}

// Azure throttles the last reads before the replacement of a Failed endpoint that has a custom interface
// name. Meanwhile, an operator disconnects the endpoint and connects it again. The replacement must
// not delete the working endpoint.
func TestThrottledReplacementSparesARepairedEndpointWithACustomInterface(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const confirmingReads = 7
		w := newTestbed(t, simulator.Options{})
		w.Spec.CustomNetworkInterfaceName = "orders-nic"
		spec := w.failAcceptance()
		client, throttled := w.throttledTwice(confirmingReads)
		done := make(chan error, 1)
		go func() {
			_, err := client.Connect(t.Context(), spec, nil)
			done <- err
		}()
		<-throttled
		check(t, w.process().Disconnect(t.Context(), w.Spec, nil))
		repaired := w.connect(w.Spec)
		if !w.works(repaired) || w.deletions() != 2 {
			t.Fatal("the repair did not end while Azure was throttling")
		}
		if err := <-done; !w.works(repaired) {
			t.Errorf("Connect has deleted the repaired, working endpoint, and returns %v", err)
		} else {
			check(t, err)
		}
	})
}

// Azure throttles the reads of a Disconnect whose spec has a static IP address. Meanwhile, the endpoint is
// removed, and three minutes later somebody connects one with the same name and another address. The
// registration that was read before the throttling does not prove that address, so Disconnect must spare it.
func TestThrottledDisconnectSparesASuccessorWithAnotherAddress(t *testing.T) {
	t.Parallel()
	for name, nic := range map[string]string{"generated interface name": "", "custom interface name": "orders-nic"} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			w.Spec.CustomNetworkInterfaceName = nic
			ours := w.Spec
			ours.PrivateIPAddress = "10.0.0.99"
			w.connect(ours)
			client, throttled := w.throttledTwice(0)
			done := make(chan error, 1)
			go func() { done <- client.Disconnect(t.Context(), ours, nil) }()
			<-throttled
			deleted := time.Now()
			check(t, w.process().Disconnect(t.Context(), ours, nil))
			time.Sleep(time.Until(deleted.Add(3 * time.Minute)))
			theirs := w.connect(w.Spec)
			if !w.works(theirs) || w.deletions() != 2 {
				t.Fatal("the new endpoint did not work while Azure was throttling")
			}
			err := <-done
			wantNilOr(t, err, endpoint.ErrMismatch)
			if !w.works(theirs) {
				t.Errorf("Disconnect for %s has deleted the working endpoint at %s, and returns %v", ours.PrivateIPAddress, theirs.PrivateIPAddress, err)
			}
		})
	}
}

// A caller who may not read network interfaces disconnects an endpoint with a static IP address. Azure
// throttles the first read for eight minutes. Meanwhile the endpoint is removed, and three minutes later a
// neighbor connects the name with another address. The registration that was read before the throttling
// does not prove the address of the neighbor's endpoint, so that endpoint must stay.
func TestRegistrationReadBeforeThrottlingDoesNotProveTheAddress(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Durations: simulator.Durations{Acceptance: 2 * time.Minute}})
		ours := w.Spec
		ours.PrivateIPAddress = "10.0.0.50"
		w.connect(ours)
		start := time.Now()
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			switch {
			case strings.Contains(r.URL.Path, "/networkInterfaces"):
				return answer(r, http.StatusForbidden, `{"error":{"code":"AuthorizationFailed","message":"denied"}}`)
			case readsEndpoint(r, ours) && time.Since(start) < 8*time.Minute:
				return tooMany(r, "60")
			}
			return w.Simulator.Do(r)
		})
		done := make(chan error, 1)
		go func() { done <- client.Disconnect(t.Context(), ours, nil) }()
		time.Sleep(10 * time.Second)
		check(t, w.process().Disconnect(t.Context(), ours, nil))
		time.Sleep(3 * time.Minute)
		theirs := w.connect(w.Spec)
		if !w.works(theirs) || w.deletions() != 2 {
			t.Fatal("the neighbor's endpoint did not work while Azure was throttling")
		}
		err := <-done
		wantNilOr(t, err, endpoint.ErrMismatch)
		if !w.works(theirs) {
			t.Errorf("Disconnect for %s has deleted the working endpoint at %s, and returns %v", ours.PrivateIPAddress, theirs.PrivateIPAddress, err)
		}
	})
}

// Disconnect waits for a deletion that another tool has started, and Azure throttles its next read for
// eight minutes. Meanwhile a neighbor reuses the name for an endpoint that connects by alias to another
// service with the same name, and registers it there. That endpoint must stay.
func TestDisconnectSparesAnAliasThatAppearsWhileItWaitsForAzure(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Durations: simulator.Durations{Acceptance: 2 * time.Minute}})
		first := w.alias(w.connect(w.Spec).ServiceID)
		second, ids := w.another(simulator.Cluster{})
		alias := w.alias(ids.ServiceID)
		_, err := w.Azure.BeginDeletePrivateEndpoint(t.Context(), w.Spec.EndpointID, nil)
		check(t, err)
		start, reads := time.Now(), 0
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			if readsEndpoint(r, w.Spec) {
				if reads++; reads > 1 && time.Since(start) < 8*time.Minute {
					return tooMany(r, "60")
				}
			}
			response, err := w.Simulator.Do(r)
			if err != nil {
				return nil, err
			}
			body, err := io.ReadAll(response.Body)
			body = bytes.ReplaceAll(body, []byte(alias.Name), []byte(first.Name)) // both services have one name
			response.Body, response.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
			return response, err
		})
		done := make(chan error, 1)
		go func() { done <- client.Disconnect(t.Context(), w.Spec, nil) }()
		time.Sleep(3 * time.Minute)
		w.createInAzure(second, alias)
		theirs := w.connect(second)
		if !w.works(theirs) || w.deletions() != 1 {
			t.Fatal("the neighbor's endpoint did not work while Azure was throttling")
		}
		err = <-done
		wantNilOr(t, err, endpoint.ErrMismatch)
		if !w.works(theirs) {
			t.Error("Disconnect has deleted the working endpoint of another cluster, and returns", err)
		}
	})
}

// A client disconnects an endpoint with a custom interface name. Then it and another process both connect
// the endpoint again. A stale read shows the deleted registration as ACTIVE, and Azure throttles the client's
// wait for the new endpoint for ten minutes. Connect must not return the registration that it has deleted.
func TestLongWaitForAzureDoesNotReviveADeletedRegistration(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.Spec.CustomNetworkInterfaceName = "orders-nic"
		old := w.connect(w.Spec).Connection
		time.Sleep(time.Hour)
		replica := w.rememberReady()
		var from, until time.Time
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			now, azure := time.Now(), strings.HasPrefix(r.URL.Path, "/subscriptions/")
			if readsEndpoint(r, w.Spec) && now.After(from) && now.Before(until) {
				return tooMany(r, "60")
			}
			if body, ok := replica.bodies[r.URL.String()]; ok && !azure && r.Method == http.MethodGet && now.Before(replica.until) {
				return answer(r, http.StatusOK, body)
			}
			return w.Simulator.Do(r)
		})
		start := time.Now()
		check(t, client.Disconnect(t.Context(), w.Spec, nil))
		replica.lagFor(110*time.Second - time.Since(start))
		done := make(chan error, 1)
		go func() {
			_, err := w.process().Connect(t.Context(), w.Spec, nil)
			done <- err
		}()
		time.Sleep(5 * time.Second)
		from, until = time.Now().Add(5*time.Second), time.Now().Add(10*time.Minute)
		again, err := client.Connect(t.Context(), w.Spec, nil)
		check(t, <-done)
		check(t, err)
		if got := again.Snapshot().Connection; got.ID == old.ID {
			t.Errorf("Connect reports registration %s with host %s as ready, which the client has deleted", got.ID, got.Host)
		}
	})
}

// Connect is about to replace an endpoint that was deleted only in Azure, and TiDB Cloud throttles its check
// of the API key's role. Meanwhile an operator disconnects the endpoint and connects it again. Connect must
// return the new registration, because the host name of the old one no longer exists.
func TestThrottledRoleCheckDoesNotReviveADeletedRegistration(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		spec := w.Spec
		spec.MaxReplacements = 1
		old := w.connect(spec).Connection
		w.deleteInAzure(spec.EndpointID)
		time.Sleep(time.Hour)

		var until time.Time
		throttled := make(chan struct{})
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			if r.Method == http.MethodPost && r.URL.Query().Has("validateOnly") {
				if until.IsZero() {
					until = time.Now().Add(8 * time.Minute)
					close(throttled)
				}
				if time.Now().Before(until) {
					return tooMany(r, "60")
				}
			}
			return w.Simulator.Do(r)
		})
		var ep *endpoint.Endpoint
		done := make(chan error, 1)
		go func() {
			var err error
			ep, err = client.Connect(t.Context(), spec, nil)
			done <- err
		}()
		<-throttled
		check(t, w.process().Disconnect(t.Context(), w.Spec, nil))
		current := w.connect(w.Spec).Connection
		check(t, <-done)
		if got := ep.Snapshot().Connection; got.ID != current.ID {
			t.Errorf("Connect returned registration %s with host %s, want %s with host %s; %s was deleted", got.ID, got.Host, current.ID, current.Host, old.ID)
		}
	})
}
