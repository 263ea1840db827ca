package main

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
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
		subnet := strings.TrimSuffix(strings.TrimPrefix(last, "tidbprivatelink disconnect forgotten --subnet "), " '--simulator="+file+"'")
		if !strings.HasPrefix(subnet, "/subscriptions/") {
			t.Fatalf("the last line is %q", last)
		}
		if r := call(t.Context(), nil, "", "disconnect", "forgotten", "--subnet", subnet, "--simulator="+file, "-y"); r.code != exitDone {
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

// auditReport does what "audit" does for the default cluster and subscription. between runs after the
// library's audit, and before the command reads the state of each endpoint.
func (f *fixture) auditReport(between func()) *document {
	f.t.Helper()
	ctx := f.t.Context()
	scope, _, err := f.s.scope(ctx, nil, []string{f.s.defaults.cluster})
	f.check(err)
	audit, err := f.s.client.Audit(ctx, scope, &endpoint.AuditOptions{Interval: time.Minute})
	f.check(err)
	onlyClusters(audit, scope.ClusterIDs)
	between()
	return auditDocument((&app{}).mender(ctx, f.s), audit, f.s.auditedEndpoints(ctx, audit.Findings))
}

// The profile has a subnet but no resource group. An unregistered endpoint is in that subnet's group, but
// uses a subnet of another group. The connect command that the audit suggests must not create a second one.
func TestAuditSuggestsAConnectThatAdoptsTheEndpoint(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		subnet := f.sim.AddVirtualNetwork(simulator.VirtualNetwork{ResourceGroup: "spoke", Name: "spoke", AddressPrefix: "10.9.0.0/16"})
		spec, err := names{}.newSpec(f.s.defaults, wish{subnet: subnet}, "orders")
		f.check(err)
		service, err := f.s.client.Service(t.Context(), spec.NodeGroup, nil)
		f.check(err)
		_, err = service.CreateEndpoint(t.Context(), spec, nil)
		f.check(err)
		time.Sleep(time.Hour)
		f.s.defaults.resourceGroup = ""

		findings := f.auditReport(func() {}).data.(auditView).Findings
		i := slices.IndexFunc(findings, func(v findingView) bool { return lastSegment(v.EndpointID) == "orders" })
		if i < 0 {
			t.Fatalf("got findings %+v, want one about orders", findings)
		}
		words := strings.Fields(findings[i].Command)
		if len(words) != 5 || words[1] != "connect" || words[3] != "--subnet" {
			t.Fatalf("got the command %q, want connect with --subnet", words)
		}
		spec, err = names{}.findOrNew(t.Context(), f.s, wish{subnet: words[4]}, words[2])
		f.check(err)
		_, err = f.s.connectInFleet(t.Context(), spec)
		f.check(err)
		if ids := f.inAzure("orders"); len(ids) != 1 {
			t.Errorf("%s left the endpoints %q, want one", findings[i].Command, ids)
		}
	})
}

// A failed registration is left over, and its name now belongs to a working endpoint of another cluster.
// Azure fails after the audit's second read. "audit -o name" must not print the working endpoint.
func TestAuditDoesNotNameAWorkingEndpointWhoseStateCannotBeRead(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		_, err := f.sim.AddEndpoint(simulator.Endpoint{Name: "orders", SubnetID: f.s.defaults.subnet, State: simulator.EndpointStateFailed})
		f.check(err)
		f.deleteInAzure(f.onlyID("orders"))
		time.Sleep(time.Hour)
		working := f.connect(names{cluster: f.sim.AddCluster(simulator.Cluster{}).ClusterID}, "orders")
		if names := f.auditReport(func() {}).names; slices.Contains(names, working) {
			t.Fatalf("got %q without a fault", names)
		}
		d := f.auditReport(func() {
			f.check(f.sim.InjectFault(simulator.Fault{Cloud: "azure", Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable, For: 10 * time.Minute}))
		})
		if slices.Contains(d.names, working) {
			t.Errorf("the working endpoint %s is printed as safe to delete", working)
		}
	})
}

