package runner_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// TestPausedMeanwhile pauses the cluster at different times of Connect, which says so if the
// pause stands in its way, and goes on if the cluster is resumed in time.
func TestPausedMeanwhile(t *testing.T) {
	t.Parallel()
	const paused = "; resume the cluster in the TiDB Cloud console, then try again"
	for name, test := range map[string]struct {
		pause, resume time.Duration // after the start; 0 for not at all
		want          string        // in the error; "" for none
		took          time.Duration
	}{
		"during the service's creation": {pause: 10 * time.Second, want: "the cluster is PAUSED" + paused, took: 7*time.Minute + 20*time.Second},
		"before the acceptance":         {pause: 4 * time.Minute, want: "the cluster is PAUSING" + paused, took: 6*time.Minute + 20*time.Second},
		"resumed in time":               {pause: 10 * time.Second, resume: 6 * time.Minute, took: 16*time.Minute + 25*time.Second},
		"after the acceptance":          {pause: 5 * time.Minute, took: 9*time.Minute + 20*time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w, start := fixture.New(t, fixture.Options{Cluster: simulator.Cluster{JustCreated: true}}), time.Now()
				do := func(after time.Duration, begin func() error) {
					if after > 0 {
						time.AfterFunc(after, func() {
							if err := begin(); err != nil {
								t.Error(err)
							}
						})
					}
				}
				do(test.pause, func() error { _, err := w.TiDB.BeginPauseCluster(t.Context(), w.Cluster.ClusterID, nil); return err })
				do(test.resume, func() error { _, err := w.TiDB.BeginResumeCluster(t.Context(), w.Cluster.ClusterID, nil); return err })
				_, err := w.Client.Connect(t.Context(), w.Spec, nil)
				if (err == nil) != (test.want == "") || err != nil && !strings.HasSuffix(err.Error(), test.want) || time.Since(start) != test.took {
					t.Errorf("after %v: %v, want %q after %v", time.Since(start), err, test.want, test.took)
				}
			})
		})
	}
}

// A connected endpoint outlives a pause. Meanwhile Connect leaves it alone, Inspect names the
// pause as the only cause, and Disconnect removes it.
func TestPausedWhileConnected(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		w.Connect(t)
		if _, err := w.TiDB.BeginPauseCluster(t.Context(), w.Cluster.ClusterID, nil); err != nil {
			t.Fatal(err)
		}
		time.Sleep(10 * time.Minute)
		from := len(w.Sim.Journal())
		w.Connect(t)
		w.WantConnected(t)
		if n := w.Writes(from); n != 0 {
			t.Errorf("Connect has changed %d things", n)
		}
		network := w.Sim.Network(w.Spec.SubnetID.String())
		got, err := w.Client.Inspect(t.Context(), w.Spec, &endpoint.InspectOptions{LookupHost: network.LookupHost, DialContext: network.DialContext, Server: true})
		if err != nil {
			t.Fatal(err)
		}
		for _, check := range got.Checks {
			if failed := check.Outcome == endpoint.OutcomeFailed; failed != (check.Name == endpoint.CheckNameCluster) {
				t.Errorf("%+v", check)
			}
		}
		if err := w.Client.Disconnect(t.Context(), w.Spec, nil); err != nil {
			t.Fatal(err)
		}
		if now := w.Sim.Snapshot(); len(now.PrivateEndpoints)+len(now.Connections) != 0 {
			t.Errorf("left behind: %+v, %+v", now.PrivateEndpoints, now.Connections)
		}
	})
}

// While a cluster is being changed it accepts no endpoint. Connect says so and waits, and a fleet
// asks little meanwhile.
func TestConnectToAClusterThatChanges(t *testing.T) {
	testsize.SkipIfShort(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var asked fixture.RequestCounter
		w := fixture.New(t, fixture.Options{Transport: asked.Transport, Durations: simulator.Durations{NodeGroup: 30 * time.Minute}})
		update := tidbcloud.ClusterUpdate{TikvNodeSetting: tidbcloud.StorageNodeSetting{StorageSizeGi: 900}}
		if _, err := w.TiDB.BeginUpdateCluster(t.Context(), w.Cluster.ClusterID, update, nil); err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
		defer cancel()
		const state = "MODIFYING"
		if _, err := w.Client.Connect(ctx, w.Spec, nil); !errors.Is(err, context.DeadlineExceeded) || !strings.Contains(err.Error(), state) {
			t.Errorf("after 10 minutes: %v, want %q", err, state)
		}
		if last := w.Events[len(w.Events)-1]; last.Step != endpoint.StepService || last.Message != "the cluster is "+state {
			t.Errorf("the last event is %+v", last)
		}
		before := asked.Total.Load()
		for result := range w.Client.ConnectAll(t.Context(), w.SpecsOnClusters(t, 1, 40), nil) {
			if result.Err != nil {
				t.Error(result.Err)
			}
		}
		if n := asked.Total.Load() - before; n > 600 { // 2,000 if each endpoint is tried again and again
			t.Errorf("%d requests for 40 endpoints", n)
		}
		w.Connect(t)
	})
}

// Reconcile waits in the same way, from one call to the next.
func TestReconcileWithAClusterThatChanges(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{Durations: simulator.Durations{NodeGroup: 10 * time.Minute}})
		update := tidbcloud.ClusterUpdate{TikvNodeSetting: tidbcloud.StorageNodeSetting{StorageSizeGi: 900}}
		if _, err := w.TiDB.BeginUpdateCluster(t.Context(), w.Cluster.ClusterID, update, nil); err != nil {
			t.Fatal(err)
		}
		var steps []string
		for step := (endpoint.Reconciliation{Action: endpoint.ActionConfirm}); step.Action != endpoint.ActionNone; time.Sleep(step.After) {
			var err error
			if step, err = w.Client.Reconcile(t.Context(), w.Spec, &endpoint.ReconcileOptions{Previous: &step}); err != nil {
				t.Fatal(err)
			}
			steps = append(steps, string(step.Action+step.Refused))
		}
		want := []string{"CreateEndpoint", "WaitForEndpoint", "ConfirmAccept", "WaitForService", "Accept", "WaitUntilActive", "None"}
		if diff := cmp.Diff(want, slices.Compact(steps)); diff != "" {
			t.Errorf("steps (-want +got):\n%s", diff)
		}
	})
}
