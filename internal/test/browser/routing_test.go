package browser

import (
	"context"
	"testing"

	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"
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
	b.run(chromedp.ActionFunc(func(ctx context.Context) error {
		_, err := page.AddScriptToEvaluateOnNewDocument(navigateAtOnce).Do(ctx)
		return err
	}))
	b.load(w.page(""))
	b.until(`document.querySelector('a[href^="#/faults"][aria-current="page"]')`)
	b.quiet()
}
