package regression

import (
	"encoding/json"
	"errors"
	"net/http"
	"runtime"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// stepUntilCreating takes steps until Azure has a private endpoint.
func (w testbed) stepUntilCreating(fleet *endpoint.Fleet) {
	w.t.Helper()
	for range 100 {
		step, err := w.Client.StepFleet(w.t.Context(), fleet, nil)
		if check(w.t, err); len(w.Simulator.Snapshot().PrivateEndpoints) > 0 {
			return
		}
		time.Sleep(time.Until(step.Next))
	}
	w.t.Fatal("the fleet creates nothing")
}

// failOneCreation takes steps until Azure has answered a creation with a server error and no effect.
func (w testbed) failOneCreation(fleet *endpoint.Fleet) {
	w.t.Helper()
	w.stepUntilFired(fleet, w.on(puts).respond(azureUnavailable))
}

// stepUntilFired takes steps in a new process until a request has met the fault.
func (w testbed) stepUntilFired(fleet *endpoint.Fleet, failure *fault) {
	w.t.Helper()
	client := w.process(failure)
	for next := stepOnce(w.t, client, fleet); failure.fired() == 0; next = stepOnce(w.t, client, fleet) {
		if next.IsZero() {
			w.t.Fatal("the fleet has stopped before the fault fired")
		}
		time.Sleep(time.Until(next))
	}
}

// seeNoEndpointForHours lets a fleet check its member every hour while a policy denies its creations.
func (w testbed) seeNoEndpointForHours(fleet *endpoint.Fleet) {
	w.t.Helper()
	check(w.t, w.Simulator.InjectFault(simulator.Fault{Method: http.MethodPut, Kind: simulator.FaultKindRefuse, Status: http.StatusForbidden, Code: "RequestDisallowedByPolicy", Times: -1}))
	for range 3 {
		fleet.LookNow()
		finishSaved(w.t, w.Client, fleet)
		if m := fleet.Members()[0]; endpoint.CodeOf(m.Err) != endpoint.CodePolicyDenied || m.Endpoint.ProvisioningState != "" {
			w.t.Fatalf("the member has the state %q and the error %v, want no endpoint and an error", m.Endpoint.ProvisioningState, m.Err)
		}
		time.Sleep(time.Hour)
	}
	w.clearFaults()
}

// wantRemoveToSpare lets a member reject a neighbor's endpoint, and then removes the member.
func (w testbed) wantRemoveToSpare(fleet *endpoint.Fleet, theirs endpoint.EndpointSnapshot) {
	w.t.Helper()
	fleet.LookNow()
	finishSaved(w.t, w.Client, fleet)
	if err := fleet.Members()[0].Err; !errors.Is(err, endpoint.ErrMismatch) {
		w.t.Fatalf("the error is %v, want ErrMismatch", err)
	}
	w.wantRemovalToFail(w.Client, fleet, theirs)
}

// wantRemovalToFail removes a member, which must report a mismatch, keep the neighbor's endpoint and warn that
// it may be in use.
func (w testbed) wantRemovalToFail(client *endpoint.Client, fleet *endpoint.Fleet, theirs endpoint.EndpointSnapshot) {
	w.t.Helper()
	fleet.Remove(theirs.ID)
	finishSaved(w.t, client, fleet)
	w.wantWorking(theirs)
	wantMembers(w.t, fleet, "tidb: removing Mismatch")
	wantText(w.t, fleet.Members()[0].Err, mayBeInUse)
}

// fleetWithAFailedCreation returns a fleet whose member has never had an endpoint, because its only
// creation got a server error. If leftover is set, a former user of the name has left a registration.
func (w testbed) fleetWithAFailedCreation(leftover bool) (*endpoint.Fleet, endpoint.Spec) {
	w.t.Helper()
	if leftover {
		w.connect(w.Spec)
		w.deleteInAzure(w.Spec.EndpointID)
		time.Sleep(time.Hour)
	}
	spec := w.Spec
	spec.MaxReplacements = 1
	fleet := fleetOf(w.t, spec)
	w.failOneCreation(fleet)
	return fleet, spec
}

// loseStep takes a step and restores the state from before it, as after a crash.
func (w testbed) loseStep(fleet *endpoint.Fleet) {
	w.t.Helper()
	saved, err := json.Marshal(fleet)
	check(w.t, err)
	_, err = w.process().StepFleet(w.t.Context(), fleet, nil)
	check(w.t, err)
	check(w.t, json.Unmarshal(saved, fleet))
}

// resume takes the first step after a crash.
func (w testbed) resume(fleet *endpoint.Fleet) {
	w.t.Helper()
	_, err := w.process().StepFleet(w.t.Context(), fleet, &endpoint.StepFleetOptions{Resumed: true})
	check(w.t, err)
}

// readyThenDeletedInAzure returns a fleet whose member was ready and may be replaced, and the spec of
// another cluster. The private endpoint has been deleted in Azure, and a check is due.
func (w testbed) readyThenDeletedInAzure() (*endpoint.Fleet, endpoint.Spec) {
	w.t.Helper()
	spec := w.Spec
	spec.MaxReplacements = 1
	moved, _ := w.another(simulator.Cluster{})
	w.activeService(moved)
	fleet := fleetOf(w.t, spec)
	finishSaved(w.t, w.Client, fleet)
	w.deleteInAzure(spec.EndpointID)
	time.Sleep(time.Hour)
	fleet.LookNow()
	return fleet, moved
}

// stepUntil takes steps of a saved fleet until a condition holds.
func (w testbed) stepUntil(fleet *endpoint.Fleet, done func() bool) {
	w.t.Helper()
	for next := stepOnce(w.t, w.Client, fleet); !done(); next = stepOnce(w.t, w.Client, fleet) {
		if next.IsZero() {
			w.t.Fatal("the fleet has stopped too early")
		}
		time.Sleep(time.Until(next))
		reload(w.t, fleet)
	}
}

// wantMoveAndRemoveToLeaveNothing moves a member, lets it become ready and removes it.
func (w testbed) wantMoveAndRemoveToLeaveNothing(fleet *endpoint.Fleet, moved endpoint.Spec) {
	w.t.Helper()
	check(w.t, fleet.Set(moved))
	finishSaved(w.t, w.Client, fleet)
	wantMembers(w.t, fleet, "tidb: ready")
	fleet.Remove(moved.ID())
	finishSaved(w.t, w.Client, fleet)
	wantNoMembers(w.t, fleet)
	w.wantNothingLeft()
}

// checkHourly runs a fleet with hourly drift checks for three hours.
func (w testbed) checkHourly(fleet *endpoint.Fleet) {
	w.t.Helper()
	for end := time.Now().Add(3 * time.Hour); time.Now().Before(end); {
		reload(w.t, fleet)
		step, err := w.Client.StepFleet(w.t.Context(), fleet, &endpoint.StepFleetOptions{LookAgainAfter: time.Hour})
		if check(w.t, err); step.Next.IsZero() {
			return
		}
		time.Sleep(time.Until(step.Next))
	}
}

// removeInVain removes a member whose name belongs to somebody else's endpoint.
func (w testbed) removeInVain(fleet *endpoint.Fleet, spec endpoint.Spec) {
	w.t.Helper()
	fleet.Remove(spec.EndpointID)
	finishSaved(w.t, w.Client, fleet)
	if m, _ := fleet.Member(spec.EndpointID); !errors.Is(m.Err, endpoint.ErrMismatch) {
		w.t.Fatalf("the removal ends with %v, want ErrMismatch", m.Err)
	}
}

// halfReplaced returns a fleet that has just sent the first deletion of a replacement, and its spec.
func (w testbed) halfReplaced() (*endpoint.Fleet, endpoint.Spec) {
	w.t.Helper()
	spec := w.failAcceptance()
	fleet := fleetOf(w.t, spec)
	for next := stepOnce(w.t, w.Client, fleet); w.deletions() == 0; next = stepOnce(w.t, w.Client, fleet) {
		if next.IsZero() {
			w.t.Fatal("the fleet replaces nothing")
		}
		time.Sleep(time.Until(next))
	}
	return fleet, spec
}

// wantRemoveToDeleteEverything removes the testbed's member and checks that nothing is left.
func (w testbed) wantRemoveToDeleteEverything(fleet *endpoint.Fleet) {
	w.t.Helper()
	if n := len(w.Simulator.Snapshot().PrivateEndpoints); n != 1 {
		w.t.Fatalf("Azure has %d private endpoints before the removal, want 1", n)
	}
	fleet.Remove(w.Spec.EndpointID)
	finishSaved(w.t, w.Client, fleet)
	if m, stays := fleet.Member(w.Spec.EndpointID); stays || len(w.Simulator.Snapshot().PrivateEndpoints) > 0 {
		w.t.Errorf("Remove did not delete the endpoint that the member created: %v", m.Err)
	}
}

// loseCreationWhileAzureLags takes steps until Azure has created an endpoint. The response to that
// creation is lost, and reads of Azure lag by 30 seconds.
func (w testbed) loseCreationWhileAzureLags(fleet *endpoint.Fleet) {
	w.t.Helper()
	check(w.t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 30 * time.Second, Steady: true}))
	check(w.t, w.Simulator.InjectFault(simulator.Fault{Method: http.MethodPut, Kind: simulator.FaultKindLoseReply}))
	fleet.LookNow()
	for next := stepOnce(w.t, w.Client, fleet); len(w.Simulator.Snapshot().PrivateEndpoints) == 0; next = stepOnce(w.t, w.Client, fleet) {
		if next.IsZero() {
			w.t.Fatal("the fleet creates nothing")
		}
		time.Sleep(time.Until(next))
	}
}

