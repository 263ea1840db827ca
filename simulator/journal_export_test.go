package simulator_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testhar"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// exporting is a simulator with a cluster and a network, for requests about one endpoint.
type exporting struct {
	t                  *testing.T
	sim                *simulator.Simulator
	cluster            simulator.ClusterIDs
	subnet, endpointID string
}

func newExporting(t *testing.T) *exporting {
	sim := simulator.New(&simulator.Options{Clock: simulator.Manual(), Record: true})
	w := &exporting{t: t, sim: sim, cluster: sim.AddCluster(simulator.Cluster{}), subnet: sim.AddVirtualNetwork(simulator.VirtualNetwork{})}
	group, _, _ := strings.Cut(w.subnet, "/providers/")
	w.endpointID = group + "/providers/Microsoft.Network/privateEndpoints/orders"
	return w
}

func (w *exporting) apply(command, arguments string) {
	w.t.Helper()
	_, err := w.sim.Apply(command, []byte(arguments))
	succeed(w.t, err)
}

func (w *exporting) send(method, path, body string) {
	askControlAPI(w.t.Context(), w.sim, http.MethodPost, "requests", fmt.Sprintf(`{"method":%q,"path":%q,"body":%s}`, method, path, body))
}

func (w *exporting) create() {
	w.send(http.MethodPut, w.endpointID+"?api-version=2025-09-01", fmt.Sprintf(`{"location":"eastus2","properties":{"subnet":{"id":%q},
		"manualPrivateLinkServiceConnections":[{"name":"c","properties":{"privateLinkServiceId":%q}}]}}`, w.subnet, w.cluster.ServiceID))
}

func (w *exporting) register(query string) {
	w.send(http.MethodPost, "/v1beta1/clusters/"+w.cluster.ClusterID+"/tidbNodeGroups/"+w.cluster.NodeGroupID+"/privateEndpointConnections"+query,
		fmt.Sprintf(`{"endpointId":%q}`, w.endpointID))
}

func (w *exporting) reload() {
	w.t.Helper()
	sim, err := simulator.Load(strings.NewReader(saved(w.t, w.sim)), &simulator.Options{Clock: simulator.Manual(), KeepHistory: true})
	succeed(w.t, err)
	w.sim = sim
}

// exports returns the journal in every format.
func (w *exporting) exports() map[string]string {
	w.t.Helper()
	journal := w.sim.Journal()
	var diagram strings.Builder
	succeed(w.t, journal.WriteMermaid(&diagram))
	return map[string]string{"text": journal.String(), "mermaid": diagram.String(), "har": testhar.Export(w.t, journal)}
}

func TestExportsOfRebuiltEntriesClaimNoResponse(t *testing.T) {
	t.Parallel()
	w := newExporting(t)
	w.apply("InjectFault", `{"kind":"lose-reply"}`)
	w.create()
	w.reload()
	w.send(http.MethodGet, w.endpointID+"?api-version=2025-09-01", "null")
	exports := w.exports()
	for format, wants := range map[string][]string{
		"text":    {"-> 201 [rebuilt, delivery unknown], by client\n", "-> 200, by client\n"},
		"mermaid": {"Note over client,azure: status 201, rebuilt, delivery unknown\n", "azure-->>client: 200\n"},
		"har":     {`, by client, status 201, rebuilt, delivery unknown"`},
	} {
		for _, want := range wants {
			if !strings.Contains(exports[format], want) {
				t.Errorf("%q is missing in the %s export:\n%s", want, format, exports[format])
			}
		}
	}
	var a archive
	succeed(t, json.Unmarshal([]byte(exports["har"]), &a))
	rebuilt, fresh := a.Log.Entries[0], a.Log.Entries[1]
	if r := rebuilt.Response; r.Status != 0 || len(r.Headers) > 0 || r.Content.Text != "" || fresh.Response.Status != http.StatusOK {
		t.Errorf("the responses are %+v and %d, want none and 200", r, fresh.Response.Status)
	}
	if got := rebuilt.Request.PostData.MimeType; got != "application/json" {
		t.Errorf("the rebuilt body has the type %q, want application/json", got)
	}
}

