package browser

import (
	"context"
	"sync"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/target"
	"github.com/chromedp/chromedp"
)

// idleBrowsers is the pool of Chromium processes. The tests reuse them, because a start is slow.
// The pool's capacity limits how many tests use a browser at once.
var idleBrowsers = make(chan *process, 2)

// process is a Chromium process. It starts on first use, and again after it has ended.
type process struct {
	ctx  context.Context // nil until the first start, and canceled when the process ends
	stop func()
}

// withBrowsers fills the pool, calls run, and stops the processes.
func withBrowsers(run func() int) int {
	for range cap(idleBrowsers) {
		p := &process{stop: func() {}}
		defer func() { p.stop() }() // start replaces p.stop
		idleBrowsers <- p
	}
	return run()
}

// newTab waits for an idle browser, and opens an empty tab that has its own storage, cache and connections.
func newTab(t *testing.T) *tab {
	t.Helper()
	path := requireChromium(t)
	p := <-idleBrowsers
	browserContext, id, err := p.createTab(path)
	if err != nil {
		p.stop()
		idleBrowsers <- p
		t.Fatalf("open a tab in %s: %v", path, err)
	}
	ctx, detach := chromedp.NewContext(p.ctx, chromedp.WithTargetID(id))
	b := &tab{T: t, ctx: ctx, browserContext: browserContext}
	b.close = sync.OnceFunc(func() {
		detach()
		if p.dispose(browserContext) != nil {
			p.stop() // the page must not outlive its test
		}
		idleBrowsers <- p
	})
	t.Cleanup(b.close)
	return b
}

// createTab creates a browser context and a tab in it. chromedp.WithNewBrowserContext would work only
// with the headless shell, because a full Chromium needs a new window for the tab.
func (p *process) createTab(path string) (cdp.BrowserContextID, target.ID, error) {
	if err := p.start(path); err != nil {
		return "", "", err
	}
	created, err := p.call(target.CreateBrowserContext, target.CreateBrowserContextParams{})
	if err != nil {
		return "", "", err
	}
	opened, err := p.call(target.CreateTarget, target.CreateTargetParams{URL: "about:blank", BrowserContextID: created.BrowserContextID, NewWindow: new(true)})
	return created.BrowserContextID, opened.TargetID, err
}

// dispose deletes a browser context and closes its tabs.
func (p *process) dispose(browserContext cdp.BrowserContextID) error {
	_, err := p.call(target.DisposeBrowserContext, target.DisposeBrowserContextParams{BrowserContextID: browserContext})
	return err
}

// call sends a command to the browser instead of a tab.
func (p *process) call[P, R any](command cdp.Command[P, R], params P) (R, error) {
	ctx, cancel := context.WithTimeout(p.ctx, patience)
	defer cancel()
	return chromedp.CallBrowser(ctx, command, params)
}

// start starts the process, unless it is running.
func (p *process) start(path string) error {
	if p.ctx != nil && p.ctx.Err() == nil {
		return nil
	}
	p.stop() // removes the files of a process that has crashed
	// chromedp disables the sandbox only for root, for whom Chromium cannot use it.
	options := append(chromedp.DefaultExecAllocatorOptions[:],
		chromedp.ExecPath(path), chromedp.StartTimeout(patience),
		chromedp.Flag("disable-dev-shm-usage", true), chromedp.Flag("disable-gpu", true), chromedp.Flag("disable-software-rasterizer", true),
		// privatelinksim has its own CA certificate.
		chromedp.Flag("allow-insecure-localhost", true),
		// The browser must not contact other hosts.
		chromedp.Flag("disable-background-networking", true), chromedp.Flag("disable-component-update", true), chromedp.Flag("disable-quic", true),
	)
	allocator, stop := chromedp.NewExecAllocator(context.Background(), options...)
	p.ctx, _ = chromedp.NewContext(allocator) // stop cancels it
	p.stop = stop
	return chromedp.Do(p.ctx)
}

func TestTabsShareNoStorage(t *testing.T) {
	t.Parallel()
	page := newWorld(t, nil).page("#/")
	for range cap(idleBrowsers) + 1 { // at least two tabs use the same browser
		b := open(t, page)
		var stored int
		if b.eval(`localStorage.visits = Number(localStorage.visits ?? 0) + 1`, &stored); stored != 1 {
			t.Errorf("got %d visits in the tab's storage, want 1", stored)
		}
		b.close()
	}
}

func TestCrashedBrowserIsReplaced(t *testing.T) {
	t.Parallel()
	path := requireChromium(t)
	p := <-idleBrowsers
	defer func() { idleBrowsers <- p }()
	if err := p.start(path); err != nil {
		t.Fatal(err)
	}
	if err := chromedp.FromContext(p.ctx).Browser.Process().Kill(); err != nil {
		t.Fatal(err)
	}
	<-p.ctx.Done()
	browserContext, _, err := p.createTab(path)
	if err != nil {
		t.Fatalf("open a tab after the crash: %v", err)
	}
	if err := p.dispose(browserContext); err != nil {
		t.Error(err)
	}
}
