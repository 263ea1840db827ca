package browser

import (
	"testing"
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
