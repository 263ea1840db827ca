package runner_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

var shortTimeouts = []time.Duration{10 * time.Second, 30 * time.Second, time.Minute}

// ordinarySituation is a state of the clouds that a handler meets.
type ordinarySituation struct {
	state   simulator.EndpointState
	prepare func(*handler)
	// needsLongCall lists the calls that must confirm a rejection, a replacement or a creation over a missing endpoint.
	needsLongCall []string
}

func (s ordinarySituation) begin(t *testing.T, latency time.Duration) *handler {
	h := newHandler(t, s.state, latency)
	if s.prepare != nil {
		s.prepare(h)
	}
	return h
}

func ordinarySituations() map[string]ordinarySituation {
	const discovered, failed, gone = simulator.EndpointStateDiscovered, simulator.EndpointStateFailed, simulator.EndpointStateGone
	reject := []string{"Reject"}
	allowReplacement := func(h *handler) { h.Spec.MaxReplacements = 1 }
	return map[string]ordinarySituation{
		"absent":       {},
		"discovered":   {state: discovered, needsLongCall: reject},
		"pending":      {state: simulator.EndpointStatePending},
		"active":       {state: simulator.EndpointStateActive},
		"failed":       {state: failed, needsLongCall: reject},
		"rejected":     {state: simulator.EndpointStateRejected, needsLongCall: reject},
		"disconnected": {state: simulator.EndpointStateDisconnected},
		"gone":         {state: gone, needsLongCall: []string{"CreateEndpoint"}},

		"failed, replaceable": {state: failed, prepare: allowReplacement, needsLongCall: []string{"Connect", "Reject"}},
		"gone, replaceable":   {state: gone, prepare: allowReplacement, needsLongCall: []string{"Connect", "CreateEndpoint"}},
		"taken name":          {prepare: (*handler).takeName, needsLongCall: reject},
		"paused":              {prepare: (*handler).pauseCluster},
		"discovered, paused":  {state: discovered, prepare: (*handler).pauseCluster, needsLongCall: reject},
		"missing subnet":      {prepare: func(h *handler) { h.Spec.SubnetID.Name = "typo" }},
		"missing cluster":     {prepare: func(h *handler) { h.Spec.NodeGroup = endpoint.NodeGroupID{Cluster: "404"} }},
		"new cluster": {prepare: func(h *handler) {
			h.Spec.NodeGroup = endpoint.NodeGroupID{Cluster: h.Simulator.AddCluster(simulator.Cluster{JustCreated: true}).ClusterID}
		}},
		"declined": {state: discovered, prepare: func(h *handler) { h.failRegistrations(http.StatusBadRequest, time.Hour) }, needsLongCall: reject},
		"outage":   {state: discovered, prepare: func(h *handler) { h.failRegistrations(http.StatusServiceUnavailable, time.Hour) }, needsLongCall: reject},
		"held name": {state: discovered, prepare: func(h *handler) {
			h.Simulator.HoldEndpointNames(5 * time.Hour)
			h.deleteInAzure()
		}},
		"slow discovery": {prepare: func(h *handler) { h.failRegistrations(http.StatusBadRequest, 5*time.Minute) }},
		"failing creation": {prepare: func(h *handler) {
			h.check(h.Simulator.InjectFault(simulator.Fault{Method: http.MethodPut, Path: "privateEndpoints/*", Later: true, Times: -1, MayMiss: true}))
		}},
	}
}

func TestRepeatedCallsEndLikeOneLongCall(t *testing.T) {
	t.Parallel()
	const limit = 40 * time.Minute
	cases := testsize.Matrix(t, 40)
	for situationName, situation := range ordinarySituations() {
		for callName, call := range blockingCalls {
			for _, timeout := range shortTimeouts {
				cases.Add(fmt.Sprint(situationName, "/", callName, "/", timeout), func(t *testing.T) {
					t.Parallel()
					var want endpoint.Code
					var wantClouds string
					synctest.Test(t, func(t *testing.T) {
						h := situation.begin(t, usualLatency)
						want, wantClouds = endpoint.CodeOf(h.once(time.Hour, call)), h.settled()
					})
					synctest.Test(t, func(t *testing.T) {
						h := situation.begin(t, usualLatency)
						switch {
						case slices.Contains(situation.needsLongCall, callName):
							before := h.settled()
							h.wantLongerTimeout(h.repeat(timeout, 3*time.Minute, call))
							wantClouds = before
						case want == endpoint.CodeNotReady:
							h.wantAwaited(h.repeat(timeout, 3*time.Minute, call))
							return
						case want == endpoint.CodeOperationFailed:
							h.wantFailedCreation(h.once(timeout, call))
						default:
							h.wantCode(h.repeat(timeout, limit, call), want)
						}
						if got := h.settled(); got != wantClouds {
							t.Errorf("the clouds have %q, want %q", got, wantClouds)
						}
					})
				})
			}
		}
	}
	cases.Run()
}

