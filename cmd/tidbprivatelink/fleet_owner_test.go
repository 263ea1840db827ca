package main

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/ownertag"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// The user hands an endpoint over to another fleet, and prunes the old fleet 30 seconds later.
// Azure's reads lag by a minute. The endpoint must be kept.
func TestPruningKeepsAnEndpointThatWasJustHandedOver(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.applyFleet(shop("a", "given"))
		f.check(f.sim.SetReadLag(simulator.ReadLag{Azure: time.Minute, Steady: true}))
		time.Sleep(5 * time.Minute)
		_, err := f.s.azure.BeginUpdatePrivateEndpointTags(t.Context(), f.onlyID("given"), map[string]string{ownertag.Fleet: "billing"}, nil)
		f.check(err)
		time.Sleep(30 * time.Second)
		_, err = f.planFleet(shop("a")).apply(t.Context())
		f.refusal(err)
		if time.Sleep(time.Hour); len(f.inAzure("given")) == 0 {
			t.Error("the fleet deleted an endpoint that had been handed over before the command started")
		}
	})
}

// An endpoint is handed over to another fleet after the plan was made, and the run then replaces it.
// The replacement must not return to the first fleet, whose next pruning would delete it.
func TestReplacementDoesNotUndoAHandover(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		file := shop("a", "given\n  maxReplacements: 1")
		f.applyFleet(file)
		f.check(f.sim.RejectConnection(f.onlyID("given").String(), "by mistake"))
		time.Sleep(time.Hour)
		r := f.planFleet(file)
		f.setTags("given", map[string]string{ownertag.Fleet: "billing", ownertag.Cluster: f.s.defaults.cluster})
		_, err := r.apply(t.Context())
		f.refusal(err)
		f.applyFleet(shop("a"))
		if len(f.inAzure("given")) == 0 {
			t.Error("the fleet pruned the endpoint that it had handed over")
		}
	})
}

// Another team creates an endpoint with a listed name after the plan was made, and it is rejected. The
// fleet adopts and replaces it, but must not own the replacement.
func TestReplacementOfAnEndpointCreatedAfterThePlanStaysAdopted(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		r := f.planFleet(shop("a", "theirs\n  maxReplacements: 1"))
		_, err := f.sim.AddEndpoint(simulator.Endpoint{
			Name: "theirs", SubnetID: f.s.defaults.subnet, State: simulator.EndpointStateRejected,
			Tags: map[string]string{ownertag.Fleet: "billing", ownertag.Cluster: f.s.defaults.cluster},
		})
		f.check(err)
		_, err = r.apply(t.Context())
		f.refusal(err)
		f.applyFleet(shop("a"))
		if len(f.inAzure("theirs")) == 0 {
			t.Error("the fleet pruned another fleet's endpoint")
		}
	})
}

// Somebody deletes a hand-made endpoint in Azure so that the fleet can create it. Azure still lists the
// old one when the fleet starts. The new endpoint gets no ownership tags, so the fleet must warn.
func TestFleetWarnsOfAnUnownedEndpointAfterAStaleList(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.connect(names{}, "orders")
		f.check(f.sim.SetReadLag(simulator.ReadLag{Azure: 90 * time.Second, Steady: true}))
		time.Sleep(5 * time.Minute)
		_, err := f.s.azure.BeginDeletePrivateEndpoint(t.Context(), f.onlyID("orders"), nil)
		f.check(err)
		for len(f.inAzure("orders")) > 0 {
			time.Sleep(time.Second)
		}
		time.Sleep(80 * time.Second)
		d, err := f.planFleet(shop("a", "orders\n  maxReplacements: 1")).apply(t.Context())
		f.check(err)
		if len(d.warnings) != 1 || !strings.HasPrefix(d.warnings[0], "orders: adopted and then repaired or re-created") {
			t.Errorf("got warnings %q, want one about the endpoint that no fleet owns", d.warnings)
		}
	})
}

