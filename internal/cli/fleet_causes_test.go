package cli

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/base"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/exit"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
)

const (
	applyFleet    = "fleet -f $DIR/fleet.yaml --fail-fast"
	readerRole    = "> sim AssignRole subscriptionId=$SUB role=Reader\n"
	missingRole   = "does not have authorization"
	missingSubnet = "the subnet does not exist"
)

// numberedEntries returns n entries of a fleet file. In fields, NAME stands for the entry's name.
func numberedEntries(n int, fields string) string {
	var text strings.Builder
	for i := range n {
		text.WriteString(strings.ReplaceAll("|   - {endpoint: NAME, "+fields+"}\n", "NAME", fmt.Sprint("svc-", i)))
	}
	return text.String()
}

func (s specTest) writeFleet(entries string) {
	s.play("> file fleet.yaml\n| name: shop\n| endpoints:\n" + entries)
}

func (s specTest) piped(line string) result { return s.runOn(line, func(*base.Machine) {}) }

// jsonProblems returns the number of problems in the JSON error of a command line.
func (s specTest) jsonProblems(line string) int {
	s.t.Helper()
	r := s.piped(line + " --quiet -o json")
	s.equal(exit.Failed, r.code)
	var last struct{ Error struct{ Details []struct{} } }
	lines := strings.Split(strings.TrimSpace(r.log), "\n")
	s.require(json.Unmarshal([]byte(lines[len(lines)-1]), &last))
	return max(1, len(last.Error.Details))
}

func TestFleetStatesASharedCauseOnce(t *testing.T) {
	t.Parallel()
	groups := func(name string) string { return "> repeat 20 sim AddVirtualNetwork resourceGroup=" + name + "\n" }
	cases := testsize.Table(t)
	for _, test := range []struct {
		name, setup, fields, cause string
		failsPlan                  bool
		// listedPerEntry means that a detail of the message keeps the entries apart in pipes.
		listedPerEntry bool
		// tracedPerRequest means that pipes get a problem for each request. Timing decides how many entries share one.
		tracedPerRequest bool
	}{
		{name: "role", setup: readerRole, cause: missingRole},
		{name: "role in groups with the entries' names", setup: groups("svc-%d") + readerRole, fields: "resourceGroup: NAME, subnet: vnet/default", cause: missingRole},
		{name: "role in groups with a prefix", setup: groups("rg-svc-%d") + readerRole, fields: "resourceGroup: rg-NAME", cause: missingRole, listedPerEntry: true},
		{name: "subnet", fields: "subnet: vnet/typo", cause: missingSubnet, failsPlan: true},
		{name: "API key", setup: "> env TIDBCLOUD_PRIVATE_KEY=wrong\n", cause: "401 Unauthorized", failsPlan: true, tracedPerRequest: true},
	} {
		sizes := []int{1, 2, 20}
		if strings.Contains(test.fields, "NAME") {
			sizes = []int{20}
		}
		for _, n := range sizes {
			cases.Add(fmt.Sprintf("%s, %d entries", test.name, n), func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					s := newSpecTest(t)
					s.play(test.setup)
					s.writeFleet(numberedEntries(n, test.fields))
					once := map[string]int{test.cause: 1, "Error:": 1, "Remedy:": 1, fmt.Sprintf("and %d more: ", n-1): min(1, n-1)}

					progress, result, _ := strings.Cut(s.screen(applyFleet), "ENDPOINT")
					s.wantTimes(progress, map[string]int{test.cause: 1})
					s.wantTimes(result, once)
					s.wantTimes(result, map[string]int{" Not ": n})
					s.wantTimes(s.screen(applyFleet+" --quiet"), once)
					if test.failsPlan {
						s.wantTimes(s.screen(applyFleet+" --dry-run"), once)
					}

					if test.tracedPerRequest {
						return
					}
					listed := 1
					if test.listedPerEntry {
						listed = n
					}
					s.wantTimes(s.piped(applyFleet).log, map[string]int{test.cause: listed})
					s.equal(listed, s.jsonProblems(applyFleet))
				})
			})
		}
	}
	cases.Run()
}

