package endpoint_test

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func withdrawing(ep *endpoint.Endpoint) func(context.Context) error {
	return func(ctx context.Context) error { return ep.Unregister(ctx, &endpoint.UnregisterOptions{NoWait: true}) }
}

func unregistering(ep *endpoint.Endpoint) func(context.Context) error {
	return func(ctx context.Context) error { return ep.Unregister(ctx, nil) }
}

// wantRegistrations checks the statuses that TiDB Cloud has now, separated by spaces.
func (a approver) wantRegistrations(want string) {
	a.t.Helper()
	var statuses []string
	for _, c := range a.Simulator.Snapshot().Connections {
		statuses = append(statuses, c.State)
	}
	if got := strings.Join(statuses, " "); got != want {
		a.t.Errorf("got the registrations %q, want %q", got, want)
	}
}

func TestNoWaitSucceedsOnlyWhileTheRegistrationIsDeleting(t *testing.T) {
	t.Parallel()
	for _, state := range simulator.PossibleEndpointStates() {
		withEachClient(t, state, func(a approver, ep *endpoint.Endpoint) {
			if ep.Status() != endpoint.StatusNotRegistered {
				a.want("", 0, withdrawing(ep))
				a.wantRegistrations("DELETING")
				a.want("", 0, withdrawing(a.open(a.ClientWithoutAzure)))
				time.Sleep(time.Minute)
			}
			a.wantRegistrations("")
			a.want(endpoint.CodeNotFound, 0, withdrawing(ep))
		})
	}
}

func TestNoWaitSparesWhatTheHandleHasNotRead(t *testing.T) {
	t.Parallel()
	withEachClient(t, simulator.EndpointStateCreating, func(a approver, ep *endpoint.Endpoint) {
		time.Sleep(time.Hour)
		a.want(endpoint.CodeMismatch, 0, withdrawing(ep))
		a.wantRegistrations("DISCOVERED")
	})
	withEachClient(t, simulator.EndpointStateActive, func(a approver, ep *endpoint.Endpoint) {
		a.check(a.Client.Disconnect(a.t.Context(), a.Spec, nil))
		time.Sleep(time.Hour)
		subnet := a.Simulator.AddVirtualNetwork(simulator.VirtualNetwork{Name: "other"})
		_, err := a.Simulator.AddEndpoint(simulator.Endpoint{Name: a.Spec.EndpointID.Name, SubnetID: subnet})
		a.check(err)
		a.want(endpoint.CodeMismatch, 0, withdrawing(ep))
		a.wantRegistrations("ACTIVE")
	})
}

func TestNoWaitFitsInAHandlerAfterOneFailedDeletion(t *testing.T) {
	t.Parallel()
	for _, fault := range []simulator.Fault{{Status: http.StatusServiceUnavailable}, {Kind: simulator.FaultKindResetBefore}, {Kind: simulator.FaultKindLoseReply}} {
		fault.Method = http.MethodDelete
		withEachClient(t, simulator.EndpointStateActive, func(a approver, ep *endpoint.Endpoint) {
			a.check(a.Simulator.InjectFault(fault))
			a.check(withdrawing(ep)(a.within(25 * time.Second)))
			a.wantRegistrations("DELETING")
		})
	}
}

func TestRejectOfAnUnseenRegistrationNamesRefresh(t *testing.T) {
	t.Parallel()
	withEachClient(t, simulator.EndpointStateCreating, func(a approver, ep *endpoint.Endpoint) {
		time.Sleep(time.Hour)
		a.wantMismatch(ep.Reject(a.t.Context(), nil), "no registration was listed when the endpoint was read", "Endpoint.Refresh")
		a.check(ep.Refresh(a.t.Context(), nil))
		a.want("", 3*time.Minute, rejecting(ep))
		a.wantRegistrations("")
	})
}

func (a approver) wantMismatch(err error, found, remedy string) {
	a.t.Helper()
	var got *endpoint.Error
	if !errors.As(err, &got) || got.Code() != endpoint.CodeMismatch {
		a.t.Fatalf("got %v, want a mismatch", err)
	}
	if !strings.Contains(got.Found, found) || !strings.Contains(got.Remedy, remedy) {
		a.t.Errorf("got %v, want %q and the remedy %q", err, found, remedy)
	}
}

