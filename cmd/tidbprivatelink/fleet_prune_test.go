package main

import (
	"context"
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/internal/ownertag"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// fleetTest runs commands against one simulator state. It must be used in a synctest bubble.
type fleetTest struct {
	*testing.T
	state string
}

func testFleet(t *testing.T, test func(fleetTest)) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) { test(fleetTest{t, filepath.Join(t.TempDir(), "state.json")}) })
}

// shop returns a fleet file named "shop" that lists the endpoints.
func shop(endpoints ...string) string {
	return "name: shop\nendpoints:\n- endpoint: " + strings.Join(endpoints, "\n- endpoint: ") + "\n"
}

func (f fleetTest) run(code int, in, line string) result {
	f.Helper()
	r := call(f.Context(), nil, in, append(strings.Fields(line), "--simulator="+f.state)...)
	if r.code != code {
		f.Fatalf("%s: exit code %d, want %d\n%s%s", line, r.code, code, r.out, r.log)
	}
	return r
}

func (f fleetTest) fleet(code int, file, flags string) result {
	f.Helper()
	return f.run(code, file, "fleet -f - "+flags)
}

// simulator loads the state, lets change modify it, and saves it.
func (f fleetTest) simulator(change func(*simulator.Simulator)) {
	f.Helper()
	saved, err := os.ReadFile(f.state)
	if err != nil {
		f.Fatal(err)
	}
	sim, err := simulator.Load(strings.NewReader(string(saved)), &simulator.Options{Record: true})
	if err != nil {
		f.Fatal(err)
	}
	change(sim)
	var text strings.Builder
	if err := sim.Save(&text); err != nil {
		f.Fatal(err)
	}
	if err := os.WriteFile(f.state, []byte(text.String()), 0o600); err != nil {
		f.Fatal(err)
	}
}

// wantEndpoints checks which endpoints exist in either cloud, apart from the two of a new simulator.
func (f fleetTest) wantEndpoints(want ...string) {
	f.Helper()
	var got []string
	f.simulator(func(sim *simulator.Simulator) {
		for _, e := range sim.Snapshot().PrivateEndpoints {
			got = append(got, lastSegment(e.ID))
		}
		for _, c := range sim.Snapshot().Connections {
			got = append(got, lastSegment(c.EndpointID))
		}
	})
	want = append(want, connectedName, forgottenName)
	slices.Sort(got)
	slices.Sort(want)
	if diff := cmp.Diff(want, slices.Compact(got)); diff != "" {
		f.Fatalf("endpoints (-want +got):\n%s", diff)
	}
}

func (f fleetTest) wantText(text string, parts ...string) {
	f.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			f.Errorf("%q is missing from:\n%s", part, text)
		}
	}
}

func TestFleetPrunesOnlyWhatItCreated(t *testing.T) {
	testFleet(t, func(f fleetTest) {
		f.fleet(exitDone, "name: other\nendpoints: [{endpoint: theirs}]", "")
		r := f.fleet(exitDone, shop("a", "b", "theirs", connectedName), "--update-tags")
		f.wantText(r.log, `theirs: created by fleet "other"`)
		f.fleet(exitDone, shop("a", "b", "theirs", connectedName), "--prune --dry-run")
		f.fleet(exitDone, shop("a"), "")
		f.wantText(f.fleet(exitPending, shop("A"), "--prune --dry-run").out, "/b\n  cluster ", "/subnets/default\n  address         10.", "1. delete")
		f.wantEndpoints("a", "b", "theirs")

		var view fleetView
		if err := json.Unmarshal([]byte(f.fleet(exitDone, shop("a"), "--prune --yes -o json").out), &view); err != nil {
			f.Fatal(err)
		}
		if d := view.Deletions; len(d) != 1 || lastSegment(d[0].ID) != "b" || !d[0].Deleted {
			f.Errorf("got deletions %+v, want only b", d)
		}
		f.wantEndpoints("a", "theirs")

		f.wantText(f.fleet(exitDone, shop("a", connectedName), "--delete --yes").log, "connected: listed in the file but not created by this fleet")
		f.wantEndpoints("theirs")
		f.wantText(f.fleet(exitDone, "name: shop", "--delete --yes").log, "No endpoints of fleet")
	})
}

