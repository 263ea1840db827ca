package browser

import (
	"fmt"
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
			b.until(isDeleting)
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

func TestFailedRetryShowsItsCause(t *testing.T) {
	t.Parallel()
	const cause = "Azure returned an error: Forbidden (injected fault)."
	for footer, endpoints := range map[string][]string{
		"Could not re-create one. " + cause:              {"one"},
		"2 of 2 failed: one, two. First error: " + cause: {"one", "two"},
	} {
		t.Run(fmt.Sprint(len(endpoints)), func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, nil)
			w.add(simulator.EndpointStateRejected, endpoints...)
			for _, status := range []int{409, 403} {
				w.must(w.sim.InjectFault(simulator.Fault{Method: "PUT", Status: status, Times: len(endpoints)}))
			}
			b := open(t, w.page(""))
			b.click("Re-create…")
			b.verdict(map[int]string{1: "Re-create one?", 2: "Re-create 2 endpoints?"}[len(endpoints)])
			b.click("Re-create")
			b.settleUntil(w, `document.querySelector('.progress')?.innerText.includes('did not finish')`)
			b.click("Retry")
			b.until(`document.querySelector('.message').innerText === ` + quoted(footer))
			b.until(fmt.Sprintf(`document.querySelector('.panel').innerText.split(%s).length - 1 === %d`, quoted(cause), len(endpoints)))
			b.review(fmt.Sprint("failed-retry-", len(endpoints)))
			b.quiet()
		})
	}
}
