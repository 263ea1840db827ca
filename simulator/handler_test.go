package simulator_test

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testhar"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/simtest"
)

// paged serves a simulator with its page.
type paged struct {
	*testing.T
	sim     *simulator.Simulator
	handler http.Handler
	agent   string // the User-Agent of call
}

func newPaged(t *testing.T, o *simulator.Options) *paged {
	t.Helper()
	sim := simulator.New(o)
	return &paged{T: t, sim: sim, handler: sim.Handler(&simulator.HandlerOptions{Page: true})}
}

// call sends a request as a program on this machine.
func (p *paged) call(method, target, body string) (status int, text string) {
	p.Helper()
	r := httptest.NewRequest(method, "/_sim/"+target, strings.NewReader(body))
	r.RemoteAddr, r.Host = "127.0.0.1:1", "localhost"
	r.Header.Set("User-Agent", p.agent)
	rec := httptest.NewRecorder()
	p.handler.ServeHTTP(rec, r)
	return rec.Code, rec.Body.String()
}

// send sends a request to a cloud as the account.
func (p *paged) send(method, path, body string) {
	p.Helper()
	if status, text := p.call("POST", "requests", `{"method":"`+method+`","path":"`+path+`","body":`+body+`}`); status != http.StatusOK || !strings.Contains(text, `"status":2`) {
		p.Fatalf("%s %s: %d %s", method, path, status, text)
	}
}

// endpointID is the resource ID of an endpoint in the group "network".
func (p *paged) endpointID(name string) string {
	return "/subscriptions/" + p.sim.Account().SubscriptionID + "/resourceGroups/network/providers/Microsoft.Network/privateEndpoints/" + name
}

// TestHandlerServesThePageWhenAsked, and only then: /_sim/ is otherwise a path that no
// cloud knows.
func TestHandlerServesThePageWhenAsked(t *testing.T) {
	t.Parallel()
	p := newPaged(t, nil)
	if status, text := p.call("GET", "", ""); status != http.StatusOK || !strings.Contains(text, "<!doctype html>") {
		t.Errorf("with the page: %d %.80s", status, text)
	}
	if status, text := p.call("GET", "snapshot", ""); status != http.StatusOK || !json.Valid([]byte(text)) {
		t.Errorf("the control API: %d %.80s", status, text)
	}
	for target, want := range map[string]int{"/v1beta1/clusters": 401, "/v1beta1//clusters": 401, "/x/../_sim/state": 501, "/_simulator": 501} {
		rec := httptest.NewRecorder()
		p.handler.ServeHTTP(rec, httptest.NewRequest("GET", target, nil))
		if rec.Code != want {
			t.Errorf("%s beside the page: %d, want %d as without it", target, rec.Code, want)
		}
		rec = httptest.NewRecorder()
		p.sim.ServeHTTP(rec, httptest.NewRequest("GET", target, nil))
		if rec.Code != want {
			t.Errorf("%s without the page: %d, want %d", target, rec.Code, want)
		}
	}
	for name, handler := range map[string]http.Handler{"nil": p.sim.Handler(nil), "zero": p.sim.Handler(&simulator.HandlerOptions{}), "ServeHTTP": p.sim} {
		r := httptest.NewRequest("GET", "/_sim/", nil)
		r.RemoteAddr, r.Host = "127.0.0.1:1", "localhost"
		rec := httptest.NewRecorder()
		handler.ServeHTTP(rec, r)
		if rec.Code != http.StatusNotImplemented {
			t.Errorf("%s: /_sim/ answers %d, want 501", name, rec.Code)
		}
	}
}

