package regression

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/prune"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// The zero Fleet is ready to use and encodes as JSON. A program that has one
// in a variable must get its members, not an empty object to store.
func TestFleetIsEncodedAsAValue(t *testing.T) {
	t.Parallel()
	var fleet, loaded endpoint.Fleet
	check(t, fleet.Set(newTestbed(t, simulator.Options{}).Spec))
	saved, err := json.Marshal(fleet)
	check(t, err)
	check(t, json.Unmarshal(saved, &loaded))
	wantMembers(t, &loaded, "tidb: in progress")
}

// A program fills one map again for each spec that it sets. Each
// endpoint must get the tags that its spec had then.
func TestFleetKeepsTheTagsThatWereSet(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		fleet, spec := new(endpoint.Fleet), w.Spec
		spec.Tags = map[string]string{}
		for _, tenant := range []string{"first", "second"} {
			spec.EndpointID.Name, spec.Tags["tenant"] = tenant, tenant
			check(t, fleet.Set(spec))
		}
		finish(t, w.Client, fleet)
		spec.EndpointID.Name = "first"
		created, err := w.Azure.GetPrivateEndpoint(t.Context(), spec.EndpointID, nil)
		check(t, err)
		if created.Tags["tenant"] != "first" {
			t.Errorf("the endpoint of the first tenant has the tags %v", created.Tags)
		}
	})
}

// A member's address is outside its subnet, so somebody widens the subnet.
// A fleet that has stayed in memory must see that when it checks again, as Connect does.
func TestFleetSeesAWiderSubnet(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		w.azure(http.MethodPut, w.Spec.SubnetID.String(), `{"properties":{"addressPrefix":"10.0.0.0/28"}}`)
		w.Spec.PrivateIPAddress = "10.0.0.100"
		fleet := fleetOf(t, w.Spec)
		finish(t, w.Client, fleet)
		w.azure(http.MethodPut, w.Spec.SubnetID.String(), `{"properties":{"addressPrefix":"10.0.0.0/24"}}`)
		time.Sleep(24 * time.Hour)
		fleet.LookNow()
		finish(t, w.Client, fleet)
		wantMembers(t, fleet, "tidb: ready")
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

func TestMemberWithAnErrorSurvivesJSON(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		specs, ids := several(w.Spec, 2)
		specs[1].NodeGroup.Cluster = "1"
		fleet := fleetOf(t, specs...)
		finish(t, w.Client, fleet)
		for i, id := range ids {
			id.Name = strings.ToUpper(id.Name)
			member, ok := fleet.Member(id)
			if failed := member.Err != nil; !ok || failed != (i == 1) {
				t.Fatalf("Member(%s) = %+v, %v", id.Name, member, ok)
			}
			encoded, err := json.Marshal(member)
			check(t, err)
			var decoded endpoint.FleetMember
			check(t, json.Unmarshal(encoded, &decoded))
			if fmt.Sprint(decoded.Err) != fmt.Sprint(member.Err) || errors.Is(decoded.Err, endpoint.ErrNotFound) != (i == 1) {
				t.Errorf("the error %v is decoded as %v", member.Err, decoded.Err)
			}
			member.Err, decoded.Err = nil, nil
			if diff := cmp.Diff(member, decoded); diff != "" {
				t.Errorf("the decoded member differs (-want +got):\n%s", diff)
			}
		}
		for _, fleet := range []*endpoint.Fleet{fleet, {}} {
			if _, ok := fleet.Member(w.Spec.EndpointID); ok {
				t.Error("Member found an endpoint that was never set")
			}
		}
	})
}

func TestMemberStaysReadyWhileItsTagsAreUpdated(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		fleet, spec := fleetOf(t, w.Spec), w.Spec
		finish(t, w.Client, fleet)
		spec.Tags, spec.UpdateTags = map[string]string{"team": "orders"}, true
		check(t, fleet.Set(spec))
		steps(t, w.Client, fleet, func() {
			reload(t, fleet)
			if m := fleet.Members()[0]; !m.Ready || m.Message != "" {
				t.Errorf("during %q, Ready is %v and Message is %q", m.Action, m.Ready, m.Message)
			}
		})
		pe, err := w.Azure.GetPrivateEndpoint(t.Context(), spec.EndpointID, nil)
		check(t, err)
		if m := fleet.Members()[0]; pe.Tags["team"] != "orders" || !m.Ready || m.Message != "" {
			t.Errorf("the tags are %v, and the member is %+v", pe.Tags, m)
		}
		wantMembers(t, fleet, "tidb: ready")
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

// A fleet with members in two projects removes both sides, although the list shows only one project.
func TestFleetOfTwoProjectsRemovesTheRegistration(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, name := range []string{"working", "deleted in Azure", "rejected"} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			other := w.inAnotherProject()
			fleet := fleetOf(t, w.Spec, other)
			finish(t, w.Client, fleet)
			switch name {
			case "deleted in Azure":
				w.deleteInAzure(other.EndpointID)
			case "rejected":
				w.reject(other)
			}
			fleet.Remove(other.EndpointID)
			finish(t, w.Client, fleet)
			for _, m := range fleet.Members() {
				check(t, m.Err)
			}
			w.wantNoRegistration(other)
			wantMembers(t, fleet, "tidb: ready")
			w.wantClouds("tidb: Approved ACTIVE")
		})
	}
	cases.Run()
}

