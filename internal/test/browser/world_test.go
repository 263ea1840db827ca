package browser

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// world is a simulator served over HTTP with the web UI.
type world struct {
	*testing.T
	sim     *simulator.Simulator
	base    string
	cluster simulator.ClusterIDs
	subnet  string
	agent   string // the User-Agent of what is sent
}

// newWorld makes a world with a cluster and a network, on a clock that stands still.
func newWorld(t *testing.T, options *simulator.Options) *world {
	t.Helper()
	if options == nil {
		options = &simulator.Options{Clock: simulator.Manual(), Seed: 1, Record: true}
	}
	sim := simulator.New(options)
	server := httptest.NewServer(sim.Handler(&simulator.HandlerOptions{Page: true}))
	t.Cleanup(func() {
		server.CloseClientConnections() // event streams have no end
		server.Close()
	})
	t.Cleanup(func() {
		if t.Failed() {
			t.Log("the journal:\n" + sim.Journal().String())
		}
	})
	return &world{T: t, sim: sim, base: server.URL, cluster: sim.AddCluster(simulator.Cluster{}), subnet: sim.AddVirtualNetwork(simulator.VirtualNetwork{})}
}

func (w *world) page(fragment string) string { return w.base + "/_sim/" + fragment }

// endpointID is the resource ID of an endpoint in the network's group.
func (w *world) endpointID(name string) string {
	group, _, _ := strings.Cut(w.subnet, "/providers/")
	return group + "/providers/Microsoft.Network/privateEndpoints/" + name
}

// create lets the account create an endpoint, which Azure has still to provision.
func (w *world) create(name, serviceID string) {
	w.Helper()
	w.send("PUT", w.endpointID(name)+"?api-version=2025-09-01", `{"location":"eastus2","properties":{"subnet":{"id":"`+w.subnet+
		`"},"manualPrivateLinkServiceConnections":[{"name":"c","properties":{"privateLinkServiceId":"`+serviceID+`"}}]}}`)
}

// accept lets TiDB Cloud accept an endpoint with its address.
func (w *world) accept(name string, cluster simulator.ClusterIDs, address string) {
	w.Helper()
	w.send("POST", "/v1beta1/clusters/"+cluster.ClusterID+"/tidbNodeGroups/"+cluster.NodeGroupID+"/privateEndpointConnections",
		`{"endpointId":"`+w.endpointID(name)+`","privateIpAddress":"`+address+`"}`)
}

func (w *world) send(method, path, body string) {
	w.Helper()
	text := w.post("requests", fmt.Sprintf(`{"method":%q,"path":%q,"body":%s}`, method, path, body))
	var sent struct{ Status int }
	if err := json.Unmarshal([]byte(text), &sent); err != nil || sent.Status/100 != 2 {
		w.Fatalf("%s %s: %s", method, path, text)
	}
}

// deletes lets the account delete an endpoint in Azure.
func (w *world) deletes(name string) {
	w.Helper()
	w.send("DELETE", w.endpointID(name)+"?api-version=2025-09-01", "null")
}

// connect makes an endpoint and lets the cluster accept it, with a wrong address if there is one.
func (w *world) connect(name string, cluster simulator.ClusterIDs, address string) {
	w.Helper()
	w.create(name, cluster.ServiceID)
	w.settle()
	if address == "" {
		address = w.address(name)
	}
	w.accept(name, cluster, address)
	w.settle()
}

func (w *world) snapshot() (snapshot simulator.Snapshot) {
	w.Helper()
	w.decode(w.post("commands/Snapshot", "{}"), &snapshot)
	return snapshot
}

// address is that of an endpoint in Azure.
func (w *world) address(name string) string {
	w.Helper()
	for _, e := range w.snapshot().PrivateEndpoints {
		if strings.EqualFold(e.ID, w.endpointID(name)) {
			return e.PrivateIPAddress
		}
	}
	w.Fatalf("there is no endpoint %s", name)
	return ""
}

// must fails the test for an error of a setting-up method.
func (w *world) must(err error) {
	w.Helper()
	if err != nil {
		w.Fatal(err)
	}
}

// settle advances the clock until all operations have finished. It ignores events more than a day
// away, so a paused cluster stays paused.
func (w *world) settle() {
	for {
		var clock struct{ Now, Next time.Time }
		w.decode(w.post("commands/Clock", "{}"), &clock)
		if clock.Next.IsZero() || clock.Next.Sub(clock.Now) > 24*time.Hour {
			return
		}
		w.post("clock/advance", fmt.Sprintf(`{"duration":%q}`, clock.Next.Sub(clock.Now)))
	}
}

// until waits until TiDB Cloud says this of an endpoint.
func (w *world) until(name, status string) {
	w.Helper()
	eventually(w.T, name+" to be "+status, func() bool { return w.status(name) == status })
}

// status is what TiDB Cloud says of an endpoint.
func (w *world) status(name string) string {
	for _, c := range w.snapshot().Connections {
		if strings.EqualFold(c.EndpointID, w.endpointID(name)) {
			return c.State
		}
	}
	return ""
}

// post calls the control API as the program that agent names.
func (w *world) post(call, body string) string {
	w.Helper()
	r, err := http.NewRequestWithContext(w.Context(), http.MethodPost, w.base+"/_sim/"+call, strings.NewReader(body))
	if err != nil {
		w.Fatal(err)
	}
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("User-Agent", w.agent)
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		w.Fatal(err)
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode != http.StatusOK {
		w.Fatalf("POST %s: %d %s %v", call, resp.StatusCode, text, err)
	}
	return string(text)
}

func (w *world) decode(text string, into any) {
	w.Helper()
	w.must(json.Unmarshal([]byte(text), into))
}