// TestDocumentsDisturbNothing: looking at what the clouds show is in no journal, meets
// no fault, counts against no limit and leaves the saved world as it was.
func TestDocumentsDisturbNothing(t *testing.T) {
	t.Parallel()
	p := newPaged(t, &simulator.Options{Clock: simulator.Manual(), Record: true, RateLimit: 1, ThrottleAzure: true})
	p.sim.AddCluster(simulator.Cluster{})
	if err := p.sim.InjectFault(simulator.Fault{Kind: simulator.FaultKindRefuse, Status: 503, Times: -1}); err != nil {
		t.Fatal(err)
	}
	state := func() string {
		var b strings.Builder
		if err := p.sim.Save(&b); err != nil {
			t.Fatal(err)
		}
		return fmt.Sprint(b.String(), p.sim.Journal(), p.sim.Faults(), p.sim.Snapshot())
	}
	before := state()
	for range 300 { // more than Azure lets anybody read at once
		for path, want := range map[string]string{
			"/subscriptions?api-version=2022-12-01": `"subscriptionId":"` + p.sim.Account().SubscriptionID,
			"/v1beta1/clusters":                     `"state":"ACTIVE"`,
			"/subscriptions/" + p.sim.Account().SubscriptionID + "/providers/Microsoft.Network/virtualNetworks?api-version=2025-09-01": `"value":[]`,
		} {
			if status, text := p.call("GET", "documents?path="+url.QueryEscape(path), ""); status != 200 || !strings.Contains(text, want) {
				t.Fatalf("%s: %d %s, want %s", path, status, text, want)
			}
		}
	}
	if diff := cmp.Diff(before, state()); diff != "" {
		t.Errorf("looking changed something (-before +after):\n%s", diff)
	}
	for _, path := range []string{"", "relative", "https://example.com/subscriptions", "//example.com/subscriptions", "/tenant/oauth2/v2.0/token", "/_sim/state", "%zz"} {
		if status, _ := p.call("GET", "documents?path="+url.QueryEscape(path), ""); status != http.StatusBadRequest {
			t.Errorf("the path %q: %d, want 400", path, status)
		}
	}
}

// TestDocumentsLetTimePass: what became due when somebody looked is in the journal.
func TestDocumentsLetTimePass(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		p := newPaged(t, nil)
		p.sim.AddCluster(simulator.Cluster{JustCreated: true})
		time.Sleep(time.Hour)
		p.call("GET", "documents?path=/v1beta1/clusters", "")
		if !strings.Contains(p.sim.Journal().String(), "CREATING -> ACTIVE") {
			t.Errorf("the journal misses that the service became ACTIVE:\n%s", p.sim.Journal())
		}
	})
}

// TestRequestsFromThePage: they are signed in, are in the journal and meet faults.
func TestRequestsFromThePage(t *testing.T) {
	t.Parallel()
	p := newPaged(t, &simulator.Options{Clock: simulator.Manual()})
	send := func(body string) (int, string) { return p.call("POST", "requests", body) }
	if status, text := send(`{"method":"GET","path":"/v1beta1/clusters?pageSize=5"}`); status != 200 || !strings.Contains(text, `"number":1,"status":200`) {
		t.Errorf("signed in: %d %s", status, text)
	}
	if err := p.sim.InjectFault(simulator.Fault{Kind: simulator.FaultKindLoseReply}); err != nil {
		t.Fatal(err)
	}
	if status, text := send(`{"method":"GET","path":"/v1beta1/clusters"}`); status != 200 || !strings.Contains(text, `"broken":"lose-reply"`) {
		t.Errorf("a lost reply: %d %s", status, text)
	}
	if err := p.sim.InjectFault(simulator.Fault{Kind: simulator.FaultKindGarble}); err != nil {
		t.Fatal(err)
	}
	if status, text := send(`{"method":"GET","path":"/v1beta1/clusters"}`); status != 200 || !json.Valid([]byte(text)) || !strings.Contains(text, "Bad Gateway") {
		t.Errorf("a garbled reply: %d %s", status, text)
	}
	if got := p.sim.Journal().Requests(); len(got) != 3 || got[0].Query != "pageSize=5" || got[1].Fault != simulator.FaultKindLoseReply {
		t.Errorf("the journal has\n%s", got)
	}
	for _, bad := range []string{"", "{}", `{"method":"BREW","path":"/v1beta1/clusters"}`, `{"method":"GET","path":"/_sim/state"}`, `{"method":"GET","path":"http://example.com/v1beta1"}`, `{"method":"GET","path":"/v1beta1/clusters","host":"x"}`} {
		if status, text := send(bad); status != http.StatusBadRequest {
			t.Errorf("%s: %d %s, want 400", bad, status, text)
		}
	}
}

