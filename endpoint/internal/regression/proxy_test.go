package regression

import (
	"errors"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// hideCluster makes TiDB Cloud report everything as not found, as it may for a key that has lost access.
func (w testbed) hideCluster() {
	check(w.t, w.Simulator.InjectFault(simulator.Fault{Cloud: "tidbcloud", Kind: simulator.FaultKindRefuse, Status: http.StatusNotFound, Code: "49900004", Times: -1}))
}

// proxyAfterOneRead lets a proxy respond with its own 404 page instead of a cloud for five minutes. That
// starts in a second, so that the first read of the next call still reaches the cloud.
func (w testbed) proxyAfterOneRead(cloud string) {
	time.AfterFunc(time.Second, func() {
		if err := w.Simulator.InjectFault(simulator.Fault{
			Cloud: cloud, Kind: simulator.FaultKindRefuse, Status: http.StatusNotFound, Body: "<html>no route</html>", For: 5 * time.Minute,
		}); err != nil {
			w.t.Error(err)
		}
	})
}

// wantNilOr fails the test for an error that matches none of the given ones.
func wantNilOr(t *testing.T, err error, allowed ...error) {
	t.Helper()
	for _, target := range allowed {
		if errors.Is(err, target) {
			return
		}
	}
	check(t, err)
}

// Unregister follows Accept while TiDB Cloud's reads lag, so its first list omits the registration. A proxy
// then responds instead of TiDB Cloud. Those responses must not confirm that there is no registration.
func TestProxyDoesNotConfirmThatARegistrationIsGone(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{TiDBCloud: time.Minute, Steady: true}})
		w.createInAzure(w.Spec, w.ServiceID)
		ep := w.handle(w.Client)
		check(t, ep.Accept(t.Context(), nil))
		w.proxyAfterOneRead("tidbcloud")
		err := ep.Unregister(t.Context(), nil)
		wantNilOr(t, err, endpoint.ErrTemporary)
		if time.Sleep(time.Hour); err == nil && w.registrations() > 0 {
			t.Error("Unregister succeeds, and this remains:", w.remains())
		}
	})
}

// Another team has connected an endpoint in another subnet with the name of a disconnected one. One read of
// Azure misses it, and a proxy then responds instead of Azure. Unregister must spare that team's registration.
func TestProxyDoesNotConfirmThatANeighborsEndpointIsGone(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		ep, theirs := w.disconnectedHandle()
		seen := w.connect(theirs)
		time.Sleep(time.Hour)
		w.missOnce(theirs)
		w.proxyAfterOneRead("azure")
		err := ep.Unregister(t.Context(), nil)
		wantNilOr(t, err, endpoint.ErrTemporary, endpoint.ErrMismatch)
		if time.Sleep(time.Hour); !w.works(seen) {
			t.Errorf("Unregister returns %v, and has removed the working connection of another subnet", err)
		}
	})
}

// Disconnect deletes the private endpoint and may not delete the registration. One stale read still shows
// the endpoint, and a proxy then responds instead of Azure. Those responses must not confirm the stale read.
func TestProxyDoesNotConfirmThatADeletedEndpointIsReady(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"WaitUntilActive", "Accept", "CreateEndpoint"} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			w.connect(w.Spec)
			stale := w.rememberReady()
			client := stale.process()
			service, err := client.Service(t.Context(), w.Spec.NodeGroup, nil)
			check(t, err)
			ep := w.handle(client)
			check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "tidbcloud", Method: http.MethodDelete, Kind: simulator.FaultKindRefuse, Status: http.StatusForbidden}))
			if err := client.Disconnect(t.Context(), w.Spec, nil); !errors.Is(err, endpoint.ErrPermission) || len(w.Simulator.Snapshot().PrivateEndpoints) > 0 {
				t.Fatalf("got %v, want a denial after the private endpoint was deleted", err)
			}
			stale.lagFor(time.Second)
			w.proxyAfterOneRead("azure")
			switch name {
			case "WaitUntilActive":
				err = ep.WaitUntilActive(t.Context(), nil)
			case "Accept":
				err = ep.Accept(t.Context(), nil)
			default:
				_, err = service.CreateEndpoint(t.Context(), w.Spec, nil)
			}
			wantNilOr(t, err, endpoint.ErrTemporary, endpoint.ErrUnusable)
			if err == nil && len(w.Simulator.Snapshot().PrivateEndpoints) == 0 {
				t.Error("the call succeeds for the private endpoint that the client has deleted")
			}
		})
	}
}
