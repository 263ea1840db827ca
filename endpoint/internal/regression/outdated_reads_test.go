package regression

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// leftovers describes what both clouds still have, or returns "".
func (w testbed) leftovers() string {
	now := w.Simulator.Snapshot()
	if len(now.PrivateEndpoints) == 0 && w.registrations() == 0 {
		return ""
	}
	return fmt.Sprintf("%d private endpoints and %d registrations", len(now.PrivateEndpoints), w.registrations())
}

// During an outage, a cluster outside the default project gives 500 with the code for "not found",
// and the projects cannot be listed. The default project's list proves nothing about that cluster.
func TestOutageDoesNotHideAClusterOfAnotherProject(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"Disconnect of a registration", "finalizer of a working endpoint"} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec, ids := w.another(simulator.Cluster{ProjectID: w.Simulator.AddProject("production")})
			state := w.reconciled(spec, "")
			check(t, w.Simulator.InjectFault(simulator.Fault{
				Path: "/v1beta1/clusters/" + ids.ClusterID + "/**", Kind: simulator.FaultKindRefuse, Status: http.StatusInternalServerError, Code: "49900004", For: 10 * time.Minute,
			}))
			check(t, w.Simulator.InjectFault(simulator.Fault{Path: "projects", Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable, For: 10 * time.Minute}))
			var err error
			if name == "Disconnect of a registration" {
				w.deleteInAzure(spec.EndpointID)
				err = w.process().Disconnect(t.Context(), spec, nil)
			} else {
				_, err = w.finalized(spec, state)
			}
			if left := w.leftovers(); left != "" && (err == nil || errors.Is(err, endpoint.ErrMismatch)) {
				t.Errorf("the removal leaves %s, and ends with: %v", left, err)
			}
		})
	}
}

// Somebody replaces the endpoint with one in another subnet between the ownership check and the read
// of the tag update. Their tags stay as they are.
func TestTagUpdateSparesAnEndpointThatTookTheName(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		service, err := privatelink.ParsePrivateLinkServiceID(w.connect(w.Spec).ServiceID)
		check(t, err)
		spec, theirs := w.Spec, w.Spec
		spec.Tags, spec.UpdateTags = map[string]string{"team": "ours"}, true
		theirs.Tags, theirs.SubnetID = map[string]string{"team": "theirs"}, w.subnet(simulator.VirtualNetwork{Name: "theirs", AddressPrefix: "10.9.0.0/16"})
		reads := 0
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			if r.Method == http.MethodGet && strings.EqualFold(r.URL.Path, spec.EndpointID.String()) {
				if reads++; reads == 2 {
					w.deleteInAzure(spec.EndpointID)
					w.createInAzure(theirs, service)
				}
			}
			return w.Simulator.Do(r)
		})
		_, connectErr := client.Connect(t.Context(), spec, nil)
		now, err := w.Azure.GetPrivateEndpoint(t.Context(), spec.EndpointID, nil)
		check(t, err)
		if !now.SubnetID.Equal(theirs.SubnetID) {
			t.Fatal("the endpoint was not replaced")
		}
		if got := now.Tags["team"]; got != "theirs" {
			t.Errorf("the other team's endpoint now has the tag team=%s; Connect gives: %v", got, connectErr)
		}
	})
}

// Two acceptances have failed. Azure throttles the audit's second read of the first endpoint, and
// meanwhile Connect replaces the other. That one works when its turn comes, and is not safe to delete.
func TestAuditSparesAnEndpointReplacedDuringTheSecondReads(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		specs, ids := several(w.Spec, 2)
		for _, spec := range specs {
			check(t, w.Simulator.FailNextAcceptance(spec.NodeGroup.Cluster, "no quota"))
			if _, err := w.process().Connect(t.Context(), spec, nil); !errors.Is(err, endpoint.ErrUnusable) {
				t.Fatal(err)
			}
		}
		check(t, w.Simulator.InjectFault(simulator.Fault{
			Path: ids[0].String(), Kind: simulator.FaultKindRefuse, Status: http.StatusTooManyRequests, Code: "TooManyRequests", RetryAfter: time.Minute, Times: 9,
		}))
		specs[1].MaxReplacements = 1
		replaced := make(chan endpoint.EndpointSnapshot, 1)
		go func() {
			defer close(replaced)
			if ep, err := w.process().Connect(t.Context(), specs[1], nil); err == nil {
				replaced <- ep.Snapshot()
			}
		}()
		time.Sleep(50 * time.Second) // Connect is still confirming the failure
		audit, err := w.process().Audit(t.Context(), endpoint.AuditScope{SubscriptionIDs: []string{ids[0].SubscriptionID}, ClusterIDs: []string{w.Spec.NodeGroup.Cluster}}, nil)
		check(t, err)
		if len(replaced) == 0 || !w.works(<-replaced) {
			t.Fatal("the replacement does not work by the end of the audit")
		}
		for _, f := range audit.Findings {
			if strings.EqualFold(f.EndpointID, ids[1].String()) && len(f.SafeToDelete) > 0 {
				t.Errorf("a working endpoint is called safe to delete in %v: %s, %s", f.SafeToDelete, f.Kind, f.Found)
			}
		}
	})
}

