package audit_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// estate is a world with many endpoints, by name. Each new one is in a subnet of its own.
type estate struct {
	*fixture.Site
	subnets int
}

// named makes the spec that of another endpoint in a new subnet.
func (e *estate) named(t *testing.T, name string) {
	t.Helper()
	e.subnets++
	subnet, err := privatelink.ParseSubnetID(e.Sim.AddVirtualNetwork(simulator.VirtualNetwork{Name: fmt.Sprintf("vnet-%d", e.subnets)}))
	fixture.Check(t, err)
	e.Spec.EndpointID.Name, e.Spec.SubnetID = name, subnet
}

// scope is the account's subscription and the world's cluster.
func (e *estate) scope() endpoint.AuditScope {
	return endpoint.AuditScope{SubscriptionIDs: []string{e.Sim.Account().SubscriptionID}, ClusterIDs: []string{e.Cluster.ClusterID}}
}

// brief is a finding without its texts.
func brief(f endpoint.Finding) string {
	var safe []string
	for _, origin := range f.SafeToDelete {
		safe = append(safe, string(origin))
	}
	return fmt.Sprintf("%s %s: %s", f.EndpointID[strings.LastIndexByte(f.EndpointID, '/')+1:], f.Kind, strings.Join(safe, ", "))
}

func briefs(audit *endpoint.Audit) (lines []string) {
	for _, f := range audit.Findings {
		lines = append(lines, brief(f))
	}
	return lines
}

