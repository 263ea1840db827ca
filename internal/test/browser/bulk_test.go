package browser

import (
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// warnsBeforeClosing is true if the browser would ask for confirmation before it closes the tab.
const warnsBeforeClosing = `!dispatchEvent(new Event('beforeunload', {cancelable: true}))`

func (w *world) add(state simulator.EndpointState, names ...string) {
	w.Helper()
	for _, name := range names {
		_, err := w.sim.AddEndpoint(simulator.Endpoint{Name: name, SubnetID: w.subnet, State: state})
		w.must(err)
	}
}

// TestBulkRecreation holds a bulk action at two points where its endpoints seem to need attention.
func TestBulkRecreation(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.add(simulator.EndpointStateRejected, "one", "two")
	hold := func(method string) {
		w.sim.ClearFaults()
		w.must(w.sim.InjectFault(simulator.Fault{Kind: simulator.FaultKindRefuse, Status: 503, Method: method, Times: -1}))
	}
	b := open(t, w.page(""))
	inProgress := func() {
		b.sees("0 of 2 done")
		b.sees("2 in progress.")
		b.until(names + `.join() === 'one,two'`)
		b.until(`!document.querySelector('.panel .todo button, .rows input:enabled')`)
		b.until(warnsBeforeClosing)
	}
	hold("DELETE")
	b.click("Re-create…")
	b.click("Re-create 2")
	inProgress()
	b.run(chromedp.Reload())
	inProgress()

	hold("PUT")
	b.settleUntil(w, `document.querySelector('progress').value > 0.3`) // both are deleted, after two of six steps
	inProgress()
	b.click("one")
	b.verdict("one is being re-created")
	b.sees("Other actions are available when this tab has finished re-creating the endpoint.")
	b.press("Escape")

	w.sim.ClearFaults()
	b.settleUntil(w, heading+` === 'All endpoints are working'`)
	b.until(`!document.querySelector('.progress') && !` + warnsBeforeClosing)
	b.quiet()
}

func TestBulkDeletionCountsFailuresAndEndsWithAReset(t *testing.T) {
	t.Parallel()
	w := newServedWorld(t)
	w.create("unlocked", w.cluster.ServiceID) // without a registration, its job only waits after the first request
	w.connect("locked", w.cluster, "")
	w.command("AddLock", "scope", w.endpointID("locked"))
	b := open(t, w.page(""))
	b.click("Select locked")
	b.click("Select unlocked")
	b.click("Delete 2 endpoints")
	b.sees("1 of 2 failed. Could not delete locked.")
	b.sees("All requests sent, 1 failed")
	b.until(isDeleting)
	b.click("Reset…")
	b.sees("It also cancels this tab’s unfinished changes to 1 endpoint.")
	b.click("Reset simulator")
	b.sees("The simulator state was replaced, which canceled the changes to unlocked.")
	b.until(`!document.querySelector('.progress') && !` + warnsBeforeClosing)
	b.quiet()
}

func TestBulkDeletionReportsItsEndAndEveryFailure(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.add(simulator.EndpointStateActive, "old-a", "old-b", "old-c", "old-d", "neighbor")
	for _, name := range []string{"old-a", "old-b"} {
		w.command("AddLock", "scope", w.endpointID(name))
	}
	b := open(t, w.page("#/endpoints?text=old"))
	b.click("Select all")
	b.verdict("4 endpoints selected")
	b.click("Select old-a")
	b.verdict("3 endpoints selected")
	b.review("selection")
	b.click("Select all 4")
	b.click("Delete 4 endpoints")
	b.until(`/62%\s*0 of 4 done, 2 failed/.test(document.querySelector('.progress').innerText)`) // two have taken one of four steps
	b.review("progress")
	b.settleUntil(w, `document.querySelector('.message').innerText.startsWith('Deleted')`)
	locked := "'" + w.endpointID("old-a") + "'"
	b.message("Deleted 2 endpoints. 2 of 4 failed: old-a, old-b. First error: Azure returned an error: The scope " + locked +
		" cannot perform delete operation because following scope(s) are locked: " + locked + ". Please remove the lock and try again.")
	b.click("Review")
	b.sees("Could not delete old-a")
	b.sees("Could not delete old-b")
	b.until(names + `.join() === 'neighbor,old-a,old-b'`)
	b.review("failures")
	b.click("Dismiss the message")
	b.click("Dismiss")
	b.until(`!document.querySelector('.progress')`)
	b.lacks("Failed changes")
	b.quiet()
}
