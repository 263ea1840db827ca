package cli

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/exit"
)

// realIDs expands the short forms in the fleet files and assumptions of these tests.
var realIDs = strings.NewReplacer(
	"$ONE", "5b0e2c1a-7f43-4d86-a1c9-3e8d60f2b714", "$TWO", "c83f19d4-0a6e-4b27-95d1-7c4e2a90f6b3",
	"$SHOP", "/subscriptions/5b0e2c1a-7f43-4d86-a1c9-3e8d60f2b714/resourceGroups/shop/providers/Microsoft.Network",
)

const realFleet = `name: shop
defaults: {subscription: $ONE, resourceGroup: shop, subnet: app/web}
endpoints:
  - {endpoint: carts, cluster: "1001", nodeGroup: "2001"}
  - {endpoint: orders, cluster: "1001", nodeGroup: "2001", ip: 10.20.0.4}
  - {endpoint: etl, cluster: "1001", nodeGroup: batch, subnet: app/jobs, ip: 10.20.0.36, applicationSecurityGroups: [db]}
  - {endpoint: tokyo, cluster: japan, subscription: $TWO, subnet: jp/default}
  - {endpoint: osaka, cluster: japan, subscription: $TWO, subnet: jp/default}
`

// rehearsed is the result of the fleet command on the built-in simulator.
type rehearsed struct {
	result
	assumed []string
}

var assumption = regexp.MustCompile(`the simulator assumes that (.*)`)

func rehearse(t *testing.T, state, file string, flags ...string) rehearsed {
	t.Helper()
	r := rehearsed{result: invoke(t, nil, realIDs.Replace(file), append([]string{"fleet", "-f", "-", "-q", "--simulator=" + state}, flags...)...)}
	for _, match := range assumption.FindAllStringSubmatch(r.log, -1) {
		r.assumed = append(r.assumed, match[1])
	}
	return r
}

// expect checks the exit code, the assumptions, and a text in stdout or stderr.
func (r rehearsed) expect(t *testing.T, code int, text string, assumed ...string) {
	t.Helper()
	var want []string
	for _, one := range assumed {
		want = append(want, realIDs.Replace(one))
	}
	if diff := cmp.Diff(want, r.assumed); diff != "" || r.code != code || !strings.Contains(r.out+r.log, text) {
		t.Errorf("exit code %d, want %d and %q; assumptions (-want +got):\n%s\n%s%s", r.code, code, text, diff, r.out, r.log)
	}
}

func newState(t *testing.T) string { return filepath.Join(t.TempDir(), "state.json") }

func copyOfState(t *testing.T, from string) string {
	t.Helper()
	text, err := os.ReadFile(from)
	if err != nil {
		t.Fatal(err)
	}
	to := newState(t)
	if err := os.WriteFile(to, text, 0o600); err != nil {
		t.Fatal(err)
	}
	return to
}

