package regression

import (
	"context"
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

func laggingBy(lag time.Duration) simulator.Options {
	return simulator.Options{ReadLag: simulator.ReadLag{Azure: lag, TiDBCloud: lag, Steady: true}}
}

// interruptUnregister lets a client delete the testbed's registration, and interrupts it after the given time.
func (w testbed) interruptUnregister(ep *endpoint.Endpoint, after time.Duration) {
	w.t.Helper()
	ctx, cancel := context.WithTimeout(w.t.Context(), after)
	defer cancel()
	if err := ep.Unregister(ctx, nil); err == nil || w.deletions() != 1 {
		w.t.Fatal("Unregister was not interrupted after its deletion:", err)
	}
}

// The client deletes a registration, and reads lag by 90 seconds. Its next Connect gets stale reads, and
// Azure then throttles the read of the network interface. Connect must still confirm the stale reads.
func TestThrottledConnectStillDistrustsADeletedRegistration(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, laggingBy(90*time.Second))
		refusals := 0
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			if refusals > 0 && strings.Contains(r.URL.Path, "/networkInterfaces/") {
				refusals--
				return tooMany(r, "55")
			}
			return w.Simulator.Do(r)
		})
		ep, err := client.Connect(t.Context(), w.Spec, nil)
		check(t, err)
		time.Sleep(time.Hour)
		w.interruptUnregister(ep, 30*time.Second)
		refusals = 4
		switch again, err := client.Connect(t.Context(), w.Spec, nil); {
		case err == nil && !w.works(again.Snapshot()):
			t.Error("Connect reports a registration as ready that the client has deleted")
		case err != nil && !errors.Is(err, endpoint.ErrUnusable):
			t.Fatal(err)
		}
	})
}

// losingUnregistrationSlowly returns a client whose first unregistration takes effect, but times out
// without a response. By the time of the retry, the registration is gone, which TiDB Cloud reports with 403.
func (w testbed) losingUnregistrationSlowly() *endpoint.Client {
	check(w.t, w.Simulator.SetTiDBCloudBehavior(simulator.TiDBCloudBehavior{NotFoundStatus: http.StatusForbidden}))
	lost := false
	return w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
		response, err := w.Simulator.Do(r)
		if err != nil || lost || r.Method != http.MethodDelete || !strings.Contains(r.URL.Host, "tidbapi") {
			return response, err
		}
		lost = true
		select {
		case <-time.After(61 * time.Second):
		case <-r.Context().Done():
		}
		return nil, errors.Join(io.ErrUnexpectedEOF, response.Body.Close())
	})
}

// The response to an unregistration is lost, its retry gets 403, and reads lag by 110 seconds. The client
// has deleted the registration, so its next Connect must not report it as ready.
func TestConnectAfterALostUnregistrationWhoseRetryIsDenied(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, laggingBy(110*time.Second))
		client := w.losingUnregistrationSlowly()
		ep, err := client.Connect(t.Context(), w.Spec, nil)
		check(t, err)
		time.Sleep(time.Hour)
		w.interruptUnregister(ep, 90*time.Second)
		switch again, err := client.Connect(t.Context(), w.Spec, nil); {
		case err == nil && !w.works(again.Snapshot()):
			t.Error("Connect reports a registration as ready that the client has deleted")
		case err != nil && !errors.Is(err, endpoint.ErrUnusable):
			t.Fatal(err)
		}
	})
}

// Disconnect deletes the registration of a rejected endpoint. The response is lost, the retry gets 403,
// and reads lag by 110 seconds. The error must not claim that nothing was deleted.
func TestErrorAfterALostUnregistrationWhoseRetryIsDenied(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, laggingBy(110*time.Second))
		w.connect(w.Spec)
		check(t, w.Simulator.RejectConnection(w.Spec.EndpointID.String(), "no"))
		time.Sleep(time.Hour)
		ctx, cancel := context.WithTimeout(t.Context(), 210*time.Second)
		defer cancel()
		err := w.losingUnregistrationSlowly().Disconnect(ctx, w.Spec, nil)
		if err == nil || w.deletions() != 1 {
			t.Fatal("Disconnect was not interrupted after its first deletion:", err)
		}
		if strings.Contains(err.Error(), "nothing was deleted") {
			t.Error("only the private endpoint remains, and the error is:", err)
		}
	})
}

// Accept is interrupted after TiDB Cloud has registered the endpoint, and TiDB Cloud's reads lag by a
// minute. The caller rolls back with Unregister, which must not succeed while the registration remains.
func TestUnregisterAfterAnInterruptedAccept(t *testing.T) {
	t.Parallel()
	for name, prepare := range map[string]func(testbed){
		"one read of Azure misses the endpoint": func(w testbed) { w.missOnce(w.Spec) },
		"the private endpoint is deleted first": func(w testbed) { w.deleteInAzure(w.Spec.EndpointID) },
	} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: time.Minute, Steady: true}})
			ep := w.acceptInterrupted()
			prepare(w)
			check(t, ep.Unregister(t.Context(), nil))
			if time.Sleep(time.Hour); w.registrations() > 0 {
				t.Error("Unregister succeeds, and this remains:", w.remains())
			}
		})
	}
}

