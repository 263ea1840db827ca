package runner_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// withHandler runs a test in a bubble, with an endpoint in the given state.
func withHandler(t *testing.T, state simulator.EndpointState, test func(*handler)) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) { test(newHandler(t, state, usualLatency)) })
}

// wantResultAfter repeats a call, and checks its result and that it took a confirmation, and little more.
func (h *handler) wantResultAfter(confirmation, timeout time.Duration, call blockingCall, want endpoint.Code) {
	h.Helper()
	start := time.Now()
	h.wantCode(h.repeat(timeout, confirmation+5*time.Minute, call), want)
	if took := time.Since(start); took < confirmation || took > confirmation+timeout+10*time.Second {
		h.Errorf("the result took %v, want a little more than %v", took, confirmation)
	}
}

// No timeout falls between the calls that share a confirmation and the calls that finish their own.
func TestEveryTimeoutReachesTheResult(t *testing.T) {
	t.Parallel()
	for _, seconds := range []time.Duration{3, 30, 31, 119, 120, 121, 149, 151, 239} {
		t.Run(fmt.Sprint(seconds*time.Second), func(t *testing.T) {
			withHandler(t, "", func(h *handler) {
				h.takeName()
				h.wantResultAfter(2*time.Minute, seconds*time.Second, blockingCalls["Connect"], endpoint.CodeMismatch)
			})
		})
	}
}

func TestCallAfterAResultStartsAfresh(t *testing.T) {
	withHandler(t, "", func(h *handler) {
		h.takeName()
		for range 2 {
			h.wantResultAfter(2*time.Minute, 10*time.Second, blockingCalls["Connect"], endpoint.CodeMismatch)
		}
	})
}

func TestCanceledCallLeavesItsProgress(t *testing.T) {
	withHandler(t, "", func(h *handler) {
		h.takeName()
		ctx, cancel := context.WithCancel(h.Context())
		time.AfterFunc(100*time.Second, cancel)
		h.wantCode(blockingCalls["Connect"](ctx, h), endpoint.CodeCanceled)
		h.wantCode(h.once(25*time.Second, blockingCalls["Connect"]), endpoint.CodeMismatch)
	})
}

// Each case follows 105 seconds of a confirmation, which must not count.
func TestProgressIsDiscarded(t *testing.T) {
	t.Parallel()
	for name, between := range map[string]func(*handler){
		"long pause":   func(*handler) { time.Sleep(2*time.Minute + time.Second) },
		"another spec": func(h *handler) { h.Spec.RequestMessage = "please" },
		"another client": func(h *handler) {
			client, err := h.NewClient()
			h.check(err)
			h.Client = client
		},
		"own change": func(h *handler) { h.check(h.once(time.Minute, blockingCalls["Accept"])) },
	} {
		t.Run(name, func(t *testing.T) {
			withHandler(t, "", func(h *handler) {
				h.takeName()
				h.wantCode(h.repeat(10*time.Second, 100*time.Second, blockingCalls["Connect"]), endpoint.CodeTimeout)
				between(h)
				h.wantResultAfter(2*time.Minute, 10*time.Second, blockingCalls["Connect"], endpoint.CodeMismatch)
			})
		})
	}
}

// The caller frees the name after a timeout, and the reads lag. The next call has the time to see that.
func TestCallConfirmsWhileItHasTime(t *testing.T) {
	t.Parallel()
	for timeout, lag := range map[time.Duration]time.Duration{2 * time.Minute: time.Minute, 3 * time.Minute: 110 * time.Second, 0: 110 * time.Second} {
		t.Run(fmt.Sprint(timeout), func(t *testing.T) {
			withHandler(t, "", func(h *handler) {
				h.takeName()
				h.wantCode(h.once(2*time.Minute, blockingCalls["Connect"]), endpoint.CodeTimeout)
				h.lag(lag)
				h.deleteInAzure()
				if timeout == 0 {
					h.check(blockingCalls["Connect"](h.Context(), h))
				} else {
					h.check(h.repeat(timeout, 30*time.Minute, blockingCalls["Connect"]))
				}
			})
		})
	}
}

func TestLoopWaitsForAnotherTeam(t *testing.T) {
	withHandler(t, simulator.EndpointStateDiscovered, func(h *handler) {
		h.wantCode(h.repeat(30*time.Second, 10*time.Minute, blockingCalls["WaitUntilActive"]), endpoint.CodeTimeout)
		h.check(h.once(time.Minute, blockingCalls["AcceptByKey"]))
		h.check(h.repeat(30*time.Second, 10*time.Minute, blockingCalls["WaitUntilActive"]))
	})
}

