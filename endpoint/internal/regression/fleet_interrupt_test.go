package regression

import (
	"context"
	"fmt"
	"net/http"
	"testing"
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