func TestRehearsal(t *testing.T) {
	t.Parallel()
	base := newState(t)
	rehearse(t, base, realFleet).expect(t, exit.Pending, `entry 3 ("etl") at line 6: the simulator assumes that cluster 1001 has`,
		"cluster 1001 exists", "cluster 1001 has node group 2001", "subscription /subscriptions/$ONE exists",
		"resource group /subscriptions/$ONE/resourceGroups/shop exists", "subnet $SHOP/virtualNetworks/app/subnets/web exists",
		"subnet $SHOP/virtualNetworks/app/subnets/web contains 10.20.0.0/29, the smallest range in which 10.20.0.4 is usable",
		"cluster 1001 has node group batch", "subnet $SHOP/virtualNetworks/app/subnets/jobs exists",
		"application security group $SHOP/applicationSecurityGroups/db exists",
		"subnet $SHOP/virtualNetworks/app/subnets/jobs contains 10.20.0.32/29, the smallest range in which 10.20.0.36 is usable",
		"cluster japan exists", "subscription /subscriptions/$TWO exists", "resource group /subscriptions/$TWO/resourceGroups/shop exists",
		"subnet /subscriptions/$TWO/resourceGroups/shop/providers/Microsoft.Network/virtualNetworks/jp/subnets/default exists")

	add := func(fields string) []string {
		return []string{"endpoints:\n", "endpoints:\n  - {endpoint: new, " + fields + "}\n"}
	}
	const (
		carts, osaka = `carts, cluster: "1001", nodeGroup: "2001"`, "  - {endpoint: osaka"
		same         = "0 to create, 0 to update, 0 to delete, 5 unchanged"
		oneMore      = "1 to create, 0 to update, 0 to delete, 5 unchanged"
		oneLess      = "0 to create, 0 to update, 1 to delete, 4 unchanged"
	)
	for name, test := range map[string]struct {
		edits   []string // pairs of old and new text
		plan    string
		assumed []string
		failure string // of the apply
	}{
		"no change":       {plan: same},
		"known resources": {edits: add(`cluster: "1001", nodeGroup: BATCH, ip: 10.20.0.5`), plan: oneMore},
		"removed entry":   {edits: []string{osaka, "#"}, plan: oneLess},
		"new subnet":      {edits: add(`cluster: "1001", subnet: app/wbe`), plan: oneMore, assumed: []string{"subnet $SHOP/virtualNetworks/app/subnets/wbe exists"}},
		"new cluster":     {edits: add(`cluster: "1010"`), plan: oneMore, assumed: []string{"cluster 1010 exists"}},
		"new region":      {edits: add(`cluster: japan`), plan: oneMore, assumed: []string{"virtual network app is in the region of cluster japan"}},
		"larger range": {edits: add(`cluster: "1001", ip: 10.20.0.8`), plan: oneMore,
			assumed: []string{"subnet $SHOP/virtualNetworks/app/subnets/web contains 10.20.0.0/28, the smallest range in which 10.20.0.8 is usable"}},
		"listed cluster": {edits: []string{"endpoints:", "clusters: [old]\nendpoints:"}, plan: same, assumed: []string{"cluster old exists"}},
		"unused default": {edits: []string{"defaults: {", "defaults: {cluster: japan, nodeGroup: spare, "}, plan: same, assumed: []string{"cluster japan has node group spare"}},

		"pinned address": {edits: []string{carts, carts + ", ip: 10.20.0.21"}, plan: same, assumed: []string{"the endpoint already has the IP address 10.20.0.21"}},
		"cluster ID":     {edits: []string{osaka, "#", "japan", `"1002"`}, plan: oneLess, assumed: []string{"cluster japan has the ID 1002"}},
		"cluster name":   {edits: []string{`"1001"`, "prod"}, plan: same, assumed: []string{"cluster 1001 is named prod"}},
		"group ID":       {edits: []string{"batch", `"2002"`}, plan: same, assumed: []string{"node group batch of cluster 1001 has the ID 2002"}},
		"group name":     {edits: []string{`"2001"`, "web"}, plan: same, assumed: []string{"node group 2001 of cluster 1001 is named web"}},
		"omitted group":  {edits: []string{`, nodeGroup: "2001"`, ""}, plan: same, assumed: []string{"node group 2001 of cluster 1001 is the default node group"}},
		"stated group": {edits: []string{osaka, "#", "japan", `japan, nodeGroup: "2003"`}, plan: oneLess,
			assumed: []string{"the default node group of cluster japan has the ID 2003"}},

		"renamed static entry":  {edits: []string{"orders", "orders2"}, plan: "1 to create, 0 to update, 1 to delete", failure: "PrivateIPAddressIsAllocated"},
		"changed address":       {edits: []string{"10.20.0.4", "10.20.0.5"}, failure: "is 10.20.0.4, not 10.20.0.5"},
		"pinned to a taken one": {edits: []string{", ip: 10.20.0.4", "", carts, carts + ", ip: 10.20.0.4"}, failure: ", not 10.20.0.4"},
		"other subnet's range": {edits: add(`cluster: "1001", ip: 10.20.0.37`), failure: "the address is outside the subnet",
			assumed: []string{"the entry's subnet cannot have 10.20.0.37, because static addresses of subnet $SHOP/virtualNetworks/app/subnets/jobs also need the range 10.20.0.32/29"}},
		"changed subnet":        {edits: []string{carts, carts + ", subnet: app/jobs"}, failure: "subnets/jobs"},
		"other cluster's group": {edits: add(`cluster: "1010", nodeGroup: "2001"`), assumed: []string{"cluster 1010 exists"}, failure: "not found"},
		"one entry's cluster":   {edits: []string{"osaka, cluster: japan", `osaka, cluster: "1002"`}, assumed: []string{"cluster 1002 exists"}, failure: `("osaka")`},
		"one entry's group":     {edits: []string{carts, `carts, cluster: "1001", nodeGroup: web`}, assumed: []string{"cluster 1001 has node group web"}, failure: `("carts")`},
		"another group ID":      {edits: []string{"2001", "2009"}, assumed: []string{"cluster 1001 has node group 2009"}, failure: `("carts")`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			state, file := copyOfState(t, base), strings.NewReplacer(test.edits...).Replace(realFleet)
			code := exit.Pending
			if test.plan == same && test.assumed == nil {
				code = exit.Done
			}
			if test.plan != "" {
				rehearse(t, state, file, "--prune", "--dry-run").expect(t, code, test.plan, test.assumed...)
			}
			applied := rehearse(t, state, file, "--prune", "--yes")
			switch {
			case test.failure != "":
				applied.expect(t, exit.Failed, test.failure, test.assumed...)
				return
			case test.assumed == nil:
				applied.expect(t, exit.Done, "Active")
			default:
				applied.expect(t, exit.Pending, "Active", test.assumed...)
			}
			rehearse(t, state, file, "--prune", "--dry-run").expect(t, exit.Done, "0 to create, 0 to update, 0 to delete")
		})
	}
}