func TestExportsNameEveryKindOfFault(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		act  func(*exporting)
		want string
	}{
		"operation": {func(w *exporting) {
			w.apply("FailNextOperation", fmt.Sprintf(`{"resourceId":%q}`, w.endpointID))
			w.create()
		}, "operation set to fail"},
		"rebuilt operation": {func(w *exporting) {
			w.apply("FailNextOperation", fmt.Sprintf(`{"resourceId":%q}`, w.endpointID))
			w.create()
			w.reload()
		}, "operation set to fail"},
		"acceptance": {func(w *exporting) {
			w.apply("FailNextAcceptance", fmt.Sprintf(`{"clusterId":%q}`, w.cluster.ClusterID))
			w.create()
			w.sim.Advance(time.Minute)
			w.register("")
		}, "acceptance set to fail"},
		"full network": {func(w *exporting) {
			w.apply("LimitPrivateEndpoints", `{"most":0,"full":true}`)
			w.create()
		}, "endpoint limit"},
		"paused cluster": {func(w *exporting) {
			w.register("?validateOnly=true") // fails for another reason
			w.apply("PauseCluster", fmt.Sprintf(`{"clusterId":%q}`, w.cluster.ClusterID))
			w.register("?validateOnly=true")
			w.register("?validateOnly=maybe")
		}, "cluster paused"},
		"stale read": {func(w *exporting) {
			w.apply("SetReadLag", `{"azure":"20s","steady":true}`)
			w.sim.Advance(time.Minute)
			w.create()
			w.send(http.MethodGet, w.endpointID+"?api-version=2025-09-01", "null")
		}, "read 20s behind"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newExporting(t)
			test.act(w)
			for format, export := range w.exports() {
				if n := strings.Count(export, test.want); n != 1 {
					t.Errorf("the %s export has %q %d times, want once:\n%s", format, test.want, n, export)
				}
			}
		})
	}
}

func TestArchiveIsValidForEveryOutcome(t *testing.T) {
	t.Parallel()
	w := newExporting(t)
	for _, kind := range simulator.PossibleFaultKinds() {
		if kind != simulator.FaultKindDelayReply { // a manual clock would not end the delay
			succeed(t, w.sim.InjectFault(simulator.Fault{Kind: kind, Status: http.StatusConflict}))
			w.create()
		}
	}
	w.sim.ClearFaults()
	exchange(t, w.sim, http.MethodGet, `https://management.azure.com/subscriptions/a b?$filter=name eq "é[%]"&x=%2F`, "", nil)
	const want = `"url": "https://management.azure.com/subscriptions/a%20b?$filter=name%20eq%20%22%C3%A9%5B%25%5D%22&x=%2F"`
	if text := testhar.Export(t, w.sim.Journal()); !strings.Contains(text, want) {
		t.Errorf("%s is missing in\n%s", want, text)
	}
	w.reload()
	testhar.Export(t, w.sim.Journal())
}

func TestRemovingAFaultEndsItsDelays(t *testing.T) {
	t.Parallel()
	for command, arguments := range map[string]string{"RemoveFault": `{"id":"fault-1"}`, "ClearFaults": `{}`} {
		t.Run(command, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := &exporting{t: t, sim: simulator.New(nil)}
				w.sim.Pause()
				w.apply("InjectFault", `{"kind":"delay-reply","delay":"10s","times":-1}`)
				go askControlAPI(t.Context(), w.sim, http.MethodPost, "requests", listSubscriptions)
				synctest.Wait()
				w.sim.Advance(3 * time.Second)
				synctest.Sleep(time.Minute)
				if e := w.sim.Journal().Requests()[0]; !e.Waiting {
					t.Errorf("the delay ended on a paused clock: %v", e)
				}
				w.apply(command, arguments)
				synctest.Sleep(10 * time.Second)
				if e := w.sim.Journal().Requests()[0]; e.Waiting || e.GaveUp || e.Exchange.Took != 3*time.Second {
					t.Errorf("got %v after %v, want a response after 3s", e, e.Exchange.Took)
				}
			})
		})
	}
}
