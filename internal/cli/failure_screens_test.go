package cli

import (
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/base"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
)

const (
	screenWidth  = 100
	pauseCluster = "> api POST clusters/$CLUSTER:pauseCluster {}\n> wait 1h\n"
	brokenFleet  = `> file fleet.yaml
| name: shop
| endpoints:
|   - endpoint: orders
|   - endpoint: billing
|   - endpoint: search
> must fleet -f $DIR/fleet.yaml
> sim DisconnectConnection endpointId=<$SUB/network/orders>
> api DELETE <$SUB/network/billing>
> wait 1h
`
)

// runOn runs a command line on a machine that setup has adapted.
func (s specTest) runOn(line string, setup func(*base.Machine)) result {
	m, out, log := machineFor(s.env, "")
	m.Transport, m.Profiles = s, filepath.Join(s.dir, "profiles.yaml")
	setup(&m)
	code := Run(s.t.Context(), s.split(line), m)
	return result{code, out.String(), log.String()}
}

// screen returns what a terminal shows of both streams, without the note about the simulator.
func (s specTest) screen(line string) string {
	r := s.runOn(line, func(m *base.Machine) { m.Log, m.Width, m.LogWidth = m.Out, screenWidth, screenWidth })
	return strings.Replace(r.out, "Note: this run is simulated. No real resources are read or changed.\n", "", 1)
}

// inState returns a setup that leaves the endpoint orders in one of brokenStates, and then runs the steps.
func inState(state, steps string) func(specTest) {
	return func(s specTest) {
		brokenStates[state](s, s.stored())
		time.Sleep(time.Hour)
		s.play(steps)
	}
}

func afterSteps(steps string) func(specTest) { return func(s specTest) { s.play(steps) } }

// fleetProgress matches the lines whose order depends on timing.
var fleetProgress = regexp.MustCompile(`(?m)^ +\w+  fleet .*\n`)

func TestFailureScreens(t *testing.T) {
	t.Parallel()
	testsize.SkipIfShort(t)
	const fleet = "fleet -f $DIR/fleet.yaml --fail-fast"
	text := "# Both streams on a terminal with 100 columns. IDs are masked after wrapping, and a fleet's progress is omitted.\n"
	for _, situation := range []struct {
		name  string
		setup func(specTest)
		lines []string
	}{
		{"deleted in Azure", inState("deleted in Azure", ""), []string{"inspect orders", "connect orders", "verify orders --fail-fast"}},
		{"wrong address", inState("wrong address", ""), []string{"inspect orders", "plan orders", "inspect orders --wide"}},
		{"acceptance failed", inState("acceptance failed", ""), []string{
			"inspect orders", "verify orders --fail-fast", "verify orders --no-azure --ip 10.0.0.50", "accept orders --fail-fast",
			"connection-string orders --no-azure", "status orders --wait",
		}},
		{"never accepted", inState("never accepted", ""), []string{"inspect orders"}},
		{"in another resource group", afterSteps("> SHOP = sim AddVirtualNetwork resourceGroup=shop\n> must connect orders --subnet $SHOP --resource-group shop\n"), []string{
			"inspect orders", "verify orders --ip 10.0.0.4 --fail-fast",
		}},
		{"re-created in Azure", inState("re-created in Azure", ""), []string{"inspect orders", "plan orders"}},
		{"cluster re-created", inState("cluster re-created", ""), []string{"inspect orders", "disconnect orders --dry-run"}},
		{"rejected, and the cluster is paused", inState("rejected", pauseCluster), []string{"inspect orders", "plan orders"}},
		{"a fleet with two broken entries", afterSteps(brokenFleet), []string{fleet + " --dry-run"}},
		{"two entries share a remedy", afterSteps(brokenFleet + "> sim RejectConnection endpointId=<$SUB/network/search>\n"), []string{fleet + " --dry-run", fleet}},
		{"two entries share a cause", afterSteps(brokenFleet + "> sim DisconnectConnection endpointId=<$SUB/network/search>\n"), []string{fleet + " --dry-run", fleet}},
		{"a mistyped address", afterSteps("> must connect orders\n"), []string{"verify orders --no-azure --ip 10.0.0.99 --fail-fast"}},
		{"never accepted, and the cluster is paused", inState("never accepted", pauseCluster), []string{"accept orders --fail-fast"}},
		{"rejected before its acceptance", inState("never accepted", "> sim RejectConnection endpointId=<$SUB/network/orders>\n"), []string{
			"connection-string orders", "accept orders --no-azure --ip 10.0.0.50 --fail-fast",
		}},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := newSpecTest(t)
			situation.setup(s)
			text += "\n== " + situation.name + "\n"
			for _, line := range situation.lines {
				text += fmt.Sprintf("\n$ %s\n%s", line, s.normalize(fleetProgress.ReplaceAllString(s.screen(line), "")))
			}
		})
	}
	golden(t, "failures-100.txt", text)
}

