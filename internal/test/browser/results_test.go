package browser

import (
	"fmt"
	"testing"
)

// lacks waits until the page no longer shows a text.
func (b *tab) lacks(text string) {
	b.Helper()
	b.until(`!document.body.innerText.includes(` + quoted(text) + `)`)
}

func TestResultsDisappearWhenTheEndpointChanges(t *testing.T) {
	t.Parallel()
	const passed, document = "checks passed", `"provisioningState"`
	w := newServedWorld(t)
	w.connect("pe", w.cluster, "")
	b := open(t, w.page("#/endpoints/pe"))
	b.verdict("pe is ready for connections")
	b.click("Run all checks")
	b.sees(passed)
	b.click("JSON")
	b.sees(document)

	w.create("unrelated", w.cluster.ServiceID)
	b.sees("unrelated")
	b.sees(passed)
	b.sees(document)

	b.sees("Inject a fault")
	b.click("Reject the connection")
	b.verdict("Clients cannot connect through pe")
	b.lacks(passed)
	b.lacks(document)

	b.click("Run all checks")
	b.sees(passed)
	b.click("Delete and re-create")
	b.settleUntil(w, heading+`.startsWith('pe is ready')`)
	b.lacks(passed)

	// This result is requested before the change and arrives after it.
	b.eval(`(() => {
		const real = window.fetch;
		window.fetch = async (url, options) => {
			const response = await real(url, options);
			if (String(url).endsWith('/inspect')) await new Promise((done) => { window.deliver = done; });
			return response;
		};
	})()`, nil)
	b.click("Run all checks")
	b.until(`window.deliver`)
	b.click("Remove the connection")
	b.verdict("Clients cannot connect through pe")
	b.eval(`window.deliver()`, nil)
	b.until(`document.querySelector('.panel h3 button:not(:disabled)').textContent === 'Run all checks'`)
	b.lacks(passed)
	b.quiet()
}

func TestEndpointsWithOneAddressKeepTheirOwnState(t *testing.T) {
	t.Parallel()
	onBothServers(t, func(t *testing.T, w *world) {
		w.connect("east", w.cluster, "")
		var made struct{ SubnetID string }
		w.decode(w.post("commands/AddVirtualNetwork", `{"name":"overlapping"}`), &made)
		w.subnet = made.SubnetID
		w.connect("west", w.cluster, "")
		if east, west := w.address("east"), w.address("west"); east != west {
			t.Fatalf("the addresses %s and %s differ", east, west)
		}
		w.command("RejectConnection", "endpointId", w.endpointID("west"))
		b := open(t, w.page(""))
		b.verdict("1 of 2 endpoints works")
		for name, verdict := range map[string]string{"east": "%s is ready for connections", "west": "Clients cannot connect through %s"} {
			b.load(w.page("#/endpoints/" + name))
			b.verdict(fmt.Sprintf(verdict, name))
		}
		b.quiet()
	})
}
