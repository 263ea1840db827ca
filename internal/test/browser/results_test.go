package browser

import "testing"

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
	b.sees("rejected the connection") // the heading can change earlier, when the host name stops working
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
