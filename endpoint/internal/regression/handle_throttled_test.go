package regression

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// throttledClient returns a client, and a function that makes its requests with the given text in their path
// get 429 for a while.
func (w testbed) throttledClient(path string) (*endpoint.Client, func(time.Duration)) {
	return w.clientThrottledOn(func(r *http.Request) bool { return strings.Contains(r.URL.Path, path) })
}

// clientThrottledOn is like throttledClient, for the requests that match.
func (w testbed) clientThrottledOn(matches func(*http.Request) bool) (*endpoint.Client, func(time.Duration)) {
	var until time.Time
	client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
		if matches(r) && time.Now().Before(until) {
			return tooMany(r, "55")
		}
		return w.Simulator.Do(r)
	})
	return client, func(d time.Duration) { until = time.Now().Add(d) }
}

// An audit finds a registration whose name now belongs to an endpoint of another cluster. The cleanup follows
// deleteOrphan in the manual, and Azure throttles its read of the network interface for minutes. Meanwhile the
// owner moves the endpoint back to the first cluster. The cleanup must spare the new registration.
func TestThrottledOrphanCleanupSparesANewRegistration(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		w.connect(w.Spec)
		w.deleteInAzure(w.Spec.EndpointID)
		time.Sleep(time.Hour)
		moved, _ := w.another(simulator.Cluster{})
		w.connect(moved)
		findings := w.audit(w.Client, w.Spec.NodeGroup.Cluster).Findings
		if len(findings) != 1 || !slices.Equal(findings[0].SafeToDelete, []endpoint.Origin{endpoint.OriginTiDBCloud}) {
			t.Fatal("the audit does not find the registration:", findings)
		}
		client, throttle := w.throttledClient("/networkInterfaces/")
		service, err := client.Service(t.Context(), findings[0].NodeGroup, nil)
		check(t, err)
		throttle(6 * time.Minute)
		cleaned := make(chan error, 1)
		go func() {
			ep, err := service.Endpoint(t.Context(), findings[0].EndpointID, nil)
			if err == nil {
				if now := ep.Snapshot(); now.Connection.ID == findings[0].Connection.ID && !endpoint.Judge(endpoint.Spec{}, service.Snapshot(), now).Described {
					err = ep.Unregister(t.Context(), nil)
				}
			}
			cleaned <- err
		}()
		time.Sleep(time.Second)
		check(t, w.process().Disconnect(t.Context(), moved, nil))
		w.unregister()
		time.Sleep(130 * time.Second)
		registration := w.connectByHand(w.Spec)
		err = <-cleaned
		wantNilOr(t, err, endpoint.ErrMismatch)
		if time.Sleep(time.Hour); w.stateOf(registration) != "ACTIVE" {
			t.Errorf("the cleanup returns %v, and has deleted a registration that the audit did not report", err)
		}
	})
}

// The client deletes a private endpoint and fails to delete its registration. An hour later, Refresh reads that
// registration, and Azure throttles its read for minutes. Meanwhile another team connects the name in another
// subnet, with the same IP address. The Endpoint must not give the connection string of the deleted endpoint.
func TestThrottledRefreshDoesNotReviveADeletedEndpoint(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		old := w.connect(w.Spec)
		client, throttle := w.throttledClient("/privateEndpoints/")
		w.refuseUnregistrations()
		if client.Disconnect(t.Context(), w.Spec, nil) == nil {
			t.Fatal("the registration was deleted")
		}
		w.Simulator.ClearFaults()
		time.Sleep(time.Hour)
		ep, theirs, refreshed := w.handle(client), w.Spec, make(chan error, 1)
		theirs.SubnetID, theirs.MaxReplacements = w.subnet(simulator.VirtualNetwork{Name: "theirs"}), 1
		throttle(6 * time.Minute)
		go func() { refreshed <- ep.Refresh(t.Context(), nil) }()
		w.connect(theirs)
		check(t, <-refreshed)
		text, err := ep.ConnectionString(endpoint.PossibleFormatValues()[0], nil)
		if wantNilOr(t, err, endpoint.ErrMismatch, endpoint.CodeNotReady); strings.Contains(text, old.Connection.Host) {
			t.Error("the Endpoint gives the connection string of the deleted endpoint:", text)
		}
	})
}

// Another team uses the name of a disconnected endpoint in another subnet. One response, from either cloud, has a
// wrong resource ID for the endpoint service. Unregister on the first team's Endpoint must spare the working connection.
func TestUnregisterSparesANeighborAfterOneWrongServiceID(t *testing.T) {
	t.Parallel()
	for cloud, path := range map[string]string{"Azure": "/privateEndpoints/", "TiDB Cloud": "/privateLinkService"} {
		bubble(t, cloud, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			w.connect(w.Spec)
			_, other := w.another(simulator.Cluster{})
			armed := false
			client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
				response, err := w.Simulator.Do(r)
				if err != nil || !armed || response.StatusCode != http.StatusOK || !strings.Contains(r.URL.Path, path) {
					return response, err
				}
				body, err := io.ReadAll(response.Body)
				armed, body = false, bytes.ReplaceAll(body, []byte(w.ServiceID.String()), []byte(other.ServiceID))
				response.Body, response.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
				return response, err
			})
			service, err := client.Service(t.Context(), w.Spec.NodeGroup, nil)
			check(t, err)
			ep, err := service.Endpoint(t.Context(), w.Spec.EndpointID.String(), nil)
			check(t, err)
			check(t, client.Disconnect(t.Context(), w.Spec, nil))
			time.Sleep(time.Hour)
			theirs := w.Spec
			theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs"})
			seen := w.connect(theirs)
			armed = true
			check(t, service.Refresh(t.Context(), nil))
			err = ep.Unregister(t.Context(), nil)
			if wantNilOr(t, err, endpoint.ErrMismatch); !w.works(seen) {
				t.Errorf("Unregister returns %v, and has removed the working connection of another subnet", err)
			}
		})
	}
}