// A fleet run fails after it has deleted another fleet's endpoint in order to replace it. Another run
// cannot read the ownership tags, so the command must warn of their loss, as connect does.
func TestFailedFleetReplacementWarnsOfLostOwnershipTags(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.applyFleet("name: billing\nendpoints: [{endpoint: theirs}]")
		f.check(f.sim.RejectConnection(f.onlyID("theirs").String(), "by mistake"))
		time.Sleep(time.Hour)
		f.failCreation("theirs")
		const file = "endpoints: [{endpoint: theirs, maxReplacements: 1}]"
		parsed, err := parseFleet(strings.NewReader(file))
		f.check(err)
		m, _, _ := machineFor(nil, "")
		r, err := (&app{machine: m}).newFleetRun(t.Context(), f.s, parsed, fleetOptions{})
		f.check(err)
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Minute)
		defer cancel()
		d, err := r.apply(ctx)
		if err == nil || len(f.inAzure("theirs")) > 0 {
			t.Fatalf("got %v, want a failure after the old endpoint was deleted", err)
		}
		if !strings.Contains(strings.Join(d.warnings, "\n"), "billing") {
			t.Errorf("got warnings %q, want one about the lost ownership tags", d.warnings)
		}
	})
}

// A timeout that leaves no room for the wait before pruning must not prevent the deletion.
func TestPruningWithAShortTimeout(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.applyFleet(shop("a", "b"))
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
		defer cancel()
		r := f.planFleet(shop("a"))
		_, err := r.apply(ctx)
		if f.check(err); len(f.inAzure("b")) > 0 || !strings.Contains(strings.Join(r.warnings, "\n"), "--timeout was too short") {
			t.Errorf("%d endpoints remain, and the warnings are %q", len(f.inAzure("b")), r.warnings)
		}
	})
}

// While a pruning run waits at its prompt, a colleague deletes the endpoint and later creates it again
// with the fleet's file. The run must keep the new endpoint, however long its name is.
func TestPruningKeepsAnEndpointThatWasRecreatedAfterThePlan(t *testing.T) {
	for length, name := range map[string]string{"short": strings.Repeat("b", 39), "long": strings.Repeat("b", 40)} {
		t.Run(length, func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				f.applyFleet(shop("a", name))
				r := f.planFleet(shop("a"))
				_, err := f.disconnect(names{}, name)
				f.check(err)
				time.Sleep(5 * time.Minute)
				f.applyFleet(shop("a", name))
				_, err = r.apply(t.Context())
				if f.refusal(err); len(f.inAzure(name)) == 0 {
					t.Error("the run deleted an endpoint that its plan did not show")
				}
			})
		})
	}
}

// An endpoint is handed over a minute before pruning starts, and Azure's reads lag. The user interrupts
// the run while Azure throttles the ownership check. The command must not tell the user to delete
// the endpoint with disconnect, which ignores the ownership tags.
func TestPruningInterruptedBeforeTheOwnershipCheckDoesNotAdviseDeleting(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.applyFleet(shop("a", "given"))
		id := f.onlyID("given")
		f.check(f.sim.SetReadLag(simulator.ReadLag{Azure: 90 * time.Second, Steady: true}))
		time.Sleep(5 * time.Minute)
		_, err := f.s.azure.BeginUpdatePrivateEndpointTags(t.Context(), id, map[string]string{ownertag.Fleet: "billing", ownertag.Cluster: f.s.defaults.cluster}, nil)
		f.check(err)
		time.Sleep(time.Minute)
		r := f.planFleet(shop("a"))
		f.check(f.sim.InjectFault(simulator.Fault{
			Method: http.MethodGet, Path: "privateEndpoints/given", Kind: simulator.FaultKindRefuse, Status: http.StatusTooManyRequests, RetryAfter: time.Minute, Times: -1,
		}))
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		time.AfterFunc(confirmAfter+30*time.Second, cancel)
		d, err := r.apply(ctx)
		if err == nil || ctx.Err() == nil || len(f.inAzure("given")) == 0 {
			t.Fatalf("got %v, want an interruption that keeps the endpoint", err)
		}
		for _, warning := range d.warnings {
			if strings.Contains(warning, "to finish the deletion, run: "+name+" disconnect "+id.String()) {
				t.Errorf("the command advises deleting the other fleet's endpoint: %s", warning)
			}
		}
	})
}

