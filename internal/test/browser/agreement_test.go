package browser

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// condition is a state that an endpoint can be in. Each has a separate cluster and subnet.
type condition struct {
	name string
	// prepare may advance the clock. then starts an operation that must still be running in the checks.
	prepare, then func(w *world, name string)
	opens         bool   // whether a connection opens
	audited       bool   // whether audit has a finding: waiting or resuming the cluster does not fix it
	state         string // in the web UI
}

func conditions() []condition {
	type action = func(*world, string)
	connect := func(w *world, name string) { w.connect(name, w.cluster, "") }
	create := func(w *world, name string) { w.create(name, w.cluster.ServiceID) }
	remove := (*world).deletes
	command := func(command, argument string) action {
		return func(w *world, name string) { w.command(command, argument, w.endpointID(name)) }
	}
	cluster := func(method, suffix string) action {
		return func(w *world, _ string) { w.send(method, "/v1beta1/clusters/"+w.cluster.ClusterID+suffix, "{}") }
	}
	pause := cluster("POST", ":pauseCluster")
	unregister := func(w *world, name string) {
		c := w.registration(name)
		w.send("DELETE", "/v1beta1/clusters/"+c.ClusterID+"/tidbNodeGroups/"+c.NodeGroupID+"/privateEndpointConnections/"+c.ID, "null")
	}
	failAcceptance := func(w *world, _ string) { w.command("FailNextAcceptance", "clusterId", w.cluster.ClusterID) }
	failOperation := command("FailNextOperation", "resourceId")
	inOrder := func(actions ...action) action {
		return func(w *world, name string) {
			for _, do := range actions {
				do(w, name)
				w.settle()
			}
		}
	}
	return []condition{
		{name: "working", prepare: connect, opens: true, state: "Active"},
		{name: "update-failed", prepare: inOrder(connect, failOperation, create), opens: true, state: "Active"},
		{name: "wrong-address", prepare: func(w *world, name string) { w.connect(name, w.cluster, "10.0.0.99") }, audited: true, state: "Wrong address"},
		{name: "rejected", prepare: inOrder(connect, command("RejectConnection", "endpointId")), audited: true, state: "Rejected"},
		{name: "disconnected", prepare: inOrder(connect, command("DisconnectConnection", "endpointId")), audited: true, state: "Disconnected"},
		{name: "unregistered", prepare: inOrder(connect, unregister), audited: true, state: "Disconnected"},
		{name: "deleted-in-azure", prepare: inOrder(connect, remove), audited: true, state: "Deleted in Azure"},
		{name: "re-created", prepare: inOrder(connect, remove, create), audited: true, state: "Replaced"},
		{name: "acceptance-failed", prepare: inOrder(failAcceptance, connect), audited: true, state: "Failed"},
		{name: "creation-failed", prepare: inOrder(failOperation, create), audited: true, state: "Failed"},
		{name: "not-accepted", prepare: inOrder(create), audited: true, state: "Discovered"},
		{name: "cluster-deleted", prepare: inOrder(connect, cluster("DELETE", "")), audited: true, state: "Disconnected"},
		{name: "paused", prepare: inOrder(connect, pause), state: "Cluster paused"},
		{name: "pausing", prepare: connect, then: pause, state: "Cluster paused"},
		{name: "resuming", prepare: inOrder(connect, pause), then: cluster("POST", ":resumeCluster"), state: "Cluster paused"},
		{name: "activating", prepare: inOrder(create), then: func(w *world, name string) { w.accept(name, w.cluster, w.address(name)) }, state: "Pending"},
		{name: "unregistering", prepare: connect, then: unregister, state: "Deleting"},
	}
}

