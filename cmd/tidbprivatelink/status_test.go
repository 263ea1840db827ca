package main

import (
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
	"github.com/icholy/digest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// fixture is the initial state of --simulator, which a test changes and then runs commands against.
// It must be used in a synctest bubble.
type fixture struct {
	t    *testing.T
	sim  *simulator.Simulator
	s    *session
	file string // the state file, once a command has run
}

func newFixture(t *testing.T) *fixture {
	t.Helper()
	m, _, _ := machineFor(nil, "")
	a := &app{machine: m, quiet: true}
	f := &fixture{t: t, sim: simulator.New(a.worldOptions(true))}
	f.check(a.populate(t.Context(), f.sim))
	s, err := a.connectTo(worldParts(f.sim, a.clock, nil))
	f.check(err)
	f.s = s
	return f
}

func (f *fixture) check(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

// connect connects an endpoint and returns its resource ID.
func (f *fixture) connect(n names, name string) string {
	f.t.Helper()
	spec, err := n.newSpec(f.s.defaults, wish{}, name)
	f.check(err)
	_, err = f.s.client.Connect(f.t.Context(), spec, nil)
	f.check(err)
	return spec.EndpointID.String()
}

// misregister creates an endpoint and registers it with an IP address that it does not have.
func (f *fixture) misregister(name string) string {
	f.t.Helper()
	id := created(f.t.Context(), f.t, f.s, worldGroup, name)
	service, err := f.s.client.Service(f.t.Context(), endpoint.NodeGroupID{Cluster: f.s.defaults.cluster}, nil)
	f.check(err)
	group := service.Snapshot().NodeGroup
	_, err = f.s.tidb.BeginCreatePrivateEndpointConnection(f.t.Context(), group.Cluster, group.ID, tidbcloud.CreatePrivateEndpointConnectionParameters{EndpointID: id, PrivateIPAddress: "10.0.0.99"}, nil)
	f.check(err)
	f.sim.Advance(10 * time.Minute)
	return id
}

// pause pauses the default cluster.
func (f *fixture) pause() {
	f.t.Helper()
	account := f.sim.Account()
	req, err := http.NewRequestWithContext(f.t.Context(), http.MethodPost, "https://dedicated.tidbapi.com/v1beta1/clusters/"+f.s.defaults.cluster+":pauseCluster", strings.NewReader("{}"))
	f.check(err)
	resp, err := (&digest.Transport{Username: account.APIKey.Public, Password: string(account.APIKey.Private), Transport: f.sim}).RoundTrip(req)
	f.check(err)
	f.check(resp.Body.Close())
	f.sim.Advance(time.Hour)
}

// args returns the arguments of a command line. The first call saves the simulator's state.
func (f *fixture) args(line string) []string {
	f.t.Helper()
	if f.file == "" {
		var state strings.Builder
		f.check(f.sim.Save(&state))
		f.file = filepath.Join(f.t.TempDir(), "state.json")
		f.check(os.WriteFile(f.file, []byte(state.String()), 0o600))
	}
	return append(strings.Fields(line), "--simulator="+f.file)
}

func (f *fixture) run(line string) result {
	f.t.Helper()
	return call(f.t.Context(), nil, "", f.args(line)...)
}

// screen returns what a command prints on a terminal of 80 columns.
func (f *fixture) screen(line string) string {
	f.t.Helper()
	m, out, _ := machineFor(map[string]string{envNoColor: "1"}, "")
	m.width = 80
	run(f.t.Context(), f.args(line), m)
	return out.String()
}

// decoded returns the JSON output of a command.
func decoded[T any](t *testing.T, r result) (value T) {
	t.Helper()
	if err := json.Unmarshal([]byte(r.out), &value); err != nil {
		t.Fatalf("%v: %+v", err, r)
	}
	return value
}

// TestCommandsAgreeOnTheState checks that every command that shows a state shows the same one.
func TestCommandsAgreeOnTheState(t *testing.T) {
	t.Parallel()
	for want, prepare := range map[string]func(*fixture){
		stateActive:       func(f *fixture) { f.connect(names{}, "orders") },
		stateWrongAddress: func(f *fixture) { f.misregister("orders") },
		statePaused:       func(f *fixture) { f.connect(names{}, "orders"); f.pause() },
		"Rejected":        func(f *fixture) { f.check(f.sim.RejectConnection(f.connect(names{}, "orders"), "no")) },
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				f := newFixture(t)
				prepare(f)
				one := decoded[endpointView](t, f.run("status orders -o json"))
				if (one.Reason == "") != (want == stateActive) {
					t.Errorf("the reason is %q", one.Reason)
				}
				got := map[string]string{
					"status orders": one.State,
					"status":        decoded[listView](t, f.run("status -o json")).Endpoints[2].State,
					"status -A":     decoded[listView](t, f.run("status -A -o json")).Endpoints[2].State,
					"inspect":       decoded[reportView](t, f.run("inspect orders -o json")).Endpoint.State,
					"verify":        decoded[reportView](t, f.run("verify orders -o json")).Endpoint.State,
					"disconnect":    decoded[planView](t, f.run("disconnect orders --dry-run -o json")).Endpoint.State,
				}
				findings := decoded[auditView](t, f.run("audit -o json")).Findings
				got["audit"] = findings[len(findings)-1].State // at least a duplicate of "connected"
				for command, state := range got {
					if state != want {
						t.Errorf("%s shows %s, want %s", command, state, want)
					}
				}
				if r := f.run("status --broken -o name"); strings.Contains(r.out, "/orders") == (want == stateActive) {
					t.Errorf("--broken: %+v", r)
				}
				if r := f.run("status orders --wait"); (r.code == exitDone) != (want == stateActive) {
					t.Errorf("--wait: %+v", r)
				}
			})
		})
	}
}