func TestFleetRejectsAccidentalPruning(t *testing.T) {
	testFleet(t, func(f fleetTest) {
		f.fleet(exitDone, shop("a", "b", "c"), "")
		for _, test := range []struct{ file, flags, want string }{
			{"", "--prune --yes", "lists no endpoints"},
			{"name: shop\nendpoints:\n", "--prune --yes", "use --delete"},
			{"name: shop\nendpoints: []\n", "--prune --yes --max-deletions 3", "use --delete"},
			{"", "--delete --yes", "has no name"},
			{"endpoints: [{endpoint: a}]", "--prune --yes", "has no name"},
			{shop("a"), "--prune --yes", "2 of the 3 endpoints"},
			{shop("a", "new"), "--prune --dry-run", "--max-deletions 2"},
			{shop("a", "b"), "--prune --yes --max-deletions 0", "--max-deletions is 0"},
			{shop("a", "b"), "--prune", "not a terminal"},
			{shop("a", "b"), "--prune --delete --yes", "cannot be used together"},
		} {
			f.wantText(f.fleet(exitUsage, test.file, test.flags).log, test.want)
		}
		f.wantText(f.fleet(exitFailed, shop("a", "b", "renamed\n  subnet: vnet/missing"), "--prune --yes").log, "a listed endpoint could not be connected")
		f.wantEndpoints("a", "b", "c")
		f.fleet(exitDone, shop("a"), "--prune --yes --max-deletions 2")
		f.wantEndpoints("a")
	})
}

func TestFleetPromptsBeforeAnyChange(t *testing.T) {
	testFleet(t, func(f fleetTest) {
		f.fleet(exitDone, shop("a", "b"), "")
		file := filepath.Join(f.TempDir(), "fleet.yaml")
		if err := os.WriteFile(file, []byte(shop("a", "new")), 0o600); err != nil {
			f.Fatal(err)
		}
		for _, test := range []struct {
			answer string
			code   int
			want   []string
		}{{"\n", exitPending, []string{"a", "b"}}, {"", exitPending, []string{"a", "b"}}, {"y\n", exitDone, []string{"a", "new"}}} {
			m, _, log := machineFor(nil, test.answer)
			m.asks = true
			if code := run(f.Context(), []string{"fleet", "-f", file, "--prune", "--simulator=" + f.state}, m); code != test.code {
				f.Fatalf("answer %q: exit code %d, want %d\n%s", test.answer, code, test.code, log)
			}
			f.wantText(log.String(), "/new\n", "/b\n", `Delete 1 of the 2 endpoints that fleet "shop" owns?`)
			f.wantEndpoints(test.want...)
		}
	})
}

func TestFleetDeletionPlanWarnsOfLocks(t *testing.T) {
	testFleet(t, func(f fleetTest) {
		f.fleet(exitDone, shop("a", "locked"), "")
		f.simulator(func(sim *simulator.Simulator) {
			for _, e := range sim.Snapshot().PrivateEndpoints {
				if lastSegment(e.ID) != "locked" {
					continue
				}
				if _, err := sim.AddLock(e.ID, simulator.LockLevelCanNotDelete); err != nil {
					f.Fatal(err)
				}
			}
		})
		for _, flags := range []string{"--prune", "--delete", "--delete -o json"} {
			if out := f.fleet(exitPending, shop("a"), flags+" --dry-run").out; strings.Count(out, "Azure may deny") != 1 || !strings.Contains(out, "/locked/providers/") {
				f.Errorf("%s: want one warning about the lock, got:\n%s", flags, out)
			}
		}
	})
}

func TestFleetKeepsEndpointsOfOtherClusters(t *testing.T) {
	testFleet(t, func(f fleetTest) {
		f.fleet(exitDone, shop("prod"), "")
		var staging string
		f.simulator(func(sim *simulator.Simulator) { staging = sim.AddCluster(simulator.Cluster{}).ClusterID })
		f.wantText(f.fleet(exitFailed, shop("staging"), "--prune --yes --cluster "+staging).log, "--all-clusters")
		f.wantEndpoints("prod", "staging")
		f.fleet(exitDone, shop("staging"), "--prune --yes --all-clusters --cluster "+staging)
		f.wantEndpoints("staging")
	})
}

