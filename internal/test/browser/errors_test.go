package browser

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testport"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

const (
	// inlineError is the error below a button of the panel, without its hint.
	inlineError = `(document.querySelector('.panel .refused')?.firstChild.textContent ?? '')`
	forbidden   = "Azure returned an error: Forbidden (injected fault)."
)

func TestErrorEndsWhenItsButtonGetsAnotherAction(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.add(simulator.EndpointStateRejected, "pe")
	w.post("faults", `{"method":"DELETE","cloud":"azure","status":403}`)
	b := open(t, w.page("#/endpoints/pe"))
	b.click("Delete and re-create")
	b.until(inlineError + ` === ` + quoted(forbidden))
	w.deletes("pe")
	b.verdict("pe is being deleted")
	b.wantText(inlineError, "")
}

func TestWizardErrorEndsWithItsInput(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.post("faults", `{"method":"PUT","status":403}`)
	b := open(t, w.page("#/new/"+w.cluster.NodeGroupID))
	b.click("Create endpoint")
	b.until(inlineError + ` === ` + quoted(forbidden))
	b.fill("#name", "another")
	b.until(`!` + inlineError)
}

func TestFaultButtonErrorBelongsToItsChoice(t *testing.T) {
	t.Parallel()
	const cards, denied = `document.querySelector('section[aria-label=Cluster]').innerText`, "TiDB Cloud returned an error"
	w := newWorld(t, nil)
	other := w.sim.AddCluster(simulator.Cluster{})
	w.post("faults", `{"method":"POST","status":403}`)
	b := open(t, w.page("#/faults"))
	b.choose("select[aria-label=Cluster]", w.cluster.ClusterID)
	b.click("Pause the cluster")
	b.until(cards + `.includes(` + quoted(denied) + `)`)
	b.choose("select[aria-label=Cluster]", other.ClusterID)
	b.until(`!` + cards + `.includes(` + quoted(denied) + `)`)

	b.click("+1 min") // another button must leave the error
	b.wantText(`document.querySelector('.message').innerText`, denied+": Forbidden (injected fault).")
	b.click("Pause the cluster") // it has no message of its own that would replace the error
	b.sees("The cluster is pausing")
	b.wantText(`document.querySelector('.message').innerText`, "")
}

func TestConnectionErrorEndsWithTheOutage(t *testing.T) {
	t.Parallel()
	for _, state := range []string{"same", "another"} {
		t.Run(state, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, nil)
			w.add(simulator.EndpointStateActive, "pe")
			address := testport.Reserve(t)
			server := serveAt(t, address, w.sim)
			t.Cleanup(func() { stop(server) })
			b := open(t, server.URL+"/_sim/#/endpoints/pe")
			b.eval(`(() => {
				const real = fetch;
				window.fetch = (url, init) => url.endsWith('/RejectConnection') ? Promise.reject(new TypeError('offline')) : real(url, init);
			})()`, nil)
			b.click("Reject the connection")
			b.until(inlineError + `.startsWith('Cannot reach the simulator')`)
			if state == "same" {
				server.CloseClientConnections()
				b.until(`document.querySelector('.message').textContent === ''`)
				b.lacks("Cannot reach the simulator")
				return
			}
			stop(server)
			b.sees("Connection lost")
			restarted, err := simulator.Load(w.save(), &simulator.Options{Clock: simulator.Manual()})
			w.must(err)
			server = serveAt(t, address, restarted)
			b.lacks("Connection lost")
			b.lacks("Cannot reach the simulator")
		})
	}
}

func TestCloudErrorOutlastsAReconnection(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.add(simulator.EndpointStateRejected, "pe")
	w.post("faults", `{"method":"DELETE","cloud":"azure","status":403}`)
	b, interrupt := openInterruptible(w, "#/endpoints/pe")
	b.click("Delete and re-create")
	b.until(inlineError + ` === ` + quoted(forbidden))
	interrupt(func() {})
	b.wantText(inlineError, forbidden)
	b.wantText(`document.querySelector('.message').innerText`, forbidden)
}

func TestErrorOfStopBelongsToItsFault(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.post("faults", `{"method":"DELETE","status":403}`)
	b := open(t, w.page("#/faults/now"))
	b.eval(`(() => {
		const real = fetch;
		window.fetch = (url, init) => init?.method === 'DELETE' ? Promise.reject(new TypeError('offline')) : real(url, init);
	})()`, nil)
	b.click("Stop fault")
	b.until(inlineError + `.startsWith('Cannot reach the simulator')`)
	w.post("faults", `{"cloud":"tidbcloud","status":503,"times":-1}`)
	b.verdict("TiDB Cloud is down")
	b.wantText(inlineError, "")
}