// The user deletes a fleet's endpoint in Azure and moves its entry to another cluster. Azure still lists
// the old endpoint when the fleet starts. The new endpoint's tag must name the new cluster, or the fleet
// can never delete it.
func TestMovedEntryIsTaggedWithItsNewClusterAfterAStaleList(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		second := f.sim.AddCluster(simulator.Cluster{}).ClusterID
		f.applyFleet(shop("a", "b"))
		f.check(f.sim.SetReadLag(simulator.ReadLag{Azure: 90 * time.Second, Steady: true}))
		time.Sleep(5 * time.Minute)
		_, err := f.s.azure.BeginDeletePrivateEndpoint(t.Context(), f.onlyID("b"), nil)
		f.check(err)
		for len(f.inAzure("b")) > 0 {
			time.Sleep(time.Second)
		}
		time.Sleep(30 * time.Second)
		d, err := f.planFleet(shop("a", "b\n  cluster: '"+second+"'")).apply(t.Context())
		f.check(err)
		time.Sleep(time.Hour)
		e, err := f.s.azure.GetPrivateEndpoint(t.Context(), f.onlyID("b"), nil)
		f.check(err)
		if got := ownertag.Value(e.Tags, ownertag.Cluster); got != second {
			t.Errorf("the endpoint connects to cluster %s, but its tag is %s; the warnings are %q", second, got, d.warnings)
		}
	})
}

// The user hands a broken endpoint over to a fleet, and replaces it while Azure still returns the old
// tags. The new endpoint must belong to the fleet, or pruning would leave it behind.
func TestReplacementKeepsAnOwnerThatWasJustSet(t *testing.T) {
	const entry = "endpoints: [{endpoint: orders, maxReplacements: 1}]"
	for way, replace := range map[string]func(*fixture){
		"connect": func(f *fixture) {
			spec, err := names{}.newSpec(f.s.defaults, wish{maxReplacements: 1}, "orders")
			f.check(err)
			_, err = f.s.connectInFleet(f.t.Context(), spec)
			f.check(err)
		},
		"unnamed fleet": func(f *fixture) { f.applyFleet(entry) },
	} {
		t.Run(way, func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				f.check(f.sim.RejectConnection(f.connect(names{}, "orders"), "by mistake"))
				time.Sleep(time.Hour)
				f.handOverWithLag("orders", "shop")
				replace(f)
				f.wantOwner("orders", "shop")
			})
		})
	}
}

// handOverWithLag makes Azure's reads lag by 90 seconds, hands an endpoint over to a fleet, and waits 15 seconds.
func (f *fixture) handOverWithLag(name, fleet string) {
	f.t.Helper()
	f.check(f.sim.SetReadLag(simulator.ReadLag{Azure: 90 * time.Second, Steady: true}))
	time.Sleep(5 * time.Minute)
	tags := map[string]string{ownertag.Fleet: fleet, ownertag.Cluster: f.s.defaults.cluster}
	_, err := f.s.azure.BeginUpdatePrivateEndpointTags(f.t.Context(), f.onlyID(name), tags, nil)
	f.check(err)
	time.Sleep(15 * time.Second)
}

// wantOwner waits until reads are current, and checks which fleet owns an endpoint.
func (f *fixture) wantOwner(name, fleet string) {
	f.t.Helper()
	time.Sleep(time.Hour)
	e, err := f.s.azure.GetPrivateEndpoint(f.t.Context(), f.onlyID(name), nil)
	if f.check(err); !ownertag.Owns(fleet, e.Tags) {
		f.t.Errorf("%s has the tags %v, want it to belong to fleet %q", name, e.Tags, fleet)
	}
}