func TestFleetReportsAnInterruptedDeletion(t *testing.T) {
	testFleet(t, func(f fleetTest) {
		f.fleet(exitDone, shop("a", "b"), "")
		ctx, cancel := context.WithCancelCause(f.Context())
		time.AfterFunc(confirmAfter+2*time.Second, func() { cancel(errInterrupted) })
		r := call(ctx, nil, shop("a"), "fleet", "-f", "-", "--prune", "--yes", "--simulator="+f.state)
		_, command, found := strings.Cut(r.log, "to finish the deletion, run: "+name)
		if r.code != exitInterrupted || !found {
			f.Fatalf("%+v", r)
		}
		f.simulator(func(sim *simulator.Simulator) { sim.Advance(5 * time.Minute) })
		f.wantText(f.fleet(exitDone, shop("a"), "--prune --yes").log, "/b is registered in TiDB Cloud, but the registered endpoint was not found in Azure")
		command, _, _ = strings.Cut(command, " --simulator")
		f.run(exitDone, "", command+" --yes")
		f.wantEndpoints("a")
	})
}

func TestFleetChangedTags(t *testing.T) {
	testFleet(t, func(f fleetTest) {
		file := func(team string) string { return "defaults: {tags: {team: " + team + "}}\n" + shop("a") }
		f.fleet(exitDone, file("sales"), "")
		f.wantText(f.fleet(exitDone, file("finance"), "-q").log, "a: the tags in Azure differ", "--update-tags")
		f.wantText(f.fleet(exitDone, file("finance"), "--dry-run").out, "sales", "finance")
		f.fleet(exitPending, file("finance"), "--dry-run --update-tags")
		f.fleet(exitDone, "updateTags: true\n"+file("finance"), "--dry-run --update-tags=false")
		f.fleet(exitDone, "updateTags: true\n"+file("finance"), "")
		f.fleet(exitDone, file("finance"), "--dry-run --update-tags")
		f.wantText(f.run(exitDone, "", "export").out, "team: finance")
	})
}

func TestFleetDoesNotAdviseUpdateTagsWhenItIsSet(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.applyFleet(shop("a"))
		time.Sleep(time.Hour)
		f.check(f.sim.SetReadLag(simulator.ReadLag{Azure: time.Minute, Steady: true}))
		d, err := f.planFleet("updateTags: true\ndefaults: {tags: {team: sales}}\n" + shop("a")).apply(t.Context())
		f.check(err)
		if len(d.warnings) != 1 || strings.Contains(d.warnings[0], "--update-tags") {
			t.Errorf("got warnings %q, want one that does not mention --update-tags", d.warnings)
		}
	})
}

func TestExportedFileChangesNothing(t *testing.T) {
	testFleet(t, func(f fleetTest) {
		f.fleet(exitDone, shop("a\n  ip: 10.0.0.50\n  nic: a-nic\n  message: hello\n  tags: {cost: '007', note: 'a: b'}", "b\n  subnet: orders-vnet/default"), "")
		var second string
		f.simulator(func(sim *simulator.Simulator) { second = sim.AddCluster(simulator.Cluster{}).ClusterID })
		f.run(exitDone, "", "connect c --cluster "+second)
		for flags, endpoints := range map[string]int{"": 3, "-o json": 3, "-A": 4, "--cluster " + second: 1} {
			r := f.run(exitDone, "", "export "+flags)
			file, err := parseFleet(strings.NewReader(r.out))
			if err != nil || len(file.Endpoints) != endpoints || strings.Contains(r.out, "tidbprivatelink-fleet") {
				f.Fatalf("export %s: %v, want %d endpoints without ownership tags\n%s", flags, err, endpoints, r.out)
			}
			if endpoints > 1 {
				f.wantText(r.out, "10.0.0.50", "a-nic", "hello", `"007"`)
				f.wantText(r.log, forgottenName+" was not exported")
			}
			for _, top := range []string{"", "name: shop\n", "name: new\n"} {
				if flags != "-o json" || top == "" {
					f.fleet(exitDone, top+r.out, "--dry-run --update-tags")
				}
			}
		}
		f.wantText(f.run(exitFailed, "", "export --resource-group empty").log, "no connected endpoints")
	})
}

