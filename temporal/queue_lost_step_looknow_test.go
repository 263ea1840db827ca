package temporal

import (
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// rejectedRemoval returns a fleet whose removal failed with Mismatch, because the API key could not see
// the cluster. The key has since been corrected.
func rejectedRemoval(t *testing.T) *drivenFleet {
	t.Helper()
	clouds, err := endpointtest.New(&endpointtest.Options{Simulator: simulator.Options{Record: true}})
	d := &drivenFleet{entity: newEntity(Input{}), t: t, clouds: clouds}
	d.must(err)
	d.worker, d.ids = clouds.Client, []EndpointID{clouds.Spec.ID()}
	d.setSpec(clouds.Spec)
	d.settle()
	other, err := endpointtest.New(&endpointtest.Options{Simulator: simulator.Options{Seed: 2}})
	d.must(err)
	d.worker, err = endpoint.NewClient(d.clouds.Azure, other.TiDB, nil)
	d.must(err)
	time.Sleep(10 * time.Minute)
	d.remove()
	d.settle()
	if member, _ := d.listed(); !errors.Is(member.Err(), endpoint.ErrMismatch) || d.deletions() > 0 {
		t.Fatalf("got the error %v and %d deletions, want a mismatch and none", member.Err(), d.deletions())
	}
	d.newWorker(d.clouds.Simulator.Do)
	return d
}

// retriedRemoval returns a fleet in which LookNow with the ID has repeated a rejected removal. The step
// that deleted the private endpoint has ended, with or without a result.
func retriedRemoval(t *testing.T, lost bool, lag time.Duration) *drivenFleet {
	t.Helper()
	d := rejectedRemoval(t)
	d.must(d.clouds.Simulator.SetReadLag(simulator.ReadLag{Azure: lag, TiDBCloud: lag, Steady: true}))
	d.accept(change{Look: d.ids})
	d.end(d.attemptUntilDeletion(), lost)
	d.newWorker(d.clouds.Simulator.Do)
	return d
}

// A repeated removal deletes the private endpoint in a step whose result is lost. Then Restart checks
// all endpoints. The fleet finishes the removal, or its error names the registration that remains.
func TestCheckOfAllAfterALostRetryOfARemoval(t *testing.T) {
	t.Parallel()
	bothWays(t, "lost", func(t *testing.T, lost bool) {
		d := retriedRemoval(t, lost, 0)
		d.accept(change{LookAll: true})
		d.settle()
		time.Sleep(3 * time.Hour)
		d.settle()
		member, _ := d.listed()
		for _, c := range d.clouds.Simulator.Snapshot().Connections {
			if !strings.Contains(member.Error, c.ID) {
				t.Errorf("%d private endpoints and the registration %s remain, but the error is %q", d.privateEndpoints(), c.ID, member.Error)
			}
		}
	})
}

// A repeated removal deletes the private endpoint in a step whose result is lost. Then Set cancels the
// removal while reads lag. The deleted endpoint is not reported as ready, and the fleet creates it again.
func TestSetAfterALostRetryOfARemoval(t *testing.T) {
	t.Parallel()
	bothWays(t, "lost", func(t *testing.T, lost bool) {
		d := retriedRemoval(t, lost, time.Minute)
		time.Sleep(40 * time.Second)
		d.setSpec(d.clouds.Spec)
		if d.settle(); d.Last.Step.Ready == 1 && d.privateEndpoints() == 0 {
			t.Error("the deleted endpoint is reported as ready")
		}
		time.Sleep(2 * time.Hour)
		if d.settle(); d.Last.Step.Ready != 1 || d.privateEndpoints() != 1 {
			t.Errorf("the endpoint was not created again: %s", d.Last.Message)
		}
	})
}

// Set cancels a repeated removal while the step that deleted the private endpoint is still running. That
// step and any number of further steps are lost, and the workflow restarts. The endpoint is created again.
func TestSetWhileAStepRetriesARemoval(t *testing.T) {
	t.Parallel()
	for n := range maxLost + 2 {
		synctest.Test(t, func(t *testing.T) {
			d := rejectedRemoval(t)
			d.remove()
			d.accept(change{Look: d.ids})
			d.attemptUntilDeletion()
			if d.setSpec(d.clouds.Spec); !d.outdated() {
				t.Error("Set does not cancel the step")
			}
			d.restart()
			d.loseSteps(n)
			d.accept(change{LookAll: true})
			d.restart()
			d.newWorker(d.clouds.Simulator.Do)
			time.Sleep(5 * time.Minute)
			if d.settle(); d.Last.Step.Ready != 1 || d.privateEndpoints() != 1 {
				t.Errorf("after %d more lost steps, the endpoint was not created again: %s", n, d.Last.Message)
			}
		})
	}
}

// restart replaces the run by one that starts from its encoded state.
func (d *drivenFleet) restart() {
	d.t.Helper()
	data, err := json.Marshal(d.left())
	d.must(err)
	var state State
	d.must(json.Unmarshal(data, &state))
	d.entity = newEntity(Input{State: &state})
}

// A repeated removal deletes the private endpoint in a step that is running or lost. Release is rejected.
func TestReleaseAfterARetryOfARemovalIsRejected(t *testing.T) {
	t.Parallel()
	bothWays(t, "lost", func(t *testing.T, lost bool) {
		d := rejectedRemoval(t)
		d.accept(change{Look: d.ids})
		if d.attemptUntilDeletion(); lost {
			d.lose()
		}
		if d.release() == nil {
			t.Error("Release was accepted")
		}
		if d.setSpec(d.clouds.Spec); d.release() == nil {
			t.Error("Release was accepted after Set")
		}
	})
}

// A lost step takes a LookNow together with a Set or a Release, so it never repeated the removal.
// Neither do the later steps.
func TestLostLookAtACanceledRemovalDeletesNothing(t *testing.T) {
	t.Parallel()
	bothWays(t, "Release", func(t *testing.T, release bool) {
		d := rejectedRemoval(t)
		if d.accept(change{Look: d.ids}); release {
			d.must(d.release())
		} else {
			d.setSpec(d.staticSpec())
		}
		d.loseSteps(maxLost + 1)
		d.settle()
		if member, listed := d.listed(); d.deletions() > 0 || member.Removing || listed == release {
			t.Errorf("got %d deletions and the member %+v", d.deletions(), member)
		}
	})
}

// A check of all endpoints replaces only the looks that no step has taken. The others stay in Look,
// where workers of earlier releases find them.
func TestCheckOfAllKeepsOnlyLostLooks(t *testing.T) {
	t.Parallel()
	a, b, c := spec("a").EndpointID, spec("b").EndpointID, spec("c").EndpointID
	all := changes(nil).with(change{Set: []endpoint.Spec{spec("c")}}).with(change{Look: []EndpointID{c, b}}).lost()
	got := all.with(change{Look: []EndpointID{a, b}}).with(change{LookAll: true}).flat()
	if !slices.Equal(got.Look, []EndpointID{b, c}) || got.LookStates != "FL" || !got.LookAll {
		t.Errorf("%+v", got)
	}
}

// A LookNow follows a lost step, and Restart replaces it. The state of an earlier release does not
// show whether the step took the LookNow, so the removal is repeated.
func TestRestartWithALookAfterALostStep(t *testing.T) {
	t.Parallel()
	bothWays(t, "earlier release", func(t *testing.T, earlier bool) {
		d := rejectedRemoval(t)
		d.begin()
		d.lose()
		d.accept(change{Look: d.ids})
		state := d.left()
		if earlier {
			state.Changes[0].LookStates = ""
		}
		d.entity = newEntity(Input{State: &state})
		d.accept(change{LookAll: true})
		if d.settle(); (d.deletions() > 0) != earlier {
			t.Errorf("got %d deletions", d.deletions())
		}
	})
}

// A replacement has failed halfway, so the endpoint can be released. Once a step has taken a LookNow
// that continues the replacement, Release is rejected.
func TestReleaseAfterARetryOfAReplacementIsRejected(t *testing.T) {
	t.Parallel()
	bothWays(t, "lost", func(t *testing.T, lost bool) {
		d := rejectedWithReplacement(t)
		d.end(d.attemptUntilDeletion(), false)
		d.must(d.clouds.Simulator.InjectFault(simulator.Fault{Cloud: "azure", Kind: simulator.FaultKindRefuse, Status: http.StatusBadRequest, For: time.Hour}))
		d.settle()
		wanted := d.clouds.Spec
		wanted.MaxReplacements = 0
		d.setSpec(wanted)
		d.settle()
		d.must(d.checkRelease(d.ids))
		d.accept(change{Look: d.ids})
		if d.begin(); lost {
			d.lose()
		}
		if d.release() == nil {
			t.Error("Release was accepted")
		}
	})
}
