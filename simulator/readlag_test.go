package simulator_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/icholy/digest"

	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/simtest"
)

// lagWorld is a world whose reads lag.
type lagWorld struct {
	*simtest.World
	endpoint string // resource ID of private endpoint "pe"
}

const (
	lag         = 20 * time.Second
	connections = "privateEndpointConnections"
)

var steady = simulator.ReadLag{Azure: lag, Operations: lag, TiDBCloud: lag, Steady: true}

func newLagWorld(t *testing.T, o simulator.Options) *lagWorld {
	w := simtest.With(t, &o)
	return &lagWorld{w, w.Net + "/privateEndpoints/pe"}
}

// look reads a path of Azure, or of TiDB Cloud's node group, and returns what the reply
// shows.
func (w *lagWorld) look(path string) string {
	w.T.Helper()
	var status int
	var body map[string]any
	if strings.HasPrefix(path, "/") {
		status, body, _ = w.ARM("GET", path, "")
	} else {
		status, body = w.TiDB("GET", path, "")
	}
	state := func(m map[string]any) string {
		if p, ok := m["properties"].(map[string]any); ok {
			m = p
		}
		for _, name := range []string{"provisioningState", "endpointState", "status"} {
			if text, ok := m[name].(string); ok {
				return text
			}
		}
		return ""
	}
	all, list := body["value"].([]any)
	if found, ok := body[connections].([]any); ok {
		all, list = found, true
	}
	seen := []any{status}
	if list {
		for _, one := range all {
			seen = append(seen, state(one.(map[string]any)))
		}
	} else if text := state(body); text != "" {
		seen = append(seen, text)
	}
	return strings.TrimSpace(fmt.Sprintln(seen...))
}

// connection returns the path of TiDB Cloud's only connection.
func (w *lagWorld) connection() string { return connections + "/" + w.Sim.Snapshot().Connections[0].ID }

func (w *lagWorld) register() {
	w.T.Helper()
	if status, body := w.TiDB("POST", connections, `{"endpointId":"`+w.endpoint+`"}`); status != 200 {
		w.T.Fatalf("register: %d %v", status, body)
	}
}

// made creates the endpoint and waits until it is discovered.
func (w *lagWorld) made() {
	w.T.Helper()
	w.PutEndpoint("pe", w.Cluster.ServiceID)
	w.Sim.Advance(time.Minute)
}