// planFleet does what "fleet --prune --yes --max-deletions 2" does before it changes anything.
func (f *fixture) planFleet(text string) *fleetRun {
	f.t.Helper()
	file, err := parseFleet(strings.NewReader(text))
	f.check(err)
	m, _, _ := machineFor(nil, "")
	o := fleetOptions{prune: true, yes: true, maxDeletions: 2, changed: func(flag string) bool { return flag == "max-deletions" }}
	r, err := (&app{machine: m}).newFleetRun(f.t.Context(), f.s, file, o)
	f.check(err)
	f.check(r.confirm(f.t.Context()))
	return r
}

func (f *fixture) applyFleet(text string) {
	f.t.Helper()
	_, err := f.planFleet(text).apply(f.t.Context())
	f.check(err)
}

// A file gives the full ID of its subnet, but no resource group. Applying it again on a machine whose
// profile has a resource group must neither create a second endpoint nor prune the first.
func TestProfileResourceGroupDoesNotRelocateAFleet(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		file := "defaults: {cluster: '" + f.s.defaults.cluster + "', subnet: " + f.s.defaults.subnet + "}\n" + shop("orders")
		f.sim.AddResourceGroup("sandbox", "eastus2")
		f.s.defaults = defaults{subscription: f.s.defaults.subscription}
		f.applyFleet(file)
		before := f.inAzure("orders")
		f.s.defaults.resourceGroup = "sandbox"
		parsed, err := parseFleet(strings.NewReader(file))
		f.check(err)
		if _, err := (&app{}).newFleetRun(t.Context(), f.s, parsed, fleetOptions{}); exitOf(err) != exitUsage || !strings.Contains(err.Error(), "resourceGroup: "+worldGroup) {
			t.Errorf("got %v, want a usage error with the field to set", err)
		}
		f.applyFleet(file + "  resourceGroup: " + worldGroup + "\n- endpoint: new\n")
		if after := f.inAzure("orders"); !slices.Equal(before, after) {
			t.Errorf("the file replaced %s with %s", before, after)
		}
		if ids := f.inAzure("new"); len(ids) != 1 || !strings.Contains(ids[0], "/sandbox/") {
			t.Errorf("got %s, want the new endpoint in the profile's resource group", ids)
		}
	})
}

// An unset template variable leaves a field of an entry empty. The fleet must not create the endpoint
// again in the default resource group and prune the original. An empty field that moves nothing is accepted.
func TestFleetRejectsAnEmptyFieldInAnEntry(t *testing.T) {
	testFleet(t, func(f fleetTest) {
		f.fleet(exitDone, shop("a"), "")
		f.simulator(func(sim *simulator.Simulator) { sim.AddResourceGroup("apps", "eastus2") })
		var subnet string
		f.simulator(func(sim *simulator.Simulator) { subnet = worldDefaults(sim).subnet })
		file := func(group string) string { return shop("a", "orders\n  subnet: "+subnet+"\n  resourceGroup: "+group) }
		f.fleet(exitDone, file("apps"), "")
		f.wantText(f.fleet(exitUsage, file(""), "--prune --yes").log, "resourceGroup is empty")
		for _, field := range []string{"cluster", "nodeGroup", "subscription", "resourceGroup", "subnet"} {
			f.fleet(exitDone, shop("a\n  "+field+": ''", "orders\n  subnet: "+subnet+"\n  resourceGroup: apps"), "--prune --yes")
		}
	})
}