// Each endpoint has another history.
func TestAudit(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, test := range map[string]struct {
		prepare func(*testing.T, *estate)
		want    []string
		says    string // in the table
	}{
		"nothing there":    {func(*testing.T, *estate) {}, nil, "0 private endpoints connect to TiDB Cloud, 0 findings"},
		"all right":        {func(t *testing.T, e *estate) { e.Connect(t) }, nil, "1 private endpoint connects"},
		"created by alias": {func(t *testing.T, e *estate) { e.CreateByAlias(t); time.Sleep(time.Hour); e.Connect(t) }, nil, "1 private endpoint connects"},
		"being accepted":   {func(t *testing.T, e *estate) { fixture.Accept(t, e.Site) }, nil, "1 private endpoint connects"},
		"not registered": {func(t *testing.T, e *estate) { e.Create(t) },
			[]string{"tidb NotRegistered: azure"}, "its connection is Pending, and"},
		"discovered": {func(t *testing.T, e *estate) { e.Create(t); time.Sleep(time.Hour) },
			[]string{"tidb NotRegistered: azure"}, "the endpoint has not been accepted"},
		"discovered by alias": {func(t *testing.T, e *estate) { e.CreateByAlias(t); time.Sleep(time.Hour) },
			[]string{"tidb NotRegistered: azure"}, "the endpoint has not been accepted"},
		"being created": {func(t *testing.T, e *estate) { fixture.PartlyConnected()["being created"](t, e.Clouds) },
			[]string{"tidb NotRegistered: "}, "check again in a few minutes"},
		"rejected": {func(t *testing.T, e *estate) {
			e.Create(t)
			fixture.Check(t, e.Sim.RejectConnection(e.Spec.EndpointID.String(), "no"))
		}, []string{"tidb Dead: azure"}, "its connection is Rejected"},
		"disconnected": {func(t *testing.T, e *estate) { fixture.Check(t, e.Connect(t).Unregister(t.Context(), nil)) },
			[]string{"tidb Dead: azure"}, "its connection is Disconnected; delete it with Client.Disconnect"},
		"disconnected behind TiDB Cloud's back": {func(t *testing.T, e *estate) {
			e.Connect(t)
			fixture.Check(t, e.Sim.DisconnectConnection(e.Spec.EndpointID.String()))
		}, []string{"tidb Dead: azure, tidbcloud"}, ""},
		"failed": {func(t *testing.T, e *estate) {
			fixture.Check(t, e.Sim.FailNextAcceptance(e.Cluster.ClusterID, "no ip"))
			fixture.Accept(t, e.Site)
			time.Sleep(10 * time.Minute)
		}, []string{"tidb Dead: azure, tidbcloud"}, "its acceptance failed: no ip"},
		"being unregistered": {func(t *testing.T, e *estate) { fixture.BeginUnregister(t, e.Site) }, []string{}, ""},
		"no private endpoint": {func(t *testing.T, e *estate) { e.Connect(t); e.DeleteInAzure(t, true) },
			[]string{"tidb NoPrivateEndpoint: tidbcloud"}, "but there is no such private endpoint"},
		"replaced": {func(t *testing.T, e *estate) { e.Connect(t); e.DeleteInAzure(t, true); e.Create(t) },
			[]string{"tidb Contradiction: "}, "shows the endpoint as Active, but Azure shows its connection as Pending"},
		"two that work": {func(t *testing.T, e *estate) { e.Connect(t); e.Spec.EndpointID.Name = "other"; e.Connect(t) },
			[]string{"other Duplicate: ", "tidb Duplicate: "}, "other and tidb connect the same subnet"},
		"one that works, one that does not": {func(t *testing.T, e *estate) { e.Connect(t); e.Spec.EndpointID.Name = "other"; e.Create(t) },
			[]string{"other Duplicate: azure", "other NotRegistered: azure"}, ""},
		"two in two subnets": {func(t *testing.T, e *estate) { e.Connect(t); e.named(t, "other"); e.Connect(t) }, nil, "2 private endpoints"},
		"of a cluster that was not given, registered": {func(t *testing.T, e *estate) {
			e.UseAnotherCluster("azure-eastus2")
			e.Connect(t)
		}, nil, "1 private endpoint connects"},
		"of a cluster that was not given, not registered": {func(t *testing.T, e *estate) {
			e.UseAnotherCluster("azure-eastus2")
			e.Create(t)
		}, []string{"tidb NotRegistered: "}, "audit the endpoint's cluster"},
		"of a cluster that is gone": {func(t *testing.T, e *estate) {
			e.UseAnotherCluster("azure-eastus2")
			e.Connect(t)
			poller, err := e.TiDB.BeginDeleteCluster(t.Context(), e.Spec.NodeGroup.Cluster, nil)
			fixture.Check(t, err)
			_, err = poller.PollUntilDone(t.Context(), nil)
			fixture.Check(t, err)
		}, []string{"tidb Dead: azure"}, "BeginDeletePrivateEndpoint"},
	} {
		cases.Add(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				e := &estate{Site: &fixture.Site{Machine: fixture.NearMachine()}}
				e.Clouds = fixture.New(t, fixture.Options{Transport: e.Transport})
				test.prepare(t, e)
				before := len(e.Sim.Journal())
				audit, err := e.Client.Audit(t.Context(), e.scope(), nil)
				fixture.Check(t, err)
				if diff := cmp.Diff(test.want, briefs(audit)); diff != "" && len(test.want)+len(audit.Findings) > 0 {
					t.Errorf("findings (-want +got):\n%s\n%v", diff, audit)
				}
				if !strings.Contains(audit.String(), test.says) {
					t.Errorf("the table lacks %q:\n%v", test.says, audit)
				}
				if n := e.Writes(before); n != 0 {
					t.Errorf("auditing wrote %d times", n)
				}
				e.deleteWhatIsSafe(t, audit)
			})
		})
	}
	cases.Run()
}

// working returns the endpoints that both clouds show as ready.
func (e *estate) working() map[string]bool {
	now, working := e.Sim.Snapshot(), map[string]bool{}
	for _, pe := range now.PrivateEndpoints {
		for _, connection := range now.Connections {
			if pe.ConnectionStatus == "Approved" && connection.State == "ACTIVE" && strings.EqualFold(pe.ID, connection.EndpointID) {
				working[pe.ID] = true
			}
		}
	}
	return working
}

