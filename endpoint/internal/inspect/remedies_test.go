package inspect_test

import (
	"net/http"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// advice is what Inspect should say, and how to carry it out.
type advice struct {
	cause  endpoint.CheckName
	found  string // in what was found
	remedy string // in the remedy
	follow func(*testing.T, *fixture.Site)
}

// broken is a broken situation and the steps that repair it.
type broken struct {
	cluster simulator.Cluster
	prepare func(*testing.T, *fixture.Site)
	way     []advice
	gone    bool // the way ends with nothing left
}

// The calls that remedies name.
func connect(t *testing.T, w *fixture.Site) { w.Connect(t) }

func disconnect(t *testing.T, w *fixture.Site) {
	fixture.Check(t, w.Client.Disconnect(t.Context(), w.Spec, nil))
}

// underAnotherName connects a second endpoint, which gets the address. It then deletes the first, because the
// test expects one endpoint.
func underAnotherName(address string) func(*testing.T, *fixture.Site) {
	return func(t *testing.T, w *fixture.Site) {
		first := w.MinimalSpec()
		first.NodeGroup.Cluster = w.Cluster.ClusterID
		w.Spec.EndpointID.Name = "another"
		connect(t, w)
		fixture.Check(t, w.Client.Disconnect(t.Context(), first, nil))
		w.Machine.Addresses = []string{address}
	}
}

func await(d time.Duration) func(*testing.T, *fixture.Site) {
	return func(*testing.T, *fixture.Site) { time.Sleep(d) }
}

// support is TiDB Cloud's answer to a ticket about a service.
func support(t *testing.T, w *fixture.Site) {
	fixture.Check(t, w.Sim.ReleaseService(w.Cluster.ClusterID))
	connect(t, w)
}

// deleteCluster begins to delete the world's cluster, and waits for it or not.
func deleteCluster(t *testing.T, w *fixture.Site, wait bool) {
	poller, err := w.TiDB.BeginDeleteCluster(t.Context(), w.Cluster.ClusterID, nil)
	fixture.Check(t, err)
	if wait {
		_, err = poller.PollUntilDone(t.Context(), nil)
		fixture.Check(t, err)
	}
}

func brokenSituations() map[string]broken {
	created := simulator.Cluster{JustCreated: true}
	one := func(cause endpoint.CheckName, found, remedy string, follow func(*testing.T, *fixture.Site)) []advice {
		return []advice{{cause, found, remedy, follow}}
	}
	unreachable := os.ErrDeadlineExceeded
	return map[string]broken{
		"service creating": {created, func(t *testing.T, w *fixture.Site) { time.Sleep(3 * time.Minute) },
			one(endpoint.CheckNameService, "Creating", "(use EndpointService.WaitUntilActive)", connect), false},
		"service creating too long": {created, func(t *testing.T, w *fixture.Site) {
			fixture.Check(t, w.Sim.HoldService(w.Cluster.ClusterID))
			time.Sleep(7 * time.Minute)
		}, one(endpoint.CheckNameService, "Creating", "submit a TiDB Cloud support ticket for cluster", support), false},
		"service failed": {created, func(t *testing.T, w *fixture.Site) { fixture.Check(t, w.Sim.FailService(w.Cluster.ClusterID)) },
			one(endpoint.CheckNameService, "Failed", "submit a TiDB Cloud support ticket for cluster", support), false},
		"cluster deleting": {simulator.Cluster{}, func(t *testing.T, w *fixture.Site) { w.Connect(t); deleteCluster(t, w, false) },
			one(endpoint.CheckNameCluster, "DELETING", "this cluster is being deleted. Delete what is left of the endpoint with Client.Disconnect", disconnect), true},
		"cluster deleted": {simulator.Cluster{}, func(t *testing.T, w *fixture.Site) { w.Connect(t); deleteCluster(t, w, true) },
			one(endpoint.CheckNameCluster, "does not exist or is not visible", "if the cluster was deleted, delete what is left of the endpoint with Client.Disconnect", disconnect), true},
		"cluster deleted, nothing there": {simulator.Cluster{}, func(t *testing.T, w *fixture.Site) { deleteCluster(t, w, true) },
			one(endpoint.CheckNameCluster, "does not exist or is not visible", "no action is needed", nil), true},
		"wrong cluster": {simulator.Cluster{}, func(t *testing.T, w *fixture.Site) { w.Connect(t); w.Spec.NodeGroup.Cluster = "1" },
			one(endpoint.CheckNameCluster, "Dedicated cluster 1 does not exist", "specify a cluster in Spec.NodeGroup that belongs", func(t *testing.T, w *fixture.Site) { w.Spec.NodeGroup.Cluster = w.Cluster.ClusterID }), false},
		"cluster paused": {simulator.Cluster{}, func(t *testing.T, w *fixture.Site) {
			w.Connect(t)
			w.ClusterState, w.Machine.DialErr, w.Machine.LookupErr = "PAUSED", unreachable, unreachable
		}, one(endpoint.CheckNameCluster, "PAUSED", "resume the cluster", func(t *testing.T, w *fixture.Site) { w.ClusterState, w.Machine = "", fixture.NearMachine() }), false},
		"cluster paused, not registered": {simulator.Cluster{}, func(t *testing.T, w *fixture.Site) { w.Create(t); w.ClusterState = "PAUSED" }, []advice{
			{endpoint.CheckNameCluster, "PAUSED", "resume the cluster", func(t *testing.T, w *fixture.Site) { w.ClusterState = "" }},
			{endpoint.CheckNameActive, "Not registered", "Endpoint.Accept", connect},
		}, false},
		"no permission in TiDB Cloud": {simulator.Cluster{}, func(t *testing.T, w *fixture.Site) { w.Connect(t); w.Denied = fixture.TiDBHost },
			one(endpoint.CheckNameCluster, "403", "Organization Owner or Project Owner", func(t *testing.T, w *fixture.Site) { w.Denied = "" }), false},
		"no permission for the endpoint": {simulator.Cluster{}, func(t *testing.T, w *fixture.Site) { w.Create(t); w.Denied = "/privateEndpoints/" }, []advice{
			{endpoint.CheckNameProvisioned, "403", "Reader", func(t *testing.T, w *fixture.Site) { w.Denied = "" }},
			{endpoint.CheckNameActive, "Not registered", "Endpoint.Accept", connect},
		}, false},
		"no permission for the network interface": {simulator.Cluster{}, func(t *testing.T, w *fixture.Site) { w.Create(t); w.Denied = "/networkInterfaces/" }, []advice{
			{endpoint.CheckNameProvisioned, "403", "Reader", func(t *testing.T, w *fixture.Site) { w.Denied = "" }},
			{endpoint.CheckNameActive, "Not registered", "Endpoint.Accept", connect},
		}, false},
		"no endpoint": {simulator.Cluster{}, func(*testing.T, *fixture.Site) {},
			one(endpoint.CheckNameProvisioned, "there is no such private endpoint", "create the private endpoint with Client.Connect", connect), false},
		"not registered": {simulator.Cluster{}, func(t *testing.T, w *fixture.Site) { w.Create(t) },
			one(endpoint.CheckNameActive, "Not registered", "accept the endpoint with Endpoint.Accept", accept), false},
		"discovered": {simulator.Cluster{}, func(t *testing.T, w *fixture.Site) { w.Create(t); time.Sleep(time.Hour) },
			one(endpoint.CheckNameActive, "Discovered", "accept the endpoint with Endpoint.Accept", accept), false},
		"pending": {simulator.Cluster{}, func(t *testing.T, w *fixture.Site) { fixture.Accept(t, w); time.Sleep(time.Minute) },
			one(endpoint.CheckNameActive, "Pending", "wait until the endpoint is Active (use Endpoint.WaitUntilActive or Client.Connect). Activation takes about 5 minutes after the endpoint is accepted", await(6*time.Minute)), false},
		"failed": {simulator.Cluster{}, func(t *testing.T, w *fixture.Site) {
			fixture.Check(t, w.Sim.FailNextAcceptance(w.Cluster.ClusterID, "no ip"))
			fixture.Accept(t, w)
			time.Sleep(10 * time.Minute)
		}, one(endpoint.CheckNameActive, "the acceptance failed: no ip", replaceIt, replace), false},
		"rejected": {simulator.Cluster{}, func(t *testing.T, w *fixture.Site) {
			w.Create(t)
			fixture.Check(t, w.Sim.RejectConnection(w.Spec.EndpointID.String(), "unknown caller"))
		}, one(endpoint.CheckNameConnection, "Rejected: unknown caller", replaceIt, replace), false},
		"rejected while it is accepted": {simulator.Cluster{}, func(t *testing.T, w *fixture.Site) {
			fixture.Accept(t, w)
			fixture.Check(t, w.Sim.RejectConnection(w.Spec.EndpointID.String(), "unknown caller"))
			time.Sleep(10 * time.Minute)
		}, one(endpoint.CheckNameActive, "the acceptance failed", replaceIt, replace), false},
		"disconnected": {simulator.Cluster{}, func(t *testing.T, w *fixture.Site) { fixture.Check(t, w.Connect(t).Unregister(t.Context(), nil)) },
			one(endpoint.CheckNameConnection, "Disconnected", replaceIt, replace), false},
		"disconnected behind TiDB Cloud's back": {simulator.Cluster{}, func(t *testing.T, w *fixture.Site) {
			w.Connect(t)
			fixture.Check(t, w.Sim.DisconnectConnection(w.Spec.EndpointID.String()))
			w.Machine.LookupErr = unreachable
		}, []advice{
			{endpoint.CheckNameConnection, "Disconnected", replaceIt, func(t *testing.T, w *fixture.Site) { replace(t, w); w.Machine = fixture.NearMachine() }},
		}, false},
		"re-created by this package": {simulator.Cluster{}, func(t *testing.T, w *fixture.Site) { w.Connect(t); w.DeleteInAzure(t, true); w.Create(t) },
			one(endpoint.CheckNameConnection, "replaced after it was registered", reregisterIt, reregister), false},
		"re-created with a new address": {simulator.Cluster{}, recreateWithNewAddress,
			one(endpoint.CheckNameConnection, "replaced after it was registered", "replace only its old registration (use Spec.MaxReplacements)", replace), false},
		"re-created after a failure": {simulator.Cluster{}, recreateAfterFailure,
			one(endpoint.CheckNameActive, "the acceptance failed", "with Endpoint.Reject, then accept the endpoint", rejectAndAccept), false},
		"stale read shows Pending": {simulator.Cluster{}, staleRead(5 * time.Minute),
			one(endpoint.CheckNameConnection, "Pending, while", "check again in a few minutes", await(3*time.Minute)), false},
		"stale read shows Gone": {simulator.Cluster{}, staleRead(6 * time.Minute),
			one(endpoint.CheckNameProvisioned, "no such private endpoint", "check again in a minute", await(3*time.Minute)), false},
		"former cluster deleted": {simulator.Cluster{}, func(t *testing.T, w *fixture.Site) {
			w.Connect(t)
			deleteCluster(t, w, true)
			w.UseAnotherCluster("azure-eastus2")
		}, one(endpoint.CheckNameTarget, "carries no traffic", "with that cluster's ID, then connect it again with all its settings", moveFromDeletedCluster), false},
		"active here, Pending in Azure": {simulator.Cluster{}, func(t *testing.T, w *fixture.Site) { w.Connect(t); w.Recreate(t); w.Restart(t) }, []advice{
			{endpoint.CheckNameConnection, "Pending, while TiDB Cloud shows the endpoint as Active", "check again in a few minutes", await(3 * time.Minute)},
			{endpoint.CheckNameConnection, "Pending, while TiDB Cloud shows the endpoint as Active", reregisterIt, reregister},
		}, false},
		"deleted in Azure": {simulator.Cluster{}, func(t *testing.T, w *fixture.Site) { w.Connect(t); w.DeleteInAzure(t, true) }, []advice{
			{endpoint.CheckNameProvisioned, "there is no such private endpoint, but TiDB Cloud shows it as Active", "check again in a minute", await(time.Minute)},
			{endpoint.CheckNameProvisioned, "there is no such private endpoint", "If the private endpoint is still missing, " + replaceIt, replace},
		}, false},
		"being deleted in Azure": {simulator.Cluster{}, func(t *testing.T, w *fixture.Site) { w.Connect(t); w.DeleteInAzure(t, false) },
			one(endpoint.CheckNameProvisioned, "Deleting, while TiDB Cloud shows the endpoint as Active", "is deleted, then "+replaceIt, waitAndReplace), false},
		"being deleted in Azure, not registered": {simulator.Cluster{}, func(t *testing.T, w *fixture.Site) { w.Create(t); w.DeleteInAzure(t, false) },
			one(endpoint.CheckNameProvisioned, "Deleting", "create it again if you need it; Client.Connect does both", connect), false},
		"being created": {simulator.Cluster{}, func(t *testing.T, w *fixture.Site) { fixture.PartlyConnected()["being created"](t, w.Clouds) },
			one(endpoint.CheckNameProvisioned, "Updating", "Client.Connect waits for this", connect), false},
		"creation failed": {simulator.Cluster{}, func(t *testing.T, w *fixture.Site) {
			fixture.Check(t, w.Sim.FailNextOperation(w.Spec.EndpointID.String(), "no room"))
			_, err := w.Azure.BeginCreatePrivateEndpoint(t.Context(), w.Spec.EndpointID, w.Parameters(t), nil)
			fixture.Check(t, err)
			time.Sleep(5 * time.Minute)
		}, one(endpoint.CheckNameProvisioned, "Failed", "to repair the private endpoint; Client.Connect does this", connect), false},
		"being unregistered": {simulator.Cluster{}, fixture.BeginUnregister,
			one(endpoint.CheckNameActive, "the endpoint is being deleted from this node group", "the registration, then "+replaceIt, waitAndReplace), false},
		"being unregistered, deleted in Azure": {simulator.Cluster{}, func(t *testing.T, w *fixture.Site) { fixture.BeginUnregister(t, w); w.DeleteInAzure(t, false) },
			one(endpoint.CheckNameActive, "the endpoint is being deleted from this node group", "Client.Connect does both", connect), false},
		"registered elsewhere, that one is meant": {simulator.Cluster{}, func(t *testing.T, w *fixture.Site) { w.Connect(t); w.UseAnotherCluster("azure-eastus2") },
			one(endpoint.CheckNameElsewhere, "it is Active at clusters/", checkTarget, func(t *testing.T, w *fixture.Site) { w.Spec.NodeGroup.Cluster = w.Cluster.ClusterID }), false},
		"registered elsewhere, this one is meant": {simulator.Cluster{}, func(t *testing.T, w *fixture.Site) { w.Connect(t); w.UseAnotherCluster("azure-eastus2") },
			one(endpoint.CheckNameElsewhere, "it is Active at clusters/", "If they are correct, create a private endpoint under another name", underAnotherName("10.0.0.5")), false},
		"wrong target": {simulator.Cluster{}, func(t *testing.T, w *fixture.Site) { w.Create(t); w.UseAnotherCluster("azure-eastus2") },
			one(endpoint.CheckNameTarget, "it connects to ", checkTarget, underAnotherName("10.0.0.5")), false},
		"wrong region": {simulator.Cluster{}, func(t *testing.T, w *fixture.Site) {
			parameters := w.Parameters(t)
			subnet, err := privatelink.ParseSubnetID(w.Sim.AddVirtualNetwork(simulator.VirtualNetwork{Name: "far", Location: "japaneast"}))
			fixture.Check(t, err)
			parameters.Location, parameters.SubnetID = "japaneast", subnet
			poller, err := w.Azure.BeginCreatePrivateEndpoint(t.Context(), w.Spec.EndpointID, parameters, nil)
			fixture.Check(t, err)
			_, err = poller.PollUntilDone(t.Context(), nil)
			fixture.Check(t, err)
		}, one(endpoint.CheckNameRegion, "the endpoint is in japaneast, but the cluster is in eastus2", "under another name, in a virtual network in eastus2", underAnotherName("10.0.0.4")), false},
		"wrong registered address": {simulator.Cluster{}, func(t *testing.T, w *fixture.Site) {
			ep := w.Create(t)
			_, err := w.TiDB.CreatePrivateEndpointConnection(t.Context(), w.Cluster.ClusterID, w.Cluster.NodeGroupID, registration(ep, "10.0.0.9"), nil)
			fixture.Check(t, err)
			time.Sleep(10 * time.Minute)
			w.Machine.Addresses = []string{"10.0.0.9"}
		}, one(endpoint.CheckNamePrivateIPAddress, "TiDB Cloud has registered 10.0.0.9, but the endpoint has 10.0.0.4", replaceIt, func(t *testing.T, w *fixture.Site) { replace(t, w); w.Machine = fixture.NearMachine() }), false},
		"no such host": {simulator.Cluster{}, func(t *testing.T, w *fixture.Site) { w.Connect(t); w.Machine.Addresses = nil },
			one(endpoint.CheckNameHostName, "no DNS record was found", "check for a private DNS zone that hides the record", func(t *testing.T, w *fixture.Site) { w.Machine = fixture.NearMachine() }), false},
		"host resolves elsewhere": {simulator.Cluster{}, func(t *testing.T, w *fixture.Site) { w.Connect(t); w.Machine.Addresses = []string{"10.9.9.9"} },
			one(endpoint.CheckNameHostName, "resolves to 10.9.9.9", "correct the private DNS zone", func(t *testing.T, w *fixture.Site) { w.Machine = fixture.NearMachine() }), false},
		"wrong network": {simulator.Cluster{}, func(t *testing.T, w *fixture.Site) { w.Connect(t); w.Machine.DialErr = unreachable },
			one(endpoint.CheckNameReachable, "does not respond", "run this check on a machine in the endpoint's virtual network", func(t *testing.T, w *fixture.Site) { w.Machine = fixture.NearMachine() }), false},
	}
}

// Inspect's remedies lead out of every situation, to an endpoint that is ACTIVE or to nothing
// left.
func TestInspectRemediesLeadOut(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, test := range brokenSituations() {
		cases.Add(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := &fixture.Site{Machine: fixture.NearMachine()}
				w.Clouds = fixture.New(t, fixture.Options{Cluster: test.cluster, Transport: w.Transport, Record: true, Backend: closingServer})
				w.Spec.Tags = map[string]string{"team": "shop"}
				test.prepare(t, w)
				wantOnlyAdvisedLosses, advised := watchLosses(t, w), ""
				for _, advice := range test.way {
					got := inspectFrom(t, w.Clouds, w.Machine)
					wantAdvice(t, w, got, advice)
					advised += got.Err().Error()
					wantNoConnectionString(t, w)
					if advice.follow != nil {
						advice.follow(t, w)
					}
				}
				if test.gone {
					wantNothingLeft(t, w)
					return
				}
				w.WantConnected(t)
				wantOnlyAdvisedLosses(advised)
				if got := inspectFrom(t, w.Clouds, w.Machine); !got.ControlPlanesReady() || !got.Reachable() || len(fixture.NotPassed(got)) != 0 {
					t.Errorf("at the end\n%v", got)
				}
			})
		})
	}
	cases.Run()
}