// An endpoint at a second node group is handed over with the command in the manual, whose cluster tag
// has no node group. Somebody deletes it in Azure after pruning has made its plan. Pruning must
// delete the registration, fail or warn.
func TestPruningReportsARegistrationAtANodeGroupThatTheTagOmits(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		group := f.secondNodeGroup()
		f.connect(names{nodeGroup: group}, "billing")
		f.setTags("billing", map[string]string{ownertag.Fleet: "shop", ownertag.Cluster: f.s.defaults.cluster})
		f.applyFleet(shop("orders", "billing\n  nodeGroup: '"+group+"'"))
		time.Sleep(time.Hour)

		run := f.planFleet(shop("orders"))
		f.deleteInAzure(f.onlyID("billing"))
		d, err := run.apply(t.Context())
		time.Sleep(time.Hour)
		if err == nil && !strings.Contains(strings.Join(d.warnings, "\n"), "billing") && f.hasRegistration("billing") {
			t.Errorf("the registration remains, but pruning reported deleted=%t without a warning", d.data.(fleetView).Deletions[0].Deleted)
		}
	})
}

// While a pruning run waits at its prompt, a colleague deletes an endpoint whose network interface has a
// custom name, and later creates it again with the fleet's file. The run must keep the new endpoint.
func TestPruningKeepsARecreatedEndpointWithACustomInterfaceName(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		file := shop("a", "b\n  nic: b-nic")
		f.applyFleet(file)
		r := f.planFleet(shop("a"))
		_, err := f.disconnect(names{}, "b")
		f.check(err)
		time.Sleep(5 * time.Minute)
		f.applyFleet(file)
		_, err = r.apply(t.Context())
		if f.refusal(err); len(f.inAzure("b")) == 0 {
			t.Error("the run deleted an endpoint that its plan did not show")
		}
	})
}

// A broken endpoint is handed over to a fleet, and connect replaces it while Azure still returns the old
// tags. The replacement fails after the deletion. Unless connect warns about the lost tags, the next
// attempt creates an endpoint that the fleet never prunes.
func TestFailedConnectWarnsOfOwnershipTagsThatWereJustSet(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.check(f.sim.RejectConnection(f.connect(names{}, "orders"), "by mistake"))
		time.Sleep(time.Hour)
		f.handOverWithLag("orders", "shop")
		f.failCreation("orders")
		var warnings []string
		f.s.warn = func(text string) { warnings = append(warnings, text) }
		spec, err := names{}.newSpec(f.s.defaults, wish{maxReplacements: 1}, "orders")
		f.check(err)
		if _, err = f.s.connectInFleet(t.Context(), spec); !errors.Is(err, endpoint.ErrTemporary) || len(f.inAzure("orders")) > 0 {
			t.Fatalf("got %v, want a temporary failure after the old endpoint was deleted", err)
		}
		if strings.Contains(strings.Join(warnings, "\n"), "shop") {
			return
		}
		f.sim.ClearFaults()
		time.Sleep(time.Hour)
		_, err = f.s.connectInFleet(t.Context(), spec)
		f.check(err)
		time.Sleep(time.Hour)
		d, err := f.planFleet(shop("a")).apply(t.Context())
		if f.check(err); len(f.inAzure("orders")) > 0 && len(d.warnings) == 0 {
			t.Error("the fleet lost the endpoint and pruning left it behind, both without a warning")
		}
	})
}

// A broken endpoint is handed over to another fleet, and its first fleet replaces it while Azure still
// returns the old tags. The replacement fails after the deletion. Unless the run warns about the lost
// tags, the next run takes the endpoint back, and pruning deletes it.
func TestFailedReplacementDoesNotSilentlyUndoAHandover(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		file := shop("a", "given\n  maxReplacements: 1")
		f.applyFleet(file)
		f.check(f.sim.RejectConnection(f.onlyID("given").String(), "by mistake"))
		time.Sleep(time.Hour)
		f.handOverWithLag("given", "billing")
		f.failCreation("given")
		d, err := f.planFleet(file).apply(t.Context())
		if err == nil || len(f.inAzure("given")) > 0 {
			t.Fatalf("got %v, want a failure after the old endpoint was deleted", err)
		}
		if strings.Contains(strings.Join(d.warnings, "\n"), "billing") {
			return
		}
		f.sim.ClearFaults()
		time.Sleep(time.Hour)
		f.applyFleet(file)
		time.Sleep(time.Hour)
		f.applyFleet(shop("a"))
		if len(f.inAzure("given")) == 0 {
			t.Error("the fleet took back the endpoint without a warning, and pruned it")
		}
	})
}