// shopWith returns a real fleet file with the given entries and other top-level fields.
func shopWith(entries, fields string) string {
	return "name: shop\ndefaults: {subscription: $ONE, resourceGroup: shop, subnet: app/web}\nendpoints: [" + entries + "]\n" + fields
}

func TestRehearsalShowsTheDeletionInARespelledCluster(t *testing.T) {
	t.Parallel()
	const a, b, c = "{endpoint: a, cluster: prod}", ", {endpoint: b, cluster: old}", `, {endpoint: c, cluster: "1003"}`
	const oldID, newName = "cluster old has the ID 1002", "cluster 1003 is named tokyo"
	for name, test := range map[string]struct {
		base, changed, plan string
		assumed             []string
	}{
		"listed by ID":    {shopWith(a+b, ""), shopWith(a, `clusters: ["1002"]`), "1 to delete", []string{oldID}},
		"listed by name":  {shopWith(a+c, ""), shopWith(a, "clusters: [tokyo]"), "1 to delete", []string{newName}},
		"two clusters":    {shopWith(a+b+c, ""), shopWith(a, `clusters: [tokyo, "1002"]`), "2 to delete", []string{newName, oldID}},
		"already listed":  {shopWith(a+b, `clusters: ["1002"]`), shopWith(a, `clusters: ["1002"]`), "1 to delete", []string{oldID}},
		"renamed entry":   {shopWith(a+b, ""), shopWith(a+`, {endpoint: b2, cluster: "1002"}`, ""), "1 to delete", []string{oldID}},
		"same form":       {shopWith(a+b, ""), shopWith(a, `clusters: [old, "1002"]`), "1 to delete", []string{"cluster 1002 exists"}},
		"another cluster": {shopWith(a+b, ""), shopWith(a, "clusters: [older]"), "0 to delete", []string{"cluster older exists"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			state := newState(t)
			rehearse(t, state, test.base)
			rehearse(t, state, test.changed, "--prune", "--max-deletions=2", "--dry-run").expect(t, exit.Pending, test.plan, test.assumed...)
			rehearse(t, state, test.changed, "--prune", "--max-deletions=2", "--yes").expect(t, exit.Pending, "Active", test.assumed...)
			rehearse(t, state, test.changed, "--prune", "--max-deletions=2", "--dry-run").expect(t, exit.Done, "0 to create, 0 to update, 0 to delete")
		})
	}
}

