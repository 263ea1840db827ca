package browser

import (
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// clickAgain clicks an element after the page has had time to handle a response. count is 2 for the
// second half of a double click.
func (b *tab) clickAgain(selector string, count int) {
	b.Helper()
	b.eval(`fetch('/_sim/health').then(() => new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done))))`, nil)
	var at struct{ X, Y float64 }
	b.until(`document.querySelector(` + quoted(selector) + `)`)
	b.eval(`(box => ({X: box.x + 5, Y: box.y + 5}))(document.querySelector(`+quoted(selector)+`).getBoundingClientRect())`, &at)
	b.run(chromedp.MouseClickXY(at.X, at.Y, chromedp.ClickCount(count)))
}

func TestWizardActsOnceWhileReadsAreSlow(t *testing.T) {
	t.Parallel()
	const button = ".steps .now .main"
	w := newWorld(t, nil)
	b := open(t, w.page("#/new/"+w.cluster.NodeGroupID))
	b.fill("#name", "pe")
	shown := b.recordMessages()
	twice := func(label, message string) {
		b.until(`document.querySelector('` + button + `:enabled').innerText === ` + quoted(label))
		release := b.hold(stateReads)
		b.click(label)
		shown(message)
		b.clickAgain(button, 1)
		b.eval(`document.querySelector('.steps .now input').focus()`, nil)
		b.run(chromedp.KeyEvent(kb.Enter))
		release()
	}
	twice("Create endpoint", "Creating pe")
	b.sees("is being created")
	w.sim.Journal().AssertWrites(t, "PUT privateEndpoints/pe")
	b.click("Skip the wait")
	twice("Accept endpoint", "Accepted pe")
	b.verdict("pe is being activated")
	w.sim.Journal().AssertWrites(t, "PUT privateEndpoints/pe", "POST privateEndpointConnections")
	b.until(`!document.querySelector('.message.bad')`)
	b.quiet()
}

func TestClockButtonsCountEveryPress(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.create("pe", w.cluster.ServiceID)
	b := open(t, w.page(""))
	start := w.sim.Now()
	b.eval(`window.real = fetch, void (window.fetch = (url, init) => url.endsWith('/clock') ? (window.fetch = real, Promise.reject()) : real(url, init))`, nil)
	b.click("Next event") // a failure must not affect later presses
	b.sees("Cannot reach the simulator")
	// Azure takes 20 seconds, and TiDB Cloud 30 more.
	for i, want := range []time.Duration{50*time.Second + time.Millisecond, 170*time.Second + time.Millisecond} {
		release := b.hold(`url.endsWith('/Advance')`)
		b.click([]string{"Next event", "+1 min"}[i])
		b.clickAgain(".clock [aria-busy=true]", 2)
		release()
		eventually(t, want.String()+" to pass", func() bool { return w.sim.Now().Sub(start) == want })
		b.until(`!document.querySelector('[aria-busy=true]')`)
	}
}

// TestDoubleClickActsOnce sends the second click when the button already offers another action.
func TestDoubleClickActsOnce(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.add(simulator.EndpointStateActive, "pe")
	w.add(simulator.EndpointStateDiscovered, "one", "two")
	b := open(t, w.page(""))
	b.click("Accept…")
	b.click("Accept 2")
	b.clickAgain(".panel .log a", 2)
	b.wantText(`location.hash`, "#/endpoints")
	b.hold(`url.endsWith('/Advance')`)
	b.clickAgain(".clock button", 2) // it is repeatable, but did not get the first click
	b.wantText(`String(held.length)`, "0")

	b.clickAgain(".group button", 1)
	b.clickAgain(".group button", 2)
	b.wantText(`document.querySelector('.group button').ariaExpanded`, "true")

	b.click("pe")
	b.click("Delete…")
	b.verdict("Delete pe?")
	b.clickAgain(".panel .main", 2)
	b.click("Select pe")
	b.clickAgain("[aria-label='Select pe']", 2)
	b.verdict("1 endpoint selected")

	b.click("Faults")
	b.click("Take Azure down")
	b.until(`document.querySelector('.cards [aria-pressed=true]:enabled')`)
	b.clickAgain(".cards [aria-pressed=true]", 2)

	release := b.hold(stateReads)
	b.click("Drop the response")
	b.clickAgain(".faults section:nth-of-type(2) .cards button", 1)
	release()
	b.until(`document.activeElement.matches('.faults section:nth-of-type(2) .cards button')`)
	b.sees("+1 more")
	if faults, deletions := w.sim.Faults(), w.deletions(); len(faults) != 2 || len(deletions) != 0 {
		t.Errorf("got the faults %v and the deletions %q, want two faults and no deletion", faults, deletions)
	}
	b.quiet()
}