// TestReadLag reads right after a write, a moment before the lag ends, and when it
// ends.
func TestReadLag(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name              string
		given             func(w *lagWorld)
		write             func(w *lagWorld) string // returns what to look at
		first, last, seen string
	}{
		{"Azure: 404 after Succeeded", (*lagWorld).none, func(w *lagWorld) string {
			w.PutEndpoint("pe", w.Cluster.ServiceID)
			return w.endpoint
		}, "404", "404", "200 Updating"},
		{"Azure: not listed", (*lagWorld).none, func(w *lagWorld) string {
			w.PutEndpoint("pe", w.Cluster.ServiceID)
			return w.Net + "/privateEndpoints"
		}, "200", "200", "200 Updating"},
		{"Azure: stale property", (*lagWorld).made, func(w *lagWorld) string {
			w.ARM("DELETE", w.endpoint, "")
			return w.endpoint
		}, "200 Succeeded", "200 Succeeded", "200 Deleting"},
		{"Azure: stale after deletion", func(w *lagWorld) {
			w.made()
			w.ARM("DELETE", w.endpoint, "")
		}, func(w *lagWorld) string {
			w.Sim.Advance(10 * time.Second)
			return w.endpoint
		}, "200 Succeeded", "200 Deleting", "404"},
		{"Azure: listed after deletion", func(w *lagWorld) {
			w.made()
			w.ARM("DELETE", w.endpoint, "")
		}, func(w *lagWorld) string {
			w.Sim.Advance(10 * time.Second)
			return w.Net + "/privateEndpoints"
		}, "200 Succeeded", "200 Deleting", "200"},
		{"Azure: operation URL 404", (*lagWorld).none, func(w *lagWorld) string {
			return w.begin("Azure-AsyncOperation", "PUT")
		}, "404", "404", "200 InProgress"},
		{"Azure: Location 404", (*lagWorld).made, func(w *lagWorld) string {
			return w.begin("Location", "DELETE")
		}, "404", "404", "202"},
		{"TiDB Cloud: 404 after the creation", func(w *lagWorld) {
			w.PutEndpoint("pe", w.Cluster.ServiceID)
			w.Sim.Advance(25 * time.Second) // listed by Azure, not yet discovered
		}, func(w *lagWorld) string {
			w.register()
			return w.connection()
		}, "404", "404", "200 PENDING"},
		{"TiDB Cloud: not listed", func(w *lagWorld) {
			w.PutEndpoint("pe", w.Cluster.ServiceID)
			w.Sim.Advance(25 * time.Second)
		}, func(w *lagWorld) string {
			w.register()
			return connections
		}, "200", "200", "200 PENDING"},
		{"TiDB Cloud: stale property", func(w *lagWorld) {
			w.made()
			w.register()
		}, func(w *lagWorld) string {
			w.Sim.Advance(5 * time.Minute)
			return w.connection()
		}, "200 PENDING", "200 PENDING", "200 ACTIVE"},
		{"TiDB Cloud: stale after deletion", func(w *lagWorld) {
			w.made()
			w.register()
		}, func(w *lagWorld) string {
			path := w.connection()
			w.TiDB("DELETE", path, "")
			w.Sim.Advance(time.Minute)
			return path
		}, "200 DELETING", "200 DELETING", "404"},
		{"TiDB Cloud: listed after deletion", func(w *lagWorld) {
			w.made()
			w.register()
		}, func(w *lagWorld) string {
			w.TiDB("DELETE", w.connection(), "")
			w.Sim.Advance(time.Minute)
			return connections
		}, "200 DELETING", "200 DELETING", "200"},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			w := newLagWorld(t, simulator.Options{ReadLag: steady})
			test.given(w)
			path := test.write(w)
			first := w.look(path)
			w.Sim.Advance(lag - time.Nanosecond)
			last := w.look(path)
			w.Sim.Advance(time.Nanosecond)
			if diff := cmp.Diff([]string{test.first, test.last, test.seen}, []string{first, last, w.look(path)}); diff != "" {
				t.Errorf("seen at first, a moment early and in time differ (-want +got):\n%s\n%s", diff, w.Sim.Journal())
			}
		})
	}
}

func (w *lagWorld) none() {}

// begin begins an operation and returns the path from one of its headers.
func (w *lagWorld) begin(header, method string) string {
	w.T.Helper()
	_, _, resp := w.ARM(method, w.endpoint, `{"location":"eastus2","properties":{"subnet":{"id":"`+w.Subnet+`"},
		"manualPrivateLinkServiceConnections":[{"name":"c","properties":{"privateLinkServiceId":"`+w.Cluster.ServiceID+`"}}]}}`)
	path, ok := strings.CutPrefix(resp.Header.Get(header), "https://management.azure.com")
	if !ok {
		w.T.Fatalf("%s %s: %s has no %s", method, w.endpoint, resp.Status, header)
	}
	return path
}

// Without Steady every read is drawn anew: a list and a GET may disagree and a change
// may disappear again, but no read is later than the lag.
func TestReadLagDraws(t *testing.T) {
	t.Parallel()
	for cloud, drawn := range map[string]simulator.ReadLag{"Azure": {Azure: lag}, "TiDB Cloud": {TiDBCloud: lag}} {
		t.Run(cloud, func(t *testing.T) {
			t.Parallel()
			disagree, unseen := false, false
			for seed := range uint64(20) {
				w := newLagWorld(t, simulator.Options{Seed: seed, ReadLag: drawn})
				w.PutEndpoint("pe", w.Cluster.ServiceID)
				one, list := w.endpoint, w.Net+"/privateEndpoints"
				if drawn.TiDBCloud > 0 {
					w.Sim.Advance(25 * time.Second)
					w.register()
					one, list = w.connection(), connections
				}
				was := false
				for range 20 {
					got, listed := w.look(one), w.look(list)
					sees := got != "404"
					disagree = disagree || sees != (listed != "200")
					unseen = unseen || was && !sees
					was = sees
					w.Sim.Advance(time.Second)
				}
				if got, listed := w.look(one), w.look(list); got == "404" || listed == "200" {
					t.Errorf("seed %d: after the lag the GET shows %s, the list %s\n%s", seed, got, listed, w.Sim.Journal())
				}
			}
			if !disagree || !unseen {
				t.Errorf("of 20 seeds one had GET and list disagree: %v; one had what was seen unseen: %v", disagree, unseen)
			}
		})
	}
}