func TestFailureScreensAreShort(t *testing.T) {
	t.Parallel()
	wrongAddress := func(s specTest) {
		spec := s.stored()
		s.createInAzure(endpoint.Spec{NodeGroup: spec.NodeGroup, EndpointID: spec.EndpointID, SubnetID: spec.SubnetID, Tags: map[string]string{"team": "shop"}})
		s.register("192.0.2.1")
		time.Sleep(time.Hour)
	}
	for name, test := range map[string]struct {
		setup    func(specTest)
		line     string
		maxWords int
	}{
		"deleted in Azure": {inState("deleted in Azure", "> profile cluster=$CLUSTER\n"), "inspect orders", 180},
		"wrong address":    {wrongAddress, "inspect orders", 140},
		"fleet":            {afterSteps(brokenFleet), "fleet -f $DIR/fleet.yaml --dry-run", 200},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := newSpecTest(t)
			test.setup(s)
			screen := s.screen(test.line)
			words := len(strings.Fields(screen))
			t.Logf("%s: %d words", name, words)
			if words > test.maxWords || !strings.Contains(screen, "Remedy: ") {
				t.Errorf("%s: want a remedy within %d words:\n%s", name, test.maxWords, screen)
			}
		})
	}
}

// A screen states a loss once. A stream that is read alone keeps it, and a terminal changes no command.
func TestLossesAreStatedOnce(t *testing.T) {
	t.Parallel()
	testsize.SkipIfShort(t)
	losses := func(text string) int {
		text = strings.Join(strings.Fields(text), " ")
		return strings.Count(text, "old host name") + strings.Count(text, "loses its host name")
	}
	for _, state := range slices.Sorted(maps.Keys(brokenStates)) {
		synctest.Test(t, func(t *testing.T) {
			s := newSpecTest(t)
			inState(state, "")(s)
			piped := s.runOn("inspect orders", func(*base.Machine) {})
			want, screen := losses(piped.out), s.screen("inspect orders")
			onlyOut := s.runOn("inspect orders", func(m *base.Machine) { m.Width = screenWidth })
			onlyLog := s.runOn("inspect orders", func(m *base.Machine) { m.LogWidth = screenWidth })
			s.equal(piped.log, onlyOut.log)
			s.equal(piped.out, onlyLog.out)
			for _, text := range []string{screen, s.screen("plan orders"), onlyOut.out, onlyLog.log} {
				if got := losses(text); got != want {
					t.Errorf("%s: the loss is stated %d times, want %d:\n%s", state, got, want, text)
				}
			}
			if command := suggestedLine.FindStringSubmatch(piped.log)[1]; !strings.HasSuffix(screen, "\n  "+command+"\n") {
				t.Errorf("%s: the screen does not end with %s:\n%s", state, command, screen)
			}
		})
	}
}

func TestFleetStatesEachCause(t *testing.T) {
	t.Parallel()
	const fleet, cause = "fleet -f $DIR/fleet.yaml --fail-fast", "connection is Disconnected"
	synctest.Test(t, func(t *testing.T) {
		s := newSpecTest(t)
		s.play(brokenFleet)
		wantOnce := func(where, text, want string) {
			if n := strings.Count(strings.Join(strings.Fields(text), " "), want); n != 1 {
				t.Errorf("%s has %q %d times:\n%s", where, want, n, text)
			}
		}
		onlyOut := func(m *base.Machine) { m.Width = screenWidth }
		wantOnce("stdout of a plan", s.runOn(fleet+" --dry-run", onlyOut).out, cause)
		wantOnce("TSV", s.runOn(fleet+" --dry-run -o tsv", onlyOut).out, "orders Error azure: connect endpoint orders: the endpoint's "+cause)
		wantOnce("stderr of a run", s.runOn(fleet, onlyOut).log, cause)
		wantOnce("a quiet screen", s.screen(fleet+" --quiet"), cause)

		timedOut := s.screen(fleet + " --timeout 1m") // the missing endpoint is still being confirmed
		for _, want := range []string{"orders failed (Unusable)", cause, "maxReplacements", "Timed out"} {
			wantOnce("the screen after a timeout", timedOut, want)
		}
	})
}