// Whichever command replaces a fleet's broken endpoint, pruning must still delete it later.
func TestReplacingAnEndpointKeepsItInItsFleet(t *testing.T) {
	t.Parallel()
	const entry = "endpoints: [{endpoint: b, maxReplacements: 1}]"
	for way, test := range map[string]struct{ in, line string }{
		"connect":       {"", "connect b --max-replacements 1"},
		"unnamed fleet": {entry, "fleet -f -"},
		"other fleet":   {"name: other\n" + entry, "fleet -f -"},
	} {
		t.Run(way, func(t *testing.T) {
			testFleet(t, func(f fleetTest) {
				f.fleet(exitDone, shop("a", "b"), "")
				id := strings.TrimSpace(f.run(exitDone, "", "status b -o name").out)
				f.simulator(func(sim *simulator.Simulator) {
					if err := sim.RejectConnection(id, "by mistake"); err != nil {
						f.Fatal(err)
					}
					sim.Advance(time.Hour)
				})
				f.run(exitDone, test.in, test.line)
				f.fleet(exitDone, shop("a"), "--prune --yes")
				f.wantEndpoints("a")
			})
		})
	}
}

func TestFleetDeleteWarnsOfMissingEntries(t *testing.T) {
	testFleet(t, func(f fleetTest) {
		f.fleet(exitDone, shop("a"), "")
		f.wantText(f.fleet(exitDone, shop("a", "missing"), "--delete --yes").log, "Warning: missing: listed in the file but not found in Azure")
		f.wantEndpoints()
	})
}

// An endpoint is handed over after the plan was made, so the fleet refuses to delete it. The run then
// times out on another endpoint. It must not tell the user to disconnect the other fleet's endpoint.
func TestInterruptedPruningDoesNotAdviseDeletingAnotherFleetsEndpoint(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.applyFleet(shop("a", "given", "slow"))
		r := f.planFleet(shop("a"))
		id, err := privatelink.ParsePrivateEndpointID(f.inAzure("given")[0])
		f.check(err)
		poller, err := f.s.azure.BeginUpdatePrivateEndpointTags(t.Context(), id, map[string]string{ownertag.Fleet: "billing"}, nil)
		f.check(err)
		_, err = poller.PollUntilDone(t.Context(), nil)
		f.check(err)
		f.check(f.sim.InjectFault(simulator.Fault{
			Method: http.MethodDelete, Path: "privateEndpoints/slow", Kind: simulator.FaultKindRefuse, Status: http.StatusTooManyRequests, RetryAfter: time.Minute, Times: -1,
		}))
		ctx, cancel := context.WithTimeout(t.Context(), confirmAfter+150*time.Second)
		defer cancel()
		d, err := r.apply(ctx)
		if err == nil || ctx.Err() == nil {
			t.Fatalf("got %v, want a timeout", err)
		}
		if deletion := d.data.(fleetView).Deletions[0]; !strings.Contains(deletion.Error, "tag changed") {
			t.Fatalf("got %+v, want a refusal", deletion)
		}
		if all := strings.Join(d.warnings, "\n"); !strings.Contains(all, "tag changed") || !strings.Contains(all, "the deletion of slow did not finish") {
			t.Errorf("got warnings %q, want the refusal and the unfinished deletion", d.warnings)
		}
		for _, warning := range d.warnings {
			if strings.Contains(warning, "disconnect "+id.String()) {
				t.Errorf("the command advises deleting the other fleet's endpoint: %s", warning)
			}
		}
	})
}

// Pruning is interrupted on a machine whose profile selects another node group. The command that fleet
// prints must still finish the deletion on that machine.
func TestAdviceAfterInterruptedPruningOverridesTheDefaultNodeGroup(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		other := f.secondNodeGroup()
		f.applyFleet(shop("b"))
		id := f.onlyID("b")
		f.s.defaults.nodeGroup = other
		r := f.planFleet(shop("a"))
		f.check(f.sim.InjectFault(simulator.Fault{
			Method: http.MethodDelete, Path: "privateEndpointConnections/*", Kind: simulator.FaultKindRefuse, Status: http.StatusTooManyRequests, RetryAfter: time.Minute, Times: -1,
		}))
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		go func() {
			for ctx.Err() == nil && len(f.inAzure("b")) > 0 {
				time.Sleep(time.Second)
			}
			cancel()
		}()
		d, err := r.apply(ctx)
		_, command, found := strings.Cut(strings.Join(d.warnings, "\n"), "to finish the deletion, run: ")
		if err == nil || !found {
			t.Fatalf("got %v and warnings %q, want an interrupted deletion", err, d.warnings)
		}
		f.sim.ClearFaults()
		time.Sleep(time.Hour)
		n := names{cluster: f.s.defaults.cluster}
		if _, rest, found := strings.Cut(command, "--node-group "); found {
			n.nodeGroup = strings.Fields(rest)[0]
		}
		_, err = f.disconnect(n, id.String())
		if f.check(err); f.hasRegistration("b") {
			t.Errorf("the registration remains after %s", command)
		}
	})
}

