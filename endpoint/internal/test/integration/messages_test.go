package integration

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
)

const confirmingDeletion = "confirming the endpoint's state before the next automatic step, which would be to delete the endpoint from TiDB Cloud"

func TestMemberReportsAPausedCluster(t *testing.T) {
	t.Parallel()
	const paused = "the cluster was PAUSED at the last check, so it accepted no connections"
	for name, test := range map[string]struct {
		change  func(*testing.T, *fixture.Clouds)
		message string
		code    endpoint.Code
	}{
		"still paused": {change: func(*testing.T, *fixture.Clouds) {}, message: paused},
		"rejected":     {change: rejectConnection, code: endpoint.CodeUnusable},
		"resumed": {change: func(t *testing.T, w *fixture.Clouds) {
			_, err := w.TiDB.BeginResumeCluster(t.Context(), w.Cluster.ClusterID, nil)
			check(t, err)
		}},
		"tags differ": {
			change:  func(_ *testing.T, w *fixture.Clouds) { w.Spec.Tags = map[string]string{"team": "shop"} },
			message: paused + "; the tags in Azure differ from the spec: team is missing",
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w, f := fixture.New(t, fixture.Options{}), newSavedFleet()
				check(t, f.apply(t, w))
				_, err := w.TiDB.BeginPauseCluster(t.Context(), w.Cluster.ClusterID, nil)
				check(t, err)
				time.Sleep(time.Hour)
				check(t, f.apply(t, w))

				test.change(t, w)
				time.Sleep(time.Hour)
				code := endpoint.CodeOf(f.apply(t, w))
				if m := f.Members()[0]; m.Message != test.message || code != test.code || m.Ready != (code == "") {
					t.Errorf("got Ready %t, message %q and code %q, want message %q and code %q", m.Ready, m.Message, code, test.message, test.code)
				}
			})
		})
	}
}

func TestMemberDescribesAConfirmation(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newSavedFleet()
		w := breakages["rejected"].prepare(t, f)
		w.Spec.MaxReplacements = 1
		check(t, f.Set(w.Spec))
		_, err := w.Client.StepFleet(t.Context(), f.Fleet, nil)
		check(t, err)
		if got := f.Members()[0].Message; got != confirmingDeletion {
			t.Errorf("got the message %q, want %q", got, confirmingDeletion)
		}
	})
}

// Without State, Reconcile recovers what it is confirming from the previous Message.
func TestReconcileConfirmsFromItsMessage(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := breakages["rejected"].prepare(t, new(controller))
		w.Spec.MaxReplacements = 1
		result, err := w.Client.Reconcile(t.Context(), w.Spec, nil)
		check(t, err)
		if result.Message != confirmingDeletion {
			t.Errorf("got the message %q, want %q", result.Message, confirmingDeletion)
		}
		for calls := 0; calls < 50 && result.Action != endpoint.ActionNone; calls++ {
			time.Sleep(result.After)
			result.State = ""
			result, err = w.Client.Reconcile(t.Context(), w.Spec, &endpoint.ReconcileOptions{Previous: &result})
			check(t, err)
		}
		w.WantConnected(t)
	})
}