// deleteWhatIsSafe deletes what an audit calls safe to delete. It fails the test if that does
// not exist or if an endpoint that worked no longer works.
func (e *estate) deleteWhatIsSafe(t *testing.T, audit *endpoint.Audit) {
	t.Helper()
	before, deleted := e.working(), map[string]bool{}
	for _, f := range audit.Findings {
		for _, origin := range f.SafeToDelete {
			if key := f.EndpointID + string(origin); deleted[key] {
				continue
			} else {
				deleted[key] = true
			}
			if origin == endpoint.OriginTiDBCloud {
				c := f.Connection
				_, err := e.TiDB.BeginDeletePrivateEndpointConnection(t.Context(), c.NodeGroup.Cluster, c.NodeGroup.ID, c.ID, nil)
				fixture.Check(t, err)
				continue
			}
			id, err := privatelink.ParsePrivateEndpointID(f.EndpointID)
			fixture.Check(t, err)
			_, err = e.Azure.BeginDeletePrivateEndpoint(t.Context(), id, nil)
			fixture.Check(t, err)
		}
	}
	time.Sleep(10 * time.Minute)
	after := e.working()
	for id := range before {
		if !after[id] {
			t.Errorf("%s worked until what is safe was deleted:\n%v", id, audit)
		}
	}
	if len(deleted) == 0 {
		return
	}
	again, err := e.Client.Audit(t.Context(), e.scope(), nil)
	fixture.Check(t, err)
	for _, f := range again.Findings {
		if len(f.SafeToDelete) > 0 {
			t.Errorf("left after what is safe was deleted: %s", brief(f))
		}
	}
}

// One audit of all endpoints finds the same with few requests.
func TestAuditOfManyEndpoints(t *testing.T) {
	testsize.SkipIfShort(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		e := &estate{Site: &fixture.Site{Machine: fixture.NearMachine()}}
		e.Clouds = fixture.New(t, fixture.Options{Transport: e.Transport})
		var want []string
		for i := range 12 {
			for _, step := range []struct {
				name string
				do   func()
				want string
			}{
				{"a-works", func() { e.Connect(t) }, ""},
				{"b-pending", func() { e.Create(t) }, "NotRegistered: azure"},
				{"c-rejected", func() { e.Create(t); fixture.Check(t, e.Sim.RejectConnection(e.Spec.EndpointID.String(), "no")) }, "Dead: azure"},
				{"d-gone", func() {
					e.Spec.PrivateIPAddress = "10.0.0.50" // an address that no other endpoint has
					e.Connect(t)
					e.DeleteInAzure(t, true)
					e.Spec.PrivateIPAddress = ""
				}, "NoPrivateEndpoint: tidbcloud"},
				{"e-dead", func() {
					e.Spec.PrivateIPAddress = "10.0.0.51" // an address that no live endpoint has
					e.Connect(t)
					fixture.Check(t, e.Sim.DisconnectConnection(e.Spec.EndpointID.String()))
					e.Spec.PrivateIPAddress = ""
				}, "Dead: azure, tidbcloud"},
			} {
				name := fmt.Sprintf("%s-%02d", step.name, i)
				e.named(t, name)
				step.do()
				if step.want != "" {
					want = append(want, name+" "+step.want)
				}
			}
		}
		slices.Sort(want)
		time.Sleep(time.Hour)
		before := len(e.Sim.Journal())
		audit, err := e.Client.Audit(t.Context(), e.scope(), nil)
		fixture.Check(t, err)
		requests := map[string]int{}
		for _, entry := range e.Sim.Journal()[before:] {
			if entry.Method != "" {
				requests[entry.Cloud]++
			}
		}
		if diff := cmp.Diff(want, briefs(audit)); diff != "" {
			t.Errorf("findings (-want +got):\n%s", diff)
		}
		if audit.Endpoints != 48 {
			t.Errorf("%d endpoints lead to TiDB Cloud, want 48", audit.Endpoints)
		}
		// TiDB Cloud's count must not grow with the endpoints: five requests and two Digest challenges for the
		// first read, three for the second, two for the host names and one for the final check. Azure gets
		// two lists, and at most two requests for each of 36 registrations and 48 findings.
		if requests["tidbcloud"] != 13 || requests["azure"] > 2+2*(36+48) {
			t.Errorf("requests: %v", requests)
		}
		e.deleteWhatIsSafe(t, audit)
	})
}
