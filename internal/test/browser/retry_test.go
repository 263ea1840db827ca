package browser

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testport"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// TestRetryAfterARestartFromAScenario restarts a server that has no state file. It then has an endpoint
// with the same name and settings, but another creation time.
func TestRetryAfterARestartFromAScenario(t *testing.T) {
	t.Parallel()
	requireChromium(t)
	for state, want := range map[simulator.EndpointState]string{
		simulator.EndpointStateWrongAddress: "Re-created pe.",
		simulator.EndpointStateFailed:       "Re-created pe.",
		simulator.EndpointStateActive:       "1 endpoint needed no change.",
	} {
		t.Run(string(state), func(t *testing.T) {
			t.Parallel()
			w, restarted := newWorld(t, nil), newWorld(t, nil)
			w.add(simulator.EndpointStateWrongAddress, "pe")
			restarted.post("clock/advance", `{"duration":"1h"}`)
			restarted.add(state, "pe")
			address := testport.Reserve(t)
			server := serveAt(t, address, w.sim)
			t.Cleanup(func() { stop(server) })
			b := open(t, server.URL+"/_sim/#/endpoints/pe")
			b.click("Delete and re-create")
			b.sees("0 of 1 done")
			stop(server)
			b.sees("Connection lost")
			server = serveAt(t, address, restarted.sim)
			b.sees("The server restarted")
			b.until(`document.querySelector('.panel').innerText.includes('The server restarted.')`)

			shown := b.recordMessages()
			b.click("Retry")
			b.settleUntil(restarted, `!`+warnsBeforeClosing)
			if restarted.settle(); !restarted.opens("pe") {
				t.Fatal("pe does not work after the retry")
			}
			shown(want)
		})
	}
}

func TestRecreationUnderALastingErrorCanBeCanceled(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	wantSettings := w.addRejectedWithSettings()
	w.post("faults", `{"method":"PUT","status":500,"times":-1}`)
	b := open(t, w.page("#/endpoints/pe"))
	b.click("Delete and re-create")
	b.settleUntil(w, `document.querySelector('.message:has(.busy)')?.innerText.startsWith('Could not re-create pe yet')`)
	b.review("lasting-error")
	b.click("Cancel the remaining steps")
	b.until(isUnfinished)
	b.sees("You canceled it.")
	w.sim.ClearFaults()
	b.click("Retry")
	b.settleUntil(w, isReady)
	wantSettings()
	b.quiet()
}