// failCreation makes Azure unavailable for every creation of a private endpoint with the name.
func (f *fixture) failCreation(name string) {
	f.t.Helper()
	f.check(f.sim.InjectFault(simulator.Fault{
		Method: http.MethodPut, Path: "privateEndpoints/" + name, Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable, Times: -1,
	}))
}

// applyWithoutPruning does what "fleet" does without flags, and returns its warnings.
func (f *fixture) applyWithoutPruning(text string) (warnings []string) {
	f.t.Helper()
	file, err := parseFleet(strings.NewReader(text))
	f.check(err)
	r, err := (&app{}).newFleetRun(f.t.Context(), f.s, file, fleetOptions{})
	f.check(err)
	d, err := r.apply(f.t.Context())
	f.check(err)
	return d.warnings
}

// A fleet prunes an endpoint. While Azure is deleting it, another team asks for an endpoint with that
// name and subnet, and allows replacements. The team's command replaces nothing, so its new endpoint
// must not join the fleet, whose next pruning would delete it.
func TestEndpointCreatedAfterPruningDoesNotInheritAnOwner(t *testing.T) {
	for way, create := range map[string]func(*fixture) []string{
		"connect": func(f *fixture) (warnings []string) {
			f.s.warn = func(text string) { warnings = append(warnings, text) }
			spec, err := names{}.newSpec(f.s.defaults, wish{maxReplacements: 1}, "b")
			f.check(err)
			_, err = f.s.connectInFleet(f.t.Context(), spec)
			f.check(err)
			return warnings
		},
		"unnamed fleet": func(f *fixture) []string {
			return f.applyWithoutPruning("endpoints: [{endpoint: b, maxReplacements: 1}]")
		},
	} {
		t.Run(way, func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				f.applyFleet(shop("a", "b"))
				id, pruning, pruned := f.onlyID("b"), f.planFleet(shop("a")), make(chan error, 1)
				theirs := f.another()
				go func() {
					_, err := pruning.apply(t.Context())
					pruned <- err
				}()
				f.awaitDeleting(id.String())
				warnings := create(theirs)
				f.refusal(<-pruned)
				time.Sleep(time.Hour)
				f.onlyID("b")
				f.applyFleet(shop("a"))
				if len(f.inAzure("b")) == 0 {
					t.Errorf("the fleet pruned an endpoint that it did not create; its creator got the warnings %q", warnings)
				}
			})
		})
	}
}

// The plan of a replacement shows the ownership tags that it keeps, and an unnamed fleet warns of the owner.
func TestReplacingAnotherFleetsEndpointShowsItsOwner(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.applyFleet(shop("b"))
		f.check(f.sim.RejectConnection(f.onlyID("b").String(), "by mistake"))
		time.Sleep(time.Hour)
		spec, err := names{}.newSpec(f.s.defaults, wish{maxReplacements: 1}, "b")
		f.check(err)
		d, err := f.s.planConnect(t.Context(), spec)
		if !errors.Is(err, errPending) || !ownertag.Owns("shop", d.data.(detailedPlanView).Target.Tags) {
			t.Errorf("got %+v and %v, want a plan with the ownership tags", d, err)
		}
		if warnings := f.applyWithoutPruning("endpoints: [{endpoint: b, maxReplacements: 1}]"); len(warnings) != 1 || !strings.Contains(warnings[0], `fleet "shop"`) {
			t.Errorf("got warnings %q, want one about the other fleet", warnings)
		}
		f.wantOwner("b", "shop")
	})
}

// connect replaces a fleet's endpoint, and --tag sets only the cluster tag. The new endpoint must keep
// the fleet's tag, or the command must warn. Otherwise pruning silently leaves the endpoint.
func TestReplacementWithOneOwnershipTagKeepsTheOther(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.applyFleet(shop("a", "b"))
		f.check(f.sim.RejectConnection(f.onlyID("b").String(), "by mistake"))
		var warnings []string
		f.s.warn = func(text string) { warnings = append(warnings, text) }
		spec, err := names{}.newSpec(f.s.defaults, wish{maxReplacements: 1, tags: map[string]string{ownertag.Cluster: f.s.defaults.cluster}}, "b")
		f.check(err)
		_, err = f.s.connectInFleet(t.Context(), spec)
		f.check(err)
		time.Sleep(time.Hour)

		d, err := f.another().planFleet(shop("a")).apply(t.Context())
		if f.check(err); len(warnings)+len(d.warnings) == 0 && len(f.inAzure("b")) > 0 {
			t.Errorf("no command printed a warning, but pruning left b: %q", d.rows)
		}
	})
}

