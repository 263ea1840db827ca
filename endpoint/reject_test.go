package endpoint_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// withEachClient runs a test with a client of both clouds, and with one without Azure.
func withEachClient(t *testing.T, state simulator.EndpointState, test func(approver, *endpoint.Endpoint)) {
	t.Helper()
	t.Run(string(state)+" with Azure", func(t *testing.T) {
		asApprover(t, state, func(a approver) { test(a, a.open(a.Client)) })
	})
	t.Run(string(state)+" without Azure", func(t *testing.T) {
		asApprover(t, state, func(a approver) { test(a, a.open(a.ClientWithoutAzure)) })
	})
}

func rejecting(ep *endpoint.Endpoint) func(context.Context) error {
	return func(ctx context.Context) error { return ep.Reject(ctx, nil) }
}

func TestRejectDeletesOnlyWhatIsNotAccepted(t *testing.T) {
	t.Parallel()
	for state, want := range map[simulator.EndpointState]struct {
		code          endpoint.Code
		duration      time.Duration
		registrations int
	}{
		simulator.EndpointStateDiscovered: {"", 3 * time.Minute, 0},
		simulator.EndpointStateFailed:     {"", 3 * time.Minute, 0},
		simulator.EndpointStateDeleting:   {"", time.Minute, 0},
		simulator.EndpointStatePending:    {endpoint.CodeMismatch, 0, 1},
		simulator.EndpointStateActive:     {endpoint.CodeMismatch, 0, 1},
		simulator.EndpointStateGone:       {endpoint.CodeMismatch, 0, 1},
	} {
		withEachClient(t, state, func(a approver, ep *endpoint.Endpoint) {
			earlier := a.requests()
			a.want(want.code, want.duration, rejecting(ep))
			a.wantNoAzureRequest(earlier)
			if left := a.Simulator.Snapshot().Connections; len(left) != want.registrations {
				a.t.Errorf("got the registrations %+v, want %d", left, want.registrations)
			}
			if after := ep.Snapshot(); want.code == "" && (after.ConnectionStatus != "" || after.ReadError != endpoint.CodeAzureSkipped) {
				a.t.Errorf("the snapshot keeps an outdated read of Azure: %+v", after)
			}
		})
	}
}

func TestRejectSparesAnAcceptanceThatStaleReadsHide(t *testing.T) {
	t.Parallel()
	for after := time.Duration(0); after < 2*time.Minute; after += 17 * time.Second {
		asApprover(t, simulator.EndpointStateDiscovered, func(a approver) {
			a.check(a.Simulator.SetReadLag(simulator.ReadLag{TiDBCloud: time.Minute, Steady: true}))
			time.Sleep(2 * time.Minute)
			ep, other := a.open(a.ClientWithoutAzure), a.open(a.Client)
			result := make(chan error)
			go func() { result <- ep.Reject(a.t.Context(), nil) }()
			time.Sleep(after)
			a.check(other.Accept(a.t.Context(), nil))
			if err := <-result; endpoint.CodeOf(err) != endpoint.CodeMismatch {
				a.t.Errorf("accepted after %v: got %v, want a mismatch", after, err)
			}
			a.wantState(endpoint.StateActive)
		})
	}
}

func TestRejectSparesANewRequestUntilItIsRead(t *testing.T) {
	t.Parallel()
	withEachClient(t, simulator.EndpointStateDiscovered, func(a approver, ep *endpoint.Endpoint) {
		a.check(a.Client.Disconnect(a.t.Context(), a.Spec, nil))
		_, err := a.AddEndpoint(a.Spec.EndpointID.Name, simulator.EndpointStateDiscovered)
		a.check(err)
		a.want(endpoint.CodeMismatch, 0, rejecting(ep))
		a.want(endpoint.CodeMismatch, 0, rejecting(ep))
		a.check(ep.Refresh(a.t.Context(), nil))
		a.want("", 3*time.Minute, rejecting(ep))
	})
}

func TestRepeatedCallsSpareWhatTheCallerHasNotSeen(t *testing.T) {
	t.Parallel()
	asApprover(t, "", func(a approver) {
		ep := a.open(a.ClientWithoutAzure)
		_, err := a.Client.Connect(a.t.Context(), a.Spec, nil)
		a.check(err)
		for range 2 {
			a.want(endpoint.CodeMismatch, 2*time.Minute, func(ctx context.Context) error { return ep.Unregister(ctx, nil) })
		}
		a.wantState(endpoint.StateActive)
	})
}

