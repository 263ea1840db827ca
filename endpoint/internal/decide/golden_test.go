package decide

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"text/tabwriter"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

var update = flag.Bool("update", false, "rewrite the golden table of decisions; read the difference before you commit it")

var defaults = Timing{ConfirmAfter: DefaultConfirmAfter}

const legend = `What each blocking call does next, for each state of Azure and TiDB Cloud, with default options.
A decision is followed by how long reads must confirm it, and by the rule in wait.go that says so.
An error is named by its sentinel. Everything else fits the spec, and the cluster is ACTIVE.
In each part, the tables after "nothing has been begun" list only the rows that differ from it.

== rules, of which the first match applies
`

// Column is one goal in the table.
type Column struct {
	Name         string
	Goal         Goal
	Replacements int // Spec.MaxReplacements
	// Unguarded is the goal without its guards. If it is set, the column shows only what the guards change.
	Unguarded *Goal
}

// section is one table of a part, for the situations that a change produces.
type section struct {
	title  string
	change change
}

// part is a group of columns with its tables. The first section is the one that the others are compared with.
type part struct {
	title    string
	columns  []Column
	rows     []combination
	base     change
	sections []section
}

// CheckDecisions compares every decision with testdata/decisions.txt. A changed rule is a changed line there.
// The arguments are the guarded goals, which need packages that import this one.
func CheckDecisions(t *testing.T, handles, members, findings []Column) {
	t.Helper()
	const file = "testdata/decisions.txt"
	var b strings.Builder
	b.WriteString(legend)
	for _, rule := range append(slices.Clone(waitRules), harmless) {
		fmt.Fprintf(&b, "%-23s %-6v %s\n", rule.name, defaults.duration(rule.wait), rule.reason)
	}
	for _, p := range append(goalParts(), guardParts(handles, members, findings)...) {
		if err := p.write(&b); err != nil {
			t.Fatal(err)
		}
	}
	text := trimmed(b.String())
	if *update {
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if diff := gocmp.Diff(string(want), text); diff != "" {
		t.Errorf("decisions differ (-want +got), -update rewrites them:\n%s", diff)
	}
}

func (p part) write(w io.Writer) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	text := "\n==== " + p.title + "\n"
	first := map[combination]string{}
	for i, section := range p.sections {
		text += "\n== " + section.title + "\nendpoint\tconnection\tTiDB Cloud\tstage"
		for _, column := range p.columns {
			text += "\t" + column.Name
		}
		for _, shown := range p.rows {
			stage, cells := p.decisions(shown, section.change)
			line := stage + "\t" + strings.Join(cells, "\t")
			listed := line != first[shown]
			if i == 0 {
				first[shown], listed = line, slices.ContainsFunc(cells, func(cell string) bool { return cell != unchanged })
			}
			if listed {
				text += fmt.Sprintf("\n%s\t%s", shown, line)
			}
		}
		text += "\n"
	}
	_, err := io.WriteString(table, text)
	return errors.Join(err, table.Flush())
}

// unchanged is the cell of a guard that keeps the decision of its goal.
const unchanged = "="

// decisions returns the stage of a combination, and what each goal does next.
func (p part) decisions(shown combination, change change) (stage string, cells []string) {
	spec, now := connected()
	shown.apply(&now.Endpoint)
	all(p.base, change)(&spec, &now)
	for _, column := range p.columns {
		spec.MaxReplacements = column.Replacements
		cell := decided(column.Goal, spec, now)
		if column.Unguarded != nil && cell == decided(*column.Unguarded, spec, now) {
			cell = unchanged
		}
		cells = append(cells, cell)
	}
	if now.Endpoint.ReadError != "" {
		return "-", cells
	}
	return now.stage().String(), cells
}

// decided returns a decision as the table shows it.
func decided(goal Goal, spec model.Spec, now Situation) string {
	now.Blocking = true
	p, err := goal.propose(spec, defaults, Observation{Situation: now})
	text := string(p.action)
	if err != nil {
		text = "error"
		sentinels := map[string]error{"RemoveFirst": ErrRemoveFirst, "CleanUpFirst": ErrCleanUpFirst, "NothingDeleted": ErrNothingDeleted}
		maps.Insert(sentinels, maps.All(errs.Sentinels()))
		for name, sentinel := range sentinels {
			if errors.Is(err, sentinel) {
				text = "Err" + name
			}
		}
	}
	rule := p.rule()
	return fmt.Sprintf("%s %v %s", text, defaults.duration(rule.wait), rule.name)
}

// combination is what both clouds can show of one endpoint; "" is nothing.
type combination struct {
	state      privatelink.ProvisioningState
	connection privatelink.ConnectionStatus
	status     model.Status
}

func combinations() (all []combination) {
	connections := []privatelink.ConnectionStatus{
		privatelink.ConnectionStatusPending, privatelink.ConnectionStatusApproved, privatelink.ConnectionStatusRejected, privatelink.ConnectionStatusDisconnected,
	}
	for _, state := range []privatelink.ProvisioningState{
		"", privatelink.ProvisioningStateUpdating, privatelink.ProvisioningStateSucceeded, privatelink.ProvisioningStateFailed, privatelink.ProvisioningStateDeleting,
	} {
		for _, connection := range connections {
			if state == "" {
				connection = ""
			}
			for _, status := range append([]model.Status{""}, model.Statuses()...) {
				all = append(all, combination{state, connection, status})
			}
			if state == "" {
				break
			}
		}
	}
	return all
}

func (c combination) apply(endpoint *model.EndpointSnapshot) {
	if c.state == "" {
		*endpoint = model.EndpointSnapshot{ID: endpoint.ID, Connection: endpoint.Connection}
	}
	endpoint.ProvisioningState, endpoint.ConnectionStatus, endpoint.Connection.Status = c.state, c.connection, c.status
	if c.status == "" {
		endpoint.Connection = model.Connection{}
	}
}

func (c combination) String() string {
	return fmt.Sprintf("%s\t%s\t%s", cmp.Or(string(c.state), "-"), cmp.Or(string(c.connection), "-"), cmp.Or(string(c.status), "-"))
}

// trimmed returns a text without spaces at the ends of its lines.
func trimmed(text string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		lines[i] = strings.TrimRight(line, " ")
	}
	return strings.Join(lines, "\n")
}