// TestFrontEndsAgree puts an endpoint in each state, and checks that status, audit, inspect, plan
// and the web UI agree with whether a connection opens in the simulated network.
func TestFrontEndsAgree(t *testing.T) {
	t.Parallel()
	variables := filepath.Join(t.TempDir(), "env")
	server := newServedWorld(t, "-env", variables)
	cli := newCLI(server, variables)
	all, worlds := conditions(), map[string]*world{}
	for _, c := range all {
		w := *server
		w.decode(w.post("commands/AddCluster", fmt.Sprintf(`{"displayName":%q}`, c.name)), &w.cluster)
		var network struct{ SubnetID string }
		w.decode(w.post("commands/AddVirtualNetwork", fmt.Sprintf(`{"name":%q}`, c.name)), &network)
		w.subnet, worlds[c.name] = network.SubnetID, &w
		c.prepare(&w, c.name)
	}
	for _, c := range all {
		if c.then != nil {
			c.then(worlds[c.name], c.name)
		}
	}

	var status struct{ Endpoints []struct{ ID, State string } }
	var audit struct{ Findings []struct{ EndpointID string } }
	server.decode(cli.run("status", "-A", "-o", "json").stdout, &status)
	server.decode(cli.run("audit", "--interval=-1s", "-o", "json").stdout, &audit)
	for _, c := range all {
		w := worlds[c.name]
		id := w.endpointID(c.name)
		if opens := w.opens(c.name); opens != c.opens {
			t.Errorf("%s: a connection opens: %v, want %v", c.name, opens, c.opens)
		}
		if active := slices.Contains(status.Endpoints, struct{ ID, State string }{id, "Active"}); active != c.opens {
			t.Errorf("%s: status shows it as Active: %v, want %v", c.name, active, c.opens)
		}
		if found := slices.Contains(audit.Findings, struct{ EndpointID string }{id}); found != c.audited {
			t.Errorf("%s: audit has a finding: %v, want %v", c.name, found, c.audited)
		}
		endpoint := []string{id, "--cluster", w.cluster.ClusterID, "--subnet", w.subnet, "-o", "json"}
		if got := cli.run(append([]string{"inspect"}, endpoint...)...); (got.code == 0) != c.opens {
			t.Errorf("%s: inspect exits with %d, but a connection opens: %v\n%s%s", c.name, got.code, c.opens, got.stdout, got.stderr)
		}
		// A plan has nothing to do for a paused cluster, so it must warn.
		var plan struct{ Warnings []string }
		got := cli.run(append([]string{"plan"}, endpoint...)...)
		if got.code == 0 {
			server.decode(got.stdout, &plan)
		}
		if clean := got.code == 0 && len(plan.Warnings) == 0; clean != c.opens {
			t.Errorf("%s: plan exits with %d and the warnings %q, but a connection opens: %v\n%s", c.name, got.code, plan.Warnings, c.opens, got.stderr)
		}
	}

	t.Run("web UI", func(t *testing.T) {
		b := open(t, server.page(""))
		b.until(fmt.Sprint(names, ".length === ", len(all)))
		var rows map[string]struct {
			State string
			Works bool
		}
		b.eval(`Object.fromEntries([...document.querySelectorAll('.rows tr[data-key]')].map(row =>
			[row.querySelector('.name').innerText, {State: row.querySelector('.state b').innerText, Works: Boolean(row.querySelector('.mark .good'))}]))`, &rows)
		for _, c := range all {
			if got := rows[c.name]; got.Works != c.opens || got.State != c.state {
				t.Errorf("%s: got %+v, want the state %s; a connection opens: %v", c.name, got, c.state, c.opens)
			}
		}
		b.quiet()
	})
}

// registration returns an endpoint's registration, or the zero value if it has none.
func (w *world) registration(name string) simulator.ConnectionSnapshot {
	for _, c := range w.snapshot().Connections {
		if strings.EqualFold(c.EndpointID, w.endpointID(name)) {
			return c
		}
	}
	return simulator.ConnectionSnapshot{}
}

// opens resolves an endpoint's host name in its virtual network, and reports whether the cluster
// responds at that address.
func (w *world) opens(name string) bool {
	network, _, _ := strings.Cut(w.subnet, "/subnets/")
	var result struct {
		Addresses []string
		ClusterID string
	}
	w.decode(w.post("commands/LookupHost", fmt.Sprintf(`{"networkId":%q,"host":%q}`, network, w.registration(name).Host)), &result)
	if len(result.Addresses) == 0 {
		return false
	}
	w.decode(w.post("commands/Reach", fmt.Sprintf(`{"networkId":%q,"address":"%s:4000"}`, network, result.Addresses[0])), &result)
	return result.ClusterID == w.cluster.ClusterID
}

// commandLine runs the CLI against a served simulator.
type commandLine struct {
	server      *world
	binary      string
	environment []string
}

// newCLI returns a runner for the CLI. It passes on the server's credentials and URLs, but not its default
// cluster and subnet, and none of the user's variables.
func newCLI(server *world, variablesFile string) commandLine {
	text, err := os.ReadFile(variablesFile)
	server.must(err)
	environment := []string{"HOME=" + server.TempDir(), "AZURE_TOKEN_CREDENTIALS=EnvironmentCredential"}
	for line := range strings.Lines(strings.ReplaceAll(string(text), "'", "")) {
		variable, ok := strings.CutPrefix(strings.TrimSpace(line), "export ")
		name, _, _ := strings.Cut(variable, "=")
		if ok && !slices.Contains([]string{"TIDBCLOUD_CLUSTER_ID", "TIDBCLOUD_NODE_GROUP_ID", "AZURE_SUBNET_ID"}, name) {
			environment = append(environment, variable)
		}
	}
	return commandLine{server, commandPath(server.T, "tidbprivatelink"), environment}
}

type commandResult struct {
	code           int
	stdout, stderr string
}

// run runs a command with a new API key, because rate limits do not reset while the clock is paused.
func (c commandLine) run(args ...string) commandResult {
	c.server.Helper()
	var key map[string]string
	c.server.decode(c.server.post("commands/AddAPIKey", fmt.Sprintf(`{"role":%q}`, simulator.RoleOrganizationOwner)), &key)
	var stdout, stderr bytes.Buffer
	command := exec.CommandContext(c.server.Context(), c.binary, append(args, "--timeout", patience.String())...)
	command.Env = append(slices.Clone(c.environment), "TIDBCLOUD_PUBLIC_KEY="+key["public"], "TIDBCLOUD_PRIVATE_KEY="+key["private"])
	command.Stdout, command.Stderr = &stdout, &stderr
	const invalidUsage = 2
	if err := command.Run(); command.ProcessState == nil || command.ProcessState.ExitCode() == invalidUsage {
		c.server.Fatalf("%q: %v\n%s", args, err, &stderr)
	}
	return commandResult{command.ProcessState.ExitCode(), stdout.String(), stderr.String()}
}
