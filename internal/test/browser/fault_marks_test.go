package browser

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testhar"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// readInBackground reads an endpoint through the control API. The returned function waits for the end of the request.
func (w *world) readInBackground(ctx context.Context, name string) (wait func()) {
	body := fmt.Sprintf(`{"method":"GET","path":"%s?api-version=2025-09-01"}`, w.endpointID(name))
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, w.base+"/_sim/requests", strings.NewReader(body))
	w.must(err)
	r.Header.Set("Content-Type", "application/json")
	done := make(chan struct{})
	go func() {
		defer close(done)
		if response, err := http.DefaultClient.Do(r); err == nil { // the journal shows the outcome
			_ = response.Body.Close()
		}
	}()
	return func() { <-done }
}

const latestResult = `document.querySelector('.time .to').innerText`

func TestTimelineShowsThatAClientGaveUp(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.add(simulator.EndpointStateActive, "orders")
	w.post("faults", `{"kind":"delay-reply","cloud":"azure","delay":"10s","times":-1}`)
	b := open(t, w.page("#/timeline?only=all&text=orders+slow"))
	ctx, giveUp := context.WithCancel(t.Context())
	defer giveUp()
	wait := w.readInBackground(ctx, "orders")
	b.wantSentences("read orders (fault: Azure is slow): Waiting")
	if t.Failed() {
		return
	}
	b.click("read orders")
	b.sees("The client is still waiting")
	b.sees("Undelivered response")
	giveUp()
	wait()
	b.until(latestResult + ` === 'No response'`)
	b.sees("The client received no response. It gave up waiting.")
	b.sees("This was caused by the fault “Azure is slow”")
	b.review("gave-up")

	wait = w.readInBackground(t.Context(), "missing")
	b.load(w.page("#/timeline?only=all&text=missing"))
	b.until(latestResult + ` === 'Waiting'`)
	w.post("clock/advance", `{"duration":"10s"}`)
	wait()
	b.until(latestResult + ` === '404'`)
	b.click("could not read missing (also delayed by fault: Azure is slow)")
	b.sees("The request met the fault “Azure is slow”")
	b.review("delayed-error")
	b.load(w.page("#/timeline?only=failed"))
	b.wantSentences("could not read orders (fault: Azure is slow): No response")
	b.quiet()
}

func TestEveryRequestThatMetAFaultIsListed(t *testing.T) {
	t.Parallel()
	requireChromium(t)
	read := func(w *world) {
		w.post("requests", `{"method":"GET","path":"`+w.endpointID("pe")+`?api-version=2025-09-01"}`)
	}
	create := func(w *world) {
		w.post("requests", fmt.Sprintf(`{"method":"PUT","path":"%s?api-version=2025-09-01","body":{"location":"eastus2","properties":{"subnet":{"id":%q},
			"manualPrivateLinkServiceConnections":[{"name":"c","properties":{"privateLinkServiceId":%q}}]}}}`, w.endpointID("new"), w.subnet, w.cluster.ServiceID))
	}
	signIn := func(w *world) { // the fault meets the Digest challenge, whatever the client makes of it
		_, _ = w.client().Service(w.Context(), nodeGroupOf(w.cluster), nil)
	}
	for name, test := range map[string]struct {
		route, fault string
		request      func(*world)
		want         string
	}{
		"custom 404":  {"faults", `{"status":404,"times":2}`, read, "could not read pe (fault: Return error 404): 404"},
		"custom 503":  {"faults", `{"status":503,"times":2}`, read, "could not read pe (fault: Return error 503): 503"},
		"delay":       {"faults", `{"kind":"delay-reply","delay":"1ns","times":2}`, read, "read pe (fault: Delay the response): 200"},
		"proxy page":  {"faults", `{"kind":"garble","times":100}`, signIn, "(fault: Return a proxy error page): Proxy page"},
		"credentials": {"faults", `{"kind":"expire-credentials","times":100}`, signIn, "(fault: Expire the credentials): 401"},
		"stale read":  {"commands/SetReadLag", `{"azure":"1h","steady":true}`, func(w *world) { w.deletes("pe"); read(w) }, "(fault: Reads are stale)"},
		"full":        {"commands/LimitPrivateEndpoints", `{"most":0,"full":true}`, create, "could not create new (fault: Virtual network is full): 400"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, &simulator.Options{Clock: simulator.Speed(1), Seed: 1, Record: true}) // a delay must end
			w.add(simulator.EndpointStateActive, "pe")
			w.post(test.route, test.fault)
			test.request(w)
			b := open(t, w.page("#/faults"))
			b.until(heading + ` && ` + heading + ` !== 'No active faults'`)
			var link string
			if b.eval(`document.querySelector('.panel h3 a')?.hash ?? ''`, &link); link == "" {
				t.Fatal("the Faults view lists no affected request")
			}
			b.load(w.page(link))
			b.until(`document.querySelector('.list .bar')`)
			var got string
			if b.eval(sentences, &got); !strings.Contains(got, test.want) {
				t.Errorf("the timeline is\n%s\nwant it to contain %q", got, test.want)
			}
			b.quiet()
		})
	}
}

