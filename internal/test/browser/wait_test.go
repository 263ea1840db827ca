package browser

import (
	"context"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
)

const (
	// patience is how long a test waits for one thing.
	patience = 3 * time.Minute
	// reportTime is how long a test that has timed out may take to describe the page.
	reportTime = 5 * time.Second
)

// waitDeadline returns when a wait that starts now must end. It ends before the timeout of go test,
// whose panic would not show what the test was waiting for.
func waitDeadline(t *testing.T) time.Time {
	wait := patience
	if last, ok := t.Deadline(); ok {
		wait = min(wait, time.Until(last)-3*reportTime)
	}
	return time.Now().Add(wait)
}

// eventually waits until a condition outside the page is true.
func eventually(t *testing.T, what string, done func() bool) {
	t.Helper()
	for deadline := waitDeadline(t); !done(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("gave up waiting for %s", what)
		}
	}
}

// giveUp ends the test. It prints what the test was waiting for, and what the page shows instead.
func (b *tab) giveUp(what string, cause error) {
	b.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, reportTime)
	defer cancel()
	shown, err := chromedp.Run(ctx, chromedp.Evaluate[string](`location.href + '\n' + document.body?.innerText`))
	if err != nil {
		shown = "cannot be read: " + err.Error()
	}
	b.Fatalf("gave up waiting for %s\ncause: %v\nconsole: %q\nthe page: %s", what, cause, b.console(), shown)
}