// The tag that connect copies must come from a current read, and a failed replacement must print it.
func TestFailedReplacementWithOneOwnershipTagWarnsOfTheOther(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.check(f.sim.RejectConnection(f.connect(names{}, "orders"), "by mistake"))
		time.Sleep(time.Hour)
		f.handOverWithLag("orders", "shop")
		f.failCreation("orders")
		var warnings string
		f.s.warn = func(text string) { warnings += text }
		spec, err := names{}.newSpec(f.s.defaults, wish{maxReplacements: 1, tags: map[string]string{ownertag.Cluster: f.s.defaults.cluster}}, "orders")
		f.check(err)
		if _, err = f.s.connectInFleet(t.Context(), spec); err == nil || !strings.Contains(warnings, ownertag.Fleet+"=shop") {
			t.Errorf("got error %v and warnings %q, want a failure and the fleet's tag", err, warnings)
		}
	})
}

// A replacement has deleted the broken endpoint, and Azure then rejects the creation during an outage.
// The user asked to connect the endpoint, so the remedy must not be to try again and then delete it.
func TestFailedReplacementDoesNotAdviseDeletingTheEndpoint(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.check(f.sim.RejectConnection(f.connect(names{}, "orders"), "by mistake"))
		time.Sleep(time.Hour)
		f.failCreation("orders")
		spec, err := names{}.newSpec(f.s.defaults, wish{maxReplacements: 1}, "orders")
		f.check(err)
		_, err = f.s.connectInFleet(t.Context(), spec)
		if err == nil || len(f.inAzure("orders")) > 0 {
			t.Fatalf("got %v and endpoints %q, want a replacement that stopped halfway", err, f.inAzure("orders"))
		}
		if remedy := f.s.words.failure(err).Remedy; strings.Contains(remedy, "delete the endpoint") {
			t.Errorf("connect gives the remedy %q", remedy)
		}
	})
}

// A fleet's endpoint is rejected, and another team runs connect with replacements for that name and subnet.
// Azure throttles the team's deletion, and the fleet's owner deletes the endpoint in the meantime. The
// command has deleted nothing in Azure, so its new endpoint must not join the fleet and be pruned.
func TestEndpointDoesNotInheritAnOwnerAfterARefusedDeletion(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.applyFleet(shop("a", "b"))
		id := f.onlyID("b")
		f.check(f.sim.RejectConnection(id.String(), "no longer needed"))
		time.Sleep(time.Hour)
		f.check(f.sim.InjectFault(simulator.Fault{
			Method: http.MethodDelete, Path: "privateEndpoints/b", Kind: simulator.FaultKindRefuse, Status: http.StatusTooManyRequests, RetryAfter: 3 * time.Minute,
		}))
		connected := f.replaceInBackground("b")
		for len(f.sim.UnfiredFaults()) > 0 && len(connected) == 0 {
			time.Sleep(time.Second)
		}
		f.deleteInAzure(id)
		f.check(<-connected)
		time.Sleep(time.Hour)
		f.another().applyFleet(shop("a"))
		if len(f.inAzure("b")) == 0 {
			t.Error("the fleet pruned the other team's endpoint")
		}
	})
}