// Only reads of what the clouds store lag.
func TestReadLagSpares(t *testing.T) {
	t.Parallel()
	w := newLagWorld(t, simulator.Options{ReadLag: steady})
	second := w.Sim.AddCluster(simulator.Cluster{})
	key := w.Sim.AddAPIKey(simulator.RoleProjectViewer)
	if got := tidbGet(t, w.Sim, key, "clusters/"+second.ClusterID); !strings.Contains(got, second.ClusterID) {
		t.Errorf("what the back door added is not seen: %s", got)
	}
	if got := w.look(w.Subnet); got != "200 Succeeded" {
		t.Errorf("the subnet that the back door added: %s", got)
	}
	w.PutEndpoint("pe", w.Cluster.ServiceID)
	if got := len(w.Sim.Snapshot().PrivateEndpoints); got != 1 {
		t.Errorf("the snapshot shows %d endpoints", got)
	}
	// A write is judged by what is true: the group is not free of the endpoint.
	status, body, _ := w.ARM("DELETE", w.Subnet, "")
	if status != 400 || simtest.Code(body) != "InUseSubnetCannotBeDeleted" {
		t.Errorf("the deletion of a subnet whose endpoint no read shows: %d %v", status, body)
	}
	// What the back door adds later uncovers what came before, nothing else does.
	for name, add := range map[string]func(){
		"AddAPIKey":         func() { w.Sim.AddAPIKey(simulator.RoleProjectOwner) },
		"AddProject":        func() { w.Sim.AddProject("p") },
		"AddSubscription":   func() { w.Sim.AddSubscription(simulator.AzureRoleReader) },
		"AddCluster":        func() { w.Sim.AddCluster(simulator.Cluster{}) },
		"AddVirtualNetwork": func() { w.Sim.AddVirtualNetwork(simulator.VirtualNetwork{Name: "later"}) },
		"AddResourceGroup":  func() { w.Sim.AddResourceGroup("other", "eastus2") },
	} {
		w.PutEndpoint(name, w.Cluster.ServiceID)
		if got := w.look(w.Net + "/privateEndpoints/" + name); got != "404" {
			t.Errorf("the endpoint before %s: %s", name, got)
		}
		add()
		if got := w.look(w.Net + "/privateEndpoints/" + name); got != "200 Updating" {
			t.Errorf("the endpoint after %s: %s", name, got)
		}
	}
	// The owner's rejection is a write like others.
	w.Sim.Advance(time.Minute)
	if err := w.Sim.RejectConnection(w.endpoint, "no"); err != nil {
		t.Fatal(err)
	}
	if got := w.Must("GET", w.endpoint, ""); strings.Contains(fmt.Sprint(got), "Rejected") {
		t.Errorf("the rejection is seen at once: %v", got)
	}
	w.Sim.Advance(lag)
	if got := w.Must("GET", w.endpoint, ""); !strings.Contains(fmt.Sprint(got), "Rejected") {
		t.Errorf("the rejection is not seen: %v", got)
	}
}

// The lag can be set at any time. Reads show what happened before.
func TestSetReadLag(t *testing.T) {
	t.Parallel()
	if err := simulator.New(nil).SetReadLag(steady); !errors.Is(err, simulator.ErrNotRecorded) {
		t.Errorf("without Record: %v, want ErrNotRecorded", err)
	}
	w := newLagWorld(t, simulator.Options{Record: true})
	set := func(lag simulator.ReadLag) {
		t.Helper()
		if err := w.Sim.SetReadLag(lag); err != nil {
			t.Fatal(err)
		}
	}
	w.PutEndpoint("pe", w.Cluster.ServiceID)
	set(steady)
	w.PutEndpoint("late", w.Cluster.ServiceID)
	late := w.Net + "/privateEndpoints/late"
	if got, want := w.look(w.endpoint)+", "+w.look(late), "200 Updating, 404"; got != want {
		t.Errorf("before and after the lag was set: %s, want %s", got, want)
	}
	if got := w.Sim.Journal().Requests(); got[len(got)-1].Behind != lag || !strings.HasSuffix(got[len(got)-1].String(), "-> 404 [read 20s behind]") || got[len(got)-2].Behind != 0 {
		t.Errorf("the journal does not tell late reads from true ones:\n%s", got)
	}
	set(simulator.ReadLag{TiDBCloud: lag})
	if got := w.look(late); got != "200 Updating" {
		t.Errorf("with TiDB Cloud alone behind, Azure shows %s", got)
	}
	set(simulator.ReadLag{Azure: -lag})
	w.Sim.Advance(time.Minute)
	if got := w.look(w.endpoint); got != "200 Succeeded" {
		t.Errorf("without a lag: %s", got)
	}
}