func TestRehearsalKeepsAStatedNameThatItHadMadeUp(t *testing.T) {
	t.Parallel()
	state := newState(t)
	rehearse(t, state, shopWith("{endpoint: a, cluster: prod, nodeGroup: DefaultGroup}", ""))
	rehearse(t, state, shopWith("{endpoint: a, cluster: prod, nodeGroup: batch}", ""), "--prune", "--dry-run").
		expect(t, exit.Failed, `("a")`, "cluster prod has node group batch")
}

func TestRehearsalNeitherOffersNorAcceptsAMadeUpAddress(t *testing.T) {
	t.Parallel()
	state := newState(t)
	with := func(entry string) rehearsed { return rehearse(t, state, shopWith("{endpoint: a}, {"+entry+"}", "")) }
	with("endpoint: b")
	with("endpoint: c, ip: 10.0.0.1").expect(t, exit.Failed, "specify a free IP address in the subnet")
	with("endpoint: c, ip: 10.0.2.20").expect(t, exit.Pending, "Active",
		"subnet $SHOP/virtualNetworks/app/subnets/web contains 10.0.2.16/29, the smallest range in which 10.0.2.20 is usable")
	with("endpoint: d, ip: 10.0.0.1").expect(t, exit.Failed, "specify a free IP address in 10.0.2.16/29")
	for _, entry := range []string{"endpoint: d, ip: 240.0.0.9", "endpoint: b, ip: 240.0.0.5"} {
		with(entry).expect(t, exit.Usage, "is in a range that the simulator makes up")
	}
}

func TestRehearsalHintsAtTheSubscription(t *testing.T) {
	t.Parallel()
	for entry, want := range map[string]bool{
		`cluster: "1001"`: true, "cluster: japan": true, "resourceGroup: shop, subnet: app/web": true,
		"ip: 10.0.0.1": false, "subnet: $SHOP/virtualNetworks/app/subnets/web, ip: 10.0.0.1": false,
	} {
		r := invoke(t, nil, realIDs.Replace("endpoints: [{endpoint: a, "+entry+"}]"), "fleet", "-f", "-", "--simulator", "--dry-run")
		if strings.Contains(r.log, `to rehearse a real fleet file, set "subscription"`) != want {
			t.Errorf("%s: want a hint: %t, got %+v", entry, want, r)
		}
	}
}

func TestRehearsalReportsTheMistakeInAFile(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ entry, want string }{
		"copied entry":     {"{endpoint: a, cluster: prod, nodeGroup: batch}", "entry 1"},
		"malformed subnet": {"{endpoint: b, cluster: prod, nodeGroup: batch, subnet: web}", `"web"`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			const first = "{endpoint: a, cluster: prod}"
			state, invalid := newState(t), shopWith(first+", "+test.entry, "")
			rehearse(t, state, invalid).expect(t, exit.Usage, test.want)
			rehearse(t, state, shopWith(first, ""))
			rehearse(t, state, invalid).expect(t, exit.Usage, test.want)
			rehearse(t, state, shopWith(first+", {endpoint: b, cluster: prod, nodeGroup: batch}", "")).
				expect(t, exit.Pending, "Active", "cluster prod has node group batch")
		})
	}
}