func TestStatusOfAnotherClustersEndpoint(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		prod := f.sim.AddCluster(simulator.Cluster{DisplayName: "prod"})
		f.connect(names{cluster: prod.ClusterID}, "cron")
		r := f.run("status cron -q -o json")
		if state := decoded[endpointView](t, r).State; state != stateOtherService || !strings.Contains(r.log, "--cluster "+prod.ClusterID) {
			t.Errorf("the state is %s: %+v", state, r)
		}
	})
}

func TestStatusWhenAzureIsPartlyUnreadable(t *testing.T) {
	t.Parallel()
	deny := func(path string) simulator.Fault {
		return simulator.Fault{Cloud: "azure", Method: http.MethodGet, Path: path, Kind: simulator.FaultKindRefuse, Status: http.StatusForbidden, Code: "AuthorizationFailed", Times: -1}
	}
	emptyList := deny("privateEndpoints")
	emptyList.Status, emptyList.Code = http.StatusNotFound, "ResourceGroupNotFound"
	otherTenant := deny("")
	otherTenant.Status, otherTenant.Code = http.StatusNotFound, "SubscriptionNotFound"
	for name, test := range map[string]struct {
		faults   []simulator.Fault
		state    string
		warnings int
		exit     int
	}{
		"the list is denied":      {[]simulator.Fault{deny("privateEndpoints")}, stateActive, 0, exitDone},
		"the list omits it":       {[]simulator.Fault{emptyList}, stateActive, 0, exitDone},
		"the interface is denied": {[]simulator.Fault{deny("networkInterfaces/*")}, stateActive, 0, exitDone},
		"the endpoint is denied":  {[]simulator.Fault{deny("privateEndpoints"), deny("privateEndpoints/connected")}, stateUnknown, 1, exitDone},
		"everything is denied":    {[]simulator.Fault{deny("")}, stateUnknown, 0, exitFailed},
		"another tenant":          {[]simulator.Fault{otherTenant}, stateUnknown, 0, exitFailed},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				f := newFixture(t)
				for _, fault := range test.faults {
					f.check(f.sim.InjectFault(fault))
				}
				d, err := names{}.list(t.Context(), f.s, false)
				if got := d.data.(listView).Endpoints[0]; got.State != test.state || len(d.warnings) != test.warnings || exitOf(err) != test.exit {
					t.Errorf("got %+v, warnings %q and error %v; want %+v", got, d.warnings, err, test)
				}
			})
		})
	}
}