// The URLs of operations have their own lag, whatever the operation.
func TestReadLagOfOperations(t *testing.T) {
	t.Parallel()
	group := "/resourceGroups/network"
	for name, call := range map[string]struct{ method, path, body, header string }{
		"operations":       {"PUT", group + "/providers/Microsoft.Network/applicationSecurityGroups/a", `{"location":"eastus2"}`, "Azure-AsyncOperation"},
		"operationResults": {"DELETE", group + "/providers/Microsoft.Network/virtualNetworks/vnet", "", "Location"},
		"private DNS":      {"PUT", group + "/providers/Microsoft.Network/privateDnsZones/a.example", `{"location":"global"}`, "Azure-AsyncOperation"},
		"private DNS end":  {"PUT", group + "/providers/Microsoft.Network/privateDnsZones/a.example", `{"location":"global"}`, "Location"},
		"storage": {"PUT", group + "/providers/Microsoft.Storage/storageAccounts/account1?api-version=2023-01-01",
			`{"location":"eastus2","kind":"StorageV2","sku":{"name":"Standard_LRS"},"properties":{}}`, "Location"},
		"resource group": {"DELETE", group + "?api-version=2021-04-01", "", "Location"},
		"deployment": {"PUT", group + "/providers/Microsoft.Resources/deployments/d?api-version=2021-04-01",
			`{"properties":{"mode":"Incremental","template":{"$schema":"https://schema.management.azure.com/schemas/2019-04-01/deploymentTemplate.json#","contentVersion":"1.0.0.0","resources":[]}}}`, "Azure-AsyncOperation"},
	} {
		for _, test := range []struct {
			lag  simulator.ReadLag
			late bool
		}{{simulator.ReadLag{Azure: lag, Steady: true}, false}, {simulator.ReadLag{Operations: lag, Steady: true}, true}} {
			w := newLagWorld(t, simulator.Options{ReadLag: test.lag})
			status, body, resp := w.ARM(call.method, "/subscriptions/"+w.Sim.Account().SubscriptionID+call.path, call.body)
			url, ok := strings.CutPrefix(resp.Header.Get(call.header), "https://management.azure.com")
			if !ok {
				t.Fatalf("%s: %d %v has no %s", name, status, body, call.header)
			}
			if status, _, _ := w.ARM("GET", url, ""); (status == 404) != test.late {
				t.Errorf("%s with %+v: the URL answers %d at once, want it late: %v", name, test.lag, status, test.late)
			}
		}
	}
}

// A late read follows the world's durations, answers HEAD, and applies the current
// permissions.
func TestReadLagIsOfTheSameWorld(t *testing.T) {
	t.Parallel()
	w := newLagWorld(t, simulator.Options{ReadLag: steady, Durations: simulator.Durations{PrivateEndpoint: 5 * time.Second}})
	w.PutEndpoint("pe", w.Cluster.ServiceID)
	for _, want := range []string{"404", "200 Updating", "200 Succeeded"} {
		if got := w.look(w.endpoint); got != want {
			t.Errorf("after %v the endpoint shows %s, want %s", w.Sim.Now(), got, want)
		}
		w.Sim.Advance(map[string]time.Duration{"404": lag, "200 Updating": 5 * time.Second}[want])
	}
	group := "/subscriptions/" + w.Sim.Account().SubscriptionID + "/resourceGroups/new"
	w.Must("PUT", group, `{"location":"eastus2"}`)
	if status, _, _ := w.ARM("HEAD", group, ""); status != 404 {
		t.Errorf("HEAD of a new group: %d, want 404", status)
	}
	outsider := w.Sim.AddAPIKey(simulator.RoleProjectViewer, w.Sim.AddProject("other"))
	reply := func(key simulator.APIKey) string {
		status, _, _ := strings.Cut(tidbGet(t, w.Sim, key, "clusters/"+w.newCluster()), " ")
		return status
	}
	if got := reply(outsider); got != "403" {
		t.Errorf("a cluster that no read shows, to somebody who may not see it: %s, want 403", got)
	}
	if got := reply(w.Sim.Account().APIKey); got != "404" {
		t.Errorf("a cluster that no read shows, to its owner: %s, want 404", got)
	}
}