func TestFailedRehearsalSuspectsTwoSpellings(t *testing.T) {
	t.Parallel()
	const hint = "two spellings of one cluster may be the cause of this failure, because the rehearsal assumed that " +
		"the clusters specified by name (prod) differ from those specified by ID (1001)"
	file := func(a, b string) string {
		return shopWith("{endpoint: a, cluster: "+a+"}, {endpoint: b, cluster: "+b+"}", "")
	}
	const id = `"1001"`
	for name, test := range map[string]struct {
		base, changed string
		fails, hints  bool
	}{
		"one entry respelled":     {file("prod", "prod"), file("prod", id), true, true},
		"ID only in the base":     {file("prod", id), file("prod", "prod"), true, true},
		"one form in both files":  {file("prod", "prod"), file("prod", "prod"), false, false},
		"two forms that work":     {file("prod", id), file("prod", id+", maxReplacements: 1"), false, false},
		"two names":               {file("prod", "prod"), file("prod", "japan"), true, false},
		"ID and name are learned": {file("prod", "prod"), file(id, id+", subnet: app/jobs"), true, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			state := newState(t)
			rehearse(t, state, test.base)
			for _, flag := range []string{"--dry-run", "--yes"} {
				r := rehearse(t, state, test.changed, "--prune", flag)
				if (r.code == exit.Failed) != test.fails || strings.Contains(r.log, hint) != test.hints || strings.Contains(r.log, "two spellings") != test.hints {
					t.Errorf("%s: want a failure: %t, and a hint: %t, got %+v", flag, test.fails, test.hints, r)
				}
			}
		})
	}
}

func TestRehearsalPinsAnAddressOnce(t *testing.T) {
	t.Parallel()
	state := newState(t)
	with := func(fields string) rehearsed {
		return rehearse(t, state, "{defaults: {subnet: $SHOP/virtualNetworks/app/subnets/web}, endpoints: [{"+fields+"}]}")
	}
	with("endpoint: a")
	with("endpoint: a, ip: 10.20.0.4").expect(t, exit.Pending, "Active", "the endpoint already has the IP address 10.20.0.4")
	with("endpoint: a, ip: 10.20.0.5").expect(t, exit.Failed, "is 10.20.0.4, not 10.20.0.5")
	with("endpoint: b, ip: 10.20.0.4").expect(t, exit.Failed, "PrivateIPAddressIsAllocated")
}

func TestRehearsalNeedsAStatedSubscription(t *testing.T) {
	t.Parallel()
	const subnet = "subnet $SHOP/virtualNetworks/app/subnets/web exists"
	for name, test := range map[string]struct {
		entry, flags string
		stated       bool
	}{
		"sample":      {"endpoint: a, resourceGroup: shop, subnet: app/web", "", false},
		"field":       {"endpoint: a, resourceGroup: shop, subnet: app/web, subscription: $ONE", "", true},
		"flag":        {"endpoint: a, resourceGroup: shop, subnet: app/web", "--subscription $ONE", true},
		"subnet ID":   {"endpoint: a, subnet: $SHOP/virtualNetworks/app/subnets/web", "", true},
		"subnet flag": {"endpoint: a", "--subnet $SHOP/virtualNetworks/app/subnets/web", true},
		"endpoint ID": {"endpoint: $SHOP/privateEndpoints/a, subnet: app/web", "", true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := rehearse(t, "true", "endpoints: [{"+test.entry+"}]", strings.Fields(realIDs.Replace(test.flags))...)
			if test.stated {
				r.expect(t, exit.Pending, "Active", "subscription /subscriptions/$ONE exists", "resource group /subscriptions/$ONE/resourceGroups/shop exists", subnet)
			} else {
				r.expect(t, exit.Failed, "NotFound")
			}
		})
	}
}

