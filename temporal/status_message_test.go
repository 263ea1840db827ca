package temporal

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestStatusMessageFollowsAMember(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		d := drive(t)
		spec := d.clouds.Spec
		checkLater := func() {
			time.Sleep(time.Hour)
			d.accept(change{LookAll: true})
			d.settle()
		}
		want := func(ready int, message string) {
			t.Helper()
			if got := d.status(time.Time{}); got.Ready != ready || got.Message != message {
				t.Errorf("got %d ready and the message %q, want %d and %q", got.Ready, got.Message, ready, message)
			}
		}
		d.setSpec(spec)
		d.settle()

		_, err := d.clouds.TiDB.BeginPauseCluster(t.Context(), spec.NodeGroup.Cluster, nil)
		d.must(err)
		checkLater()
		want(1, "tidb: the cluster was PAUSED at the last check, so it accepted no connections")

		_, err = d.clouds.TiDB.BeginResumeCluster(t.Context(), spec.NodeGroup.Cluster, nil)
		d.must(err)
		d.must(d.clouds.Simulator.RejectConnection(spec.ID().String(), ""))
		checkLater()
		member, _ := d.listed()
		want(0, member.Error)

		spec.MaxReplacements = 1
		d.setSpec(spec)
		d.stepOnce()
		want(0, "tidb: confirming the endpoint's state before the next automatic step, which would be to delete the endpoint from TiDB Cloud")
		d.settle()
		want(1, "")
	})
}

func TestStatusMessageAddsMissingAttributes(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ message, noAttributes, want string }{
		{"", "no attributes", "no attributes"},
		{"Azure is busy.", "", "Azure is busy."},
		{"Azure is busy", "no attributes", "Azure is busy; no attributes"},
		{"Azure is busy.", "no attributes", "Azure is busy; no attributes"},
		{"Azure is...", "no attributes", "Azure is...; no attributes"},
	} {
		var e entity
		e.Last.Message, e.Last.NoAttributes = test.message, test.noAttributes
		if got := e.status(time.Time{}).Message; got != test.want {
			t.Errorf("%q and %q: got the message %q, want %q", test.message, test.noAttributes, got, test.want)
		}
	}
}
