package fleetfile_test

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/fleetfile"
	shared "github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Apply reads 50 or more existing endpoints in bulk, and skips those that need no step.
func TestLargeFleetSkipsOnlyConnectedEntries(t *testing.T) {
	test(t, simulator.Options{}, func(f fixture) {
		names := []string{"broken", "new"}
		_, err := f.AddEndpoint("broken", simulator.EndpointStateDisconnected)
		f.check(err)
		for i := range 50 {
			name := fmt.Sprintf("pe-%02d", i)
			f.addOwned(name, "shop", f.Spec.NodeGroup.Cluster)
			names = append(names, name)
		}
		_, err = f.plan(f.shop(names...), fleetfile.PlanOptions{}).Apply(f.Context(), nil)
		f.equal(endpoint.CodeUnusable, endpoint.CodeOf(err))
		f.wantEndpoints(names...)
	})
}

// The faults begin when Apply has found the entry connected.
func TestLastCheckDecidesAboutPruning(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		disconnected, slow bool
		code               endpoint.Code
		remains            string
	}{
		"disconnected entry":                {disconnected: true, code: endpoint.CodeNotReady, remains: "old"},
		"disconnected entry and slow reads": {disconnected: true, slow: true, code: endpoint.CodeNotReady, remains: "old"},
		"slow reads":                        {slow: true, remains: "new"},
	} {
		t.Run(name, func(t *testing.T) {
			test(t, simulator.Options{}, func(f fixture) {
				f.addOwned("old", "shop", f.Spec.NodeGroup.Cluster)
				f.addOwned("new", "shop", f.Spec.NodeGroup.Cluster)
				plan := f.plan(f.shop("new"), fleetfile.PlanOptions{Prune: true})
				inject := sync.OnceFunc(func() {
					if tt.disconnected {
						f.check(f.Client.Disconnect(f.Context(), plan.Entries[0].Spec, nil))
					}
					if tt.slow {
						f.check(f.Simulator.InjectFault(simulator.Fault{Kind: simulator.FaultKindDelayReply, Path: "privateEndpoints/new", Delay: 40 * time.Second, Times: -1}))
					}
				})
				// A deadline would itself limit how often Apply repeats the check.
				ctx, cancel := context.WithCancel(f.Context())
				defer time.AfterFunc(time.Hour, cancel).Stop()
				_, err := plan.Apply(ctx, &fleetfile.ApplyOptions{Progress: func(fleetfile.Item) { inject() }})
				f.equal(tt.code, endpoint.CodeOf(err))
				f.wantEndpoints(tt.remains)
			})
		})
	}
}

// Without its ID, the plan would miss the endpoints at that cluster.
func TestUnresolvedClusterNameFailsThePlan(t *testing.T) {
	test(t, simulator.Options{}, func(f fixture) {
		file := f.shop("a")
		file.Clusters = []string{"reports"}
		f.check(f.Simulator.InjectFault(simulator.Fault{Path: "clusters", Status: 503, Times: -1}))
		_, err := fleetfile.NewPlan(f.Context(), f.Client, file, &fleetfile.PlanOptions{Prune: true})
		f.equal(endpoint.CodeUnavailable, endpoint.CodeOf(err))
	})
}

// A cluster that is being deleted can still list ACTIVE registrations.
func TestEntryAtALostClusterPreventsPruning(t *testing.T) {
	t.Parallel()
	for _, state := range []string{"DELETING", "DELETED"} {
		t.Run(state, func(t *testing.T) {
			test(t, simulator.Options{}, func(f fixture) {
				f.addOwned("old", "shop", f.Spec.NodeGroup.Cluster)
				f.addOwned("new", "shop", f.Spec.NodeGroup.Cluster)
				var lost bool
				f.ClientOptions.Transport = shared.ClusterState(state, &lost)(f.Simulator)
				client, err := f.NewClient()
				f.check(err)
				f.Client = client
				plan := f.plan(f.shop("new"), fleetfile.PlanOptions{Prune: true})
				_, err = plan.Apply(f.Context(), &fleetfile.ApplyOptions{Progress: func(fleetfile.Item) { lost = true }})
				f.equal(endpoint.CodeNotFound, endpoint.CodeOf(err))
				f.wantEndpoints("new", "old")
			})
		})
	}
}