// TestJournalByNumber: entries are read from behind a number, and one by one with
// headers and bodies.
func TestJournalByNumber(t *testing.T) {
	t.Parallel()
	p := newPaged(t, &simulator.Options{Clock: simulator.Manual(), JournalLimit: 3})
	for i := range 5 {
		get(t, p.sim, fmt.Sprintf("https://dedicated.tidbapi.com/v1beta1/clusters/%d", i))
	}
	read := func(target string) (numbers []string, first int) {
		t.Helper()
		status, text := p.call("GET", target, "")
		var body struct {
			Entries []struct{ Path string }
			First   int
		}
		if err := json.Unmarshal([]byte(text), &body); err != nil || status != 200 {
			t.Fatalf("%s: %d %s", target, status, text)
		}
		for _, e := range body.Entries {
			numbers = append(numbers, e.Path[len(e.Path)-1:])
		}
		return numbers, body.First
	}
	for target, want := range map[string]string{
		"journal": "[2 3 4] 3", "journal?after=0": "[2 3 4] 3", "journal?after=3": "[3 4] 4", "journal?after=5": "[] 6",
	} {
		if numbers, first := read(target); fmt.Sprint(numbers, first) != want {
			t.Errorf("%s: %v %d, want %s", target, numbers, first, want)
		}
	}
	if status, text := p.call("GET", "journal/5", ""); status != 200 || !strings.Contains(text, `"Number":5`) || !strings.Contains(text, `"ResponseBody":"{\"code\":401`) {
		t.Errorf("entry 5: %d %s", status, text)
	}
	for target, want := range map[string]int{"journal/2": 404, "journal/6": 404, "journal/0": 404, "journal/x": 400, "journal?after=99": 400, "journal?after=-1": 400, "journal?after=x": 400, "journal?format=text&after=1": 400} {
		if status, text := p.call("GET", target, ""); status != want {
			t.Errorf("%s: %d %s, want %d", target, status, text, want)
		}
	}
}

// latest is a listener that keeps its latest connection.
type latest struct {
	net.Listener
	last atomic.Pointer[deadlined]
}

func (l *latest) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	d := &deadlined{Conn: conn}
	l.last.Store(d)
	return d, nil
}

// deadlined is a connection that notes until when it may be read.
type deadlined struct {
	net.Conn
	deadline atomic.Pointer[time.Time]
}

func (d *deadlined) SetReadDeadline(at time.Time) error {
	d.deadline.Store(&at)
	return d.Conn.SetReadDeadline(at)
}

// TestEvents: a stream tells at once how things are, then what changes, including the
// clock and faults, and ends with its connection. Their number is bounded.
func TestEvents(t *testing.T) {
	t.Parallel()
	sim := simulator.New(&simulator.Options{Clock: simulator.Manual()})
	done := make(chan struct{})
	server := httptest.NewUnstartedServer(sim.Handler(&simulator.HandlerOptions{Page: true, Done: done}))
	server.Config.ReadTimeout = time.Hour // a request's, not a stream's
	conns := &latest{Listener: server.Listener}
	server.Listener = conns
	server.Start()
	t.Cleanup(server.Close)
	stream := func() (*http.Response, func() string) {
		t.Helper()
		r, err := http.NewRequestWithContext(t.Context(), "GET", server.URL+"/_sim/events", nil)
		if err != nil {
			t.Fatal(err)
		}
		resp, err := server.Client().Do(r)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = resp.Body.Close() })
		lines := bufio.NewScanner(resp.Body)
		return resp, func() string {
			for lines.Scan() {
				if data, ok := strings.CutPrefix(lines.Text(), "data: "); ok {
					return data
				}
			}
			return ""
		}
	}
	resp, next := stream()
	if got := resp.Header.Get("Content-Type"); got != "text/event-stream" {
		t.Errorf("the type is %s", got)
	}
	last := next()
	if deadline := conns.last.Load().deadline.Load(); deadline == nil || !deadline.IsZero() {
		t.Errorf("the stream ends at %v, with the time that a request may take to arrive", deadline)
	}
	for name, change := range map[string]func(){
		"a command":  func() { sim.AddCluster(simulator.Cluster{}) },
		"a fault":    func() { _ = sim.InjectFault(simulator.Fault{Kind: simulator.FaultKindGarble, MayMiss: true}) },
		"a request":  func() { get(t, sim, "https://dedicated.tidbapi.com/v1beta1/clusters") },
		"the clock":  func() { sim.Advance(time.Hour) },
		"a pause":    sim.Pause,
		"its end":    sim.Resume,
		"no faults":  sim.ClearFaults,
		"a rejected": func() { sim.LimitPrivateEndpoints(7) },
	} {
		change()
		data := next()
		for range 10 { // a stream repeats itself at times
			if data == last {
				data = next()
			}
		}
		var status struct{ Version int }
		if err := json.Unmarshal([]byte(data), &status); err != nil || data == last {
			t.Errorf("%s: the stream says %q after %q", name, data, last)
		}
		last = data
	}
	var open []func() string
	for range 15 {
		_, next := stream()
		next()
		open = append(open, next)
	}
	if resp, _ := stream(); resp.StatusCode != http.StatusServiceUnavailable || resp.Header.Get("Retry-After") == "" {
		t.Errorf("one stream too many: %d", resp.StatusCode)
	}
	close(done)
	for _, next := range append(open, next) {
		for next() != "" {
		}
	}
}

