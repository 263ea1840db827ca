package simulator_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testhar"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestJournalIsBounded(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ limit, calls, want int }{
		{limit: -1, calls: 10, want: 0},
		{limit: 1, calls: 10, want: 1},
		{limit: 100, calls: 99, want: 99},
		{limit: 100, calls: 1000, want: 100},
		{limit: 0, calls: 10, want: 10},
	} {
		t.Run(fmt.Sprint(test), func(t *testing.T) {
			t.Parallel()
			sim := simulator.New(&simulator.Options{JournalLimit: test.limit})
			for i := range test.calls {
				get(t, sim, fmt.Sprintf("https://dedicated.tidbapi.com/v1beta1/clusters/%d", i))
			}
			journal := sim.Journal()
			if len(journal) != test.want {
				t.Fatalf("%d entries, want %d", len(journal), test.want)
			}
			if n := len(journal); n > 0 {
				if got, want := journal[n-1].Path, fmt.Sprintf("/v1beta1/clusters/%d", test.calls-1); got != want {
					t.Errorf("the last entry is %s, want %s", got, want)
				}
			}
		})
	}
}

// fakeT is a test that fails on request.
type fakeT struct {
	failed   bool
	errors   []string
	logs     []string
	cleanups []func()
}

func (f *fakeT) Helper()          {}
func (f *fakeT) Failed() bool     { return f.failed }
func (f *fakeT) Log(args ...any)  { f.logs = append(f.logs, fmt.Sprint(args...)) }
func (f *fakeT) Cleanup(c func()) { f.cleanups = append(f.cleanups, c) }
func (f *fakeT) Errorf(format string, args ...any) {
	f.failed = true
	f.errors = append(f.errors, fmt.Sprintf(format, args...))
}

func (f *fakeT) end() {
	for _, c := range f.cleanups {
		c()
	}
}

func TestForTest(t *testing.T) {
	t.Parallel()
	const known, unknown = "https://dedicated.tidbapi.com/v1beta1/clusters", "https://dedicated.tidbapi.com/v1beta1/vpcPeerings"
	t.Run("silent when all is well", func(t *testing.T) {
		t.Parallel()
		f := &fakeT{}
		get(t, simulator.ForTest(f, nil), known)
		f.end()
		if f.failed || len(f.logs) > 0 {
			t.Errorf("failed %v, logs %q", f.failed, f.logs)
		}
	})
	t.Run("journal when the test fails", func(t *testing.T) {
		t.Parallel()
		f := &fakeT{}
		get(t, simulator.ForTest(f, nil), known)
		f.failed = true
		f.end()
		if len(f.logs) != 1 || !strings.Contains(f.logs[0], "GET /v1beta1/clusters -> 401") {
			t.Errorf("logs %q, want the journal", f.logs)
		}
	})
	t.Run("unsupported call fails the test", func(t *testing.T) {
		t.Parallel()
		f := &fakeT{}
		get(t, simulator.ForTest(f, nil), unknown)
		f.end()
		if len(f.errors) != 1 || !strings.Contains(f.errors[0], "GET /v1beta1/vpcPeerings is not simulated") {
			t.Errorf("errors %q, want one that names the call", f.errors)
		}
	})
}

// TestJournalOrder checks that a change that is due at the time of a request stands
// before the request.
func TestJournalOrder(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sim := simulator.ForTest(t, nil)
		cluster := sim.AddCluster(simulator.Cluster{})
		client := endpointsClient(t, sim)
		if _, err := client.BeginCreateOrUpdate(t.Context(), "network", "pe", manualEndpoint(sim.AddVirtualNetwork(simulator.VirtualNetwork{}), cluster.ServiceID), nil); err != nil {
			t.Fatal(err)
		}
		time.Sleep(simulator.DefaultDurations().PrivateEndpoint)
		if _, err := client.Get(t.Context(), "network", "pe", nil); err != nil {
			t.Fatal(err)
		}
		journal := sim.Journal()
		index := func(want func(simulator.Entry) bool) int { return slices.IndexFunc(journal, want) }
		provisioned := index(func(e simulator.Entry) bool { return e.From == "Updating" && e.To == "Succeeded" })
		read := index(func(e simulator.Entry) bool { return e.Method == "GET" })
		if provisioned < 0 || provisioned > read {
			t.Errorf("provisioned at line %d, read at line %d, want the read behind it", provisioned, read)
		}
	})
}