// wantRemovedAfterSet sets a spec, and then requires that Remove deletes the member's endpoint.
func (w testbed) wantRemovedAfterSet(fleet *endpoint.Fleet, spec endpoint.Spec) {
	w.t.Helper()
	check(w.t, fleet.Set(spec))
	finishSaved(w.t, w.Client, fleet)
	fleet.Remove(spec.ID())
	finishSaved(w.t, w.Client, fleet)
	wantNoMembers(w.t, fleet)
	w.wantNothingLeft()
}

func fleetOf(t *testing.T, specs ...endpoint.Spec) *endpoint.Fleet {
	t.Helper()
	fleet := new(endpoint.Fleet)
	check(t, fleet.Set(specs...))
	return fleet
}

// reload saves a fleet and loads it again.
func reload(t *testing.T, fleet *endpoint.Fleet) {
	t.Helper()
	saved, err := json.Marshal(fleet)
	check(t, err)
	*fleet = endpoint.Fleet{}
	check(t, json.Unmarshal(saved, fleet))
}

// finish takes steps until no more are needed. The fleet stays in memory.
func finish(t *testing.T, client *endpoint.Client, fleet *endpoint.Fleet) {
	t.Helper()
	steps(t, client, fleet, func() {})
}

// finishSaved saves and loads the fleet before each step, as a workflow engine does.
func finishSaved(t *testing.T, client *endpoint.Client, fleet *endpoint.Fleet) {
	t.Helper()
	steps(t, client, fleet, func() { reload(t, fleet) })
}