// Unregister reads its private endpoint, and Azure then throttles the read of the network interface for minutes.
// Meanwhile the endpoint is disconnected, and over two minutes later another team uses the name in another subnet.
// A concurrent WaitUntilActive reads that team's registration and times out. Unregister must spare the registration.
func TestThrottledUnregisterSparesANeighborThatAConcurrentCallHasRead(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		client, throttle := w.throttledClient("/networkInterfaces/")
		service, err := client.Service(t.Context(), w.Spec.NodeGroup, nil)
		check(t, err)
		ep, err := service.CreateEndpoint(t.Context(), w.Spec, nil)
		check(t, err)
		w.connect(w.Spec)
		theirs := w.Spec
		theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.9.0.0/16"})
		throttle(7 * time.Minute)
		unregistered := make(chan error, 1)
		go func() { unregistered <- ep.Unregister(t.Context(), nil) }()
		time.Sleep(time.Second)
		check(t, w.process().Disconnect(t.Context(), w.Spec, nil))
		time.Sleep(130 * time.Second)
		registration := w.connectByHand(theirs)
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
		defer cancel()
		wantNilOr(t, ep.WaitUntilActive(ctx, nil), endpoint.ErrInterrupted, endpoint.ErrTemporary, endpoint.ErrMismatch)
		err = <-unregistered
		wantNilOr(t, err, endpoint.ErrMismatch)
		if time.Sleep(time.Hour); w.stateOf(registration) != "ACTIVE" {
			t.Errorf("Unregister returns %v, and has deleted the registration of another subnet", err)
		}
	})
}

// Accept reads a new private endpoint, and Azure throttles the read of its network interface for minutes. Meanwhile
// the endpoint is deleted, and over two minutes later another team uses the name in another subnet. Accept must
// not register that endpoint as the caller's, so a later Unregister must spare it even if one read misses it.
func TestAcceptAfterAThrottledInterfaceReadAdoptsNoNeighbor(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		theirs := w.Spec
		theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs"})
		w.createInAzure(w.Spec, w.ServiceID)
		ep, throttle := w.throttledHandle(func(r *http.Request) bool { return strings.Contains(r.URL.Path, "/networkInterfaces/") })
		throttle(200 * time.Second)
		start, accepted := time.Now(), make(chan error, 1)
		go func() { accepted <- ep.Accept(t.Context(), nil) }()
		time.Sleep(time.Second)
		w.deleteInAzure(w.Spec.EndpointID)
		time.Sleep(time.Until(start.Add(185 * time.Second)))
		w.createInAzure(theirs, w.ServiceID)
		if wantNilOr(t, <-accepted, endpoint.ErrMismatch); w.registrations() > 0 {
			t.Error("Accept has registered the endpoint of another subnet")
		}
		seen := w.connect(theirs)
		w.missOnce(theirs)
		err := ep.Unregister(t.Context(), nil)
		if wantNilOr(t, err, endpoint.ErrMismatch); !w.works(seen) {
			t.Errorf("Unregister returns %v, and has removed the working connection of another subnet", err)
		}
	})
}

// TiDB Cloud throttles Accept for minutes. Meanwhile another team takes the name in another subnet and registers
// its endpoint. That endpoint becomes Active while Azure's reads still show it as Pending. Unregister on the
// first team's Endpoint must spare the working connection.
func TestUnregisterAfterAThrottledAcceptSparesANeighborThatAzureShowsAsPending(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Record: true, Durations: simulator.Durations{Approval: 4 * time.Minute}})
		theirs := w.Spec
		theirs.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "theirs"})
		ep, accepted := w.deleteDuringAThrottledAccept()
		registration := w.connectByHand(theirs)
		wantNilOr(t, <-accepted, endpoint.ErrMismatch)
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 90 * time.Second, Steady: true}))
		for w.stateOf(registration) == "PENDING" {
			time.Sleep(time.Second)
		}
		seen := endpoint.EndpointSnapshot{ID: theirs.EndpointID, ServiceID: w.ServiceID.String(), Connection: endpoint.Connection{ID: registration}}
		if now := w.Simulator.Snapshot(); !w.works(seen) || now.Connections[0].PrivateIPAddress != now.PrivateEndpoints[0].PrivateIPAddress {
			t.Fatal("the other team's endpoint does not work")
		}
		err := ep.Unregister(t.Context(), nil)
		if wantNilOr(t, err, endpoint.ErrMismatch); !w.works(seen) {
			t.Errorf("Unregister returns %v, and has removed the working connection of another subnet", err)
		}
	})
}