func TestExportFollowsTheFilter(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	for _, name := range []string{"orders", "invoices"} {
		w.connect(name, w.cluster, "")
	}
	b := open(t, w.page("#/timeline?text=orders"))
	copied := b.clipboard()
	b.sees("An export contains the 2 entries that the timeline shows.")
	b.review("export")
	b.click("Copy Mermaid diagram")
	b.until(copied)
	var exports []string
	b.eval(`Promise.all([`+copied+`, ...[...document.querySelectorAll('a[download]')].map(a => fetch(a.href).then(r => r.text()))])`, &exports)
	testhar.Check(t, exports[1])
	for _, export := range exports {
		if !strings.Contains(export, "privateEndpoints/orders") || strings.Contains(export, "invoices") {
			t.Errorf("want only the entries of orders in\n%s", export)
		}
	}

	b.click("New endpoint")
	b.until(names + `.length === 2`) // the timeline's filter stays in its view

	for range 500 {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, w.base+w.endpointID(strings.Repeat("x", 64)), nil)
		w.must(err)
		response, err := w.sim.Do(r)
		w.must(err)
		_, _ = io.Copy(io.Discard, response.Body)
		w.must(response.Body.Close())
	}
	b.load(w.page("#/timeline?only=all"))
	b.clipboard()
	b.click("Copy Mermaid diagram")
	b.sees("exceeds Mermaid’s default limit")
	b.quiet()
}

func TestExportAnnouncesOnlyWhatAFullJournalHas(t *testing.T) {
	t.Parallel()
	w := newWorld(t, &simulator.Options{Clock: simulator.Manual(), Seed: 1, JournalLimit: 5})
	read := func(times int) {
		for range times {
			w.send("GET", "/subscriptions?api-version=2022-12-01", "null")
		}
	}
	read(5)
	b := open(t, w.page("#/timeline?only=all"))
	b.sees("An export contains the 5 entries")
	read(1)
	b.sees(fmt.Sprintf("The journal has dropped %d earlier entries.", w.sim.Journal()[0].Number-1))
	b.sees("An export contains the 5 entries")
	b.wantText(`fetch(document.querySelector('a[download$=har]').href).then(r => r.json()).then(har => String(har.log.entries.length))`, "5")
	b.quiet()
}

func TestFailedOperationDoesNotBlameItsResponse(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.add(simulator.EndpointStateActive, "pe")
	w.command("FailNextOperation", "resourceId", w.endpointID("pe"))
	w.deletes("pe")
	w.settle()
	b := open(t, w.page("#/timeline"))
	b.click("could not delete pe")
	b.sees("The operation that it started fails because of the fault “The next operation will fail”.")
	b.review("failed-operation")
	b.quiet()
}

func TestExportDescribesItsContents(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.create("orders", w.cluster.ServiceID)
	w.settle()
	w.command("RejectConnection", "endpointId", w.endpointID("orders"))
	b := open(t, w.page(""))
	for filter, want := range map[string]string{
		"nothing":         "The timeline shows no entries to export.",
		"rejected+orders": "An export contains the 1 entry that the timeline shows. A HAR file has only requests, so it would be empty.",
		"created+orders":  "An export contains the 1 entry that the timeline shows.",
	} {
		b.load(w.page("#/timeline/export?text=" + filter))
		b.until(`document.querySelector('section:has(a[download]) .cause')?.innerText === ` + quoted(want))
		b.review("export-" + filter)
	}
	b.quiet()
}