// The only entry of a second cluster is removed, and its deletion stops after the Azure side. The manual says
// that later runs with --prune warn about the registration.
func TestPruningWarnsOfARegistrationAtAClusterThatLeftTheFile(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		second := f.sim.AddCluster(simulator.Cluster{}).ClusterID
		f.applyFleet(shop("a", "b\n  cluster: '"+second+"'"))
		f.deleteInAzure(f.onlyID("b"))
		time.Sleep(time.Hour)
		d, err := f.planFleet(shop("a")).apply(t.Context())
		f.check(err)
		if len(d.warnings) != 1 || !strings.Contains(d.warnings[0], "--cluster "+second+" --node-group ") {
			t.Errorf("got warnings %q, want one with the registration's cluster and node group", d.warnings)
		}
	})
}

// A deletion stops after the Azure side, and the user lists the name again for another cluster or node
// group. The file still uses the old cluster, so pruning must warn about the old registration.
func TestPruningWarnsOfARegistrationWhoseEntryMoved(t *testing.T) {
	for field, add := range map[string]func(*fixture) string{
		"cluster":   func(f *fixture) string { return f.sim.AddCluster(simulator.Cluster{}).ClusterID },
		"nodeGroup": (*fixture).secondNodeGroup,
	} {
		t.Run(field, func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				moved := shop("a", "b\n  "+field+": '"+add(f)+"'")
				f.applyFleet(shop("a", "b"))
				f.deleteInAzure(f.onlyID("b"))
				time.Sleep(time.Hour)
				if warnings := f.planFleet(shop("a", "b")).warnings; len(warnings) > 0 {
					t.Errorf("got warnings %q for an entry that has not moved", warnings)
				}
				d, err := f.planFleet(moved).apply(t.Context())
				f.check(err)
				for _, warnings := range [][]string{d.warnings, f.planFleet(moved).warnings} {
					if text := strings.Join(warnings, "\n"); !strings.Contains(text, "/b is registered in TiDB Cloud") || !strings.Contains(text, "TiDB Cloud console") {
						t.Errorf("got warnings %q, want one that refers to the console for the old registration", warnings)
					}
				}
			})
		})
	}
}

// The fleet was created in a profile's resource group, and is pruned with another profile or none.
func TestPruningWithAnotherProfileDoesNotRelocateAFleet(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		file := "defaults: {subnet: " + f.s.defaults.subnet + "}\n" + shop("orders")
		f.sim.AddResourceGroup("apps", "eastus2")
		f.s.defaults.resourceGroup = "apps"
		f.applyFleet(file)
		parsed, err := parseFleet(strings.NewReader(file))
		f.check(err)
		for _, f.s.defaults.resourceGroup = range []string{"sandbox", ""} {
			if _, err := (&app{}).newFleetRun(t.Context(), f.s, parsed, fleetOptions{prune: true, yes: true}); exitOf(err) != exitUsage || !strings.Contains(err.Error(), "resourceGroup: apps") {
				t.Errorf("profile's group %q: got %v, want a usage error with the field to set", f.s.defaults.resourceGroup, err)
			}
		}
		f.applyFleet(file + "  resourceGroup: " + worldGroup + "\n")
		if id := f.onlyID("orders"); id.ResourceGroupName != worldGroup {
			t.Errorf("got %s, want the endpoint in the entry's resource group", id)
		}
	})
}

