package regression

import (
	"context"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// Judge, Inspect and Audit agree on each state of an endpoint.
func TestOneVerdict(t *testing.T) {
	t.Parallel()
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
		bubble(t, name, func(t *testing.T) {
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
}

func (w testbed) service() endpoint.ServiceSnapshot {
	w.t.Helper()
	service, err := w.Client.Service(w.t.Context(), w.Spec.NodeGroup, nil)
	check(w.t, err)
	return service.Snapshot()
}

// A failed update leaves a working endpoint in the provisioning state Failed. A repair might interrupt
// it, so neither CreateEndpoint nor a Connect with one incorrect list may send one.
func TestWorkingEndpointIsNotRepaired(t *testing.T) {
	t.Parallel()
	for _, call := range []string{"CreateEndpoint", "Connect"} {
		bubble(t, call, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			w.connect(w.Spec)
			check(t, w.Simulator.FailNextOperation(w.Spec.EndpointID.String(), "no luck"))
			tagged := w.Spec
			tagged.Tags, tagged.UpdateTags = map[string]string{"team": "orders"}, true
			if _, err := w.process().Connect(t.Context(), tagged, nil); w.Simulator.Snapshot().PrivateEndpoints[0].ProvisioningState != "Failed" {
				t.Fatal("the update did not fail:", err)
			}
			repairs, miss := 0, call == "Connect"
			client := w.client(w.Simulator.Account().APIKey, func(r *http.Request) (*http.Response, error) {
				if r.Method == http.MethodPut {
					repairs++
				}
				if miss && r.Method == http.MethodGet && strings.HasSuffix(r.URL.Path, "/privateEndpointConnections") {
					miss = false
					return answer(r, http.StatusOK, `{"privateEndpointConnections":[]}`)
				}
				return w.Simulator.Do(r)
			})
			service, err := client.Service(t.Context(), w.Spec.NodeGroup, nil)
			check(t, err)
			if call == "Connect" {
				_, err = client.Connect(t.Context(), w.Spec, nil)
			} else {
				_, err = service.CreateEndpoint(t.Context(), w.Spec, nil)
			}
			check(t, err)
			if repairs > 0 {
				t.Errorf("%s wrote to a working endpoint %d times", call, repairs)
			}
		})
	}
}