// TestJournalFormats checks that a diagram and an archive hold every request and stay
// valid with unusual text.
func TestJournalFormats(t *testing.T) {
	t.Parallel()
	sim := simulator.New(&simulator.Options{Clock: simulator.Manual()})
	sim.AddCluster(simulator.Cluster{})
	if err := sim.InjectFault(simulator.Fault{Kind: simulator.FaultKindRefuse, Status: 503}); err != nil {
		t.Fatal(err)
	}
	get(t, sim, "https://dedicated.tidbapi.com/v1beta1/clusters?pageSize=1")
	get(t, sim, "https://management.azure.com/subscriptions/%3B%0A%23?api-version=2025-09-01")

	var diagram strings.Builder
	if err := sim.Journal().WriteMermaid(&diagram); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"client->>tidbcloud: GET /v1beta1/clusters", "tidbcloud-->>client: 503 (refuse)", "client->>azure: GET /subscriptions/", "Note over azure: privateLinkServices/"} {
		if !strings.Contains(diagram.String(), want) {
			t.Errorf("the diagram misses %q:\n%s", want, diagram.String())
		}
	}
	if strings.ContainsAny(diagram.String(), ";#") {
		t.Errorf("the diagram holds Mermaid's syntax from a path:\n%s", diagram.String())
	}

	var archive bytes.Buffer
	if err := sim.Journal().WriteHAR(&archive); err != nil {
		t.Fatal(err)
	}
	testhar.Check(t, archive.String())
	var har struct {
		Log struct {
			Version string
			Entries []struct {
				Request  struct{ Method, URL string }
				Response struct{ Status int }
				Comment  string
			}
		}
	}
	if err := json.Unmarshal(archive.Bytes(), &har); err != nil {
		t.Fatal(err)
	}
	if len(har.Log.Entries) != 2 || har.Log.Version != "1.2" {
		t.Fatalf("%d entries of version %s, want 2 of 1.2", len(har.Log.Entries), har.Log.Version)
	}
	if e := har.Log.Entries[0]; e.Response.Status != 503 || !strings.HasSuffix(e.Request.URL, "/v1beta1/clusters?pageSize=1") || !strings.Contains(e.Comment, "refuse") {
		t.Errorf("first entry %+v", e)
	}
}

// TestJournalBytes checks that long paths do not make a long journal large.
func TestJournalBytes(t *testing.T) {
	t.Parallel()
	const calls, length = 1000, 10_000
	for _, test := range []struct{ limit, low, high int }{
		{limit: -1, low: calls, high: calls},
		{limit: 0, low: calls, high: calls}, // 10 MB are less than the default
		{limit: 1 << 20, low: 80, high: 105},
		{limit: 1, low: 1, high: 1},
	} {
		t.Run(fmt.Sprint(test.limit), func(t *testing.T) {
			t.Parallel()
			sim := simulator.New(&simulator.Options{JournalBytes: test.limit})
			for i := range calls {
				get(t, sim, fmt.Sprintf("https://dedicated.tidbapi.com/v1beta1/clusters/%s?n=%d", strings.Repeat("x", length), i))
			}
			journal := sim.Journal()
			n := len(journal)
			if n < test.low || n > test.high || journal[n-1].Query != fmt.Sprintf("n=%d", calls-1) {
				t.Fatalf("%d entries, want %d to %d with the latest", n, test.low, test.high)
			}
			if got := journal[0].Forgotten; got != calls-n {
				t.Errorf("it says that %d are forgotten, want %d", got, calls-n)
			}
		})
	}
}

