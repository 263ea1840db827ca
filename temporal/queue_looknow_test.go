package temporal

import (
	"testing"
	"time"
)

// Remove has spared another team's endpoint, and the member stays with a mismatch. That team later
// re-creates its endpoint at another address, which happens to match the member's spec. The operator then
// calls Restart, for example to change the task queue. Nothing is deleted.
func TestRestartFleetDoesNotRepeatARejectedRemoval(t *testing.T) {
	t.Parallel()
	bothWays(t, "LookNow", func(t *testing.T, lookNow bool) {
		d := drive(t)
		theirs := d.clouds.Spec
		theirs.PrivateIPAddress = "10.0.0.50"
		_, err := d.clouds.Client.Connect(t.Context(), theirs, nil)
		d.must(err)
		d.newWorker(d.clouds.Simulator.Do)
		d.setSpec(d.staticSpec())
		d.settle()
		d.remove()
		if d.settle(); d.Last.Step.Failed != 1 || d.deletions() != 0 {
			t.Fatalf("the removal was not rejected: %s", d.Last.Message)
		}
		d.must(d.clouds.Client.Disconnect(t.Context(), theirs, nil))
		time.Sleep(24 * time.Hour)
		_, err = d.clouds.Client.Connect(t.Context(), d.staticSpec(), nil)
		d.must(err)
		before := d.deletions()

		state := d.left()
		d.entity = newEntity(Input{State: &state})
		if d.set(nil, Config{}); lookNow {
			d.accept(change{LookAll: true})
		}
		if d.settle(); d.deletions() != before {
			t.Errorf("the other team's working endpoint was deleted, and the status is %q", d.status(time.Time{}))
		}
	})
}

// A pending check of all endpoints does not repeat a rejected removal, so it must not swallow a later
// LookNow that does.
func TestLookNowWithAnIDAfterACheckOfAll(t *testing.T) {
	t.Parallel()
	bothWays(t, "lost", func(t *testing.T, lost bool) {
		d := drive(t)
		theirs := d.clouds.Spec
		theirs.PrivateIPAddress = "10.0.0.50"
		_, err := d.clouds.Client.Connect(t.Context(), theirs, nil)
		d.must(err)
		d.setSpec(d.staticSpec())
		d.remove()
		if d.settle(); d.Last.Step.Failed != 1 {
			t.Fatalf("the removal was not rejected: %s", d.Last.Message)
		}
		d.must(d.clouds.Client.Disconnect(t.Context(), theirs, nil))
		d.accept(change{LookAll: true})
		d.accept(change{Look: d.ids})
		if lost {
			d.loseSteps(1)
		}
		if d.settle(); d.Last.Step.Failed != 0 {
			t.Errorf("the removal was not repeated: %s", d.Last.Message)
		}
	})
}
