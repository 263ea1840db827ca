package regression

import (
	"errors"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Azure accepts a creation and ends it with RetryableError, once.
// A fleet that stays in memory begins it again. One that is saved between its steps must as well.
func TestSavedFleetBeginsABusyCreationAgain(t *testing.T) {
	t.Parallel()
	for name, finish := range map[string]func(*testing.T, *endpoint.Client, *endpoint.Fleet){"in memory": finish, "saved": finishSaved} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			check(t, w.Simulator.InjectFault(simulator.Fault{
				Method: http.MethodPut, Path: "privateEndpoints/*", Kind: simulator.FaultKindRefuse, Status: http.StatusConflict, Code: "RetryableError", Later: true,
			}))
			fleet := fleetOf(t, w.Spec)
			finish(t, w.Client, fleet)
			if m := fleet.Members()[0]; !m.Ready {
				t.Errorf("the fleet gives up (temporary: %v): %v", errors.Is(m.Err, endpoint.ErrTemporary), m.Err)
			}
		})
	}
}

// A cluster is deleted, and its dead endpoint is removed from the
// fleet. Azure asks once to wait for 17 seconds. A removal must skip what is gone, even the cluster.
func TestThrottledRemovalOfADeletedCluster(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet := fleetOf(t, w.Spec)
		finish(t, w.Client, fleet)
		_, err := w.TiDB.BeginDeleteCluster(t.Context(), w.Spec.NodeGroup.Cluster, nil)
		check(t, err)
		time.Sleep(time.Hour)
		check(t, w.Simulator.InjectFault(simulator.Fault{
			Method: http.MethodDelete, Path: "privateEndpoints/*", Kind: simulator.FaultKindRefuse, Status: http.StatusTooManyRequests, Code: "TooManyRequests", RetryAfter: 17 * time.Second,
		}))
		fleet.Remove(w.Spec.EndpointID)
		finish(t, w.Client, fleet)
		if fleet.Len() > 0 {
			t.Errorf("the private endpoint is left: %v", fleet.Members()[0].Err)
		}
	})
}

// With one request a minute an endpoint takes half an hour. StepFleet has
// to connect it, or refuse the option.
func TestReserveThatLeavesOneRequest(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet, requests := fleetOf(t, w.Spec), 0
		for end := time.Now().Add(3 * time.Hour); time.Now().Before(end); {
			step, err := w.Client.StepFleet(t.Context(), fleet, &endpoint.StepFleetOptions{Reserve: 99})
			if errors.Is(err, endpoint.ErrInvalidArgument) || step.Ready+step.Failed == 1 {
				return
			}
			requests += step.Requests
			time.Sleep(time.Until(step.Next))
		}
		t.Errorf("after three hours and %d requests the member has not had its first look", requests)
	})
}

// Steps are taken with Resumed. Azure begins to
// throttle one of two subscriptions for an hour, at any of its requests. That must not delay the
// other subscription.
func TestThrottledSubscriptionDelaysNoOtherAfterALostStep(t *testing.T) {
	t.Parallel()
	for from := range int64(14) {
		synctest.Test(t, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			other, subscription := w.Spec, w.Simulator.AddSubscription(simulator.AzureRoleOwner)
			other.SubnetID, other.EndpointID.SubscriptionID = w.subnet(simulator.VirtualNetwork{SubscriptionID: subscription}), subscription
			var sent atomic.Int64
			client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
				if strings.Contains(r.URL.Path, subscription) && sent.Add(1) == from+1 {
					w.throttle(subscription)
				}
				return w.Simulator.Do(r)
			})
			if took := untilOneIsReady(t, client, fleetOf(t, w.Spec, other), &endpoint.StepFleetOptions{Resumed: true}); took > 15*time.Minute {
				t.Errorf("throttled from request %d on: the endpoint of the other subscription takes %v", from+1, took)
			}
		})
	}
}

// Azure accepts a deletion and ends it with RetryableError, once.
// Disconnect begins it again. It must do so too if the endpoint still reads Deleting for a few seconds.
func TestBusyDeletionIsBegunAgainWhileReadsLag(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{ReadLag: simulator.ReadLag{Azure: 5 * time.Second, Steady: true}})
		w.connect(w.Spec)
		check(t, w.Simulator.InjectFault(simulator.Fault{Method: http.MethodDelete, Path: "privateEndpoints/*", Kind: simulator.FaultKindRefuse, Code: "RetryableError", Later: true}))
		if err := w.Client.Disconnect(t.Context(), w.Spec, nil); err != nil && !errors.Is(err, endpoint.ErrTemporary) {
			t.Error("Disconnect gives up with an error that is not temporary:", err)
		}
	})
}

// Azure accepts a creation and ends it with RetryableError, once.
// Connect begins it again. Reconcile must do so too, or to give a transient error.
func TestReconcileBeginsABusyCreationAgain(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		check(t, w.Simulator.InjectFault(simulator.Fault{Method: http.MethodPut, Path: "privateEndpoints/*", Kind: simulator.FaultKindRefuse, Code: "RetryableError", Later: true}))
		var last endpoint.Reconciliation
		for last.Action != endpoint.ActionNone {
			var err error
			if last, err = w.Client.Reconcile(t.Context(), w.Spec, &endpoint.ReconcileOptions{Previous: &last}); errors.Is(err, endpoint.ErrTemporary) {
				return
			} else if err != nil {
				t.Fatal("Reconcile gives up with an error that is not temporary:", err)
			}
			time.Sleep(last.After)
		}
	})
}

// Each member of a paused cluster needs most of the five requests that the reserve leaves.
func TestMembersDoNotStarveEachOtherOfRequests(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		specs, _ := several(w.Spec, 3)
		for i := range specs {
			other, ids := w.another(simulator.Cluster{})
			specs[i].NodeGroup = other.NodeGroup
			_, err := w.TiDB.BeginPauseCluster(t.Context(), ids.ClusterID, nil)
			check(t, err)
		}
		time.Sleep(time.Hour)
		client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
			time.Sleep(300 * time.Millisecond)
			return w.Simulator.Do(r)
		})
		fleet := fleetOf(t, specs...)
		for end := time.Now().Add(2 * time.Hour); time.Now().Before(end); {
			step, err := client.StepFleet(t.Context(), fleet, &endpoint.StepFleetOptions{Reserve: 95})
			if check(t, err); step.Failed == len(specs) {
				return
			}
			time.Sleep(max(time.Until(step.Next), time.Second))
		}
		t.Errorf("the members have no result after two hours: %+v", fleet.Members())
	})
}