// The acceptance succeeds after many attempts, but the deadline ends the call before the response arrives.
func TestInterruptedChangeRestartsTheRetries(t *testing.T) {
	withHandler(t, simulator.EndpointStateDiscovered, func(h *handler) {
		h.failRegistrations(http.StatusBadRequest, 104*time.Second)
		h.wantCode(h.repeat(10*time.Second, 95*time.Second, blockingCalls["Accept"]), endpoint.CodeTimeout)
		time.Sleep(5 * time.Second)
		h.lag(110 * time.Second)
		h.check(h.Simulator.InjectFault(simulator.Fault{Operation: "registration", Kind: simulator.FaultKindDelayReply, Delay: time.Minute}))
		h.check(h.repeat(10*time.Second, 10*time.Minute, blockingCalls["Accept"]))
	})
}

// afterPut is a policy that calls its function once a PUT has its response.
type afterPut func()

func (f afterPut) Do(r *policy.Request) (*http.Response, error) {
	if r.Raw().Method == http.MethodPut {
		defer f()
	}
	return r.Next()
}

// The context ends between Azure's rejection and the read that explains it.
func TestUnexplainedRejectionIsNoResult(t *testing.T) {
	withHandler(t, "", func(h *handler) {
		h.Spec.SubnetID.Name = "typo"
		ctx, cancel := context.WithCancel(h.Context())
		options := h.EndpointOptions
		options.PerCallPolicies = append(options.PerCallPolicies, afterPut(cancel))
		client, err := endpoint.NewClientWithCredentials(h.AzureCredential, h.TiDBCredential, &options)
		h.check(err)
		_, err = client.Connect(ctx, h.Spec, nil)
		h.wantCode(err, endpoint.CodeCanceled)
	})
}

// Callers do not restart each other, whether their specs are equal or only have the same name.
func TestOverlappingCallersReachTheirResults(t *testing.T) {
	t.Parallel()
	for _, owner := range []string{"portal/mine", "portal/third"} {
		t.Run(owner, func(t *testing.T) {
			withHandler(t, "", func(h *handler) {
				h.takeName()
				other := handler{T: h.T, Clouds: new(*h.Clouds)}
				other.Spec.Owner = owner
				var callers sync.WaitGroup
				for _, caller := range []*handler{h, &other} {
					callers.Go(func() {
						connect := func(ctx context.Context, h *handler) error {
							return blockingCalls["Connect"](fixture.WithSenders(ctx, 2), h)
						}
						if err := caller.repeat(10*time.Second, 6*time.Minute, connect); endpoint.CodeOf(err) != endpoint.CodeMismatch {
							h.Errorf("got %v, want Mismatch", err)
						}
					})
					time.Sleep(5 * time.Second)
				}
				callers.Wait()
			})
		})
	}
}

func TestCallsForAnotherClusterShareNothing(t *testing.T) {
	withHandler(t, simulator.EndpointStateDiscovered, func(h *handler) {
		h.failRegistrations(http.StatusBadRequest, time.Hour)
		h.wantCode(h.repeat(10*time.Second, 100*time.Second, blockingCalls["AcceptByKey"]), endpoint.CodeTimeout)
		h.Spec.NodeGroup = endpoint.NodeGroupID{Cluster: h.Simulator.AddCluster(simulator.Cluster{}).ClusterID}
		h.wantResultAfter(2*time.Minute, 10*time.Second, blockingCalls["AcceptByKey"], endpoint.CodeInvalidArgument)
	})
}

func TestFailedCreationIsRepairedAsAdvised(t *testing.T) {
	withHandler(t, "", func(h *handler) {
		h.check(h.Simulator.FailNextOperation(h.Spec.ID().String(), "no capacity"))
		h.wantFailedCreation(h.once(10*time.Second, blockingCalls["CreateEndpoint"]))
		got, err := h.Client.Get(h.Context(), h.Spec, nil)
		h.check(err)
		_, err = got.Endpoint.ConnectionString(endpoint.FormatMySQLCLI, nil)
		const want = "Azure failed to provision the private endpoint; repeat the creation request to repair the private endpoint; Client.Connect does this"
		if !strings.HasSuffix(fmt.Sprint(err), want) {
			h.Errorf("got %v, want %q", err, want)
		}
		scope := endpoint.AuditScope{SubscriptionIDs: []string{h.Spec.SubnetID.SubscriptionID}, ClusterIDs: []string{h.Spec.NodeGroup.Cluster}}
		audit, err := h.Client.Audit(h.Context(), scope, nil)
		if err != nil || len(audit.Findings) != 1 || audit.Findings[0].Found != got.Reason {
			h.Errorf("got %+v and %v, want one finding with the reason %q", audit, err, got.Reason)
		}
		h.check(h.repeat(10*time.Second, 10*time.Minute, blockingCalls["Connect"]))
		h.Simulator.Journal().AssertWrites(h, "PUT privateEndpoints/tidb", "PUT privateEndpoints/tidb", "POST privateEndpointConnections")
	})
}