// Terraform re-creates an unregistered endpoint, and the client registers it while Azure still shows
// its predecessor. The registration belongs to the new endpoint, whose approval takes four minutes. A
// later call of the same client must not delete it or report it as unusable.
func TestEndpointThatWasAcceptedOnAStaleReadIsKept(t *testing.T) {
	t.Parallel()
	recreated := func(t *testing.T) (testbed, privatelink.PrivateEndpoint) {
		w := newTestbed(t, simulator.Options{Record: true, Durations: simulator.Durations{Approval: 4 * time.Minute}})
		service := w.activeService(w.Spec)
		w.createInAzure(w.Spec, service)
		time.Sleep(10 * time.Minute)
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 75 * time.Second, Steady: true}))
		w.deleteInAzure(w.Spec.EndpointID)
		return w, w.createInAzure(w.Spec, service)
	}
	bubble(t, "an interrupted Connect is repeated", func(t *testing.T) {
		w, created := recreated(t)
		client, spec, before := w.process(), w.Spec, w.deletions()
		spec.MaxReplacements = 1
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if _, err := client.Connect(ctx, spec, nil); !errors.Is(err, context.DeadlineExceeded) {
			t.Fatalf("the first call was not interrupted: %v", err)
		}
		ep, err := client.Connect(t.Context(), spec, nil)
		check(t, err)
		if n := w.deletions() - before; n != 0 {
			t.Errorf("Connect sent %d deletions; Terraform's endpoint was kept: %t", n, ep.Snapshot().NetworkInterfaceID == created.NetworkInterfaceID)
		}
	})
	bubble(t, "step by step", func(t *testing.T) {
		w, _ := recreated(t)
		service, err := w.process().Service(t.Context(), w.Spec.NodeGroup, nil)
		check(t, err)
		ep, err := service.Endpoint(t.Context(), w.Spec.EndpointID.String(), nil)
		check(t, err)
		check(t, ep.Accept(t.Context(), nil))
		time.Sleep(time.Minute)
		check(t, ep.WaitUntilActive(t.Context(), nil))
	})
}

// The client deletes a registration, which takes TiDB Cloud ten minutes. Its next Connect gets one stale
// read of the registration and updates the tags, and Azure then throttles it for five minutes. Connect
// must not report the deleted registration as ready.
func TestThrottledTagUpdateDoesNotReviveADeletedRegistration(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{
			ReadLag:   simulator.ReadLag{TiDBCloud: 30 * time.Second, Steady: true},
			Durations: simulator.Durations{ConnectionDeletion: 10 * time.Minute},
		})
		w.connect(w.Spec)
		time.Sleep(time.Hour)
		var throttledUntil time.Time
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			if readsEndpoint(r, w.Spec) && time.Now().Before(throttledUntil) {
				return tooMany(r, "15")
			}
			if r.Method == http.MethodPut {
				throttledUntil = time.Now().Add(5 * time.Minute)
			}
			return w.Simulator.Do(r)
		})
		w.interruptUnregister(w.handle(client), 10*time.Second)
		spec := w.Spec
		spec.Tags, spec.UpdateTags = map[string]string{"team": "sales"}, true
		switch again, err := client.Connect(t.Context(), spec, nil); {
		case err == nil && !w.works(again.Snapshot()):
			t.Error("Connect reports a registration as ready that is", w.stateOf(again.Snapshot().Connection.ID))
		case err != nil && !errors.Is(err, endpoint.ErrUnusable):
			t.Fatal(err)
		}
	})
}

// Azure deletes a private endpoint for Disconnect, but its response is slow and its reads lag. Another
// goroutine checks the endpoint with the same client, which must not report the deleted endpoint as ready.
func TestEndpointIsNotReadyWhileTheResponseToItsDeletionIsSlow(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"Connect", "WaitUntilActive"} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{Azure: time.Minute, Steady: true}})
			ep, err := w.Client.Connect(t.Context(), w.Spec, nil)
			check(t, err)
			time.Sleep(time.Hour)
			seen := ep.Snapshot()
			check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "azure", Method: http.MethodDelete, Kind: simulator.FaultKindDelayReply, Delay: 45 * time.Second}))
			done := make(chan error, 1)
			go func() { done <- w.Client.Disconnect(t.Context(), w.Spec, nil) }()
			time.Sleep(30 * time.Second)
			if len(w.Simulator.Snapshot().PrivateEndpoints) > 0 {
				t.Fatal("the private endpoint has not been deleted")
			}
			if name == "Connect" {
				ep, err = w.Client.Connect(t.Context(), w.Spec, nil)
			} else {
				err = ep.WaitUntilActive(t.Context(), nil)
			}
			wantNilOr(t, err, endpoint.ErrUnusable, endpoint.CodeNotReady)
			if err == nil && ep.Snapshot().Connection.ID == seen.Connection.ID {
				t.Error("the endpoint that the client has deleted is reported as ready")
			}
			wantNilOr(t, <-done, endpoint.CodeChangeNotApplied)
		})
	}
}