// TestPageIsForThisMachine: each route of the page refuses other machines, other names
// and other sites.
func TestPageIsForThisMachine(t *testing.T) {
	t.Parallel()
	sim := simulator.New(nil)
	handler := sim.Handler(&simulator.HandlerOptions{Page: true, Host: "sim.example", Routes: map[string]http.Handler{
		"POST /_sim/extra": http.HandlerFunc(func(rw http.ResponseWriter, _ *http.Request) { _, _ = fmt.Fprint(rw, "{}") }),
	}})
	routes := map[string]string{
		"": "GET", "page/app.js": "GET", "events": "GET", "documents?path=/subscriptions": "GET", "requests": "POST", "routes": "GET", "journal": "GET", "journal/1": "GET",
		"state": "GET", "commands": "GET", "commands/Pause": "POST", "snapshot": "GET", "clock": "GET", "clock/advance": "POST", "faults": "POST", "extra": "POST",
	}
	for route, method := range routes {
		for name, spoil := range map[string]func(r *http.Request){
			"another machine": func(r *http.Request) { r.RemoteAddr = "192.0.2.1:1" },
			"another name":    func(r *http.Request) { r.Host = "evil.example" },
			"another origin":  func(r *http.Request) { r.Header.Set("Origin", "http://evil.example") },
			"another site":    func(r *http.Request) { r.Header.Set("Sec-Fetch-Site", "cross-site") },
			"another port":    func(r *http.Request) { r.Header.Set("Sec-Fetch-Site", "same-site") },
		} {
			r := httptest.NewRequest(method, "/_sim/"+route, strings.NewReader("{}"))
			r.RemoteAddr, r.Host = "127.0.0.1:1", "localhost"
			spoil(r)
			rec := httptest.NewRecorder()
			handler.ServeHTTP(rec, r)
			if rec.Code != http.StatusForbidden {
				t.Errorf("%s %s from %s: %d, want 403", method, route, name, rec.Code)
			}
		}
	}
	r := httptest.NewRequest("POST", "/_sim/extra", nil)
	r.RemoteAddr, r.Host = "127.0.0.1:1", "sim.example"
	rec := httptest.NewRecorder()
	handler.ServeHTTP(rec, r)
	if rec.Code != http.StatusOK {
		t.Errorf("the further route by the further name: %d %s", rec.Code, rec.Body)
	}
}

// TestControlFromElsewhere: callers from elsewhere need the token, if there is one. No website may
// use it, and everybody may ask whether the server answers.
func TestControlFromElsewhere(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		token, sent, remote, path, origin string
		want                              int
	}{
		"with the token":                {"t", "Bearer t", "192.0.2.1:5", "clock", "", 200},
		"without it":                    {"t", "", "192.0.2.1:5", "clock", "", 403},
		"with another":                  {"t", "Bearer tt", "192.0.2.1:5", "clock", "", 403},
		"as a password":                 {"t", "Basic t", "192.0.2.1:5", "clock", "", 403},
		"where there is none":           {"", "Bearer ", "192.0.2.1:5", "clock", "", 403},
		"by a website":                  {"t", "Bearer t", "192.0.2.1:5", "clock", "https://evil.example", 403},
		"from this machine":             {"t", "", "127.0.0.1:5", "clock", "", 200},
		"health":                        {"t", "", "192.0.2.1:5", "health", "", 200},
		"health where there is none":    {"", "", "192.0.2.1:5", "health", "", 200},
		"what is below health is not":   {"t", "", "192.0.2.1:5", "health/../clock", "", 403},
		"nor is what has its beginning": {"t", "", "192.0.2.1:5", "healthy", "", 403},
	} {
		sim := simulator.New(nil)
		r := httptest.NewRequest("GET", "https://localhost/_sim/"+test.path, nil)
		r.RemoteAddr = test.remote
		if test.sent != "" {
			r.Header.Set("Authorization", test.sent)
		}
		if test.origin != "" {
			r.Header.Set("Origin", test.origin)
		}
		w := httptest.NewRecorder()
		sim.Handler(&simulator.HandlerOptions{Page: true, Token: simulator.Secret(test.token)}).ServeHTTP(w, r)
		if w.Code != test.want || test.want == 403 && !strings.Contains(w.Body.String(), "control API") {
			t.Errorf("%s: %d %s, want %d", name, w.Code, w.Body, test.want)
		}
		if name == "with another" && !strings.Contains(w.Body.String(), "a new token at every start") {
			t.Errorf("%s does not explain why a token stops working", w.Body)
		}
	}
}