func TestOtherStatesAssumeNothing(t *testing.T) {
	t.Parallel()
	const file = `endpoints: [{endpoint: a, subnet: $SHOP/virtualNetworks/app/subnets/web}]`
	scenario := writeScenario(t, "clusters: [{name: prod}]\nnetworks: [{name: app}]")
	for _, start := range [][]string{{"status"}, {"fleet", "-f", "-", "--scenario", scenario}} {
		state := newState(t)
		if r := invoke(t, nil, "endpoints: [{endpoint: first}]", append(start, "--simulator="+state)...); r.code != exit.Done {
			t.Fatalf("%s: %+v", start, r)
		}
		rehearse(t, state, file).expect(t, exit.Failed, "SubscriptionNotFound")
	}
	rehearse(t, "true", file, "--scenario", scenario).expect(t, exit.Failed, "SubscriptionNotFound")
}

// A scenario has the built-in simulator's subscription, and can use the names, IDs and addresses of its samples.
func TestRehearsalOfAScenarioExport(t *testing.T) {
	t.Parallel()
	exported := invoke(t, nil, "", "export", "-A", "--scenario", writeScenario(t, `
clusters: [{name: prod, id: 1001, nodeGroups: [{name: batch}]}, {name: jp, region: japaneast}]
networks:
  - {name: vnet, subnets: [{name: default, addressPrefix: 10.0.0.0/24}, {name: jobs, addressPrefix: 10.0.1.0/24}]}
  - {name: jp, resourceGroup: japan, location: japaneast}
endpoints:
  - {name: carts, privateIpAddress: 10.0.0.4}
  - {name: orders, privateIpAddress: 10.0.0.6}
  - {name: audit}
  - {name: etl, nodeGroup: batch, subnet: jobs, privateIpAddress: 10.0.1.4}
  - {name: tokyo, cluster: jp, network: jp}
`))
	if exported.code != exit.Done {
		t.Fatalf("%+v", exported)
	}
	state, file := newState(t), exported.out+"name: shop\n"
	if r := rehearse(t, state, file); r.code != exit.Pending || !slices.Contains(r.assumed, "no other endpoint has the IP address 10.0.0.4") {
		t.Fatalf("%+v", r)
	}
	rehearse(t, state, file, "--prune", "--dry-run").expect(t, exit.Done, "5 unchanged")
	if r := invoke(t, nil, "", "status", "connected", "--simulator="+state); !strings.Contains(r.out, "Active") {
		t.Errorf("the sample endpoint that had the address no longer works: %+v", r)
	}
}

func TestAssumptionsAreInTheJSONWarnings(t *testing.T) {
	t.Parallel()
	const file = `{clusters: [old], endpoints: [{endpoint: a, subnet: $SHOP/virtualNetworks/app/subnets/web}]}`
	for _, flag := range []string{"--dry-run", "--dry-run=false"} {
		var view struct{ Warnings []string }
		r := rehearse(t, "true", file, "-o", "json", flag)
		if err := json.Unmarshal([]byte(r.out), &view); err != nil || !slices.Contains(view.Warnings, "fleet file: the simulator assumes that cluster old exists") {
			t.Errorf("%s: %v: %+v", flag, err, r)
		}
	}
}

// The state file is stored data, so never write it again. It contains every kind of assumption.
func TestStoredRehearsalLoads(t *testing.T) {
	t.Parallel()
	const file = `name: shop
defaults: {subscription: $ONE, resourceGroup: shop, subnet: app/web, cluster: "1001"}
endpoints:
  - {endpoint: carts, ip: 10.20.0.5}
  - {endpoint: etl, nodeGroup: "2002", ip: 10.20.0.20, applicationSecurityGroups: [db]}
`
	state := copyOfState(t, filepath.Join(testdata(t), "rehearsal-state.json"))
	rehearse(t, state, file, "--prune", "--dry-run").expect(t, exit.Done, "2 unchanged")
	rehearse(t, state, strings.NewReplacer(`"1001"`, "prod", `"2002"`, "batch").Replace(file), "--prune", "--dry-run").expect(t, exit.Done, "2 unchanged")
	rehearse(t, state, file+"  - {endpoint: new, subnet: app/jobs}").expect(t, exit.Pending, "240.0.16.4", "subnet $SHOP/virtualNetworks/app/subnets/jobs exists")
}