// addInSecondGroup adds the endpoint to a new node group, and returns the group's ID. The spec then has only the cluster.
func (a approver) addInSecondGroup(state simulator.EndpointState) string {
	a.t.Helper()
	group := fixture.AddNodeGroup(a.t, a.Simulator, a.Spec.NodeGroup.Cluster)
	_, err := a.Simulator.AddEndpoint(simulator.Endpoint{Name: a.Spec.EndpointID.Name, SubnetID: a.Spec.SubnetID.String(), NodeGroupID: group, State: state})
	a.check(err)
	a.Spec.NodeGroup.ID = ""
	return group
}

func TestRemovalAtTheWrongNodeGroupNamesTheRightOne(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		state  simulator.EndpointState
		remove func(*endpoint.Endpoint) func(context.Context) error
	}{
		"Unregister":       {simulator.EndpointStateActive, unregistering},
		"NoWait":           {simulator.EndpointStateActive, withdrawing},
		"Reject":           {simulator.EndpointStateDiscovered, rejecting},
		"Reject of Failed": {simulator.EndpointStateFailed, rejecting},
	} {
		t.Run(name, func(t *testing.T) {
			asApprover(t, "", func(a approver) {
				group := a.addInSecondGroup(test.state)
				for _, client := range []*endpoint.Client{a.Client, a.ClientWithoutAzure} {
					a.wantMismatch(test.remove(a.open(client))(a.within(time.Hour)), "nothing was deleted", "check the registration in node group "+group)
				}
				a.wantRegistrations(strings.ToUpper(string(test.state)))

				a.Spec.NodeGroup.ID = group
				a.check(test.remove(a.open(a.ClientWithoutAzure))(a.within(time.Hour)))
				time.Sleep(time.Minute)
				a.wantRegistrations("")
			})
		})
	}
}

func TestListedEndpointsWithdrawFromEveryNodeGroup(t *testing.T) {
	t.Parallel()
	asApprover(t, simulator.EndpointStateGone, func(a approver) {
		a.addInSecondGroup(simulator.EndpointStateActive)
		a.wantRegistrations("ACTIVE ACTIVE")
		all, err := a.ClientWithoutAzure.List(a.t.Context(), nil)
		a.check(err)
		for _, listed := range all {
			a.want("", 0, withdrawing(listed.Endpoint))
		}
		a.wantRegistrations("DELETING DELETING")
	})
}

func TestRemovalIgnoresOtherNodeGroups(t *testing.T) {
	t.Parallel()
	t.Run("the caller has specified the node group", func(t *testing.T) {
		asApprover(t, "", func(a approver) {
			a.addInSecondGroup(simulator.EndpointStateActive)
			a.Spec.NodeGroup = a.open(a.ClientWithoutAzure).FullSpec().NodeGroup
			a.want("", 2*time.Minute, unregistering(a.open(a.ClientWithoutAzure)))
		})
	})
	t.Run("the handle has seen a registration", func(t *testing.T) {
		asApprover(t, simulator.EndpointStateGone, func(a approver) {
			a.addInSecondGroup(simulator.EndpointStateDiscovered)
			ep := a.open(a.ClientWithoutAzure)
			a.want("", time.Minute, unregistering(ep))
			a.check(ep.Refresh(a.t.Context(), nil))
			a.want("", 2*time.Minute, unregistering(ep))
			a.wantRegistrations("DISCOVERED")
		})
	})
	t.Run("the other registration is being deleted", func(t *testing.T) {
		asApprover(t, "", func(a approver) {
			a.addInSecondGroup(simulator.EndpointStateDeleting)
			a.want(endpoint.CodeNotFound, 0, withdrawing(a.open(a.ClientWithoutAzure)))
		})
	})
	t.Run("the search gets no response", func(t *testing.T) {
		asApprover(t, "", func(a approver) {
			path := a.addInSecondGroup(simulator.EndpointStateActive) + "/privateEndpointConnections"
			a.check(a.Simulator.InjectFault(simulator.Fault{Path: path, Kind: simulator.FaultKindResetBefore, Delay: -1, Times: -1}))
			a.check(a.open(a.ClientWithoutAzure).Unregister(a.within(125*time.Second), nil))
		})
	})
	t.Run("the cluster has one node group", func(t *testing.T) {
		asApprover(t, "", func(a approver) {
			a.Spec.NodeGroup.ID = ""
			ep := a.open(a.ClientWithoutAzure)
			earlier := a.requests()
			a.want(endpoint.CodeNotFound, 0, withdrawing(ep))
			if sent := a.requests() - earlier; sent != 1 {
				a.t.Errorf("sent %d requests, want 1", sent)
			}
		})
	})
}