// A team deletes its resource group, and with it the role assignment, so Azure denies reads of the
// endpoint. Its entry is then removed. Pruning must warn about the registration that remains.
func TestPruningWarnsOfARegistrationWhoseResourceGroupWasDeleted(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.sim.AddResourceGroup("apps", "eastus2")
		f.applyFleet(shop("a", "b\n  resourceGroup: apps\n  subnet: "+f.s.defaults.subnet))
		f.deleteInAzure(f.onlyID("b"))
		time.Sleep(time.Hour)
		f.check(f.sim.InjectFault(simulator.Fault{
			Cloud: "azure", Path: "resourceGroups/apps/**", Kind: simulator.FaultKindRefuse, Status: http.StatusForbidden, Code: "AuthorizationFailed", Times: -1,
		}))
		d, err := f.planFleet(shop("a")).apply(t.Context())
		f.check(err)
		if f.hasRegistration("b") && len(d.warnings) == 0 {
			t.Error("the registration of b remains without a warning")
		}
	})
}

func TestDeleteNamesOnlyTheEndpointsThatItDeletes(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.applyFleet(shop("a", "b\n  cluster: '"+f.sim.AddCluster(simulator.Cluster{}).ClusterID+"'"))
		want := f.inAzure("a")
		file, err := parseFleet(strings.NewReader(shop("a")))
		f.check(err)
		r, err := (&app{}).newFleetRun(t.Context(), f.s, file, fleetOptions{delete: true, yes: true, changed: func(string) bool { return false }})
		f.check(err)
		for _, run := range []func(context.Context) (*document, error){r.plan, r.apply} {
			if d, err := run(t.Context()); err == nil || !slices.Equal(d.names, want) {
				t.Errorf("got %q, %v, want only %q and an error for the endpoint of the other cluster", d.names, err, want)
			}
		}
	})
}

// The only entry of a second cluster and subscription is removed, and the credential has lost its role in
// that subscription. TiDB Cloud still lists the endpoint, so pruning must warn that it could not search there.
func TestPruningWarnsOfAnUnreadableSubscriptionAtAClusterThatLeftTheFile(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		cluster, subscription := f.sim.AddCluster(simulator.Cluster{}).ClusterID, f.sim.AddSubscription(simulator.AzureRoleOwner)
		subnet := f.sim.AddVirtualNetwork(simulator.VirtualNetwork{SubscriptionID: subscription, AddressPrefix: "10.9.0.0/16"})
		f.applyFleet(shop("a", "b\n  cluster: '"+cluster+"'\n  subnet: "+subnet))
		f.check(f.sim.AssignRole(subscription, ""))
		d, err := f.planFleet(shop("a")).apply(t.Context())
		if f.check(err); len(f.inAzure("b")) > 0 && !strings.Contains(strings.Join(d.warnings, "\n"), subscription) {
			t.Errorf("b remains in both clouds, and the warnings are %q", d.warnings)
		}
	})
}

func TestFleetWarnsOnceBeforeThePrompt(t *testing.T) {
	testFleet(t, func(f fleetTest) {
		const warning = `theirs: created by fleet "other"`
		f.fleet(exitDone, "name: other\nendpoints: [{endpoint: theirs}]", "")
		f.fleet(exitDone, shop("a", "b"), "")
		f.wantText(f.fleet(exitUsage, shop("a", "theirs"), "--prune --yes --max-deletions 0").log, warning)
		file := filepath.Join(f.TempDir(), "fleet.yaml")
		if err := os.WriteFile(file, []byte(shop("a", "theirs")), 0o600); err != nil {
			f.Fatal(err)
		}
		for _, answer := range []string{"n\n", "y\n"} {
			m, _, log := machineFor(nil, answer)
			m.asks = true
			run(f.Context(), []string{"fleet", "-f", file, "--prune", "--simulator=" + f.state}, m)
			if before, after, asked := strings.Cut(log.String(), "[y/N]"); !asked || strings.Count(before, warning) != 1 || strings.Contains(after, warning) {
				f.Errorf("answer %q: want one warning before the prompt, got:\n%s", answer, log)
			}
		}
		f.wantEndpoints("a", "theirs")
	})
}

