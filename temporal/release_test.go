package temporal

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"go.temporal.io/sdk/converter"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Release supersedes earlier changes to the same endpoint. A later Remove does not delete the
// endpoint, which may have another owner by then. A later Set keeps it in the fleet.
func TestReleaseAmongOtherChanges(t *testing.T) {
	t.Parallel()
	a, b := spec("a"), spec("b")
	set, remove := change{Set: []endpoint.Spec{a, b}}, change{Remove: []EndpointID{spec("A").EndpointID}}
	release := change{Release: []EndpointID{a.EndpointID}}
	for name, test := range map[string]struct {
		changes []change
		left    string // of a fleet that has a and b
	}{
		"alone":           {[]change{release}, "b"},
		"after a spec":    {[]change{set, release}, "b"},
		"after a removal": {[]change{remove, release}, "b"},
		"then a removal":  {[]change{release, remove}, "b"},
		"then a spec":     {[]change{release, set}, "ab"},
	} {
		var all changes
		for _, one := range test.changes {
			all = all.with(one)
		}
		text, err := converter.GetDefaultDataConverter().ToPayload(all)
		var decoded changes
		if err == nil {
			err = converter.GetDefaultDataConverter().FromPayload(text, &decoded)
		}
		if err != nil {
			t.Fatal(err)
		}
		fleet := new(endpoint.Fleet)
		if err := fleet.Set(a, b); err != nil {
			t.Fatal(err)
		}
		decoded.apply(fleet)
		left := ""
		for _, m := range fleet.Members() {
			if left += m.Spec.EndpointID.Name; m.Removing {
				t.Errorf("%s: %s is being removed", name, m.Spec.EndpointID.Name)
			}
		}
		if left != test.left {
			t.Errorf("%s: %q is left, want %q", name, left, test.left)
		}
	}
}

// For every short sequence of changes before a step, the fleet keeps exactly the endpoints whose
// last change was a Set.
func TestOnlyTheLastSetKeepsAnEndpoint(t *testing.T) {
	t.Parallel()
	x, y := spec("x"), spec("y")
	var choices []change
	for _, specs := range [][]endpoint.Spec{{x}, {y}, {x, y}} {
		var ids []EndpointID
		for _, s := range specs {
			ids = append(ids, s.EndpointID)
		}
		choices = append(choices, change{Set: specs}, change{Remove: ids}, change{Release: ids})
	}
	var try func(sequence changes)
	try = func(sequence changes) {
		want, got := map[string]bool{}, map[string]bool{}
		for _, one := range sequence {
			for _, s := range one.Set {
				want[s.EndpointID.Name] = true
			}
			for _, id := range slices.Concat(one.Remove, one.Release) {
				delete(want, id.Name)
			}
		}
		fleet := new(endpoint.Fleet)
		changes(nil).join(sequence).apply(fleet)
		for _, m := range fleet.Members() {
			if !m.Removing || m.Next != nil {
				got[m.Spec.EndpointID.Name] = true
			}
		}
		if !cmp.Equal(want, got) {
			t.Fatalf("the fleet keeps %v, want %v, after %+v", got, want, sequence)
		}
		if len(sequence) < 4 {
			for _, next := range choices {
				try(append(slices.Clone(sequence), next))
			}
		}
	}
	try(nil)

	// An earlier release saved this for Set(x), Remove(x, y), Release(x).
	fleet := new(endpoint.Fleet)
	changes{{Remove: []EndpointID{y.EndpointID}, Found: []endpoint.Spec{x}}, {Release: []EndpointID{x.EndpointID}}}.apply(fleet)
	if fleet.Len() != 0 {
		t.Errorf("the fleet has %+v", fleet.Members())
	}
}

