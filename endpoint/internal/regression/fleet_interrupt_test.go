package regression

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// afterCall is a policy that calls a function when a call has returned.
type afterCall func(*http.Request)

func (f afterCall) Do(r *policy.Request) (*http.Response, error) {
	defer f(r.Raw())
	return r.Next()
}

// The context of a step ends while the read that confirms a member's error is finishing. The first
// request of the next step fails. The test tries each read, because it does not know which one confirms.
func TestInterruptedStepKeepsAnError(t *testing.T) {
	run := func(w testbed, client *endpoint.Client, ctx context.Context, fleet *endpoint.Fleet) {
		for {
			step, err := client.StepFleet(ctx, fleet, nil)
			if err != nil {
				break
			} else if step.Next.IsZero() {
				return
			}
			time.Sleep(time.Until(step.Next))
		}
		check(w.t, w.Simulator.InjectFault(simulator.Fault{Cloud: "tidbcloud", Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable}))
		finishSaved(w.t, w.Client, fleet)
	}
	for nth := 1; nth <= 40; nth++ {
		bubble(t, fmt.Sprint("removal ", nth), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			fleet := fleetOf(t, w.Spec)
			finishSaved(t, w.Client, fleet)
			check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "azure", Method: http.MethodDelete, Kind: simulator.FaultKindRefuse, Later: true, Times: -1}))
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			key, reads := w.Simulator.Account().APIKey, 0
			credential, err := tidbcloud.NewCredential(key.Public, string(key.Private))
			check(t, err)
			client, err := endpoint.NewClientWithCredentials(w.AzureCredential, credential, &endpoint.ClientOptions{ClientOptions: azcore.ClientOptions{
				Transport: w.Simulator, PerCallPolicies: []policy.Policy{afterCall(func(r *http.Request) {
					if readsEndpoint(r, w.Spec) {
						if reads++; reads == nth {
							cancel()
						}
					}
				})},
			}})
			check(t, err)
			fleet.Remove(w.Spec.EndpointID)
			if run(w, client, ctx, fleet); fleet.Len() == 0 && w.remains() != "" {
				t.Errorf("the member has left the fleet without an error, and this remains: %s", w.remains())
			}
		})
	}
	for nth := 1; nth <= 10; nth++ {
		bubble(t, fmt.Sprint("paused cluster ", nth), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			_, err := w.TiDB.BeginPauseCluster(t.Context(), w.Spec.NodeGroup.Cluster, nil)
			check(t, err)
			time.Sleep(10 * time.Minute)
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			validations := 0
			client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
				if r.URL.Query().Has("validateOnly") {
					if validations++; validations == nth {
						cancel()
						return nil, ctx.Err()
					}
				}
				return w.Simulator.Do(r)
			})
			fleet := fleetOf(t, w.Spec)
			run(w, client, ctx, fleet)
			if m := fleet.Members()[0]; m.Ready && m.Err == nil && w.remains() == "" {
				t.Error("the member is ready without an error, but neither cloud has its endpoint")
			}
		})
	}
}

// A lock stops a removal. The retry deletes the endpoint, and a crash loses that step. The next process
// sets the spec again while reads lag.
func TestLostRetryOfAFailedRemoval(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{Record: true})
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		lock, err := w.Simulator.AddLock(w.Spec.EndpointID.String(), simulator.LockLevelCanNotDelete)
		check(t, err)
		fleet.Remove(w.Spec.EndpointID)
		if finishSaved(t, w.Client, fleet); fleet.Members()[0].Err == nil {
			t.Fatal("the lock did not stop the removal")
		}
		check(t, w.Simulator.RemoveLock(lock))
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 30 * time.Second, TiDBCloud: 30 * time.Second, Steady: true}))
		time.Sleep(time.Hour)

		saved, err := json.Marshal(fleet)
		check(t, err)
		_, err = w.Client.StepFleet(t.Context(), fleet, &endpoint.StepFleetOptions{LookAgainAfter: time.Hour})
		if check(t, err); w.deletions() != 1 {
			t.Fatalf("the lost step sent %d deletions, want 1", w.deletions())
		}
		check(t, json.Unmarshal(saved, fleet))
		time.Sleep(15 * time.Second)

		check(t, fleet.Set(w.Spec))
		w.resume(fleet)
		finishSaved(t, w.Client, fleet)
		time.Sleep(30 * time.Minute)
		if m := fleet.Members()[0]; m.Err != nil || !w.works(m.Endpoint) {
			t.Errorf("the member has the error %v and %s remain, want a working endpoint", m.Err, w.remains())
		}
	})
}

// Only a registration is left, and the caller cancels its removal. The application then sets its
// unchanged specs every minute.
func TestRepeatedSetLetsARemovalFinish(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		old := fleet.Members()[0].Endpoint.Connection
		fleet.Remove(w.Spec.EndpointID)
		w.loseStep(fleet)
		check(t, fleet.Set(w.Spec))
		w.resume(fleet)
		set := time.Now()
		for end := set.Add(2 * time.Hour); time.Now().Before(end); {
			if time.Since(set) >= time.Minute {
				set = time.Now()
				check(t, fleet.Set(w.Spec))
			}
			next := stepOnce(t, w.Client, fleet)
			if next.IsZero() {
				break
			}
			time.Sleep(time.Until(next))
		}
		if m := fleet.Members()[0]; m.Err == nil && w.stateOf(old.ID) != "" {
			t.Errorf("after 2 hours %s remain, and the member has no error (message %q)", w.remains(), m.Message)
		}
	})
}