func TestRejectNeedsNoRoleInAzure(t *testing.T) {
	t.Parallel()
	asApprover(t, simulator.EndpointStateDiscovered, func(a approver) {
		a.check(a.Simulator.InjectFault(simulator.Fault{Cloud: "azure", Status: 403, Code: "AuthorizationFailed", Times: -1}))
		listed, err := a.Client.Get(a.t.Context(), a.Spec, nil)
		if endpoint.CodeOf(err) != endpoint.CodePermissionDenied {
			a.t.Fatalf("Get: got %v, want a denial", err)
		}
		a.want("", 3*time.Minute, rejecting(listed.Endpoint))
	})
}

func TestRejectUnderFaults(t *testing.T) {
	t.Parallel()
	const deletion, validation = http.MethodDelete, simulator.OperationValidation
	for name, test := range map[string]struct {
		fault     simulator.Fault
		code      endpoint.Code
		deletions int
	}{
		"one 400":             {simulator.Fault{Method: deletion, Status: 400}, "", 2},
		"one 503":             {simulator.Fault{Method: deletion, Status: 503}, "", 2},
		"a long pause":        {simulator.Fault{Method: deletion, Status: 429, RetryAfter: 4 * time.Minute, For: 8 * time.Minute}, "", 3},
		"an outage at first":  {simulator.Fault{Cloud: "tidbcloud", Status: 503, For: time.Minute}, "", 1},
		"no owner role":       {simulator.Fault{Operation: validation, Status: 403, Times: -1}, endpoint.CodePermissionDenied, 0},
		"a lasting conflict":  {simulator.Fault{Operation: validation, Status: 409, Body: `{"code":6,"message":"exists"}`, Times: -1}, endpoint.CodeNotReady, 0},
		"no validation":       {simulator.Fault{Operation: validation, Status: 503, Times: -1}, endpoint.CodeUnavailable, 0},
		"a proxy's 404":       {simulator.Fault{Operation: validation, Status: 404, Body: "<html>", Times: -1}, endpoint.CodeUnavailable, 0},
		"an invalid endpoint": {simulator.Fault{Operation: validation, Status: 400, Times: -1}, "", 1},
	} {
		asApprover(t, simulator.EndpointStateDiscovered, func(a approver) {
			ep := a.open(a.ClientWithoutAzure)
			a.check(a.Simulator.InjectFault(test.fault))
			err := ep.Reject(a.within(time.Hour), nil)
			deletions := 0
			for _, request := range a.Simulator.Journal().Requests() {
				if request.Method == deletion {
					deletions++
				}
			}
			if endpoint.CodeOf(err) != test.code || deletions != test.deletions {
				a.t.Errorf("%s: got %v after %d deletions, want %q after %d", name, err, deletions, test.code, test.deletions)
			}
		})
	}
}

func TestShortCallsFinishADeletionThatTiDBCloudHasAccepted(t *testing.T) {
	t.Parallel()
	for _, state := range []simulator.EndpointState{simulator.EndpointStateDiscovered, simulator.EndpointStateActive, simulator.EndpointStateGone} {
		for _, refresh := range []bool{false, true} {
			withEachClient(t, state, func(a approver, ep *endpoint.Endpoint) {
				var codes []endpoint.Code
				for range 4 {
					codes = append(codes, endpoint.CodeOf(ep.Unregister(a.within(25*time.Second), nil)))
					if refresh {
						a.check(ep.Refresh(a.t.Context(), nil))
					}
				}
				if got := fmt.Sprint(codes); got != "[Timeout Timeout Timeout ]" {
					a.t.Errorf("with refresh %t: got %s, want success once the deletion has taken its minute", refresh, got)
				}
			})
		}
	}
}

func TestRejectStatesTheDeadlineThatItNeeds(t *testing.T) {
	t.Parallel()
	withEachClient(t, simulator.EndpointStateDiscovered, func(a approver, ep *endpoint.Endpoint) {
		for _, test := range []struct {
			timeout time.Duration
			remedy  string
		}{{25 * time.Second, "use a timeout that leaves more than 2m0s"}, {170 * time.Second, "call again"}} {
			if err := ep.Reject(a.within(test.timeout), nil); endpoint.CodeOf(err) != endpoint.CodeTimeout || !strings.Contains(err.Error(), test.remedy) {
				a.t.Errorf("%v: got %v, want a timeout with %q", test.timeout, err, test.remedy)
			}
		}
		time.Sleep(10 * time.Second)
		a.check(ep.Reject(a.within(time.Second), nil))
	})
}
