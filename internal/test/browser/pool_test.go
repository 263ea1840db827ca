package browser

import (
	"context"
	"sync"
	"testing"

	"github.com/chromedp/chromedp"
)

// idleBrowsers is the pool of Chromium processes. Starting Chromium costs as much as a typical test,
// so the tests take turns. Its capacity limits how many tests use a browser at once.
var idleBrowsers = make(chan *process, 2)

// process is a Chromium process, which starts on first use.
type process struct {
	ctx  context.Context // nil until it has started
	stop func()
}

// withBrowsers fills the pool, calls run, and stops the processes.
func withBrowsers(run func() int) int {
	processes := make([]process, cap(idleBrowsers))
	for i := range processes {
		idleBrowsers <- &processes[i]
	}
	code := run()
	for _, p := range processes {
		if p.ctx != nil {
			p.stop()
		}
	}
	return code
}

// borrowTab waits for an idle browser, and returns the chromedp context of a new tab. The tab has its own
// storage, cache and connections. The release function closes it, and also runs at the end of the test.
func borrowTab(t *testing.T) (ctx context.Context, release func()) {
	t.Helper()
	path := requireChromium(t)
	p := <-idleBrowsers
	if err := p.start(path); err != nil {
		idleBrowsers <- p
		t.Fatalf("start %s: %v", path, err)
	}
	ctx, closeTab := chromedp.NewContext(p.ctx, chromedp.WithNewBrowserContext())
	ctx, cancel := context.WithTimeout(ctx, 3*patience)
	release = sync.OnceFunc(func() {
		closeTab()
		cancel()
		idleBrowsers <- p
	})
	t.Cleanup(release)
	return ctx, release
}

// start starts the process, unless it is running.
func (p *process) start(path string) error {
	if p.ctx != nil {
		return nil
	}
	options := append(chromedp.DefaultExecAllocatorOptions[:],
		chromedp.ExecPath(path), chromedp.NoSandbox, chromedp.WSURLReadTimeout(patience),
		chromedp.Flag("disable-dev-shm-usage", true), chromedp.Flag("disable-gpu", true), chromedp.Flag("disable-software-rasterizer", true),
		// privatelinksim has its own CA certificate.
		chromedp.Flag("allow-insecure-localhost", true),
		// The browser must not contact other hosts.
		chromedp.Flag("disable-background-networking", true), chromedp.Flag("disable-component-update", true), chromedp.Flag("disable-quic", true),
	)
	allocator, stop := chromedp.NewExecAllocator(context.Background(), options...)
	ctx, _ := chromedp.NewContext(allocator) // stop cancels it
	if err := chromedp.Run(ctx); err != nil {
		stop()
		return err
	}
	p.ctx, p.stop = ctx, stop
	return nil
}