// Somebody accepts an endpoint after the audit's second read, while the command is still reading the
// current states. "audit -o name" must not print an endpoint that is now Pending or works.
func TestAuditDoesNotNameAnEndpointThatWasAcceptedMeanwhile(t *testing.T) {
	for state, wait := range map[string]time.Duration{"Pending": 5 * time.Second, "Active": 10 * time.Minute} {
		t.Run(state, func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				spec, err := names{}.newSpec(f.s.defaults, wish{}, forgottenName)
				f.check(err)
				d := f.auditReport(func() {
					owner := f.another().s.client
					_, err := owner.Reconcile(t.Context(), spec, nil)
					f.check(err)
					time.Sleep(wait)
					plan, err := owner.Plan(t.Context(), spec, nil)
					if f.check(err); stateAt(plan.Service, plan.Endpoint) != state {
						t.Fatalf("got state %s, want %s", stateAt(plan.Service, plan.Endpoint), state)
					}
				})
				if slices.Contains(d.names, spec.EndpointID.String()) {
					t.Errorf("the %s endpoint is printed as safe to delete: %q", state, d.rows)
				}
			})
		})
	}
}

// An outage must not silently remove the clusters without registrations from an audit of all clusters.
func TestAuditScopeReportsThatTheClustersCannotBeListed(t *testing.T) {
	for status, fails := range map[int]bool{http.StatusServiceUnavailable: true, http.StatusForbidden: false} {
		t.Run(http.StatusText(status), func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				f.check(f.sim.InjectFault(simulator.Fault{Method: http.MethodGet, Path: "clusters", Times: 100, Kind: simulator.FaultKindRefuse, Status: status}))
				_, warnings, err := f.s.scope(t.Context(), nil, nil)
				if (err != nil) != fails || !fails && len(warnings) != 1 {
					t.Errorf("got error %v and warnings %q, want an error: %t", err, warnings, fails)
				}
			})
		})
	}
}

// The audit finds the endpoint of a deleted cluster. Before the audit's last read, the owner re-creates
// it for another cluster. The new endpoint must not be printed as safe to delete.
func TestAuditDoesNotNameARecreatedEndpointOfADeletedCluster(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		ctx, old := t.Context(), f.sim.AddCluster(simulator.Cluster{}).ClusterID
		id := f.connect(names{cluster: old}, "orders")
		_, err := f.s.tidb.BeginDeleteCluster(ctx, old, nil)
		f.check(err)
		time.Sleep(time.Hour)
		scope, _, err := f.s.scope(ctx, nil, nil)
		f.check(err)
		audit, err := f.s.client.Audit(ctx, scope, &endpoint.AuditOptions{Interval: time.Minute})
		f.check(err)

		owner := f.another()
		owner.deleteInAzure(f.onlyID("orders"))
		owner.connect(names{}, "orders")

		d := auditDocument((&app{}).mender(ctx, f.s), audit, f.s.auditedEndpoints(ctx, audit.Findings))
		if slices.Contains(d.names, id) {
			t.Errorf("the working endpoint is printed as safe to delete: %q\n%s", d.rows, d.notes[len(d.notes)-1])
		}
	})
}

func TestAuditExplainsWhyASubscriptionIsSkipped(t *testing.T) {
	for status, want := range map[int]string{http.StatusForbidden: "credential", http.StatusUnauthorized: "credential", http.StatusServiceUnavailable: "again", http.StatusTooManyRequests: "again"} {
		t.Run(http.StatusText(status), func(t *testing.T) {
			withFixture(t, func(t *testing.T, f *fixture) {
				skipped := f.s.defaults.subscription
				f.otherDefaultSubscription()
				f.check(f.sim.InjectFault(simulator.Fault{Path: skipped + "/providers/Microsoft.Network/privateEndpoints", Times: -1, Kind: simulator.FaultKindRefuse, Status: status}))
				_, warnings, err := f.s.scope(t.Context(), nil, nil)
				if f.check(err); len(warnings) != 1 || !strings.Contains(warnings[0], want) {
					t.Errorf("got warnings %q, want one with %q", warnings, want)
				}
			})
		})
	}
}

func TestAuditReportsThatItCannotCheckForAPausedCluster(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		var printed []string
		f.s.warn = func(text string) { printed = append(printed, text) }
		f.check(f.sim.InjectFault(simulator.Fault{Path: "clusters/" + f.s.defaults.cluster, Times: -1, Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable}))
		if f.s.pausedClusters(t.Context(), []string{f.s.defaults.cluster}); len(printed) != 1 {
			t.Errorf("got warnings %q, want one", printed)
		}
	})
}