// TestJournalSaysWhatItForgot checks that each form of the journal says how many
// entries were dropped, and says nothing if it holds all.
func TestJournalSaysWhatItForgot(t *testing.T) {
	t.Parallel()
	for limit, want := range map[int]bool{10: true, 100: false} {
		sim := simulator.New(&simulator.Options{JournalLimit: limit})
		for range 30 {
			get(t, sim, "https://dedicated.tidbapi.com/v1beta1/clusters")
		}
		journal := sim.Journal()
		forms := map[string]string{"text": journal.String(), "text of the requests": journal.Requests().String()}
		for name, write := range map[string]func(b *strings.Builder) error{
			"mermaid": func(b *strings.Builder) error { return journal.WriteMermaid(b) },
			"HAR":     func(b *strings.Builder) error { return journal.WriteHAR(b) },
			"JSON":    func(b *strings.Builder) error { return json.NewEncoder(b).Encode(journal) },
		} {
			var b strings.Builder
			if err := write(&b); err != nil {
				t.Fatal(err)
			}
			forms[name] = b.String()
		}
		testhar.Check(t, forms["HAR"])
		for name, text := range forms {
			says := strings.Contains(text, "20 earlier entries were dropped") || strings.Contains(text, `"Forgotten":20`)
			if says != want {
				t.Errorf("limit %d: the %s says %v that 20 entries are forgotten:\n%s", limit, name, says, text)
			}
		}
	}
}

// Changes before a call that never arrived stand before it in the journal.
func TestJournalBeforeRefusedCall(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sim := simulator.New(nil)
		sim.AddCluster(simulator.Cluster{JustCreated: true})
		time.Sleep(time.Hour)
		if next, ok := sim.NextChange(); ok {
			t.Errorf("something is still to come at %v, and it is %v", next, sim.Now())
		}
		sim.AddCluster(simulator.Cluster{JustCreated: true})
		time.Sleep(time.Hour)
		if err := sim.InjectFault(simulator.Fault{Kind: simulator.FaultKindRefuse, Status: 503}); err != nil {
			t.Fatal(err)
		}
		get(t, sim, "https://management.azure.com/subscriptions")
		get(t, sim, "https://management.azure.com/subscriptions")
		journal := sim.Journal()
		if !slices.IsSortedFunc(journal, func(a, b simulator.Entry) int { return a.Time.Compare(b.Time) }) {
			t.Errorf("the journal is not in order:\n%s", journal)
		}
	})
}

// caused serves a world in which Terraform has created an endpoint and the page has rejected
// its connection a minute later.
func caused(t *testing.T) *paged {
	t.Helper()
	p := newPaged(t, &simulator.Options{Clock: simulator.Manual(), Seed: 1, Record: true})
	cluster, subnet := p.sim.AddCluster(simulator.Cluster{}), p.sim.AddVirtualNetwork(simulator.VirtualNetwork{})
	p.agent = "HashiCorp Terraform/1.11.0 (+https://www.terraform.io) terraform-provider-azurerm/4.38.1"
	id := p.endpointID("pe")
	p.send("PUT", id+"?api-version=2025-09-01", `{"location":"eastus2","properties":{"subnet":{"id":"`+subnet+
		`"},"manualPrivateLinkServiceConnections":[{"name":"c","properties":{"privateLinkServiceId":"`+cluster.ServiceID+`"}}]}}`)
	p.sim.Advance(time.Minute)
	p.agent = "privatelinksim-page"
	if status, text := p.call("POST", "commands/RejectConnection", `{"endpointId":"`+id+`"}`); status != http.StatusOK {
		t.Fatal(status, text)
	}
	return p
}

// origin is where a journal says that an entry comes from.
type origin struct {
	What, Caller, Command string
	Cause                 string // what the entry with the number of the cause is
}

// originsOf leaves out the entries of what a test seeds.
func originsOf(journal simulator.Journal) (all []origin) {
	what := map[int]string{}
	for _, e := range journal {
		switch {
		case e.Method != "":
			what[e.Number] = e.Method
		case e.Resource == "":
			what[e.Number] = e.Command
		default:
			what[e.Number] = e.From + " to " + e.To
		}
		if !strings.HasPrefix(e.Command, "Add") {
			all = append(all, origin{what[e.Number], e.Caller, e.Command, what[e.Cause]})
		}
	}
	return all
}

// wantOrigins are those of caused.
var wantOrigins = []origin{
	{"PUT", "Terraform", "", ""},
	{" to Updating", "Terraform", "", "PUT"},
	{"Updating to Succeeded", "Terraform", "", "PUT"},
	{" to Pending", "Terraform", "", "PUT"},
	{" to DISCOVERED", "Terraform", "", "PUT"},
	{"RejectConnection", "page", "RejectConnection", ""},
	{"Pending to Rejected", "page", "RejectConnection", "RejectConnection"},
}