// TestHTTPServerInABubble serves the simulator to a client that has to speak HTTP. Time passes for
// both at once.
func TestHTTPServerInABubble(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sim := simulator.New(nil)
		server := httptest.NewTestServer(t, sim)

		before := sim.Now()
		time.Sleep(5 * time.Minute)
		resp, err := server.Client().Get("http://simulator/metadata/endpoints?api-version=2022-09-01")
		if err != nil {
			t.Fatal(err)
		}
		_ = resp.Body.Close()
		if passed := sim.Now().Sub(before); resp.StatusCode != http.StatusOK || passed != 5*time.Minute {
			t.Errorf("status %d after %s, want 200 after 5m", resp.StatusCode, passed)
		}
	})
}

// TestSimulatedBy: every reply is marked as simulated, whatever it is and whichever door it
// comes through; what the simulator keeps of it is not.
func TestSimulatedBy(t *testing.T) {
	t.Parallel()
	sim := simulator.New(&simulator.Options{Clock: simulator.Speed(10_000), Record: true})
	doors := map[string]struct {
		client *http.Client
		url    string
	}{"in the process": {&http.Client{Transport: sim}, "https://management.azure.com"}}
	for name, handler := range map[string]http.Handler{"handler": sim, "handler with the page": sim.Handler(&simulator.HandlerOptions{Page: true})} {
		server := httptest.NewTLSServer(handler)
		t.Cleanup(server.Close)
		doors[name] = struct {
			client *http.Client
			url    string
		}{server.Client(), server.URL}
	}
	for name, door := range doors {
		for _, request := range []struct {
			method, path string
			fault        simulator.Fault
		}{
			{method: "GET", path: "/metadata/endpoints?api-version=2022-09-01"},
			{method: "GET", path: "/subscriptions?api-version=2022-12-01"},
			{method: "GET", path: "/common/discovery/instance"},
			{method: "POST", path: "/tenant/oauth2/v2.0/token"},
			{method: "GET", path: "/v1beta1/clusters"},
			{method: "GET", path: "/nowhere"},
			{method: "HEAD", path: "/subscriptions?api-version=2022-12-01"},
			{method: "GET", path: "/subscriptions", fault: simulator.Fault{Kind: simulator.FaultKindRefuse, Status: 500}},
			{method: "GET", path: "/v1beta1/clusters", fault: simulator.Fault{Kind: simulator.FaultKindRefuse, Status: 429, Body: "slow down", RetryAfter: time.Second}},
			{method: "GET", path: "/subscriptions", fault: simulator.Fault{Kind: simulator.FaultKindGarble}},
			{method: "GET", path: "/subscriptions", fault: simulator.Fault{Kind: simulator.FaultKindTruncate}},
			{method: "GET", path: "/subscriptions", fault: simulator.Fault{Kind: simulator.FaultKindDelayReply, Delay: time.Second}},
		} {
			if request.fault.Kind != "" {
				if err := sim.InjectFault(request.fault); err != nil {
					t.Fatal(err)
				}
			}
			r, err := http.NewRequestWithContext(t.Context(), request.method, door.url+request.path, nil)
			if err != nil {
				t.Fatal(err)
			}
			resp, err := door.client.Do(r)
			if err != nil {
				t.Fatalf("%s: %+v: %v", name, request, err)
			}
			_, _ = io.Copy(io.Discard, resp.Body) // a truncated one ends with an error
			_ = resp.Body.Close()
			if got := resp.Header.Values("Simulated-By"); len(got) != 1 || got[0] == "" {
				t.Errorf("%s: %s %s %s: %d is marked with %q", name, request.method, request.path, request.fault.Kind, resp.StatusCode, got)
			}
		}
	}
	var kept strings.Builder
	if err := sim.Journal().WriteHAR(&kept); err != nil {
		t.Fatal(err)
	}
	testhar.Check(t, kept.String())
	if err := sim.Save(&kept); err != nil {
		t.Fatal(err)
	}
	if text := kept.String(); !strings.Contains(text, "Content-Type") || strings.Contains(strings.ToLower(text), "simulated-by") {
		t.Errorf("the mark is in the HAR or in the saved world, or they have no headers")
	}
}