// With slow responses, the deadline falls on other requests, and between other retries.
func TestRepeatedCallsWithSlowResponses(t *testing.T) {
	t.Parallel()
	cases, situations := testsize.Matrix(t, 20), ordinarySituations()
	for name, want := range map[string]endpoint.Code{
		"slow discovery": "", "missing subnet": endpoint.CodeNotFound, "declined": endpoint.CodeInvalidArgument, "taken name": endpoint.CodeMismatch,
	} {
		for _, milliseconds := range []time.Duration{400, 600, 700, 900} {
			for _, seconds := range []time.Duration{10, 15, 20, 30, 37} {
				latency, timeout := milliseconds*time.Millisecond, seconds*time.Second
				cases.Add(fmt.Sprint(name, "/", latency, "/", timeout), func(t *testing.T) {
					t.Parallel()
					synctest.Test(t, func(t *testing.T) {
						h := situations[name].begin(t, latency)
						h.wantCode(h.repeat(timeout, 20*time.Minute, blockingCalls["Connect"]), want)
					})
				})
			}
		}
	}
	cases.Run()
}

// wantLongerTimeout checks that a timeout asks for one long call.
func (h *handler) wantLongerTimeout(err error) {
	h.Helper()
	h.wantCode(err, endpoint.CodeTimeout)
	if !strings.Contains(err.Error(), "use a timeout that leaves more than 2m0s") || strings.Contains(err.Error(), "call again") {
		h.Errorf("the remedy does not ask only for a longer timeout: %v", err)
	}
}

// wantAwaited checks that a loop was still waiting, or has succeeded, after a long call would have given up.
func (h *handler) wantAwaited(err error) {
	h.Helper()
	if err != nil {
		h.wantLongerTimeout(err)
	}
}

// wantFailedCreation checks that Get shows a creation that has failed, if the call has ended before that.
func (h *handler) wantFailedCreation(err error) {
	h.Helper()
	if endpoint.CodeOf(err) != endpoint.CodeOperationFailed {
		h.wantCode(err, endpoint.CodeTimeout)
	}
	time.Sleep(time.Hour)
	got, err := h.Client.Get(h.Context(), h.Spec, nil)
	if err != nil || got.State != endpoint.StateFailed || got.Reason != "Azure failed to provision the private endpoint" {
		h.Errorf("got %s (%s) and %v, want a failed creation", got.State, got.Reason, err)
	}
}

// Each call follows a change that the reads do not show yet.
func TestRepeatedCallsOutlastReadLag(t *testing.T) {
	t.Parallel()
	cases := testsize.Matrix(t, 12)
	for name, test := range map[string]struct {
		before ordinarySituation
		change func(*handler)
		calls  []string
	}{
		"four steps":   {calls: []string{"CreateEndpoint", "Accept", "WaitUntilActive", "SetOwner"}},
		"connection":   {calls: []string{"Connect", "Disconnect", "Connect"}},
		"freed name":   {ordinarySituation{prepare: (*handler).takeName}, (*handler).deleteInAzure, []string{"Connect"}},
		"freed, steps": {ordinarySituation{prepare: (*handler).takeName}, (*handler).deleteInAzure, []string{"CreateEndpoint", "Accept"}},
		"resumed":      {ordinarySituation{prepare: (*handler).pauseCluster}, (*handler).resumeCluster, []string{"Connect"}},
		"deleted":      {ordinarySituation{state: simulator.EndpointStateRejected}, (*handler).deleteInAzure, []string{"Connect"}},
		"approver":     {before: ordinarySituation{state: simulator.EndpointStateDiscovered}, calls: []string{"AcceptByKey", "WaitUntilActiveByKey", "UnregisterByKey"}},
		"new subnet": {change: func(h *handler) {
			h.Simulator.AddVirtualNetwork(simulator.VirtualNetwork{Name: "new"})
			h.Spec.SubnetID.VirtualNetworkName = "new"
		}, calls: []string{"Connect"}},
	} {
		for _, lag := range []time.Duration{20 * time.Second, time.Minute, 110 * time.Second} {
			for _, timeout := range shortTimeouts {
				cases.Add(fmt.Sprint(name, "/lag ", lag, "/", timeout), func(t *testing.T) {
					t.Parallel()
					synctest.Test(t, func(t *testing.T) {
						h := test.before.begin(t, usualLatency)
						h.lag(lag)
						if test.change != nil {
							test.change(h)
						}
						for _, call := range test.calls {
							if err := h.repeat(timeout, 30*time.Minute, blockingCalls[call]); err != nil {
								t.Fatalf("%s: %v", call, err)
							}
						}
					})
				})
			}
		}
	}
	cases.Run()
}