// newCluster creates a cluster through the API and returns its ID.
func (w *lagWorld) newCluster() string {
	w.T.Helper()
	r, err := http.NewRequest("POST", "https://dedicated.tidbapi.com/v1beta1/clusters", strings.NewReader(`{"displayName":"late","regionId":"azure-eastus2",
		"tidbNodeSetting":{"nodeSpecKey":"8C16G","tidbNodeGroups":[{"nodeCount":1}]},"tikvNodeSetting":{"nodeSpecKey":"8C32G","nodeCount":3,"storageSizeGi":200}}`))
	if err != nil {
		w.T.Fatal(err)
	}
	key := w.Sim.Account().APIKey
	status, body, _ := w.Send(&digest.Transport{Username: key.Public, Password: string(key.Private), Transport: w.Sim}, r)
	id, _ := body["clusterId"].(string)
	if status != 200 || id == "" {
		w.T.Fatalf("a new cluster: %d %v", status, body)
	}
	return id
}

// Drawn lags are a quarter, a half or all of the maximum. A late reply has tracking IDs
// of its own.
func TestReadLagLevels(t *testing.T) {
	t.Parallel()
	w := newLagWorld(t, simulator.Options{ReadLag: simulator.ReadLag{Azure: lag, TiDBCloud: 2 * lag}})
	seen, ids := map[time.Duration]bool{}, map[string]bool{}
	for i := range 200 {
		w.PutEndpoint(fmt.Sprint("pe", i), w.Cluster.ServiceID)
		_, _, resp := w.ARM("GET", w.Net+fmt.Sprint("/privateEndpoints/pe", i), "")
		requests := w.Sim.Journal().Requests()
		seen[requests[len(requests)-1].Behind] = true
		if id := resp.Header["X-Ms-Request-Id"]; len(id) != 1 || ids[id[0]] {
			t.Fatalf("the tracking ID %q is missing or was there before", id)
		} else {
			ids[id[0]] = true
		}
	}
	if diff := cmp.Diff([]time.Duration{0, lag / 4, lag / 2, lag}, slices.Sorted(maps.Keys(seen))); diff != "" {
		t.Errorf("lags differ (-want +got):\n%s", diff)
	}
}

// tidbGet reads a path of TiDB Cloud and returns the status and the body.
func tidbGet(t *testing.T, sim *simulator.Simulator, key simulator.APIKey, path string) string {
	t.Helper()
	client := &http.Client{Transport: &digest.Transport{Username: key.Public, Password: string(key.Private), Transport: sim}}
	resp, err := client.Get("https://dedicated.tidbapi.com/v1beta1/" + path)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprint(resp.StatusCode, " ", string(body))
}