// wantAdvice fails the test unless the advice is the only one.
func wantAdvice(t *testing.T, w *fixture.Site, got *endpoint.Report, advice advice) {
	t.Helper()
	var failures []endpoint.Check
	for _, check := range got.Checks {
		if check.Outcome == endpoint.OutcomeFailed {
			failures = append(failures, check)
		}
		if check.Name == endpoint.CheckNameReachable && check.Outcome != endpoint.OutcomeSkipped && advice.cause != endpoint.CheckNameHostName &&
			advice.cause != endpoint.CheckNameReachable && advice.cause != endpoint.CheckNamePrivateIPAddress && w.Denied == "" {
			t.Errorf("it was tried to reach what cannot work:\n%v", got)
		}
	}
	if len(failures) != 1 || failures[0].Name != advice.cause ||
		!strings.Contains(failures[0].Found, advice.found) || !strings.Contains(failures[0].Remedy, advice.remedy) {
		t.Fatalf("want the one failure %s: %s; %s\n%v", advice.cause, advice.found, advice.remedy, got)
	}
}

// wantNoConnectionString fails the test if there is a connection string although
// Azure does not show the connection as Approved.
func wantNoConnectionString(t *testing.T, w *fixture.Site) {
	t.Helper()
	service, err := w.Client.Service(t.Context(), w.Spec.NodeGroup, nil)
	if err != nil {
		return
	}
	ep, err := service.Endpoint(t.Context(), w.Spec.EndpointID.String(), nil)
	if err != nil {
		return
	}
	text, err := ep.ConnectionString(endpoint.FormatMySQLCLI, nil)
	for _, pe := range w.Sim.Snapshot().PrivateEndpoints {
		if err == nil && strings.EqualFold(pe.ID, w.Spec.EndpointID.String()) && pe.ConnectionStatus == "Approved" {
			return
		}
	}
	if err == nil {
		t.Errorf("there is a connection string: %s", text)
	}
}