// A working member in another project is adopted, and stays ready when it is checked again.
func TestFleetOfTwoProjectsSeesAWorkingEndpoint(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		other := w.inAnotherProject()
		other.MaxReplacements = 1
		seen := w.connect(other)
		fleet := fleetOf(t, w.Spec, other)
		for range 2 {
			fleet.LookNow()
			finish(t, w.Client, fleet)
			for _, m := range fleet.Members() {
				check(t, m.Err)
			}
		}
		w.wantWorking(seen)
		wantMembers(t, fleet, "other: ready; tidb: ready")
		w.wantClouds("other: Approved ACTIVE; tidb: Approved ACTIVE")
	})
}

// A fleet with members in two projects replaces a rejected endpoint.
func TestFleetOfTwoProjectsReplacesARejectedEndpoint(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		other := w.inAnotherProject()
		other.MaxReplacements = 1
		fleet := fleetOf(t, w.Spec, other)
		finish(t, w.Client, fleet)
		w.reject(other)
		fleet.LookNow()
		finish(t, w.Client, fleet)
		for _, m := range fleet.Members() {
			check(t, m.Err)
		}
		wantMembers(t, fleet, "other: ready; tidb: ready")
		w.wantClouds("other: Approved ACTIVE; tidb: Approved ACTIVE")
	})
}

// An entry that was the only one of its subscription and its TiDB Cloud project is removed from the
// file. Pruning with --all-clusters must delete its endpoint.
func TestPruningAllClustersSearchesEveryProject(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		check(t, w.Simulator.SetTiDBCloudBehavior(simulator.TiDBCloudBehavior{DefaultProjectOnly: true}))
		other, _ := w.another(simulator.Cluster{ProjectID: w.Simulator.AddProject("other")})
		other.SubnetID = w.subnet(simulator.VirtualNetwork{SubscriptionID: w.Simulator.AddSubscription("Owner")})
		other.EndpointID = privatelink.PrivateEndpointID{Name: "reports"}
		w.applyFile(w.Spec)
		w.applyFile(other)
		w.pruneFile(prune.Scope{Listed: []endpoint.Spec{w.Spec}, AllClusters: true}, "")
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

// Judge, Inspect and Audit agree on each state of an endpoint.
func TestOneVerdict(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, test := range map[string]struct {
		prepare          func(*testbed)
		works, described bool
		finding          endpoint.FindingKind
	}{
		"connected":  {func(w *testbed) { w.connect(w.Spec) }, true, true, ""},
		"absent":     {func(*testbed) {}, false, false, ""},
		"discovered": {func(w *testbed) { w.createInAzure(w.Spec, w.ServiceID) }, false, true, endpoint.FindingKindNotRegistered},
		"deleted in Azure": {func(w *testbed) {
			w.deleteInAzure(w.connect(w.Spec).ID)
		}, false, false, endpoint.FindingKindNoPrivateEndpoint},
		"rejected": {func(w *testbed) {
			check(w.t, w.Simulator.RejectConnection(w.connect(w.Spec).ID.String(), "no"))
		}, false, true, endpoint.FindingKindDead},
		"wrong IP address": {func(w *testbed) {
			w.createInAzure(w.Spec, w.ServiceID)
			group := w.service().NodeGroup
			_, err := w.TiDB.CreatePrivateEndpointConnection(w.t.Context(), group.Cluster, group.ID, tidbcloud.CreatePrivateEndpointConnectionParameters{
				EndpointID: w.Spec.EndpointID.String(), PrivateIPAddress: "10.0.0.99",
			}, nil)
			check(w.t, err)
		}, false, true, endpoint.FindingKindWrongAddress},
		"paused cluster": {func(w *testbed) {
			w.connect(w.Spec)
			_, err := w.TiDB.BeginPauseCluster(w.t.Context(), w.Spec.NodeGroup.Cluster, nil)
			check(w.t, err)
		}, false, true, ""},
		"another team's": {func(w *testbed) {
			w.connect(w.Spec)
			w.Spec.PrivateIPAddress = "10.0.0.99"
		}, true, false, ""},
	} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Backend: func(context.Context, simulator.Destination) (net.Conn, error) {
				near, far := net.Pipe()
				return near, far.Close()
			}})
			test.prepare(&w)
			time.Sleep(time.Hour)
			network := w.Simulator.Network(w.Spec.SubnetID.String())
			report, err := w.Client.Inspect(t.Context(), w.Spec, &endpoint.InspectOptions{LookupHost: network.LookupHost, DialContext: network.DialContext})
			check(t, err)
			verdict, good := endpoint.Judge(w.Spec, report.Service, report.Endpoint), test.works && test.described
			if verdict.Works != test.works || verdict.Described != test.described || (verdict.Reason == "") != good {
				t.Errorf("Judge returns %+v", verdict)
			}
			if report.ControlPlanesReady() != good || report.Reachable() != test.works {
				t.Errorf("Inspect reports:\n%v", report)
			}
			audit, err := w.Client.Audit(t.Context(), w.auditScope(), nil)
			check(t, err)
			var kind endpoint.FindingKind
			for _, finding := range audit.Findings {
				kind += finding.Kind
			}
			if kind != test.finding {
				t.Errorf("Audit reports:\n%v", audit)
			}
		})
	}
	cases.Run()
}

// Only the confirmation of an existing endpoint is limited to half of the time.
func TestCreateEndpointUsesItsWholeTimeout(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		service, err := w.Client.Service(t.Context(), w.Spec.NodeGroup, nil)
		check(t, err)
		_, err = service.CreateEndpoint(w.within(25*time.Second), w.Spec, nil) // Azure takes 20 seconds
		check(t, err)
		w.wantClouds("tidb: Pending DISCOVERED")
	})
}
