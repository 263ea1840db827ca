package browser

import (
	"sync/atomic"
	"testing"

	"github.com/chromedp/cdproto/runtime"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// observeFrame reports every wrong order of the page's parts, even if the next render repairs it.
const observeFrame = `new MutationObserver(() => {
	const order = [...document.querySelectorAll('#app > :is(header, main, section, footer)')].map(e => e.localName).join(' ');
	if (!['', 'header main footer', 'header main section footer'].includes(order)) reportFrame(order);
}).observe(document, {childList: true, subtree: true})`

// watchFrame fails the test if the header, the list and the footer ever change their order. Call it before the
// first navigation. It also covers reloads.
func (b *tab) watchFrame() {
	b.Helper()
	var wrong atomic.Pointer[string]
	b.listen(func(event any) {
		if call, ok := event.(*runtime.EventBindingCalled); ok {
			wrong.Store(&call.Payload)
		}
	})
	b.run(send(runtime.AddBinding, runtime.AddBindingParams{Name: "reportFrame"}), preload(observeFrame))
	b.Cleanup(func() {
		if order := wrong.Load(); order != nil {
			b.Errorf("the page's parts were in the order %q, want the header, the list and the footer", *order)
		}
	})
}

func TestFocusSurvivesTheEndOfAJob(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.add(simulator.EndpointStateRejected, "web")
	b := open(t, w.page("#/endpoints/web"))
	b.click("Delete…")
	b.click("Delete web")
	b.until(`document.querySelector('progress')`)
	b.eval(`[...document.querySelectorAll('footer button')].find(e => e.textContent === '+5 min').focus()`, nil)
	b.settleUntil(w, `!document.querySelector('progress')`)
	var focused string
	if b.eval(`document.activeElement.textContent.slice(0, 40)`, &focused); focused != "+5 min" {
		t.Errorf("the focus moved from the footer's button to %q", focused)
	}
	b.quiet()
}
