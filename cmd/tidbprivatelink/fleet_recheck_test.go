package main

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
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

// Azure throttles the reads of one endpoint for three minutes, just when pruning checks the listed
// endpoints. The replacement breaks early in that delay, long before any deletion is requested.
// Pruning must keep the old endpoint and fail.
func TestPruningKeepsTheOldEndpointIfItsReplacementBreaksDuringASlowCheck(t *testing.T) {
	for _, throttled := range []string{"other", "old"} {
		for way, breakIt := range map[string]func(f *fixture, cluster string){
			"rejected": func(f *fixture, _ string) { f.check(f.sim.RejectConnection(f.onlyID("new").String(), "by mistake")) },
			"cluster deleted": func(f *fixture, cluster string) {
				_, err := f.s.tidb.BeginDeleteCluster(f.t.Context(), cluster, nil)
				f.check(err)
			},
		} {
			t.Run(throttled+"/"+way, func(t *testing.T) {
				withFixture(t, func(t *testing.T, f *fixture) {
					second := f.sim.AddCluster(simulator.Cluster{}).ClusterID
					entry := "new\n  cluster: '" + second + "'"
					f.applyFleet(shop("old", entry, "other"))
					time.Sleep(time.Hour)
					time.AfterFunc(110*time.Second, func() {
						f.check(f.sim.InjectFault(simulator.Fault{
							Method: http.MethodGet, Path: "privateEndpoints/" + throttled, Kind: simulator.FaultKindRefuse, Status: http.StatusTooManyRequests, RetryAfter: time.Minute, Times: 3,
						}))
					})
					time.AfterFunc(130*time.Second, func() { breakIt(f, second) })
					d, err := f.another().planFleet(shop(entry, "other")).apply(t.Context())
					if len(f.inAzure("old")) == 0 || exitOf(err) != exitFailed {
						t.Errorf("got %v, rows %q and warnings %q, want a failure that keeps the old endpoint", err, d.rows, d.warnings)
					}
				})
			})
		}
	}
}

// Every read of a listed endpoint is slow. Pruning must finish with a warning, even with a short timeout.
func TestPruningContinuesIfEveryCheckIsDelayed(t *testing.T) {
	for timeout, passes := range map[time.Duration]int{time.Hour: maxPasses, 5 * time.Minute: 1} {
		t.Run(timeout.String(), func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				f.applyFleet(shop("old", "new"))
				time.Sleep(time.Hour)
				start, delayed := time.Now(), 0
				f = f.through(func(req *http.Request) {
					if time.Since(start) >= confirmAfter && strings.HasSuffix(req.URL.Path, "/privateEndpoints/new") {
						delayed++
						time.Sleep(50 * time.Second)
					}
				})
				ctx, cancel := context.WithTimeout(t.Context(), timeout+20*time.Second)
				defer cancel()
				d, err := f.planFleet(shop("new")).apply(ctx)
				if f.check(err); delayed != passes || len(d.warnings) != 1 || !strings.Contains(d.warnings[0], "the last check") {
					t.Errorf("got %d passes and warnings %q, want %d passes and a warning about the delay", delayed, d.warnings, passes)
				}
			})
		})
	}
}

// through returns another session, which calls before ahead of every request.
func (f *fixture) through(before func(*http.Request)) *fixture {
	m, _, _ := machineFor(nil, "")
	a := &app{machine: m, quiet: true}
	p := worldParts(f.sim, a.clock, nil)
	p.options.Transport = hookedTransport{f.sim, before}
	s, err := a.connectTo(p)
	f.check(err)
	return &fixture{t: f.t, sim: f.sim, s: s}
}

type hookedTransport struct {
	sim    *simulator.Simulator
	before func(*http.Request)
}

func (h hookedTransport) Do(req *http.Request) (*http.Response, error) {
	h.before(req)
	return h.sim.Do(req)
}

// The rate limit makes the pass over a large fleet slow, which is no reason to repeat it.
func TestPruningChecksALargeFleetOnce(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		subnet := f.sim.AddVirtualNetwork(simulator.VirtualNetwork{Name: "large", AddressPrefix: "10.9.0.0/16"})
		var entries []string
		for i := range 200 {
			entries = append(entries, fmt.Sprintf("e%d\n  subnet: %s", i, subnet))
		}
		f.applyFleet(shop(append(entries, "old")...))
		time.Sleep(time.Hour)
		var reads atomic.Int32
		start := time.Now()
		f = f.through(func(req *http.Request) {
			if time.Since(start) >= confirmAfter && strings.Contains(req.URL.Path, "/privateEndpoints/e") {
				time.Sleep(3 * time.Second) // 16 at a time, so the pass takes about 40 seconds
				reads.Add(1)
			}
		})
		d, err := f.planFleet(shop(entries...)).apply(t.Context())
		if f.check(err); len(d.warnings) > 0 || int(reads.Load()) >= 2*len(entries) {
			t.Errorf("got %d reads and warnings %q, want one pass and no warning", reads.Load(), d.warnings)
		}
	})
}

// An earlier read has shown the cluster as DELETING, and the later reads are stale.
func TestPruningRemembersThatAClusterIsBeingDeleted(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.applyFleet(shop("old", "new"))
		r, id := f.planFleet(shop("new")), f.s.defaults.cluster
		f.s.described[id] = tidbcloud.Cluster{ClusterID: id, State: tidbcloud.ClusterStateDeleting}
		if d, err := r.apply(t.Context()); len(f.inAzure("old")) == 0 || exitOf(err) != exitFailed {
			t.Errorf("got %v and %q, want a failure that keeps the old endpoint", err, d.rows)
		}
	})
}
