package browser

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/cdproto/log"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"
)

// chromiums are the names of Chromium in Debian and elsewhere. The headless shell needs the least
// time; Debian's script of that name would leave it running when it is killed.
var chromiums = []string{"/usr/lib/chromium/chromium-headless-shell", "chromium", "chromium-browser", "google-chrome", "google-chrome-stable"}

// chromium returns the path of a browser, or says why there is none.
func chromium() (path string, err error) {
	for _, name := range chromiums {
		if path, err = exec.LookPath(name); err == nil {
			return path, nil
		}
	}
	return "", fmt.Errorf("none of %s is installed", strings.Join(chromiums, ", "))
}

// screenshotsVariable names the folder that gets screenshots.
const screenshotsVariable = "TIDBPRIVATELINK_SCREENSHOTS"

// tab is a browser tab that shares no state with other tests.
type tab struct {
	*testing.T
	ctx            context.Context
	browserContext cdp.BrowserContextID
	// close closes the tab, so that a test can open another one.
	close func()

	mu      sync.Mutex
	foreign []string // requests to other servers than that of the page
	wrong   []string // what the console and the page's scripts complained about
}

// requireChromium returns the browser's path, or skips the test.
func requireChromium(t *testing.T) string {
	t.Helper()
	path, err := chromium()
	if err != nil {
		t.Skip(err)
	}
	return path
}

// open opens a URL in a new tab. It skips the test if no browser is installed.
func open(t *testing.T, address string) *tab {
	t.Helper()
	b := newTab(t)
	home, err := url.Parse(address)
	if err != nil {
		t.Fatal(err)
	}
	b.listen(func(event any) {
		b.mu.Lock()
		defer b.mu.Unlock()
		switch e := event.(type) {
		case *network.EventRequestWillBeSent:
			if u, err := url.Parse(e.Request.URL); err != nil || u.Host != home.Host && u.Scheme != "data" && u.Scheme != "blob" {
				b.foreign = append(b.foreign, e.Request.URL)
			}
		case *log.EventEntryAdded:
			if e.Entry.Level == log.EntryLevelError {
				b.wrong = append(b.wrong, e.Entry.Text+" "+e.Entry.URL)
			}
		case *page.EventJavascriptDialogOpening: // the warning about unfinished jobs
			accept := send(page.HandleJavaScriptDialog, page.HandleJavaScriptDialogParams{Accept: true})
			go func() { _ = chromedp.Do(b.ctx, accept) }() // if this fails, the navigation times out
		case *runtime.EventExceptionThrown:
			b.wrong = append(b.wrong, (&chromedp.ExceptionError{ExceptionDetails: e.ExceptionDetails}).Error())
		}
	})
	b.watchFrame()
	b.run(send(network.Enable, network.EnableParams{}), send(log.Enable, cdp.Empty{}), viewport(1280, 900), chromedp.Navigate(address))
	t.Cleanup(func() { // before the tab closes
		if t.Failed() {
			b.shoot(strings.ReplaceAll(t.Name(), "/", "-") + "-failed")
		}
	})
	return b
}

// listen passes the tab's events to handle, which must not block. The first call attaches to the tab.
func (b *tab) listen(handle func(event any)) {
	b.Helper()
	if err := chromedp.Listen(b.ctx, handle); err != nil {
		b.Fatalf("attach to the tab: %v", err)
	}
}

// send returns an action that sends a command to the tab and discards the result.
func send[P, R any](command cdp.Command[P, R], params P) chromedp.Action[chromedp.Void] {
	return chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, command, params)
		return err
	})
}

// viewport returns an action that sets the size of the page.
func viewport(width, height int64) chromedp.Action[chromedp.Void] {
	return send(emulation.SetDeviceMetricsOverride, emulation.SetDeviceMetricsOverrideParams{Width: width, Height: height, DeviceScaleFactor: 1})
}

// preload returns an action that makes each new document run a script before its own scripts.
func preload(script string) chromedp.Action[chromedp.Void] {
	return send(page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: script})
}

// run runs actions in order.
func (b *tab) run(actions ...chromedp.Action[chromedp.Void]) {
	b.Helper()
	b.get(chromedp.Steps(actions...))
}

// get runs an action and returns its result.
func (b *tab) get[T any](action chromedp.Action[T]) T {
	b.Helper()
	return b.await("the browser action on this line", action)
}

// await is like get, but describes the action for the case that it fails.
func (b *tab) await[T any](what string, action chromedp.Action[T]) T {
	b.Helper()
	ctx, cancel := context.WithDeadline(b.ctx, waitDeadline(b.T))
	defer cancel()
	result, err := chromedp.Run(ctx, action)
	if err != nil {
		b.giveUp(what, err)
	}
	return result
}

// load loads the page anew at another of its addresses.
func (b *tab) load(address string) {
	b.Helper()
	b.eval(`history.replaceState(null, '', `+quoted(address)+`)`, nil)
	b.run(chromedp.Reload())
}

// quiet checks that there were no console errors and no requests to other servers.
func (b *tab) quiet() {
	b.Helper()
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.foreign) > 0 {
		b.Errorf("the page asks other servers: %q", b.foreign)
	}
	if len(b.wrong) > 0 {
		b.Errorf("the console complains: %q", b.wrong)
	}
}

