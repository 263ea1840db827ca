package regression

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Disconnect deletes a leftover registration and then confirms that its endpoint, which was deleted an
// hour ago, is gone. Meanwhile a neighbor connects the name with another IP address. The caller may not
// read network interfaces, but the neighbor's registration shows that address, so its endpoint must stay.
func TestDisconnectOfALeftoverSparesANeighborWithAnotherAddress(t *testing.T) {
	t.Parallel()
	for delay := time.Duration(0); delay <= 90*time.Second; delay += 45 * time.Second {
		bubble(t, fmt.Sprint("the neighbor starts after ", delay), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec := w.Spec
			spec.PrivateIPAddress = "10.0.0.50"
			leftover := w.connect(spec).Connection.ID
			w.deleteInAzure(spec.EndpointID)
			time.Sleep(time.Hour)

			deleted := false
			client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
				if strings.Contains(r.URL.Path, "/networkInterfaces") {
					return answer(r, http.StatusForbidden, `{"error":{"code":"AuthorizationFailed","message":"denied"}}`)
				}
				deleted = deleted || r.Method == http.MethodDelete && strings.EqualFold(r.URL.Path, spec.EndpointID.String())
				return w.Simulator.Do(r)
			})
			done := make(chan error, 1)
			go func() { done <- client.Disconnect(t.Context(), spec, nil) }()
			for w.stateOf(leftover) == "ACTIVE" || w.stateOf(leftover) == "DELETING" {
				time.Sleep(time.Second)
			}
			time.Sleep(delay)
			_, neighborErr := w.process().Connect(t.Context(), w.Spec, nil)
			err := <-done
			if deleted {
				t.Fatalf("Disconnect deleted the neighbor's endpoint and returned %v; the neighbor got %v", err, neighborErr)
			}
			if check(t, neighborErr); !errors.Is(err, endpoint.ErrMismatch) {
				check(t, err)
			}
		})
	}
}

// A neighbor reuses a name that has long been free, with another IP address, and replaces the leftover
// registration. The former owner, who may not read network interfaces, then calls Disconnect while TiDB
// Cloud's reads still show the leftover. Its address must not count as that of the neighbor's endpoint.
func TestStaleLeftoverDoesNotProveTheAddressOfAnApprovedEndpoint(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Durations: simulator.Durations{Approval: 10 * time.Second}})
		spec, neighbor := w.Spec, w.Spec
		spec.PrivateIPAddress, neighbor.MaxReplacements = "10.0.0.50", 1
		leftover := w.connect(spec).Connection.ID
		w.deleteInAzure(spec.EndpointID)
		time.Sleep(time.Hour)
		replica := w.remember(func(client *endpoint.Client) {
			_, err := client.PlanDisconnect(t.Context(), spec, nil)
			check(t, err)
		})

		done := make(chan error, 1)
		go func() {
			_, err := w.process().Connect(t.Context(), neighbor, nil)
			done <- err
		}()
		for w.stateOf(leftover) == "ACTIVE" {
			time.Sleep(time.Second)
		}
		replica.lagFor(110 * time.Second)
		for w.Simulator.Snapshot().PrivateEndpoints[0].ConnectionStatus != "Approved" {
			time.Sleep(time.Second)
		}
		if !time.Now().Before(replica.until) {
			t.Fatal("the approval came too late for a stale read: ", time.Since(replica.until))
		}
		deleted := false
		err := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			azure := strings.HasPrefix(r.URL.Path, "/subscriptions/")
			if strings.Contains(r.URL.Path, "/networkInterfaces") {
				return answer(r, http.StatusForbidden, `{"error":{"code":"AuthorizationFailed","message":"denied"}}`)
			}
			if body, ok := replica.bodies[r.URL.String()]; ok && !azure && r.Method == http.MethodGet && time.Now().Before(replica.until) {
				return answer(r, http.StatusOK, body)
			}
			deleted = deleted || azure && r.Method == http.MethodDelete
			return w.Simulator.Do(r)
		}).Disconnect(t.Context(), spec, nil)
		neighborErr := <-done
		if deleted {
			t.Fatal("Disconnect deleted the neighbor's endpoint and returned", err)
		}
		if check(t, neighborErr); !errors.Is(err, endpoint.ErrMismatch) {
			t.Error("Disconnect did not report a mismatch:", err)
		}
	})
}

// A registration is left over, and another team's rejected endpoint has its name, with another IP address in
// the same subnet. The credential may not read network interfaces. The leftover's address proves nothing
// about that endpoint, so Disconnect must spare it.
func TestLeftoverDoesNotProveTheAddressOfARejectedEndpoint(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		ours, filler := w.Spec, w.Spec
		ours.PrivateIPAddress, filler.EndpointID.Name = w.connect(w.Spec).PrivateIPAddress, "filler"
		w.deleteInAzure(ours.EndpointID)
		time.Sleep(time.Hour)
		w.createInAzure(filler, w.ServiceID)
		if w.createInAzure(w.Spec, w.ServiceID).PrivateIPAddress == ours.PrivateIPAddress {
			t.Fatal("the other team's endpoint has the same address")
		}
		check(t, w.Simulator.RejectConnection(ours.EndpointID.String(), "no"))
		time.Sleep(time.Hour)
		err := w.withoutInterfaces().Disconnect(t.Context(), ours, nil)
		if wantNilOr(t, err, endpoint.ErrMismatch); len(w.Simulator.Snapshot().PrivateEndpoints) < 2 {
			t.Errorf("Disconnect returns %v, and has deleted a private endpoint with another address", err)
		}
	})
}