func TestFleetSeparatesMissingResources(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, test := range []struct {
		entries       int
		fields, cause string
	}{
		{2, "subnet: vnet/NAME", "subnet vnet/NAME:"},
		{20, "subnet: vnet/NAME-subnet", "subnet vnet/NAME-subnet:"},
		{2, "subnet: NAME/default", "subnet NAME/default:"},
		{2, "resourceGroup: NAME", "Resource group 'NAME' could not be found"},
	} {
		cases.Add(test.fields, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				s := newSpecTest(t)
				s.writeFleet(numberedEntries(test.entries, test.fields))
				each := map[string]int{}
				for i := range test.entries {
					each[strings.ReplaceAll(test.cause, "NAME", fmt.Sprint("svc-", i))] = 1
				}
				progress, result, _ := strings.Cut(s.screen(applyFleet), "ENDPOINT")
				s.wantTimes(progress, each)
				s.wantTimes(result, map[string]int{"Error:": test.entries})
				log := s.piped(applyFleet).log
				s.wantTimes(log, each)
				s.wantTimes(log, map[string]int{"fleet file entry": test.entries})
				s.equal(test.entries, s.jsonProblems(applyFleet))
			})
		})
	}
	cases.Run()
}

func TestFleetNamesTheEntriesOfEachCause(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSpecTest(t)
		s.play("> sim AddVirtualNetwork resourceGroup=shop\n> FAR = sim AddVirtualNetwork resourceGroup=far location=japaneast\n")
		s.writeFleet(numberedEntries(3, "subnet: vnet/typo") + `|   - {endpoint: orders, subnet: $FAR}
|   - {endpoint: orders, subnet: $FAR, resourceGroup: shop}
|   - {endpoint: search}
`)
		want := map[string]int{
			`entry 1 ("svc-0") at line 3 and 2 more (svc-1, svc-2): `: 1, missingSubnet: 1,
			`entry 4 ("orders") at line 6 and 1 more (shop/orders): `: 1, "is in japaneast": 1,
			"Remedy:": 2,
		}
		s.wantTimes(s.screen(applyFleet+" --dry-run"), want)

		// The last entry takes longer than the timeout, and is not a cause.
		for _, flags := range []string{" --timeout 3m", ""} {
			progress, result, _ := strings.Cut(s.screen(applyFleet+flags), "ENDPOINT")
			s.wantTimes(progress, map[string]int{missingSubnet: 1, "is in japaneast": 1, "specify a subnet": 0})
			s.wantTimes(result, want)
			s.wantTimes(result, map[string]int{`"search"`: 0})
		}
		progress, list, _ := strings.Cut(s.piped(applyFleet).log, "Error: failed to connect 5 of 6 endpoints\n")
		s.wantTimes(progress, map[string]int{"is in japaneast": 1, "specify a subnet": 1})
		s.wantTimes(list, want)
		for _, flag := range []string{" --quiet", " --dry-run"} {
			s.wantTimes(s.piped(applyFleet+flag).log, map[string]int{"Error:": 2, "more (": 0})
		}
	})
}

func TestFleetLogListsCausesOnlyIfTheirEntriesAreUnclear(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		entries string
		listed  int
	}{
		"one cause":                {numberedEntries(2, "subnet: vnet/typo"), 0},
		"a cause for each entry":   {numberedEntries(2, "subnet: vnet/NAME"), 0},
		"two causes in each entry": {"|   - {endpoint: a, subnet: $FAR, ip: 192.168.0.8}\n|   - {endpoint: b, subnet: $FAR, ip: 192.168.0.9}\n", 2},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newSpecTest(t)
				s.writeFleet("|   - {endpoint: old}\n")
				s.play("> must fleet -f $DIR/fleet.yaml\n> FAR = sim AddVirtualNetwork resourceGroup=far location=japaneast\n")
				s.writeFleet(test.entries)
				log := s.piped(applyFleet + " --prune --max-deletions 1 --yes").log
				s.wantTimes(log, map[string]int{"Error: failed to connect 2 of 2 endpoints, and failed to delete 1": 1, "Error: fleet file entry": test.listed})
			})
		})
	}
}

func TestFleetStatesAWrongRegionOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSpecTest(t)
		s.play("> repeat 20 sim AddVirtualNetwork name=svc-%d-vnet location=japaneast\n> sim AddVirtualNetwork name=west location=westus2\n")
		s.writeFleet(numberedEntries(20, "subnet: NAME-vnet/default") + "|   - {endpoint: orders, subnet: west/default}\n")
		each := map[string]int{"japaneast": 1, "westus2": 1}
		progress, result, _ := strings.Cut(s.screen(applyFleet), "ENDPOINT")
		s.wantTimes(progress, each)
		s.wantTimes(result, each)
		s.wantTimes(result, map[string]int{"and 19 more (svc-1, ": 1})

		s.writeFleet(numberedEntries(20, "subnet: NAME-vnet/default"))
		s.wantTimes(s.piped(applyFleet).log, map[string]int{"japaneast": 20, "Error:": 1})
		s.equal(20, s.jsonProblems(applyFleet))
	})
}

func TestFleetThatTimesOutStatesWhatItWasRetrying(t *testing.T) {
	t.Parallel()
	const command = "fleet -f $DIR/fleet.yaml --timeout 101s"
	for cause, fault := range map[string]string{
		"409 PrivateEndpointAlreadyExists": "status=409 code=PrivateEndpointAlreadyExists",
		"400 InvalidResourceReference":     "status=400 code=InvalidResourceReference",
		"409 SubscriptionNotRegistered":    "status=409 code=SubscriptionNotRegistered",
	} {
		t.Run(cause, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newSpecTest(t)
				s.play("> repeat 2 sim InjectFault method=PUT path=privateEndpoints/svc-%d times=-1 " + fault + "\n")
				s.writeFleet(numberedEntries(2, "") + "|   - {endpoint: waiting}\n")
				want := map[string]int{cause: 1, "and 1 more (svc-1): ": 1, "for 3 of 3 endpoints": 1, "Error:": 2}
				r := s.piped(command)
				s.equal(exit.TimedOut, r.code)
				s.wantTimes(r.log, want)
				s.wantTimes(s.screen(command), want)
			})
		})
	}
}

// The entries are at different steps when the time is up, because they share the rate limit.
func TestFleetThatTimesOutGivesAllRetriedEntriesOneCause(t *testing.T) {
	t.Parallel()
	for _, timeout := range []string{"91s", "111s", "301s"} {
		t.Run(timeout, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newSpecTest(t)
				s.play("> sim InjectFault operation=registration times=-1 status=400\n")
				s.writeFleet(numberedEntries(20, ""))
				r := s.piped("fleet -f $DIR/fleet.yaml --timeout " + timeout)
				s.equal(exit.TimedOut, r.code)
				s.wantTimes(r.log, map[string]int{"and 19 more: ": 1, ": 400": 1, "Error:": 2})
			})
		})
	}
}

func TestFleetThatTimesOutOmitsQueuedRequests(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSpecTest(t)
		s.writeFleet(numberedEntries(120, "")) // more registrations than the rate limit allows in the first minute
		r := s.piped("fleet -f $DIR/fleet.yaml --timeout 55s -o yaml")
		s.equal(true, strings.Contains(r.out, "code: RateLimited"))
		s.wantTimes(r.log, map[string]int{"Error:": 1, "for 120 of 120 endpoints": 1})
	})
}

func TestFleetPlanStatesASharedWarningOnce(t *testing.T) {
	t.Parallel()
	const warning = "Azure may deny"
	for n, label := range map[int]string{1: "warning: ", 2: "Warning for the 2 endpoints above: ", 20: "Warning for the 20 endpoints above: "} {
		synctest.Test(t, func(t *testing.T) {
			s := newSpecTest(t)
			s.play(readerRole)
			s.writeFleet(numberedEntries(n, ""))
			s.wantTimes(s.screen(applyFleet+" --dry-run"), map[string]int{warning: 1, label + warning: 1, "(1 warning)": n})
			s.wantTimes(s.piped(applyFleet+" --dry-run").out, map[string]int{warning: n})
		})
	}
}