// The status lists an unknown ID passed to Release, but not an endpoint whose Set was still pending.
func TestReleaseReportsUnknownIDs(t *testing.T) {
	t.Parallel()
	e, stranger := play(t, time.Hour), spec("stranger").EndpointID
	e.update(0, UpdateSet, []endpoint.Spec{spec("a")})
	e.update(time.Minute, UpdatePause, true)
	e.update(2*time.Minute, UpdateSet, []endpoint.Spec{spec("b")})
	e.update(3*time.Minute, UpdateRelease, []EndpointID{spec("a").EndpointID, spec("b").EndpointID, stranger})
	e.update(4*time.Minute, UpdatePause, false)
	e.run(5 * time.Minute)
	if status := e.status(); status.Ready != 0 || !slices.Equal(status.Unknown, []EndpointID{stranger}) {
		t.Errorf("%+v", status)
	}
}

// Both the client and the workflow reject an ID that has only a name.
func TestIncompleteIDsAreRejected(t *testing.T) {
	t.Parallel()
	e, fleets, id := play(t, time.Hour), NewClient(nil, "fleets", nil), EndpointID{Name: "a"}
	outcomes := map[string]*outcome{}
	for name, call := range map[string]func(context.Context, string, ...EndpointID) error{
		UpdateRemove: fleets.Remove, UpdateRelease: fleets.Release, UpdateLookNow: fleets.LookNow,
	} {
		if err := call(t.Context(), "production", id); !errors.Is(err, endpoint.ErrInvalidArgument) {
			t.Errorf("Client.%s: %v", name, err)
		}
		outcomes[name] = e.update(time.Second, name, []EndpointID{id})
	}
	e.run(time.Minute)
	for name, got := range outcomes {
		if got.accepted || got.err == nil || !strings.Contains(got.err.Error(), "Spec.ID") {
			t.Errorf("Update %s: %+v", name, got)
		}
	}
}

// At each step of an IP address change, Release is either rejected or takes effect.
func TestReleaseDuringAnAddressChange(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		clouds, err := endpointtest.New(nil)
		if err != nil {
			t.Fatal(err)
		}
		resolve := func(context.Context, string) (*endpoint.Client, error) { return clouds.Client, nil }
		e, wanted := newEntity(Input{}), clouds.Spec
		ids, rejected := []EndpointID{wanted.ID()}, 0
		settle := func() {
			for working := true; working; {
				out, err := run(t, resolve, stepInput{Fleet: e.Fleet, Changes: e.Changes})
				if err != nil {
					t.Fatal(err)
				}
				e.taken, e.Changes = e.Changes, nil
				e.finish(out, time.Now())
				fleet, _, err := e.fleet()
				if err != nil {
					t.Fatal(err)
				}
				changes{{Release: ids}}.apply(fleet)
				if err := e.checkRelease(ids); (err == nil) != (fleet.Len() == 0) {
					t.Errorf("Release returns %v and leaves %d members", err, fleet.Len())
				} else if err != nil {
					rejected++
				}
				if working = out.Step.Working > 0; working {
					time.Sleep(time.Until(out.Step.Next))
				}
			}
		}
		e.set([]endpoint.Spec{wanted}, Config{})
		settle()
		wanted.PrivateIPAddress = "10.0.0.77"
		e.accept(change{Remove: ids})
		e.set([]endpoint.Spec{wanted}, Config{})
		for name, state := range map[string]entity{
			"running": {State: State{Fleet: e.Fleet}, running: true, taken: e.Changes},
			"lost":    *newEntity(Input{State: &State{Fleet: e.Fleet, Changes: e.Changes.lost(), Lost: true}}),
		} {
			if err := state.checkRelease(ids); !errors.Is(err, endpoint.ErrInvalidArgument) {
				t.Errorf("Release while the step that deletes is %s: %v", name, err)
			}
		}
		if settle(); rejected == 0 {
			t.Error("Release was never rejected")
		}
	})
}

