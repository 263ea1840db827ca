package browser

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestNavigationRightAfterTheFirstRender(t *testing.T) {
	t.Parallel()
	const navigateAtOnce = `new MutationObserver((_, observer) => {
		const link = document.querySelector('a[href^="#/faults"]');
		if (!link) return;
		observer.disconnect();
		link.click();
	}).observe(document, { childList: true, subtree: true })`
	w := newWorld(t, nil)
	b := open(t, w.page(""))
	b.run(preload(navigateAtOnce))
	b.load(w.page(""))
	b.until(`document.querySelector('a[href^="#/faults"][aria-current="page"]')`)
	b.quiet()
}

// TestInputSeesThePreviousNavigation sends inputs with no other event in between, as a busy browser does.
func TestInputSeesThePreviousNavigation(t *testing.T) {
	t.Parallel()
	const (
		typeOld      = `filter.value = 'old'; filter.dispatchEvent(new Event('input'))`
		escape       = `filter.dispatchEvent(new KeyboardEvent('keydown', {key: 'Escape', bubbles: true}))`
		showBroken   = `document.querySelector('.counts a[href*="only=bad"]').click()`
		selectLive   = `document.querySelector('[aria-label="Select live"]').click()`
		openCleanUp  = `location.hash = '#/clean'`
		routeAndRows = `location.hash + ' filter=' + filter.value + ' selected=' + ` + checked
	)
	w := newWorld(t, nil)
	w.add(simulator.EndpointStateActive, "live")
	w.add(simulator.EndpointStateRejected, "old")
	b := open(t, w.page(""))
	for _, test := range []struct{ start, first, second, want string }{
		{"#/endpoints?text=live", escape, showBroken, "#/endpoints?only=bad filter= selected="},
		{"#/endpoints", typeOld, showBroken, "#/endpoints?only=bad&text=old filter=old selected="},
		{"#/endpoints", showBroken, typeOld, "#/endpoints?only=bad&text=old filter=old selected="},
		{"#/endpoints", selectLive, openCleanUp, "#/clean filter= selected=old"},
	} {
		b.load(w.page(test.start))
		b.until(names + `.includes('live')`)
		// Preact renders in a microtask, so each await lets it render without letting an event run.
		b.wantText(`(async () => { `+test.first+`; await 0; `+test.second+`; await 0; return `+routeAndRows+`; })()`, test.want)
	}
	b.quiet()
}
