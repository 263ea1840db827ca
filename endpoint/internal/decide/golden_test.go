package decide

import (
	"bytes"
	"cmp"
	"errors"
	"flag"
	"fmt"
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
The tables after "nothing has been begun" list only the rows that differ from it.

== rules, of which the first match applies
`

// verb is a column of the table: what a method does next.
type verb struct {
	name string
	goal Goal
	most int // Spec.MaxReplacements
}

// TestDecisions holds every decision in testdata/decisions.txt: for each combination of what both
// clouds can show of an endpoint, its stage and what each verb does next. A changed rule is a changed
// line there.
func TestDecisions(t *testing.T) {
	t.Parallel()
	const file = "testdata/decisions.txt"
	verbs := []verb{
		{"Connect", Connecting(), 0}, {"Connect, may replace", Connecting(), 1},
		{"CreateEndpoint", Creating(), 0}, {"Accept", Accepting(), 0}, {"WaitUntilActive", Awaiting(), 0}, {"Disconnect", Disconnecting(), 0},
	}
	var b bytes.Buffer
	b.WriteString(legend)
	for _, rule := range append(slices.Clone(waitRules), harmless) {
		fmt.Fprintf(&b, "%-23s %-6v %s\n", rule.name, defaults.duration(rule.wait), rule.reason)
	}
	plain := map[combination]string{}
	for i, section := range []struct {
		title  string
		change change
	}{
		{"nothing has been begun", func(*model.Spec, *Situation) {}},
		{"the run has created the private endpoint", func(_ *model.Spec, s *Situation) { s.Begin(model.ActionCreateEndpoint) }},
		{"the run has accepted it", func(_ *model.Spec, s *Situation) { s.Begin(model.ActionAccept) }},
		{"the run has deleted it in Azure", func(_ *model.Spec, s *Situation) {
			s.Begin(model.ActionDeleteEndpoint)
			s.Orphaned = s.Endpoint.Connection.ID
		}},
		{"the run has deleted its registration", func(_ *model.Spec, s *Situation) { s.Begin(model.ActionUnregister) }},
		{"the run has deleted a registration without a private endpoint", func(_ *model.Spec, s *Situation) {
			if !s.inAzure() {
				s.BeginUnregister(*s)
			}
		}},
		{"the registered address is another one", func(_ *model.Spec, s *Situation) {
			if s.Endpoint.Connection.ID != "" {
				s.Endpoint.Connection.PrivateIPAddress = "10.0.0.9"
			}
		}},
		{"Azure shows a newer endpoint than the registered one", func(_ *model.Spec, s *Situation) {
			s.Paired = model.Pairing{Registration: "3", Interface: "/any/earlier.nic"}
		}},
		{"the endpoint leads to another service", func(_ *model.Spec, s *Situation) {
			if s.Endpoint.ServiceID != "" {
				s.Endpoint.ServiceID = servicePrefix + "another"
			}
		}},
		{"the spec names another subnet", func(spec *model.Spec, _ *Situation) { spec.SubnetID = subnet("another") }},
		{"the endpoint service is Creating", func(_ *model.Spec, s *Situation) { s.Service.Status = model.ServiceStatusCreating }},
		{"the cluster is PAUSED", func(_ *model.Spec, s *Situation) { s.Service.ClusterState = "PAUSED" }},
	} {
		fmt.Fprintf(&b, "\n== %s\n", section.title)
		rows := "endpoint\tconnection\tTiDB Cloud\tstage"
		for _, v := range verbs {
			rows += "\t" + v.name
		}
		for _, shown := range combinations() {
			line := decisionsOf(verbs, shown, section.change)
			if i == 0 {
				plain[shown] = line
			} else if line == plain[shown] {
				continue
			}
			rows += fmt.Sprintf("\n%s\t%s", shown, line)
		}
		table := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
		_, err := table.Write([]byte(rows + "\n"))
		if err = errors.Join(err, table.Flush()); err != nil {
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

// decisionsOf returns the stage of a combination and what each verb does next.
func decisionsOf(verbs []verb, shown combination, change change) string {
	spec, now := connected()
	shown.apply(&now.Endpoint)
	change(&spec, &now)
	line := []string{now.stage().String()}
	for _, v := range verbs {
		spec.MaxReplacements = v.most
		line = append(line, decided(v.goal, spec, now))
	}
	return strings.Join(line, "\t")
}

// decided returns a decision as the table shows it.
func decided(goal Goal, spec model.Spec, now Situation) string {
	now.Blocking = true
	p, err := goal.propose(spec, defaults, Observation{Situation: now})
	text := string(p.action)
	if err != nil {
		text = "error"
		for name, sentinel := range errs.Sentinels() {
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
			for _, status := range append([]model.Status{""}, []model.Status{model.StatusDiscovered, model.StatusPending, model.StatusActive, model.StatusDeleting, model.StatusFailed}...) {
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