func TestFleetPlanNamesTheEntriesOfAWarningAsTheTableDoes(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSpecTest(t)
		s.play("> sim AddVirtualNetwork resourceGroup=shop\n" + readerRole)
		s.writeFleet(numberedEntries(2, "") + numberedEntries(1, "resourceGroup: shop, subnet: vnet/typo"))
		s.wantTimes(s.screen(applyFleet+" --dry-run"), map[string]int{"Azure may deny": 1, "Warning for network/svc-0, svc-1: ": 1})
	})
}

func TestFleetStatesAnUnconfirmedCause(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSpecTest(t)
		s.writeFleet(numberedEntries(20, "subnet: vnet/typo"))
		s.wantTimes(s.screen("fleet -f $DIR/fleet.yaml --timeout 3s"), map[string]int{missingSubnet: 1, "and 19 more: ": 1, "Timed out": 1})
	})
}

func TestFleetGroupsCausesAroundDeletions(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSpecTest(t)
		s.writeFleet(numberedEntries(3, ""))
		s.play("> must fleet -f $DIR/fleet.yaml\n> repeat 2 sim AddLock scope=<$SUB/network/svc-%d>\n")

		s.writeFleet(numberedEntries(2, "") + "|   - {endpoint: a, subnet: vnet/typo}\n|   - {endpoint: b, subnet: vnet/typo}\n")
		prompt := s.runOn(applyFleet+" --prune", func(m *base.Machine) {
			m.Log, m.Width, m.LogWidth, m.Interactive = m.Out, screenWidth, screenWidth, true
		})
		s.wantTimes(prompt.out, map[string]int{missingSubnet: 1, "and 1 more (b): ": 1, "Canceled.": 1})
		details, end, _ := strings.Cut(prompt.out, "error: ")
		s.wantTimes(details, map[string]int{"DELETE": 0})
		s.wantTimes(end, map[string]int{"DELETE": 1, "owner": 0})

		// The third deletion is still running at the timeout.
		s.writeFleet(numberedEntries(3, ""))
		s.play("> sim InjectFault kind=refuse cloud=tidbcloud method=DELETE status=503 times=-1\n")
		_, result, _ := strings.Cut(s.screen(applyFleet+" --delete --yes --timeout 3m"), "ENDPOINT")
		s.wantTimes(result, map[string]int{"ScopeLocked": 1, "and 1 more (svc-1): ": 1, "Timed out": 1})
	})
}

func TestFleetReplacementThatTimesOutStatesWhatRemains(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, test := range []struct{ name, state, fault, timeout, remains string }{
		{"reserved name", "Rejected", "method=PUT status=409 code=PrivateEndpointAlreadyExists", "15m", "no registration was listed"},
		{"outage", "Disconnected", "cloud=tidbcloud method=DELETE status=503", "200s", "but the private endpoint remains in Azure"},
	} {
		for _, n := range []int{1, 20} {
			cases.Add(fmt.Sprintf("%s, %d entries", test.name, n), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					s := newSpecTest(t)
					s.play(fmt.Sprintf("> repeat %d sim AddEndpoint name=svc-%%d subnetId=$SUBNET state=%s\n> sim InjectFault times=-1 %s\n", n, test.state, test.fault))
					s.writeFleet(numberedEntries(n, "maxReplacements: 1"))
					_, causes, _ := strings.Cut(s.screen("fleet -f $DIR/fleet.yaml --timeout "+test.timeout), "Error:")
					s.wantTimes(causes, map[string]int{test.remains: 1, "fleet file entry": 1, "and 19 more: ": min(1, n-1), "Timed out": 1})
				})
			})
		}
	}
	cases.Run()
}