func steps(t *testing.T, client *endpoint.Client, fleet *endpoint.Fleet, before func()) {
	t.Helper()
	for end := time.Now().Add(24 * time.Hour); time.Now().Before(end); {
		before()
		step, err := client.StepFleet(t.Context(), fleet, nil)
		check(t, err)
		if step.Next.IsZero() {
			return
		}
		time.Sleep(time.Until(step.Next))
	}
	t.Fatal("the fleet is not done after a day")
}

// untilOneIsReady takes steps until a member is ready, and returns how long that took.
func untilOneIsReady(t *testing.T, client *endpoint.Client, fleet *endpoint.Fleet, options *endpoint.StepFleetOptions) time.Duration {
	t.Helper()
	for start := time.Now(); ; {
		step, err := client.StepFleet(t.Context(), fleet, options)
		if check(t, err); step.Ready > 0 {
			return time.Since(start)
		} else if step.Next.IsZero() || time.Since(start) > 24*time.Hour {
			t.Fatal("no member gets ready")
		}
		time.Sleep(time.Until(step.Next))
	}
}

// growth lets a fleet check again every hour, and returns by how many bytes the heap has grown.
func growth(t *testing.T, client *endpoint.Client, fleet *endpoint.Fleet, span time.Duration) int64 {
	t.Helper()
	after := func(span time.Duration) int64 {
		for end := time.Now().Add(span); time.Now().Before(end); {
			step, err := client.StepFleet(t.Context(), fleet, &endpoint.StepFleetOptions{LookAgainAfter: time.Hour})
			check(t, err)
			time.Sleep(time.Until(step.Next))
		}
		var memory runtime.MemStats
		runtime.GC()
		runtime.GC()
		runtime.ReadMemStats(&memory)
		runtime.KeepAlive(fleet)
		return int64(memory.HeapAlloc)
	}
	before := after(time.Hour)
	return after(span) - before
}

// removers returns the ways to remove the endpoint of a fleet's only member.
func removers() map[string]func(*testing.T, *endpoint.Client, *endpoint.Fleet) error {
	byFleet := func(finish func(*testing.T, *endpoint.Client, *endpoint.Fleet), attempts int) func(*testing.T, *endpoint.Client, *endpoint.Fleet) error {
		return func(t *testing.T, client *endpoint.Client, fleet *endpoint.Fleet) error {
			fleet.Remove(fleet.Members()[0].Spec.EndpointID)
			for range attempts {
				fleet.LookNow()
				finish(t, client, fleet)
			}
			for _, m := range fleet.Members() {
				return m.Err
			}
			return nil
		}
	}
	return map[string]func(*testing.T, *endpoint.Client, *endpoint.Fleet) error{
		"Disconnect": func(t *testing.T, client *endpoint.Client, fleet *endpoint.Fleet) error {
			return client.Disconnect(t.Context(), fleet.Members()[0].Spec, nil)
		},
		"fleet": byFleet(finish, 1), "saved fleet": byFleet(finishSaved, 1), "saved fleet, second attempt": byFleet(finishSaved, 2),
	}
}

// stepOnce takes a step and returns the time of the next one.
func stepOnce(t *testing.T, client *endpoint.Client, fleet *endpoint.Fleet) time.Time {
	t.Helper()
	step, err := client.StepFleet(t.Context(), fleet, nil)
	check(t, err)
	return step.Next
}