// FuzzHandler sends arbitrary calls to a world with resources and checks that every
// reply is well-formed JSON or empty, and that the world still answers.
func FuzzHandler(f *testing.F) {
	const group = "/subscriptions/$S/resourceGroups/network"
	for _, seed := range []struct{ method, target, header, body string }{
		{"GET", "/", "", ""},
		{"PUT", group + "/providers/Microsoft.Network/privateEndpoints/pe?api-version=2025-09-01", "", `{"location":"eastus2","properties":{"subnet":{"id":"$SUBNET"},"manualPrivateLinkServiceConnections":[{"name":"c","properties":{"privateLinkServiceId":"$PLS"}}]}}`},
		{"PUT", group + "/providers/Microsoft.Network/virtualNetworks/v?api-version=2025-09-01", `W/"x"`, `{"location":"eastus2","properties":{"addressSpace":{"addressPrefixes":["::/0","10.0.0.0/32"]},"subnets":[{"name":"a","properties":{"addressPrefix":"10.0.0.0/31"}}]}}`},
		{"PUT", group + "/providers/Microsoft.Network/networkInterfaces/n?api-version=2025-09-01", "", `{"location":"eastus2","properties":{"ipConfigurations":[{"name":"a","properties":{"subnet":{"id":"$SUBNET"}}}]}}`},
		{"PUT", group + "/providers/Microsoft.Network/privateLinkServices/p?api-version=2025-09-01", "", `{"location":"eastus2","properties":{"ipConfigurations":[{"name":"a","properties":{"subnet":{"id":"$SUBNET"}}}],"loadBalancerFrontendIpConfigurations":[{"id":"x"}]}}`},
		{"PUT", group + "/providers/Microsoft.Network/publicIPAddresses/ip?api-version=2025-09-01", "", `{"location":"eastus2","sku":{"name":"Standard"},"properties":{"publicIPAllocationMethod":"Static"}}`},
		{"PUT", group + "/providers/Microsoft.Network/loadBalancers/lb?api-version=2025-09-01", "", `{"location":"eastus2","properties":{"frontendIPConfigurations":[{"name":"f","properties":{"subnet":{"id":"$SUBNET"}}}],"probes":[{"name":"p"}]}}`},
		{"PUT", group + "/providers/Microsoft.Network/privateDnsZones/a.example.com?api-version=2024-06-01", "", `{"location":"global"}`},
		{"GET", group + "/providers/Microsoft.Network/privateDnsOperationStatuses/bm9uZQ==?api-version=2024-06-01", "", ``},
		{"GET", group + "/resources?api-version=2022-09-01&$filter=name%20eq%20%27a%27", "", ``},
		{"DELETE", group + "?api-version=2025-09-01", "*", ""},
		{"PUT", group + "/providers/Microsoft.Storage/storageAccounts/data1?api-version=2024-01-01", "", `{"location":"eastus2","kind":"StorageV2","sku":{"name":"Standard_LRS"}}`},
		{"PUT", group + "/providers/Microsoft.Network/applicationSecurityGroups/apps?api-version=2025-09-01", "", `{"location":"eastus2"}`},
		{"PUT", group + "/providers/Microsoft.Network/privateDnsZones/a.example.com/A/@?api-version=2024-06-01", "", `{"properties":{"ttl":1,"aRecords":[{"ipv4Address":"10.0.0.1"}]}}`},
		{"PUT", group + "/providers/Microsoft.Network/virtualNetworks/vnet/subnets/d?api-version=2025-09-01", "", `{"properties":{"addressPrefixes":["10.0.0.0/24"],"delegations":[{"name":"a"}]}}`},
		{"POST", "/subscriptions/$S/providers/Microsoft.Network/unregister?api-version=2022-09-01", "", ""},
		{"GET", "/tenants?api-version=2022-09-01", "", ""},
		{"GET", "/v1beta1/projects?pageToken=b2Zmc2V0OjA", "", ""},
		{"HEAD", "/subscriptions/$S/resourcegroups/\u0130?api-version=2025-09-01", "", ""},
		{"GET", "/subscriptions//resourceGroups//providers///?api-version=%zz", "", ""},
		{"GET", "/v1beta1/clusters/$C/tidbNodeGroups/$G/privateEndpointConnections?pageSize=9999999999999999999&skip=1", "Digest username=\"a\"", ""},
		{"POST", "/v1beta1/clusters/$C/tidbNodeGroups/$G/privateEndpointConnections?validateOnly=true", "", `{"endpointId":"/subscriptions/a/resourceGroups/b/providers/Microsoft.Network/privateEndpoints/c"}`},
		{"POST", "/t/oauth2/v2.0/token", "", "grant_type=client_credentials&client_id=%"},
		{"GET", "/common/discovery/instance", "", ""},
	} {
		f.Add(seed.method, seed.target, seed.header, seed.body)
	}
	f.Fuzz(func(t *testing.T, method, target, header, body string) {
		sim := simulator.New(&simulator.Options{Clock: simulator.Manual()})
		cluster := sim.AddCluster(simulator.Cluster{})
		names := strings.NewReplacer("$SUBNET", sim.AddVirtualNetwork(simulator.VirtualNetwork{}), "$S", sim.Account().SubscriptionID,
			"$PLS", cluster.ServiceID, "$C", cluster.ClusterID, "$G", cluster.NodeGroupID)
		token, err := sim.Credential().GetToken(context.Background(), policy.TokenRequestOptions{})
		if err != nil {
			t.Fatal(err)
		}
		r, err := http.NewRequest(method, "https://example.com"+names.Replace(target), strings.NewReader(names.Replace(body)))
		if err != nil {
			t.Skip("not a request that a server would see")
		}
		r.Header.Set("If-Match", header)
		r.Header.Set("Authorization", "Bearer "+token.Token)
		if strings.HasPrefix(header, "Digest") {
			r.Header.Set("Authorization", header)
		}
		for range 2 {
			w := httptest.NewRecorder()
			r.Body = io.NopCloser(strings.NewReader(names.Replace(body)))
			sim.ServeHTTP(w, r)
			if reply := w.Body.Bytes(); len(reply) > 0 && !json.Valid(reply) {
				t.Errorf("%s %s: %d %q is not JSON", method, target, w.Code, reply)
			}
			if w.Code < 200 || w.Code > 599 {
				t.Errorf("%s %s: status %d", method, target, w.Code)
			}
			sim.Advance(time.Hour)
			_ = sim.Snapshot()
		}
		if bytes.Contains([]byte(sim.Journal().String()), []byte(sim.Account().APIKey.Private)) {
			t.Error("the journal holds a secret")
		}
	})
}

func TestTruncateBreaksAnEmptyResponseOverASocket(t *testing.T) {
	t.Parallel()
	w := simtest.New(t, simulator.Durations{})
	id := addActiveEndpoint(t, w.Sim, w.Subnet)
	server := httptest.NewServer(w.Sim)
	defer server.Close()
	if err := w.Sim.InjectFault(simulator.Fault{Kind: simulator.FaultKindTruncate, Times: -1}); err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		method, path string
		want         error
	}{
		{http.MethodDelete, id, io.ErrUnexpectedEOF}, // 202
		{http.MethodDelete, id + "-missing", io.EOF}, // 204
		{http.MethodHead, "/subscriptions/" + w.Sim.Account().SubscriptionID + "/resourceGroups/missing", io.EOF},
	} {
		r, err := http.NewRequestWithContext(t.Context(), test.method, server.URL+test.path+"?api-version=2024-03-01", nil)
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Authorization", "Bearer "+w.Token)
		resp, err := server.Client().Do(r)
		if err == nil {
			_, err = io.ReadAll(resp.Body)
			_ = resp.Body.Close()
		}
		if !errors.Is(err, test.want) {
			t.Errorf("%s %s: got %v, want %v", test.method, test.path, err, test.want)
		}
	}
}