// A Release stays pending until a worker that supports it runs a step.
func TestReleaseWaitsForAWorkerThatKnowsIt(t *testing.T) {
	t.Parallel()
	e := play(t, time.Hour)
	e.update(0, UpdateSet, []endpoint.Spec{spec("a"), spec("b")})
	e.update(time.Minute, UpdateRelease, []EndpointID{spec("a").EndpointID})
	e.RegisterDelayedCallback(func() { e.old = true }, time.Minute-time.Second)
	e.RegisterDelayedCallback(func() {
		if status := e.status(); status.Pending != 1 {
			t.Errorf("%+v", status)
		}
		e.old = false
	}, 2*time.Minute)
	e.run(3 * time.Minute)
	if status := e.status(); status.Pending != 0 || status.Ready != 1 {
		t.Errorf("%+v", status)
	}
}

// Members returns complete specs, so that they can be set in another fleet.
func TestMembersShowWholeSpecs(t *testing.T) {
	t.Parallel()
	e, want := play(t, time.Hour), spec("a")
	want.Tags, want.MaxReplacements, want.RequestMessage = map[string]string{"team": "one"}, 2, "for orders"
	e.update(0, UpdateSet, []endpoint.Spec{want})
	e.run(time.Minute)
	value, err := e.QueryWorkflow(QueryMembers, MembersFilter{})
	var members []Member
	if err == nil {
		err = value.Get(&members)
	}
	if err != nil || len(members) != 1 || cmp.Diff(want, members[0].Spec) != "" {
		t.Errorf("%v, %+v", err, members)
	}
}

// The workflow corrects the clock skew of a worker of an earlier release, which does not do so itself.
func TestStepsGoByTheServersClock(t *testing.T) {
	t.Parallel()
	for _, ahead := range []time.Duration{20 * time.Minute, -20 * time.Minute} {
		e := play(t, time.Minute)
		e.ahead = ahead
		e.update(0, UpdateSet, []endpoint.Spec{spec("a")})
		e.run(10*time.Minute + time.Second)
		if len(e.steps) != 11 {
			t.Errorf("%v ahead: steps at %v, want one a minute", ahead, e.at)
		}
	}
}

// An Update that interrupts a sleep ends its timer.
func TestInterruptedSleepsLeaveNoTimer(t *testing.T) {
	t.Parallel()
	e := play(t, time.Hour)
	started, ended := 0, 0
	e.SetOnTimerScheduledListener(func(string, time.Duration) { started++ })
	e.SetOnTimerCanceledListener(func(string) { ended++ })
	e.SetOnTimerFiredListener(func(string) { ended++ })
	for minute := range 10 {
		e.update(time.Duration(minute+1)*time.Minute, UpdateLookNow, []EndpointID{})
	}
	e.run(30 * time.Minute)
	if started < 10 || ended < started-1 {
		t.Errorf("%d timers were started and %d ended", started, ended)
	}
}

// Without its argument, the Update Pause neither pauses nor resumes.
func TestPauseWithoutAnArgument(t *testing.T) {
	t.Parallel()
	e, refused := play(t, time.Hour), &outcome{}
	e.update(0, UpdatePause, true)
	e.RegisterDelayedCallback(func() { e.UpdateWorkflow(UpdatePause, "nothing", refused) }, time.Minute)
	e.run(2 * time.Minute)
	if refused.accepted || refused.err == nil || !strings.Contains(refused.err.Error(), "true") || !e.status().Paused {
		t.Errorf("%+v, %+v", refused, e.status())
	}
}

