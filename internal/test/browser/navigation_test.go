package browser

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp"
)

func TestPanelsKeepTheTimelineAndItsFilter(t *testing.T) {
	t.Parallel()
	const timeline = "#/timeline?text=orders"
	w := newWorld(t, nil)
	w.create("orders", w.cluster.ServiceID)
	w.settle()
	w.command("RejectConnection", "endpointId", w.endpointID("orders"))
	b := open(t, w.page(timeline))
	b.sees("A HAR file has only the 1 request among them.")
	b.click("Connect a client")
	b.verdict("This simulator is embedded in a Go application")
	b.wantSentences("created orders in vnet/default: 201\nrejected orders for cluster-1: Rejected")
	b.review("connect-beside-timeline")
	b.click("Close")
	b.until(`location.hash === ` + quoted(timeline))

	b.click("rejected orders")
	b.sees("Arguments")
	b.sees("An export contains the 2 entries")
	b.review("entry-with-export")
	for _, want := range []string{timeline, "#/timeline"} {
		b.press("Escape")
		b.until(`location.hash === ` + quoted(want))
	}
	b.quiet()
}

func TestMenuClosesAfterATapElsewhere(t *testing.T) {
	t.Parallel()
	b := open(t, newWorld(t, nil).page("#/timeline"))
	b.looks(400, 900, "light")
	for _, elsewhere := range []string{"All requests", "Save, load, reset"} {
		b.click("Save, load, reset")
		b.until(`document.querySelector('.world').checkVisibility()`)
		b.click(elsewhere)
		b.until(`!document.querySelector('.world').checkVisibility()`)
	}
	b.quiet()
}

func TestBackShowsNoOutdatedLoadReport(t *testing.T) {
	t.Parallel()
	requireChromium(t)
	w := newServedWorld(t)
	var state json.RawMessage
	w.get("state", &state)
	file := filepath.Join(t.TempDir(), "saved.json")
	w.must(os.WriteFile(file, state, 0o600))
	b := open(t, w.page("#/timeline"))
	b.sees("Export")
	b.run(chromedp.SetUploadFiles(chromedp.CSS("input[type=file]"), []string{file}))
	b.click("Replace state")
	b.verdict("Loaded saved.json")
	b.click("Reset…")
	b.verdict("Reset the simulator?")
	b.eval(`history.back()`, nil)
	b.verdict("No file selected")
	b.quiet()
}