// console returns what the console complained about.
func (b *tab) console() []string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.wrong)
}

// eval evaluates an expression, which may be a promise.
func (b *tab) eval(expression string, into any) {
	b.Helper()
	value := b.await(fmt.Sprintf("the value of %.1000s", expression), chromedp.Evaluate[[]byte](expression, chromedp.EvalAwaitPromise))
	if into == nil {
		return
	}
	if err := json.Unmarshal(value, into); err != nil { // undefined is empty, and therefore an error
		b.Fatalf("%s has the value %q: %v\nconsole: %q", expression, value, err, b.console())
	}
}

// until waits until an expression is true. An exception counts as false, because the element may
// not be rendered yet.
func (b *tab) until(expression string) {
	b.Helper()
	ctx, cancel := context.WithDeadline(b.ctx, waitDeadline(b.T))
	defer cancel()
	var thrown *chromedp.ExceptionError
	for {
		ok, err := chromedp.Run(ctx, chromedp.Evaluate[bool](`Boolean(`+expression+`)`))
		if err != nil && !errors.As(err, &thrown) {
			b.giveUp(expression, fmt.Errorf("%w; last thrown: %v", err, thrown))
		}
		if ok {
			return
		}
		time.Sleep(30 * time.Millisecond)
	}
}

// sees waits until the page shows a text.
func (b *tab) sees(text string) {
	b.Helper()
	b.until(`document.body.innerText.includes(` + quoted(text) + `)`)
}

// click clicks the first visible, enabled button, link, summary or checkbox whose label starts with
// name. If the layout shifts and the click would hit something else, it is blocked and retried.
func (b *tab) click(name string) {
	b.Helper()
	find := `[...document.querySelectorAll('button:not(:disabled), a, summary, input[type=checkbox]')].find(e => e.checkVisibility({visibilityProperty: true}) && (e.getAttribute('aria-label') || e.textContent).trim().startsWith(` + quoted(name) + `))`
	for deadline, met := waitDeadline(b.T), false; !met; {
		if time.Now().After(deadline) {
			b.giveUp("a click on "+name, errors.New("it moves away from every click"))
		}
		b.until(find)
		var at struct{ X, Y float64 } // a click by selector would wait for an element that has just been replaced
		b.eval(`(() => {
			const e = `+find+`;
			e?.scrollIntoView({block: 'center'});
			window.hand?.abort();
			window.hand = new AbortController();
			window.hand.met = false;
			for (const kind of ['mousedown', 'mouseup', 'click']) addEventListener(kind, event => {
				if (e?.contains(event.target)) window.hand.met ||= kind === 'click';
				else { event.preventDefault(); event.stopImmediatePropagation(); }
			}, {capture: true, signal: window.hand.signal});
			const box = e?.getClientRects()[0];
			return box ? {X: box.x + box.width / 2, Y: box.y + box.height / 2} : {};
		})()`, &at)
		b.await("a click on "+name, chromedp.MouseClickXY(at.X, at.Y))
		b.eval(`(() => { window.hand.abort(); return window.hand.met; })()`, &met)
	}
}

// press presses keys that write nothing.
func (b *tab) press(keys ...string) {
	b.Helper()
	for _, key := range keys {
		b.run(send(input.DispatchKeyEvent, input.DispatchKeyEventParams{Type: input.DispatchKeyEventTypeRawKeyDown, Key: key}),
			send(input.DispatchKeyEvent, input.DispatchKeyEventParams{Type: input.DispatchKeyEventTypeKeyUp, Key: key}))
	}
}

// fill types a text into an input, in place of what is there.
func (b *tab) fill(selector, text string) {
	b.Helper()
	b.await("the field "+selector, chromedp.Steps(chromedp.WaitVisible(chromedp.CSS(selector)), chromedp.Focus(chromedp.CSS(selector))))
	b.eval(`document.querySelector(`+quoted(selector)+`).select()`, nil)
	b.await("the field "+selector, chromedp.Steps(chromedp.KeyEvent("\b"), chromedp.SendKeys(chromedp.CSS(selector), text)))
}

// choose picks an option by its value.
func (b *tab) choose(selector, value string) {
	b.Helper()
	b.until(`document.querySelector(` + quoted(selector) + `)`)
	b.eval(`(() => { const e = document.querySelector(`+quoted(selector)+`); e.value = `+quoted(value)+`; e.dispatchEvent(new Event('change', {bubbles: true})); })()`, nil)
}

// shoot writes a screenshot into the folder that the environment names, if any.
func (b *tab) shoot(name string) {
	folder := os.Getenv(screenshotsVariable)
	if folder == "" {
		return
	}
	ctx, cancel := context.WithTimeout(b.ctx, patience)
	defer cancel()
	png, err := chromedp.Run(ctx, chromedp.CaptureScreenshot())
	if err != nil {
		b.Log(err)
		return
	}
	if err := os.WriteFile(filepath.Join(folder, name+".png"), png, 0o600); err != nil {
		b.Error(err)
	}
}

func quoted(text string) string {
	q, err := json.Marshal(text)
	if err != nil {
		panic(err) // any string has a JSON form
	}
	return string(q)
}