// A lock keeps a working endpoint intact, but a rejected endpoint has lost its registration by then.
func TestPruningWarnsOfAnUnfinishedDeletionOnlyAfterAChange(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.applyFleet(shop("a", "working", "rejected"))
		f.check(f.sim.RejectConnection(f.onlyID("rejected").String(), "retired"))
		for _, name := range []string{"working", "rejected"} {
			_, err := f.sim.AddLock(f.onlyID(name).String(), simulator.LockLevelCanNotDelete)
			f.check(err)
		}
		time.Sleep(time.Hour)
		d, err := f.planFleet(shop("a")).apply(t.Context())
		if err == nil || len(d.warnings) != 1 || !strings.Contains(d.warnings[0], "the deletion of rejected did not finish") {
			t.Errorf("got %v and warnings %q, want a failure and one warning about the rejected endpoint", err, d.warnings)
		}
	})
}

func TestDeleteAtAllClustersWarnsOfDeniedProjects(t *testing.T) {
	for denied, path := range map[string]string{"list": "/v1beta1/projects", "project": "privateEndpointConnections"} {
		t.Run(denied, func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				f.check(f.sim.InjectFault(simulator.Fault{Path: path, Kind: simulator.FaultKindRefuse, Status: http.StatusForbidden, Times: -1}))
				file, err := parseFleet(strings.NewReader("name: shop\nendpoints: []"))
				f.check(err)
				f.s.defaults.cluster = ""
				r, err := (&app{}).newFleetRun(t.Context(), f.s, file, fleetOptions{delete: true, allClusters: true, yes: true, changed: func(string) bool { return false }})
				if f.check(err); len(r.warnings) != 1 || !strings.Contains(r.warnings[0], "skipped the projects") {
					t.Errorf("%s: got warnings %q, want one about the projects", path, r.warnings)
				}
			})
		})
	}
}

// A listed endpoint was deleted in Azure, and TiDB Cloud is briefly unavailable while pruning makes its
// plan. The run re-creates the endpoint at the same node group, so it must not tell the user to delete
// the registration there.
func TestPruningDoesNotAdviseDeletingTheRegistrationThatItRestores(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		file := shop("orders\n  maxReplacements: 1")
		f.applyFleet(file)
		f.deleteInAzure(f.onlyID("orders"))
		time.Sleep(time.Hour)
		f.check(f.sim.InjectFault(simulator.Fault{Path: "privateLinkService", Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable, For: time.Minute}))

		d, err := f.another().planFleet(file).apply(t.Context())
		f.check(err)
		for _, warning := range d.warnings {
			if strings.Contains(warning, "so delete the registration") {
				t.Errorf("the endpoint is %s, but the warning says: %s", d.data.(fleetView).Endpoints[0].State, warning)
			}
		}
	})
}

// Users of kubectl expect --file to be repeatable.
func TestFleetWarnsThatOnlyTheLastFileApplies(t *testing.T) {
	testFleet(t, func(f fleetTest) {
		r := f.run(exitDone, "name: orders\nendpoints: [{endpoint: orders}]", "fleet -f other.yaml -f -")
		f.wantText(r.log, "other.yaml: ignored, because only the last --file applies")
		f.wantEndpoints("orders")
		r = f.run(exitUsage, "name: orders\nendpoints: [{endpoint: billing}]", "fleet -f other.yaml -f - --prune --yes --max-deletions 1")
		f.wantText(r.log, "could delete endpoints that other.yaml lists")
		f.wantEndpoints("orders")
	})
}

// An endpoint is deleted in Azure and connected again at another node group, so both of its registrations
// are ACTIVE. Export must write the working endpoint, whichever registration is listed first.
func TestExportKeepsAnEndpointThatHasAnOldActiveRegistration(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		group := f.secondNodeGroup()
		f.connect(names{}, "orders")
		f.deleteInAzure(f.onlyID("orders"))
		time.Sleep(time.Hour)
		f.another().connect(names{nodeGroup: group}, "orders")
		time.Sleep(time.Hour)

		r := f.run("export")
		if r.code != exitDone {
			t.Fatalf("export failed: %s", r.log)
		}
		if !strings.Contains(r.out, "endpoint: orders") {
			t.Errorf("the working endpoint is missing from the file:\n%s%s", r.out, r.log)
		}
	})
}
