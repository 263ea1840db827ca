package browser

// Conditions for hold.
const (
	stateReads = `url.endsWith('/verdicts')`
	deletes    = `init?.body?.includes('"DELETE"')`
	// secondSnapshot is the read with which a new job checks its endpoint before the deletion.
	secondSnapshot = `url.endsWith('/snapshot') && (window.snapshots = (window.snapshots ?? 0) + 1) === 2`
)

// hold delays the page's requests that match a condition on url and init, until release is called.
// window.held lists the bodies of these requests.
func (b *tab) hold(condition string) (release func()) {
	b.Helper()
	b.eval(`(() => {
		const real = fetch, released = new Promise(done => { window.release = done; });
		window.held = [];
		window.fetch = async (url, init) => {
			if (`+condition+`) {
				window.held.push(init?.body);
				await released;
			}
			return real(url, init);
		};
	})()`, nil)
	return func() {
		b.Helper()
		b.eval(`release()`, nil)
	}
}

// recordMessages returns a function that waits until the bottom bar has shown a message. A message
// fades after a few seconds, so a slow machine could miss it on the page.
func (b *tab) recordMessages() (shown func(text string)) {
	b.Helper()
	b.eval(`window.messages = new Set();
		void new MutationObserver(() => messages.add(document.querySelector('.message')?.textContent))
			.observe(document.body, {subtree: true, childList: true, characterData: true})`, nil)
	return func(text string) {
		b.Helper()
		b.until(`messages.has(` + quoted(text) + `)`)
	}
}
