package main

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// The replacement breaks just before the run, and the first reads still show it as Active.
func TestPruningKeepsTheOldEndpointIfItsReplacementOnlyLooksActive(t *testing.T) {
	for way, breakIt := range map[string]func(*fixture){
		"rejected": func(f *fixture) { f.check(f.sim.RejectConnection(f.onlyID("new").String(), "by mistake")) },
		"deleted": func(f *fixture) {
			_, err := f.s.azure.BeginDeletePrivateEndpoint(f.t.Context(), f.onlyID("new"), nil)
			f.check(err)
		},
		"unregistered": func(f *fixture) {
			spec, err := names{}.newSpec(f.s.defaults, wish{}, "new")
			f.check(err)
			plan, err := f.s.client.Plan(f.t.Context(), spec, nil)
			f.check(err)
			c := plan.Endpoint.Connection
			_, err = f.s.tidb.BeginDeletePrivateEndpointConnection(f.t.Context(), c.NodeGroup.Cluster, c.NodeGroup.ID, c.ID, nil)
			f.check(err)
		},
	} {
		t.Run(way, func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				f.applyFleet(shop("old", "new"))
				f.check(f.sim.SetReadLag(simulator.ReadLag{Azure: 90 * time.Second, TiDBCloud: 90 * time.Second, Steady: true}))
				time.Sleep(time.Hour)
				breakIt(f)
				time.Sleep(time.Second)
				d, err := f.another().planFleet(shop("new")).apply(t.Context())
				if len(f.inAzure("old")) == 0 || !f.hasRegistration("old") {
					t.Error("the only working endpoint was pruned")
				}
				if member := d.data.(fleetView).Endpoints[0]; exitOf(err) != exitFailed || member.State == stateActive || member.Remedy == "" {
					t.Errorf("got %v and %+v, want a failure of the replacement", err, member)
				}
			})
		})
	}
}

// A replica can show an endpoint that the run has just connected as Pending again.
func TestPruningToleratesStaleReadsOfANewEndpoint(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.applyFleet(shop("a"))
		f.check(f.sim.SetReadLag(simulator.ReadLag{Azure: 110 * time.Second, TiDBCloud: 110 * time.Second}))
		for _, name := range strings.Fields("b c d e f g") {
			time.Sleep(time.Hour)
			f.applyFleet(shop(name))
		}
	})
}

func TestPruningWaitsForAListedEndpointToBeReadable(t *testing.T) {
	for outage, pruned := range map[time.Duration]bool{2 * time.Minute: true, time.Hour: false} {
		t.Run(outage.String(), func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				f.applyFleet(shop("old", "new"))
				time.AfterFunc(time.Minute, func() {
					f.check(f.sim.InjectFault(simulator.Fault{Path: "privateEndpoints/new", Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable, For: outage}))
				})
				if _, err := f.planFleet(shop("new")).apply(t.Context()); (err == nil) != pruned || f.hasRegistration("old") == pruned {
					t.Errorf("got %v and endpoints %q, want pruned to be %t", err, f.inAzure("old"), pruned)
				}
			})
		})
	}
}

func TestFleetWarnsOfAPausedCluster(t *testing.T) {
	const warning = "applications cannot connect: the cluster is PAUSED"
	withFixture(t, func(t *testing.T, f *fixture) {
		f.applyFleet(shop("a", "b", "old"))
		f.pause()
		f = f.another()
		file, err := parseFleet(strings.NewReader(shop("a", "b")))
		f.check(err)
		for _, o := range []fleetOptions{{}, {prune: true}} {
			m, _, log := machineFor(nil, "y\n")
			m.asks, o.changed = true, func(string) bool { return false }
			r, err := (&app{machine: m}).newFleetRun(t.Context(), f.s, file, o)
			f.check(err)
			if f.check(r.confirm(t.Context())); o.prune && !strings.Contains(log.String(), warning) {
				t.Errorf("the prompt lacks the warning:\n%s", log)
			}
			d, err := r.apply(t.Context())
			if f.check(err); len(d.warnings) != 1 || !strings.HasPrefix(d.warnings[0], "a, b: "+warning) {
				t.Errorf("prune %t: got warnings %q, want one about the cluster", o.prune, d.warnings)
			}
		}
	})
}

// The plan reads the cluster for its name, long before the result reports its state.
func TestPruningWarnsOfAClusterThatWasPausedAfterThePlan(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.applyFleet(shop("a", "old"))
		r := f.planFleet(shop("a"))
		f.pause()
		d, err := r.apply(t.Context())
		if f.check(err); len(d.warnings) != 1 || d.data.(fleetView).Endpoints[0].State != statePaused {
			t.Errorf("got warnings %q and rows %q, want the paused cluster in both", d.warnings, d.rows)
		}
	})
}

// One listed endpoint cannot be read for 90 seconds, so pruning waits 2 more minutes. Meanwhile,
// the endpoint that replaces the old one is rejected. Pruning must keep the old endpoint.
func TestPruningRechecksEveryListedEndpointAfterItsSecondWait(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.applyFleet(shop("old", "new", "other"))
		time.Sleep(time.Hour)
		id := f.onlyID("new").String()
		time.AfterFunc(110*time.Second, func() {
			f.check(f.sim.InjectFault(simulator.Fault{Path: "privateEndpoints/other", Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable, For: 90 * time.Second}))
		})
		time.AfterFunc(130*time.Second, func() { f.check(f.sim.RejectConnection(id, "by mistake")) })
		d, err := f.another().planFleet(shop("new", "other")).apply(t.Context())
		if len(f.inAzure("old")) == 0 || exitOf(err) != exitFailed {
			t.Errorf("got %v and %q, want a failure that keeps the old endpoint", err, d.rows)
		}
	})
}

// A file moves an application to another cluster, which somebody deletes by mistake. The new endpoint
// will never work again, so pruning must keep the old one and fail.
func TestPruningKeepsTheOldEndpointIfTheNewClusterIsBeingDeleted(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		second := f.sim.AddCluster(simulator.Cluster{}).ClusterID
		entry := "new\n  cluster: '" + second + "'"
		f.applyFleet(shop("a", "old", entry))
		time.Sleep(time.Hour)

		_, err := f.s.tidb.BeginDeleteCluster(t.Context(), second, nil)
		f.check(err)
		time.Sleep(time.Second)

		d, err := f.another().planFleet(shop("a", entry)).apply(t.Context())
		if len(f.inAzure("old")) == 0 || exitOf(err) != exitFailed {
			t.Errorf("got %v and %q, want a failure that keeps the old endpoint", err, d.rows)
		}
	})
}

// The plan has read the cluster before its deletion starts.
func TestPruningKeepsTheOldEndpointIfTheNewClusterIsDeletedAfterThePlan(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		second := f.sim.AddCluster(simulator.Cluster{}).ClusterID
		entry := "new\n  cluster: '" + second + "'"
		f.applyFleet(shop("a", "old", entry))
		time.Sleep(time.Hour)
		time.AfterFunc(115*time.Second, func() {
			_, err := f.s.tidb.BeginDeleteCluster(t.Context(), second, nil)
			f.check(err)
		})
		d, err := f.another().planFleet(shop("a", entry)).apply(t.Context())
		if len(f.inAzure("old")) == 0 || exitOf(err) != exitFailed {
			t.Errorf("got %v and %q, want a failure that keeps the old endpoint", err, d.rows)
		}
	})
}