func TestStatusIsSortedAndKeepsNamesApart(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const long = "pe-payments-production-eastus2-customer-facing-00"
		f := newFixture(t)
		f.sim.AddResourceGroup("apps", "eastus2")
		f.connect(names{cluster: f.sim.AddCluster(simulator.Cluster{DisplayName: "billing"}).ClusterID}, "zeta")
		f.connect(names{}, long+"2")
		f.connect(names{}, long+"1")
		f.connect(names{resourceGroup: "apps"}, connectedName)
		var got []string
		for line := range strings.Lines(f.screen("status -A")) {
			got = append(got, strings.Join(strings.Fields(line), " "))
		}
		want := []string{
			"CLUSTER ENDPOINT STATE", "billing zeta Active", "cluster-1 apps/connected Active", "cluster-1 network/connected Active",
			"cluster-1 forgotten Discovered", "cluster-1 " + long + "1 Active", "cluster-1 " + long + "2 Active",
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("(-want +got):\n%s", diff)
		}
		if header := strings.Fields(f.run("status -A").out)[:5]; !slices.Equal(header, []string{"CLUSTER", "STATUS", "ADDRESS", "HOST", "ENDPOINT"}) {
			t.Errorf("the piped columns are %q", header)
		}
		if out := f.screen("service"); !strings.Contains(out, "/subscriptions/") || !strings.Contains(out, "/privateLinkServices/") {
			t.Errorf("service shows\n%s", out)
		}
	})
}

func TestTruncatedCellsStayDifferent(t *testing.T) {
	t.Parallel()
	for _, tail := range []string{"", strings.Repeat("z", 40)} {
		row := []string{"target", strings.Repeat("a", 40) + "1" + tail, strings.Repeat("a", 40) + "2" + tail}
		cells := strings.Fields(fitted([][]string{{"property", "Azure", "DNS"}, row}, 50, false))
		if cells[4] == cells[5] || len(cells[4]) > 25 {
			t.Errorf("the cells are %q", cells)
		}
	}
	name := strings.Repeat("n", 30)
	if table := fitted([][]string{{"ENDPOINT", "HOST"}, {name, name + ".example.com"}}, 50, false); !strings.Contains(table, name+"  nnn") {
		t.Errorf("a host name that starts with the endpoint's name loses its start:\n%s", table)
	}
}

func TestWatchEndsOnlyOnRequest(t *testing.T) {
	t.Parallel()
	for flags, want := range map[string]int{"": exitInterrupted, "--timeout 5m": exitTimedOut} {
		synctest.Test(t, func(t *testing.T) {
			r := call(interruption(t, 2*defaultTimeout), nil, "", strings.Fields("status --watch --simulator "+flags)...)
			if r.code != want || strings.Contains(r.log, "Error") || strings.Contains(r.log, "resume") {
				t.Errorf("%q: got %+v, want exit code %d", flags, r, want)
			}
		})
	}
}

func withFixture(t *testing.T, test func(*testing.T, *fixture)) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) { test(t, newFixture(t)) })
}

// inAzure returns the IDs of the private endpoints with a name.
func (f *fixture) inAzure(name string) (ids []string) {
	for _, e := range f.sim.Snapshot().PrivateEndpoints {
		if lastSegment(e.ID) == name {
			ids = append(ids, e.ID)
		}
	}
	return ids
}