// lagScript runs a script with drawn lags. If reload is true, it saves and loads the
// world in the middle. It returns all replies, and how many reads were late.
func lagScript(t *testing.T, seed uint64, reload bool) (replies []string, behind int) {
	synctest.Test(t, func(t *testing.T) {
		sim := simulator.New(&simulator.Options{Seed: seed, Clock: simulator.Manual(), ReadLag: simulator.ReadLag{Azure: 20 * time.Second, Operations: 10 * time.Second, TiDBCloud: 40 * time.Second}})
		cluster, subnet := sim.AddCluster(simulator.Cluster{}), sim.AddVirtualNetwork(simulator.VirtualNetwork{})
		base := "https://management.azure.com/subscriptions/" + sim.Account().SubscriptionID + "/resourceGroups/network/providers/Microsoft.Network/privateEndpoints"
		endpoints := endpointsClientWith(t, sim, armOptionsWithoutRetries(sim))
		put := func(name string) {
			if _, err := endpoints.BeginCreateOrUpdate(context.Background(), "network", name, manualEndpoint(subnet, cluster.ServiceID), nil); err != nil {
				t.Fatal(err)
			}
		}
		look := func() {
			token := simtest.Bearer(t, sim)
			for _, url := range []string{base, base + "/one", base + "/two"} {
				r, err := http.NewRequest("GET", url+"?api-version=2025-09-01", nil)
				if err != nil {
					t.Fatal(err)
				}
				r.Header.Set("Authorization", "Bearer "+token)
				resp, err := sim.Do(r)
				if err != nil {
					t.Fatal(err)
				}
				body, _ := io.ReadAll(resp.Body)
				resp.Body.Close()
				replies = append(replies, fmt.Sprint(resp.StatusCode, resp.Header.Get("Etag"), string(body)))
			}
			replies = append(replies, tidbGet(t, sim, sim.Account().APIKey, "clusters/"+cluster.ClusterID+"/tidbNodeGroups/"+cluster.NodeGroupID+"/"+connections))
		}
		for i := range 60 {
			switch i {
			case 5:
				put("one")
			case 15:
				put("two")
			case 20, 30:
				if reload {
					var file bytes.Buffer
					if err := sim.Save(&file); err != nil {
						t.Fatal(err)
					}
					loaded, err := simulator.Load(&file, &simulator.Options{Clock: simulator.Manual()})
					if err != nil {
						t.Fatal(err)
					}
					sim, endpoints = loaded, endpointsClientWith(t, loaded, armOptionsWithoutRetries(loaded))
				}
			case 25:
				if err := sim.SetReadLag(simulator.ReadLag{Azure: time.Minute, TiDBCloud: time.Minute}); err != nil {
					t.Fatal(err)
				}
			}
			look()
			sim.Advance(3 * time.Second)
		}
		for _, e := range sim.Journal() {
			if e.Behind > 0 {
				behind++
			}
		}
	})
	return replies, behind
}

// The same seed gives the same bytes, also from a saved world on.
func TestReadLagIsDeterministic(t *testing.T) {
	t.Parallel()
	first, behind := lagScript(t, 7, false)
	if behind < 20 {
		t.Errorf("only %d of %d reads were behind", behind, len(first))
	}
	again, _ := lagScript(t, 7, false)
	if diff := cmp.Diff(first, again); diff != "" {
		t.Errorf("two runs with one seed differ:\n%s", diff)
	}
	saved, _ := lagScript(t, 7, true)
	if diff := cmp.Diff(first, saved); diff != "" {
		t.Errorf("the run that was saved and loaded differs:\n%s", diff)
	}
	if other, _ := lagScript(t, 8, false); cmp.Equal(first, other) {
		t.Error("another seed gives the same run")
	}
}

// Without a read lag, a read takes no more allocations in a recorded world than in
// another.
func TestReadLagCostsNothingWhenOff(t *testing.T) {
	plain := newLagWorld(t, simulator.Options{JournalLimit: -1})
	recorded := newLagWorld(t, simulator.Options{JournalLimit: -1, Record: true})
	measure := func(w *lagWorld) float64 {
		r, err := http.NewRequest("GET", "https://management.azure.com"+w.Subnet+"?api-version=2025-09-01", nil)
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Authorization", "Bearer "+w.Token)
		return testing.AllocsPerRun(200, func() {
			resp, err := w.Sim.Do(r)
			if err != nil || resp.StatusCode != 200 {
				t.Fatalf("%v, %v", resp, err)
			}
		})
	}
	off := measure(plain)
	if got := measure(recorded); got != off {
		t.Errorf("a read that could be late takes %v allocations, one that cannot %v", got, off)
	}
	if err := recorded.Sim.SetReadLag(steady); err != nil {
		t.Fatal(err)
	}
	if on := measure(recorded); on <= off {
		t.Errorf("a read of two worlds takes %v allocations, of one %v: the measurement is wrong", on, off)
	}
	if err := recorded.Sim.SetReadLag(simulator.ReadLag{}); err != nil {
		t.Fatal(err)
	}
	if got := measure(recorded); got != off {
		t.Errorf("after the lag a read takes %v allocations, before %v", got, off)
	}
}