// The memo reports a failing cloud and matches the status. Search attributes that are created
// later are set even though the counts have not changed.
func TestMemoAndAttributesAgree(t *testing.T) {
	t.Parallel()
	e := play(t, time.Hour)
	e.found = &stepOutput{NoAttributes: "the namespace lacks search attributes"}
	e.update(0, UpdateSet, []endpoint.Spec{spec("a")})
	e.RegisterDelayedCallback(func() { e.found = &stepOutput{Attributes: true} }, 30*time.Minute)
	e.RegisterDelayedCallback(func() {
		if _, set := e.info.SearchAttributes.GetIndexedFields()[attributeReady]; !set { //nolint:staticcheck // the typed ones are a snapshot
			t.Error("the search attributes are not set")
		}
		e.azure = endpoint.FleetSetback{Since: e.start, Until: e.start.Add(3 * time.Hour), Members: 1}
	}, 90*time.Minute)
	e.RegisterDelayedCallback(func() {
		status := e.status()
		if e.memo() != status.String() || !strings.Contains(e.memo(), "Azure requests failing since") || !status.Azure.Until.Equal(e.azure.Until) {
			t.Errorf("memo %q, status %v", e.memo(), status)
		}
	}, 150*time.Minute)
	e.runWith(160*time.Minute, Input{Config: Config{Key: "production", SearchAttributes: true}})
}

// The response to a deletion is an error, so its outcome is unknown, and Set cancels the removal. While
// the fleet confirms that nothing was deleted, Release is either rejected or takes effect.
func TestReleaseAfterACanceledRemovalIsRejectedOrTakesEffect(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		d := connected(t)
		d.must(d.clouds.Simulator.InjectFault(simulator.Fault{Method: http.MethodDelete, Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable, Times: -1}))
		d.remove()
		d.stepOnce()
		d.setSpec(d.clouds.Spec)
		d.stepOnce()
		if d.release() != nil {
			return
		}
		d.settle()
		fleet, _, err := d.fleet()
		if d.must(err); fleet.Len() != 0 {
			t.Errorf("Release was accepted, but the fleet still manages the endpoint: %v", d.status(time.Time{}))
		}
	})
}

// An endpoint is released to another owner. Then its name is set with another IP address, which does
// not match, and is removed. The released endpoint is not deleted.
func TestReleaseThenSetForgetsTheReleasedEndpoint(t *testing.T) {
	t.Parallel()
	bothWays(t, "step between", func(t *testing.T, stepBetween bool) {
		d := connected(t)
		if d.must(d.release()); stepBetween {
			d.settle()
		}
		d.setSpec(d.staticSpec())
		d.settle()
		d.remove()
		if d.settle(); d.deletions() != 0 {
			t.Errorf("%d deletions hit the released endpoint", d.deletions())
		}
	})
}

// A removal has failed without deleting anything, and Release gives it up. A later Set with another IP
// address is an ordinary mismatch, so nothing is deleted.
func TestReleaseThenSetDoesNotReviveARemoval(t *testing.T) {
	t.Parallel()
	bothWays(t, "step between", func(t *testing.T, stepBetween bool) {
		d := connected(t)
		d.must(d.clouds.Simulator.InjectFault(simulator.Fault{Method: http.MethodDelete, Kind: simulator.FaultKindRefuse, Status: http.StatusConflict, Code: "ScopeLocked"}))
		d.remove()
		if d.settle(); d.Last.Step.Failed != 1 {
			t.Fatal("the removal did not fail")
		}
		if d.must(d.release()); stepBetween {
			d.settle()
		}
		d.setSpec(d.staticSpec())
		d.settle()
		time.Sleep(2 * time.Hour) // until the next drift check
		if d.settle(); d.deletions() != 0 {
			t.Errorf("%d deletions hit the released endpoint", d.deletions())
		}
	})
}

// A Release that was accepted just before a deletion began is reported until it is repeated.
func TestIgnoredReleaseIsReported(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		d := connected(t)
		d.remove()
		d.stepOnce()
		d.accept(change{Release: d.ids})
		d.settle()
		if status := d.status(time.Time{}); status.Failed != 1 || !strings.Contains(status.Message, "not released") {
			t.Errorf("%+v", status)
		}
		d.must(d.release())
		if d.settle(); d.status(time.Time{}).Failed != 0 {
			t.Errorf("after another Release: %+v", d.status(time.Time{}))
		}
	})
}