// wantNothingLeft fails the test if either cloud has anything of an endpoint.
func wantNothingLeft(t *testing.T, w *fixture.Site) {
	t.Helper()
	now := w.Sim.Snapshot()
	if len(now.PrivateEndpoints) != 0 || len(now.Connections) != 0 {
		t.Errorf("left are private endpoints %+v, connections %+v", now.PrivateEndpoints, now.Connections)
	}
}

func registration(ep *endpoint.Endpoint, address string) tidbcloud.CreatePrivateEndpointConnectionParameters {
	return tidbcloud.CreatePrivateEndpointConnectionParameters{EndpointID: ep.Snapshot().ID.String(), PrivateIPAddress: address}
}

// Inspect says when to call support by how long a status has lasted: since the time that the
// caller names, or since the client first saw it.
func TestInspectSaysWhenToCallSupport(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		stuck, word string
		patience    string
	}{
		"pending":  {"PENDING", "Pending", "wait until the endpoint is Active"},
		"deleting": {"DELETING", "Deleting", "wait until TiDB Cloud has deleted the registration"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				stuck := false
				w := fixture.New(t, fixture.Options{Transport: func(sim *simulator.Simulator) policy.Transporter {
					return fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
						if stuck {
							return fixture.Rewrite(fixture.TiDBHost, `"endpointState":"ACTIVE"`, `"endpointState":"`+test.stuck+`"`)(sim).Do(r)
						}
						return sim.Do(r)
					})
				}})
				w.Connect(t)
				stuck = true
				start := time.Now()
				remedy := func(since time.Time) string {
					options := fixture.NearMachine().Options()
					options.Since = since
					got, err := w.Client.Inspect(t.Context(), w.Spec, options)
					fixture.Check(t, err)
					for _, check := range got.Checks {
						if check.Name == endpoint.CheckNameActive {
							return check.Remedy
						}
					}
					return ""
				}
				if got := remedy(time.Time{}); !strings.HasPrefix(got, test.patience) {
					t.Errorf("at first: %q, want %q", got, test.patience)
				}
				if got, want := remedy(start.Add(-time.Hour)), "the status has been "+test.word+" for 1h0m, although it usually changes within 10m"; !strings.Contains(got, want) {
					t.Errorf("as the caller knows: %q, want %q", got, want)
				}
				time.Sleep(10*time.Minute - time.Since(start))
				if got := remedy(time.Time{}); !strings.HasPrefix(got, test.patience) {
					t.Errorf("after 10 minutes: %q, want %q", got, test.patience)
				}
				time.Sleep(2 * time.Minute)
				if got, want := remedy(time.Time{}), "submit a TiDB Cloud support ticket for cluster "+w.Cluster.ClusterID+" and node group "+w.Cluster.NodeGroupID+": the status has been "+test.word+" for 12m"; !strings.HasPrefix(got, want) {
					t.Errorf("after 12 minutes: %q, want %q", got, want)
				}
			})
		})
	}
}