// The name of a leftover registration now belongs to a working endpoint of another cluster. The audit has
// seen that endpoint twice, but Azure briefly reports its resource group as missing when the CLI reads it
// once more. "-o name" must not print the endpoint as safe to delete.
func TestAuditDoesNotNameAReusedEndpointAfterABriefNotFound(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		id := f.connect(names{}, "orders")
		f.deleteInAzure(f.onlyID("orders"))
		time.Sleep(time.Hour)
		f.connect(names{cluster: f.sim.AddCluster(simulator.Cluster{}).ClusterID}, "orders")
		time.Sleep(time.Hour)
		d := f.auditReport(func() {
			f.check(f.sim.InjectFault(simulator.Fault{
				Cloud: "azure", Method: http.MethodGet, Kind: simulator.FaultKindRefuse, Status: http.StatusNotFound, Code: "ResourceGroupNotFound", For: 5 * time.Second,
			}))
		})
		if slices.Contains(d.names, id) {
			t.Errorf("the audit names the working endpoint %s as safe to delete", id)
		}
	})
}

// The audit finds an unregistered endpoint that is safe to delete. Before the last read, its owner
// deletes it and creates it again for another cluster, and Azure still shows the gap between the two.
// The endpoint has changed since the audit, so -o name must omit it.
func TestAuditDoesNotNameAnEndpointThatIsBeingRecreated(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		id := created(t.Context(), t, f.s, worldGroup, "orders")
		spec, err := names{cluster: f.sim.AddCluster(simulator.Cluster{}).ClusterID}.newSpec(f.s.defaults, wish{}, "orders")
		f.check(err)
		time.Sleep(time.Hour)
		owner, connected := f.another(), make(chan error, 1)
		d := f.auditReport(func() {
			f.deleteInAzure(f.onlyID("orders"))
			time.Sleep(30 * time.Second)
			f.check(f.sim.SetReadLag(simulator.ReadLag{Azure: 20 * time.Second, Steady: true}))
			go func() {
				_, err := owner.s.client.Connect(t.Context(), spec, nil)
				connected <- err
			}()
			for len(f.inAzure("orders")) == 0 {
				time.Sleep(time.Second)
			}
		})
		if f.check(<-connected); slices.Contains(d.names, id) {
			t.Errorf("the audit names %s as safe to delete, but that ID belongs to a new endpoint", id)
		}
	})
}

// Azure hides another tenant's subscription. The audit must not advise the user to try again.
func TestAuditSkipsAnotherTenantsSubscription(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		subscription := f.sim.AddSubscription(simulator.AzureRoleOwner)
		_, err := f.sim.AddEndpoint(simulator.Endpoint{Name: "partner", SubnetID: f.sim.AddVirtualNetwork(simulator.VirtualNetwork{SubscriptionID: subscription})})
		f.check(err)
		time.Sleep(time.Hour)
		f.check(f.sim.InjectFault(simulator.Fault{Path: "/subscriptions/" + subscription + "/**", Kind: simulator.FaultKindRefuse, Status: http.StatusNotFound, Code: "SubscriptionNotFound", Times: -1}))
		_, warnings, err := f.s.scope(t.Context(), nil, nil)
		if f.check(err); len(warnings) != 1 || !strings.Contains(warnings[0], "credential cannot list") {
			t.Errorf("got warnings %q, want one about the credential", warnings)
		}
	})
}

// Somebody is deleting an unregistered endpoint while the audit runs. A connect command would create it again.
func TestAuditDoesNotSuggestConnectingAnEndpointThatIsBeingDeleted(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		_, err := f.s.azure.BeginDeletePrivateEndpoint(t.Context(), f.onlyID(forgottenName), nil)
		f.check(err)
		findings := decoded[auditView](t, f.run("audit -o json")).Findings
		if len(findings) != 1 || !strings.Contains(findings[0].Command, " inspect ") {
			t.Errorf("got findings %+v, want one that suggests inspect", findings)
		}
	})
}

// Somebody connects an endpoint after the audit has read it, and before the command's last read. The
// output then shows the endpoint as Active, so it must not also mark the endpoint safe to delete.
func TestAuditDoesNotMarkAnEndpointSafeToDeleteThatItShowsAsActive(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		d := f.auditReport(func() { f.another().connect(names{}, forgottenName) })
		findings := d.data.(auditView).Findings
		if !slices.ContainsFunc(findings, func(finding findingView) bool { return finding.State == stateActive }) {
			t.Fatalf("no finding has the state Active: %+v", findings)
		}
		for _, finding := range findings {
			if finding.State == stateActive && len(finding.SafeToDelete) > 0 {
				t.Errorf("the %s finding has the state Active, but safeToDelete is %q", finding.Kind, finding.SafeToDelete)
			}
		}
	})
}