// The owner of a fleet deletes its rejected endpoint while another team's connect is about to replace it.
// Azure still shows the endpoint, so the command sends a deletion that has no effect. Its new endpoint must
// not join the fleet and be pruned.
func TestEndpointDoesNotInheritAnOwnerFromAStaleRead(t *testing.T) {
	for _, delay := range []time.Duration{time.Minute, 105 * time.Second, 115 * time.Second, 125 * time.Second} {
		t.Run(delay.String(), func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				f.applyFleet(shop("a", "b"))
				id := f.onlyID("b")
				f.check(f.sim.RejectConnection(id.String(), "no longer needed"))
				f.check(f.sim.SetReadLag(simulator.ReadLag{Azure: 90 * time.Second, Steady: true}))
				time.Sleep(time.Hour)
				connected := f.replaceInBackground("b")
				time.Sleep(delay)
				for _, e := range f.sim.Snapshot().PrivateEndpoints {
					if e.ID == id.String() && e.ProvisioningState == "Deleting" {
						t.Fatal("the team's command was the first to delete the endpoint")
					}
				}
				f.deleteInAzure(id)
				f.check(<-connected)
				time.Sleep(time.Hour)
				f.another().applyFleet(shop("a"))
				if len(f.inAzure("b")) == 0 {
					t.Error("the fleet pruned the other team's endpoint")
				}
			})
		})
	}
}

// replaceInBackground runs connect with one replacement in another process, and returns its result.
func (f *fixture) replaceInBackground(name string) <-chan error {
	f.t.Helper()
	spec, err := names{}.newSpec(f.s.defaults, wish{maxReplacements: 1}, name)
	f.check(err)
	other, result := f.another(), make(chan error, 1)
	go func() {
		_, err := other.s.connectInFleet(f.t.Context(), spec)
		result <- err
	}()
	return result
}

// "connect" times out while it replaces a fleet's endpoint. After the user has run the command that the CLI
// prints for resuming, the fleet must still own the endpoint, so that pruning deletes it.
func TestResumeCommandOfAReplacementKeepsTheEndpointInItsFleet(t *testing.T) {
	testFleet(t, func(f fleetTest) {
		f.fleet(exitDone, shop("a", "b"), "")
		f.simulator(func(sim *simulator.Simulator) {
			for _, e := range sim.Snapshot().PrivateEndpoints {
				if lastSegment(e.ID) != "b" {
					continue
				}
				if err := sim.RejectConnection(e.ID, "by mistake"); err != nil {
					f.Fatal(err)
				}
			}
		})
		log := f.run(exitTimedOut, "", "connect b --max-replacements 1 --timeout 3m5s").log
		_, resume, ok := strings.Cut(log[strings.LastIndex(log, "To resume"):], name+" ")
		if !ok {
			f.Fatalf("no command to resume with:\n%s", log)
		}
		f.run(exitDone, "", resume+" --timeout 30m")
		f.fleet(exitDone, shop("a"), "--prune --yes")
		f.wantEndpoints("a")
	})
}

// An endpoint without an owner is deleted just before a fleet lists its name, so Azure still shows it. The fleet
// creates a new endpoint without ownership tags, and the creation fails before reads show it. The user removes
// the entry and prunes. Pruning must delete the new endpoint, or one of the two runs must warn about it.
func TestFleetWarnsOfAnUnownedEndpointWhoseCreationFailed(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.applyFleet(shop("a"))
		f.check(f.sim.SetReadLag(simulator.ReadLag{Azure: 90 * time.Second, Steady: true}))
		time.Sleep(time.Hour)
		_, err := f.s.azure.BeginDeletePrivateEndpoint(t.Context(), f.onlyID(forgottenName), nil)
		f.check(err)
		for len(f.inAzure(forgottenName)) > 0 {
			time.Sleep(time.Second)
		}
		time.Sleep(80 * time.Second)
		f.check(f.sim.InjectFault(simulator.Fault{Kind: simulator.FaultKindRefuse, Method: http.MethodPut, Path: "privateEndpoints/" + forgottenName, Later: true}))
		failed, cause := f.another().planFleet(shop("a", forgottenName)).apply(t.Context())
		if cause == nil {
			t.Fatal("the creation did not fail")
		}
		time.Sleep(time.Hour)

		pruned, err := f.another().planFleet(shop("a")).apply(t.Context())
		if f.check(err); len(f.inAzure(forgottenName)) > 0 && len(failed.warnings)+len(pruned.warnings) == 0 {
			t.Errorf("pruning succeeded and neither run warned, but %q remains; the first run failed with: %v", f.inAzure(forgottenName), cause)
		}
	})
}
