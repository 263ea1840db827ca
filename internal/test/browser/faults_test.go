package browser

import (
	"context"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// TestOutageForAMinute checks that an outage lasts one real minute at any clock speed, lists the
// affected requests, and can be stopped early.
func TestOutageForAMinute(t *testing.T) {
	t.Parallel()
	for _, clock := range []struct {
		simulator.Clock
		want time.Duration
	}{{simulator.Speed(60), time.Hour}, {simulator.Manual(), time.Minute}} {
		w := newWorld(t, &simulator.Options{Clock: clock.Clock, Seed: 1, Record: true})
		b := open(t, w.page("#/faults"))
		b.click("Take Azure down")
		b.verdict("Azure is down")
		if faults := w.sim.Faults(); len(faults) != 1 || faults[0].For != clock.want || faults[0].Cloud != "azure" {
			t.Errorf("a minute is %+v, want %v", faults, clock.want)
		}
		w.agent = "AZURECLI/2.67.0"
		w.post("requests", `{"method":"GET","path":"/subscriptions?api-version=2022-12-01"}`)
		b.until(`document.querySelector('.panel .log')?.innerText.includes('Azure CLI could not read subscriptions')`)
		b.until(`document.querySelector('.cards [aria-pressed=true]').innerText.includes('1 request affected')`)
		b.click("Endpoints")
		b.until(`/^Azure is down [01]:\d\d$/.test(document.querySelector('.alarm a').innerText)`)
		if clock.want == time.Minute {
			b.click("Stop: Azure is down")
		} else {
			w.sim.Advance(clock.want)
		}
		b.until(`!document.querySelector('.alarm')`)
		b.click("Faults")
		b.verdict("No active faults")
		b.quiet()
		b.close()
	}
}

// TestEveryFault checks that each button injects its fault and that the fault can be stopped.
func TestEveryFault(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.connect("pe", w.cluster, "")
	b := open(t, w.page("#/faults"))
	b.until(`document.querySelectorAll('.cards button').length === 18`)
	for card, active := range map[string]string{
		"Take TiDB Cloud down": "TiDB Cloud is down", "Slow down Azure": "Azure is slow", "Throttle Azure": "Azure is throttled",
		"Return stale data": "Reads are stale", "Fill all virtual networks": "All virtual networks are full",
		"Drop the response": "Drop the response", "Reset the connection": "Reset the connection", "Truncate the response": "Truncate the response",
		"Return a proxy error page": "Return a proxy error page", "Delay by 90 seconds": "Delay the response", "Expire the credentials": "Expire the credentials",
		"Fail the next acceptance": "The next acceptance will fail", "Fail the next operation": "The next operation will fail",
	} {
		b.click(card)
		b.verdict(active)
		b.until(`document.querySelectorAll('.cards [aria-pressed=true]').length === 1`)
		b.click("Stop fault")
		b.verdict("No active faults")
		b.until(`!document.querySelector('.cards [aria-pressed=true]')`)
	}
	if left := w.sim.Faults(); len(left) > 0 {
		t.Errorf("faults are left: %v", left)
	}
	b.fill("[type=number][max='599']", "418")
	b.click("Add fault")
	b.sees("Applies to the next request: PUT privateEndpoints/*")
	if got := fmt.Sprint(w.sim.Faults()[0].Fault); got != "refuse PUT privateEndpoints/* with 418" {
		t.Errorf("a fault of one's own is %q", got)
	}
	b.click("Stop fault")
	b.click("Pause the cluster")
	eventually(t, "the cluster to be PAUSING", func() bool { return w.sim.Snapshot().Clusters[0].State == "PAUSING" })
	w.settle()
	b.click("Resume the cluster")
	b.sees("The cluster is resuming")
	b.lacks("Pause the cluster")
	b.click("Reject the connection")
	b.sees("Rejected pe")
	b.click("Drop idle connections")
	b.sees("Dropped 0 connections")
	b.quiet()
}

func TestActiveFaultsAreVisibleFromEveryView(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.connect("pe", w.cluster, "")
	w.must(w.sim.InjectFault(simulator.Fault{Method: "GET", Status: 429, Skip: 1, Times: 3}))
	w.must(w.sim.InjectFault(simulator.Fault{Method: "PUT", Status: 403, Code: "RequestDisallowedByPolicy"}))
	w.must(w.sim.InjectFault(simulator.Fault{Method: "DELETE", Later: true}))
	b := open(t, w.page(""))
	for _, width := range []int64{1440, 390} {
		b.looks(width, 900, "light")
		for _, fragment := range []string{"#/endpoints", "#/endpoints/pe", "#/new", "#/timeline", "#/faults"} {
			b.load(w.page(fragment))
			b.sees("Return error 429")
			b.click("+2 more") // fails if a panel covers the link
			b.verdict("Return error 429")
		}
	}
	b.sees("Return error 403 (RequestDisallowedByPolicy)")
	b.sees("Fail the operation")
	b.sees("Applies to the next 3 requests: GET, after skipping 1.")
	for range 2 {
		w.post("requests", `{"method":"GET","path":"/subscriptions?api-version=2022-12-01"}`)
	}
	b.sees("Applies to the next 2 requests: GET.")
	b.quiet()
}

func TestInvalidCustomFault(t *testing.T) {
	t.Parallel()
	w := newServedWorld(t)
	b := open(t, w.page("#/faults"))
	hintOf := func(field string) string {
		return `document.querySelector(` + quoted(field) + `).closest('label').querySelector('.bad')?.innerText`
	}
	const status, skip, times, path = `.panel [max="599"]`, `.panel [min="0"]`, `.panel [min="1"]`, `.panel [placeholder=any]`
	for _, field := range []struct {
		selector, valid, hint string
		invalid               []string
	}{
		{status, "418", "Enter a whole number from 400 to 599.", []string{"200", "600", ""}},
		{skip, "0", "Enter a whole number from 0 to 1,000,000.", []string{"-1", "0.5", ""}},
		{times, "2", "Enter a whole number from 1 to 1,000,000.", []string{"0", "-3", "1.5", ""}},
	} {
		for _, value := range field.invalid {
			b.fill(field.selector, value)
			b.until(hintOf(field.selector) + ` === ` + quoted(field.hint) + ` && document.querySelector('.two-columns + .do button').disabled`)
			b.fill(field.selector, field.valid)
			b.until(`!` + hintOf(field.selector))
		}
	}
	b.fill(path, "^privateEndpoints/.*$")
	b.click("Add fault")
	b.until(hintOf(path) + `.includes('can never match')`)
	b.fill(path, "subnets/*\r") // Enter submits the form
	b.sees("Applies to the next 2 requests: PUT subnets/*.")
	b.lacks("can never match")
}

// TestIdleConnectionsOfAllClusters checks that the button is not shown under the choice of a cluster,
// which it does not follow.
func TestIdleConnectionsOfAllClusters(t *testing.T) {
	t.Parallel()
	backend := func(context.Context, simulator.Destination) (net.Conn, error) {
		client, server := net.Pipe()
		t.Cleanup(func() { _ = server.Close() })
		return client, nil
	}
	w := newWorld(t, &simulator.Options{Clock: simulator.Manual(), Seed: 1, Backend: backend})
	network, _, _ := strings.Cut(w.subnet, "/subnets/")
	for name, cluster := range map[string]simulator.ClusterIDs{"first": w.cluster, "second": w.sim.AddCluster(simulator.Cluster{})} {
		w.connect(name, cluster, "")
		conn, err := w.sim.Network(network).DialContext(t.Context(), "tcp", w.registration(name).Host+":4000")
		w.must(err)
		t.Cleanup(func() { _ = conn.Close() })
	}
	w.sim.Advance(5 * time.Minute)
	b := open(t, w.page("#/faults"))
	b.until(`document.querySelector('section[aria-label="All clusters"]').innerText.includes('Drop idle connections')`)
	shown := b.recordMessages()
	b.click("Drop idle connections")
	shown("Dropped 2 connections")
	b.quiet()
}

func TestTimelineMarksRealTime(t *testing.T) {
	t.Parallel()
	w := newServedWorld(t)
	b := open(t, w.page("#/faults"))
	b.click("Take TiDB Cloud down")
	b.verdict("TiDB Cloud is down")
	b.click("Timeline")
	b.sees("took TiDB Cloud down for 1 real minute")
	b.quiet()
}

func TestDelayCanBeStoppedWhileARequestWaits(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	ctx, giveUp := context.WithCancel(t.Context())
	defer giveUp()
	for i, delay := range []string{"1s", "-1s"} { // the first delay ends, and removing the second fault would not end its delay
		w.post("faults", `{"kind":"delay-reply","delay":"`+delay+`"}`)
		w.readInBackground(ctx, "pe")
		eventually(t, "a delay of "+delay, func() bool { return w.sim.Faults()[i].Fired > 0 })
	}
	w.sim.Advance(time.Second)
	b := open(t, w.page("#/faults/now"))
	b.sees("1 request is waiting")
	b.verdict("No active faults")
	b.click("Take TiDB Cloud down")
	b.sees("1 request is waiting until its client gives up.")
	b.review("endless-delay")
	b.click("Stop fault")
	giveUp()
	b.lacks("1 request is waiting")

	b.click("Delay by 90 seconds")
	b.verdict("Delay the response")
	wait := w.readInBackground(t.Context(), "pe")
	b.sees("1 request is waiting")
	b.sees("Delays no new requests.")
	b.review("waiting-delay")
	b.click("Take Azure down")
	b.verdict("Azure is down")
	b.wantText(`[...document.querySelectorAll('.panel :is(p, li)')].filter(e => e.innerText.includes('is waiting')).map(e => e.querySelector('button')?.ariaLabel).join()`, "Stop: Delay the response")
	b.review("outage-during-delay")
	b.click("Stop fault")
	b.verdict("Delay the response")
	b.click("Stop fault")
	b.verdict("No active faults")
	b.lacks("1 request is waiting")
	wait()
	b.quiet()
}

func TestOverriddenFaultIsMarked(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.post("faults", `{"kind":"delay-reply","cloud":"azure","delay":"1s","times":-1}`)
	for _, limit := range []string{`"times":1`, `"times":-1,"skip":1`, `"times":-1,"method":"PUT"`, `"times":-1,"later":true`, `"times":-1,"kind":"expire-credentials"`} {
		w.post("faults", `{"cloud":"tidbcloud","status":409,`+limit+`}`) // each leaves some requests to a newer fault
	}
	w.post("faults", `{"cloud":"azure","method":"PUT","status":500}`)
	b := open(t, w.page("#/faults"))
	b.sees("Return error 500 (overridden)")
	b.click("Take Azure down")
	b.sees("Azure is down (overridden)\nNo effect until “Azure is slow” ends.")
	b.until(`document.querySelector('.cards small').innerText === 'No effect until “Azure is slow” ends'`)
	b.verdict("Azure is slow")
	b.click("Take TiDB Cloud down")
	b.sees("“Return error 409” overrides it for a request that matches both.")
	b.review("overridden")
	b.click("Stop: Azure is slow")
	b.verdict("Azure is down")
	b.sees("TiDB Cloud is down\nRequests fail with 503.")
	b.quiet()
}
