package integration

import (
	"context"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"text/tabwriter"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
)

var update = flag.Bool("update", false, "rewrite testdata/reporting.txt; read the difference before you commit it")

const legend = `What each call reports for each endpoint state (rows) under each condition (sections).
A cell has the reported state, then "!" and the code of each error or failed check. "-" means no result.
String and ConnectionString use the result of Get. Reconcile shows the state after its first step.
`

// TestReporting checks that all calls agree about an endpoint, whatever is wrong with it or with a cloud.
//
// These cells differ from their neighbors on purpose:
//
//   - Verify passes for an Active or Pending endpoint of a paused cluster. Nothing is left to accept, and
//     Connect succeeds there too. Inspect asks whether applications can connect, so it fails.
//   - While a registration is Deleting, the calls that look ahead to its acceptance (Verify, Plan and the fleet
//     file) report Unusable, as Connect will. The others report the present: NotReady, and not yet broken. Once the
//     deletion has ended, they report Unusable too. Accept waits long enough to see that, unless it is stuck as here.
//   - Without Azure, a Rejected endpoint is Discovered. That state only means that TiDB Cloud lists the endpoint
//     and nobody has accepted it, which is true. The error reports that the rest is unknown.
//   - Reconcile and the fleet file take their state from complete reads only, because they save it and act on it.
//     They report Unknown where Get and Inspect report what one cloud shows.
//   - If the cluster is not found and the connection in Azure is alive, the state is Unknown. TiDB Cloud also
//     responds with 404 if the API key has lost access to a cluster that still has the registration.
//   - A fleet file has no state during throttling. It waits for as long as a cloud throttles, so only the
//     deadline ends the plan, and an interrupted plan has no entries.
func TestReporting(t *testing.T) {
	testsize.SkipIfShortOrRace(t)
	t.Parallel()
	text := legend
	for _, c := range conditions {
		text += "\n# " + c.name + "\nendpoint"
		for _, call := range calls {
			text += "\t" + call.name
		}
		text += "\n"
		for _, s := range subjects {
			t.Run(c.name+"/"+s.name(), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) { text += row(t, s, c) })
			})
		}
	}
	var got strings.Builder
	table := tabwriter.NewWriter(&got, 0, 0, 2, ' ', 0)
	_, err := fmt.Fprint(table, text)
	check(t, err)
	check(t, table.Flush())

	const golden = "testdata/reporting.txt"
	if *update {
		check(t, os.WriteFile(golden, []byte(got.String()), 0o644))
	}
	want, err := os.ReadFile(golden)
	check(t, err)
	if diff := cmp.Diff(string(want), got.String()); diff != "" {
		t.Errorf("%s (-want +got):\n%s", golden, diff)
	}
}

// row makes every call, checks the rules and returns a line of the table.
func row(t *testing.T, s subject, c condition) string {
	line := s.name()
	scene := newScene(t, s, c)
	for _, call := range calls {
		ctx, cancel := context.WithTimeout(t.Context(), c.timeout)
		got := call.ask(scene, ctx)
		cancel()
		line += "\t" + got.String()
		broken := s.code == endpoint.CodeUnusable && (c.code == "" || c.code == endpoint.CodeClusterPaused)
		if (call.name == "Inspect" || call.name == "Verify") && broken && !slices.Contains(got.codes, s.code) {
			t.Errorf("%s reports %v, but the endpoint must be replaced", call.name, got)
		}
		for _, rule := range rules {
			if !rule.holds(s, c, got) {
				t.Errorf("%s reports %v, but %s", call.name, got, rule.text)
			}
		}
		if call.changes {
			scene = newScene(t, s, c)
		}
		time.Sleep(time.Hour) // lets the client's rate limiter recover
	}
	return line + "\n"
}

var rules = []struct {
	text  string
	holds func(subject, condition, answer) bool
}{
	{"what could not be read is never reported as missing", func(s subject, c condition, a answer) bool {
		missing := []endpoint.State{endpoint.StateGone, endpoint.StateAbsent, endpoint.StateUnregistered}
		absentFromAzure := s.state == endpoint.StateGone || s.state == endpoint.StateAbsent
		provedMissing := absentFromAzure && c.cloud != "azure"
		wronglyNotFound := slices.Contains(a.codes, endpoint.CodeNotFound) && !provedMissing
		return c.cloud == "" || !slices.Contains(missing, a.state) && !wronglyNotFound
	}},
	{"a broken endpoint is never shown as working", func(s subject, c condition, a answer) bool {
		if a.note == "DSN" {
			return s.state == endpoint.StateActive // the DSN stays valid while the cluster is paused
		}
		return a.state != endpoint.StateActive || s.state == endpoint.StateActive && c.code == ""
	}},
	{"one cause has one code", func(s subject, c condition, a answer) bool {
		causes := []endpoint.Code{s.code, c.code}
		if s.state == endpoint.StateGone && c.cloud == "tidbcloud" {
			causes = append(causes, endpoint.CodeNotFound) // only Azure's side is known
		}
		if s.state == endpoint.StateDeleting && a.forecast {
			causes = append(causes, endpoint.CodeUnusable) // the deletion will leave the endpoint Disconnected
		}
		return !slices.ContainsFunc(a.codes, func(code endpoint.Code) bool { return !slices.Contains(causes, code) })
	}},
}
