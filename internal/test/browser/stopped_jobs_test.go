package browser

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testport"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// rowStates are the states that the list shows.
const rowStates = `[...document.querySelectorAll('.rows tbody .state b')].map(e => e.innerText).join()`

// TestOnlyARecreationIsShownAsStopped ends jobs while the page cannot read the state that follows.
func TestOnlyARecreationIsShownAsStopped(t *testing.T) {
	t.Parallel()
	for _, end := range []string{"restart", "cancel"} {
		t.Run(end, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, nil)
			w.add(simulator.EndpointStateDiscovered, "one", "two")
			address := testport.Reserve(t)
			server := serveAt(t, address, w.sim)
			t.Cleanup(func() { stop(server) })
			b := open(t, server.URL+"/_sim/")
			b.click("Accept…")
			b.click("Accept 2")
			b.until(rowStates + ` === 'Pending,Pending' && ` + savedJobs + `.every(job => job.accepted)`)
			b.until(`/50%\s*All requests sent\s*The clock is stopped/.test(document.querySelector('.progress').innerText) && !` + warnsBeforeClosing)
			b.review("all-sent")
			b.hold(stateReads)
			if end == "cancel" {
				b.click("Cancel the remaining steps")
			} else {
				stop(server)
				b.sees("Connection lost")
				restarted, err := simulator.Load(w.save(), &simulator.Options{Clock: simulator.Manual()})
				w.must(err)
				server = serveAt(t, address, restarted)
			}
			b.until(`!document.querySelector('.progress')`)
			b.wantText(rowStates, "Pending,Pending")
			b.wantText(`String(document.querySelector('.panel').innerText.includes('Retry'))`, "false")
			b.review("stopped-by-" + end)
		})
	}
}

func TestResetLeavesNoStoppedRecreation(t *testing.T) {
	t.Parallel()
	requireChromium(t)
	w := newServedWorld(t)
	w.connect("pe", w.cluster, "10.0.0.99")
	b := open(t, w.page("#/endpoints/pe"))
	b.click("Delete and re-create")
	b.until(isDeleting + ` && ` + rowStates + ` === 'Deleting'`)
	b.hold(stateReads)
	w.post("commands/AddCluster", "{}")
	b.until(`window.held.length`) // no earlier read can show the next state
	w.post("reset", "{}")
	b.sees("The simulator state was replaced, which canceled the changes to pe.")
	b.wantText(rowStates, "Deleting")
}

func TestRestartDoesNotReportAJobThatHadStopped(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	restart := w.restartable()
	w.add(simulator.EndpointStateRejected, "earlier", "pe")
	w.post("faults", `{"method":"PUT","status":403}`)
	b := open(t, w.page("#/endpoints/earlier"))
	b.click("Delete and re-create")
	b.settleUntil(w, heading+` === 'The re-creation of earlier did not finish'`)
	b.load(w.page("#/endpoints/pe"))
	b.click("Delete and re-create")
	b.until(savedJobs + `.some(job => job.steps[0] === 'WaitForEndpoint' || job.steps[0] === 'WaitForUnregistration')`)
	restart(b, w.save()) // waits for a message that names only pe
}