// acceptInterrupted creates the testbed's endpoint, and interrupts Accept just after TiDB Cloud has
// registered it.
func (w testbed) acceptInterrupted() *endpoint.Endpoint {
	w.t.Helper()
	ctx, cancel := context.WithCancel(w.t.Context())
	defer cancel()
	client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
		response, err := w.Simulator.Do(r)
		if err == nil && r.Method == http.MethodPost && w.registrations() > 0 && ctx.Err() == nil {
			cancel()
			return nil, errors.Join(ctx.Err(), response.Body.Close())
		}
		return response, err
	})
	service, err := client.Service(ctx, w.Spec.NodeGroup, nil)
	check(w.t, err)
	ep, err := service.CreateEndpoint(ctx, w.Spec, nil)
	check(w.t, err)
	if err := ep.Accept(ctx, nil); !errors.Is(err, context.Canceled) {
		w.t.Fatal("Accept was not interrupted:", err)
	}
	return ep
}

// A private endpoint was re-created after it was registered. As the error advises, the caller unregisters it in
// order to accept it again. The response to the deletion is lost in a short outage. Unregister must not
// go on to delete the DISCOVERED entry of the new endpoint, which would disconnect it for good.
func TestLostUnregistrationSparesTheRecreatedEndpoint(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		w.deleteInAzure(w.Spec.EndpointID)
		time.Sleep(time.Hour)
		w.createInAzure(w.Spec, w.ServiceID)
		time.Sleep(time.Hour)
		var until time.Time
		ep := w.handle(w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			if r.URL.Host != "management.azure.com" && time.Now().Before(until) {
				return nil, simulator.ErrConnectionReset
			}
			response, err := w.Simulator.Do(r)
			if err == nil && until.IsZero() && r.Method == http.MethodDelete && response.StatusCode == http.StatusOK {
				until = time.Now().Add(100 * time.Second)
				return nil, errors.Join(simulator.ErrConnectionReset, response.Body.Close())
			}
			return response, err
		}))
		check(t, ep.Unregister(t.Context(), nil))
		if status := w.Simulator.Snapshot().PrivateEndpoints[0].ConnectionStatus; status != "Pending" {
			t.Errorf("the re-created endpoint is %s, so it cannot be accepted", status)
		}
	})
}

// An operator deletes a failed registration and registers the re-created endpoint. Disconnect starts while
// TiDB Cloud's reads still show the old registration. Its first try to delete that one gets a 503, and the
// retry a 404. Disconnect must not succeed while the new registration remains.
func TestDisconnectAfterANewRegistrationAndARetriedUnregistration(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Record: true, Durations: simulator.Durations{Approval: 10 * time.Second}})
		w.failAcceptance()
		w.deleteInAzure(w.Spec.EndpointID)
		address := w.createInAzure(w.Spec, w.ServiceID).PrivateIPAddress
		time.Sleep(time.Hour)
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{TiDBCloud: 90 * time.Second, Steady: true}))
		w.unregister()
		registration := w.register(w.Spec, address)
		for w.Simulator.Snapshot().PrivateEndpoints[0].ConnectionStatus != "Approved" {
			time.Sleep(time.Second)
		}
		check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "tidbcloud", Method: http.MethodDelete, Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable}))
		err := w.process().Disconnect(t.Context(), w.Spec, nil)
		wantNilOr(t, err, endpoint.CodeChangeNotApplied)
		time.Sleep(time.Hour)
		if state := w.stateOf(registration); err == nil && state != "" {
			t.Errorf("Disconnect succeeds, but an hour later registration %s is still %s", registration, state)
		}
	})
}

// Disconnect deletes the registration of a rejected endpoint, and its next request is held up. Meanwhile,
// another process replaces the endpoint. Disconnect deletes the new private endpoint, and one read wrongly
// reports the service as not found. Disconnect must not succeed while the new registration remains.
func TestEarlierUnregistrationDoesNotProveThatANewRegistrationIsGone(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		check(t, w.Simulator.RejectConnection(w.Spec.EndpointID.String(), "no"))
		time.Sleep(time.Hour)
		var unregistered, replaced, deleted, missed bool
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			switch {
			case unregistered && !replaced: // this request is held up
				replaced = true
				spec := w.Spec
				spec.MaxReplacements = 1
				w.connect(spec)
			case deleted && !missed && strings.HasSuffix(r.URL.Path, "/privateLinkService"):
				missed = true
				check(t, w.Simulator.InjectFault(simulator.Fault{
					Cloud: "tidbcloud", Method: http.MethodGet, Path: "privateLinkService",
					Kind: simulator.FaultKindRefuse, Status: http.StatusNotFound, Code: "49900004",
				}))
			}
			response, err := w.Simulator.Do(r)
			if err == nil && r.Method == http.MethodDelete && response.StatusCode < http.StatusMultipleChoices {
				unregistered, deleted = true, deleted || r.URL.Host == "management.azure.com"
			}
			return response, err
		})
		err := client.Disconnect(t.Context(), w.Spec, nil)
		wantNilOr(t, err, endpoint.CodeChangeNotApplied)
		if time.Sleep(time.Hour); err == nil && w.remains() != "" {
			t.Error("Disconnect succeeds, and this remains:", w.remains())
		}
	})
}
