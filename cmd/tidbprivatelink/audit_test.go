package main

import (
	"strings"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// TestAuditFromBothSides checks that when TiDB Cloud lists endpoints in another subscription, that
// subscription is either audited or reported as skipped.
func TestAuditFromBothSides(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sim, s := newSession(t)
		full := s.defaults.subscription
		s.defaults.subscription = sim.AddSubscription(simulator.AzureRoleReader)
		for name, test := range map[string]struct {
			typed []string
			role  simulator.AzureRole
			here  bool   // where the endpoints are is looked at
			said  string // on stderr
		}{
			"by itself":       {nil, simulator.AzureRoleReader, true, ""},
			"nothing to read": {nil, "", false, "skipped subscription " + full + ", where TiDB Cloud lists 2 endpoints. Your Azure credential"},
			"as typed":        {[]string{s.defaults.subscription}, simulator.AzureRoleReader, false, "add another --subscription"},
		} {
			if err := sim.AssignRole(full, test.role); err != nil {
				t.Fatal(err)
			}
			scope, warnings, err := s.scope(t.Context(), test.typed, nil)
			elsewhere := strings.Join(warnings, "\n")
			if err != nil || (len(scope.SubscriptionIDs) == 2) != test.here || !strings.Contains(elsewhere, test.said) || (elsewhere == "") != (test.said == "") {
				t.Errorf("%s: %+v %q, %v", name, scope, elsewhere, err)
			}
		}
	})
}

// TestAuditMends checks that the command that an audit suggests fixes the finding when it is pasted
// unchanged.
func TestAuditMends(t *testing.T) {
	t.Parallel()
	file := t.TempDir() + "/my world.json"
	synctest.Test(t, func(t *testing.T) {
		m, out, log := machineFor(nil, "")
		m.width = 80
		audit := []string{"audit", "--simulator=" + file}
		if code := run(t.Context(), audit, m); code != exitPending {
			t.Fatalf("exit code %d\n%s%s", code, out, log)
		}
		lines := strings.Split(strings.TrimSpace(out.String()), "\n")
		last := strings.TrimSpace(lines[len(lines)-1])
		if last != "tidbprivatelink disconnect forgotten '--simulator="+file+"'" {
			t.Fatalf("the last line is %q", last)
		}
		if r := call(t.Context(), nil, "", "disconnect", "forgotten", "--simulator="+file, "-y"); r.code != exitDone {
			t.Errorf("%+v", r)
		}
		if r := call(t.Context(), nil, "", audit...); r.code != exitDone {
			t.Errorf("after it: %+v", r)
		}
	})
}

func TestAuditOfOneCluster(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		prod := f.sim.AddCluster(simulator.Cluster{DisplayName: "prod"})
		f.check(f.sim.RejectConnection(f.connect(names{cluster: prod.ClusterID}, "checkout"), "no"))
		for flags, want := range map[string]bool{"--cluster cluster-1": false, "": false, "--cluster prod": true, "-A": true} {
			r := f.run("audit -o tsv " + flags)
			if r.code != exitPending || strings.Contains(r.out, "/checkout") != want || strings.Contains(r.log, "--all-clusters") == (flags == "-A") {
				t.Errorf("%q: got %+v, want checkout listed: %t", flags, r, want)
			}
		}
	})
}

func TestAuditDoesNotCountOtherClustersUnderItsHeading(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		f.sim.AddCluster(simulator.Cluster{DisplayName: "dev"})
		if out := f.screen("audit --cluster dev"); !strings.HasSuffix(out, ")\nNo findings.\n") {
			t.Errorf("got %q", out)
		}
	})
}

func TestAuditNamesOnlyWhatIsSafeToDelete(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		f.connect(names{}, "orders") // a working duplicate of "connected"
		f.misregister("mailer")
		// This registration is orphaned, and its name now belongs to a working endpoint of another cluster.
		id, err := privatelink.ParsePrivateEndpointID(f.connect(names{}, "moved"))
		f.check(err)
		_, err = f.s.azure.BeginDeletePrivateEndpoint(t.Context(), id, nil)
		f.check(err)
		f.sim.Advance(creationTime)
		f.connect(names{cluster: f.sim.AddCluster(simulator.Cluster{}).ClusterID}, "moved")

		r := f.run("audit -o name")
		if ids := strings.Fields(r.out); len(ids) != 1 || lastSegment(ids[0]) != forgottenName || !strings.Contains(r.log, "omitted 4 endpoints") {
			t.Errorf("%+v", r)
		}
		for _, finding := range decoded[auditView](t, f.run("audit -o json")).Findings {
			if deletes := strings.Contains(finding.Command, "disconnect"); deletes && lastSegment(finding.EndpointID) != forgottenName {
				t.Errorf("the command for %s is %q", finding.EndpointID, finding.Command)
			}
		}
	})
}

func TestAuditExplainsDuplicatesOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		for _, name := range []string{"a", "b", "c"} {
			f.connect(names{}, name)
		}
		for _, out := range []string{f.screen("audit"), f.run("audit").out} {
			if n := strings.Count(strings.Join(strings.Fields(out), " "), "find out which host name"); n != 1 {
				t.Errorf("the remedy is printed %d times:\n%s", n, out)
			}
		}
	})
}

func TestAuditWarnsOfAPausedCluster(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		f.pause()
		if r := f.run("audit -q"); !strings.Contains(r.log, "is PAUSED") {
			t.Errorf("%+v", r)
		}
	})
}