// TestEntriesKnowCallerAndCause: every change leads to the request or the command that it
// came of, at once or later.
func TestEntriesKnowCallerAndCause(t *testing.T) {
	t.Parallel()
	p := caused(t)
	if diff := cmp.Diff(wantOrigins, originsOf(p.sim.Journal())); diff != "" {
		t.Errorf("origins differ (-want +got):\n%s\n%s", diff, p.sim.Journal())
	}
	if err := p.sim.DisconnectConnection(p.endpointID("pe")); err != nil {
		t.Fatal(err)
	}
	journal := p.sim.Journal()
	if last := journal[len(journal)-1]; last.To != "Disconnected" || last.Caller != "back door" || last.Command != "DisconnectConnection" || last.Cause != 0 {
		t.Errorf("a method of Simulator leaves %+v", last)
	}
	var diagram, archive strings.Builder
	if err := journal.WriteMermaid(&diagram); err != nil {
		t.Fatal(err)
	}
	if err := journal.WriteHAR(&archive); err != nil {
		t.Fatal(err)
	}
	testhar.Check(t, archive.String())
	for text, wants := range map[string][]string{
		journal.String(): {"-> 201, by Terraform\n", "Updating -> Succeeded\n", " RejectConnection {", ", by page\n", "Rejected -> Disconnected, caused by DisconnectConnection by back door\n"},
		diagram.String(): {"participant client as Terraform\n", "participant client2 as Web UI\n", "client2->>simulator: RejectConnection\n", "Rejected to Disconnected, caused by DisconnectConnection by a scenario or test\n"},
		archive.String(): {", by Terraform\""},
	} {
		for _, want := range wants {
			if !strings.Contains(text, want) {
				t.Errorf("%q is missing in\n%s", want, text)
			}
		}
	}
	// Once another request stands between them, a change names what it came of.
	p.agent = "curl/8.5.0"
	p.send("DELETE", p.endpointID("pe")+"?api-version=2025-09-01", "null")
	p.send("GET", "/v1beta1/clusters", "null")
	p.sim.Advance(time.Minute)
	if text := p.sim.Journal().String(); !strings.Contains(text, "Deleting -> deleted, caused by DELETE privateEndpoints/pe by curl\n") {
		t.Errorf("the end of the deletion does not lead to its request:\n%s", text)
	}
}

// TestHistoryOutlivesSaving: with KeepHistory a loaded world has the same writes in its
// journal, with callers and causes; one of an earlier release says that they are not known.
func TestHistoryOutlivesSaving(t *testing.T) {
	t.Parallel()
	p := caused(t)
	var saved strings.Builder
	if err := p.sim.Save(&saved); err != nil {
		t.Fatal(err)
	}
	load := func(text string, options *simulator.Options) simulator.Journal {
		t.Helper()
		sim, err := simulator.Load(strings.NewReader(text), options)
		if err != nil {
			t.Fatal(err)
		}
		return sim.Journal()
	}
	if journal := load(saved.String(), nil); len(journal) != 0 {
		t.Errorf("without KeepHistory the journal begins with %d entries", len(journal))
	}
	keep := &simulator.Options{Clock: simulator.Manual(), KeepHistory: true}
	journal := load(saved.String(), keep)
	if diff := cmp.Diff(wantOrigins, originsOf(journal)); diff != "" {
		t.Errorf("origins differ after Load (-want +got):\n%s", diff)
	}
	for i, e := range p.sim.Journal() {
		if !journal[i].Time.Equal(e.Time) || journal[i].Status != e.Status || journal[i].Resource != e.Resource {
			t.Errorf("entry %d is %v, was %v", e.Number, journal[i], e)
		}
	}
	older := strings.NewReplacer(`"Caller":"Terraform",`, "", `"Caller":"page",`, "").Replace(saved.String())
	if text := load(older, keep).String(); !strings.Contains(text, "-> 201 [rebuilt, delivery unknown], by unknown caller\n") {
		t.Errorf("the journal of an older world does not say that callers are unknown:\n%s", text)
	}
	if journal := load(saved.String(), &simulator.Options{JournalLimit: 2, KeepHistory: true}); len(journal) != 2 || journal[1].To != "Rejected" || journal[0].Forgotten == 0 {
		t.Errorf("a journal of 2 entries has %v", journal)
	}
}
