package browser

import (
	"fmt"
	"maps"
	"os"
	"testing"

	"github.com/chromedp/cdproto/emulation"
)

// looks sets the window size and the color scheme.
func (b *tab) looks(width, height int64, scheme string) {
	b.Helper()
	b.run(viewport(width, height),
		send(emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
			Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: scheme}, {Name: "prefers-reduced-motion", Value: "reduce"}},
		}))
}

// TestScreenshots captures every panel with 0, 1, 20 and 300 endpoints if
// TIDBPRIVATELINK_SCREENSHOTS names a directory.
func TestScreenshots(t *testing.T) {
	t.Parallel()
	if os.Getenv(screenshotsVariable) == "" {
		t.Skipf("%s names no folder", screenshotsVariable)
	}
	one := newWorld(t, nil)
	one.connect("orders-api", one.cluster, "")
	for count, w := range map[int]*world{0: newWorld(t, nil), 1: one, 20: twenty(t), 300: threeHundred(t)} {
		b := open(t, w.page(""))
		views := map[string]string{"endpoints": "#/endpoints", "timeline": "#/timeline", "faults": "#/faults"}
		if count == 20 {
			maps.Copy(views, map[string]string{
				"broken": "#/endpoints/mailer", "working": "#/endpoints/orders-api", "new": "#/new", "accept": "#/new//returns", "ready": "#/new//refunds", "connect": "#/connect",
				"clean": "#/clean", "request": "#/timeline/40", "todo": "#/todo", "reset": "#/reset", "own-fault": "#/faults/now", "no-match": "#/endpoints?text=nowhere",
			})
		}
		for name, fragment := range views {
			for _, width := range []int64{1440, 1024, 390} {
				for _, scheme := range []string{"light", "dark"} {
					b.looks(width, 900, scheme)
					b.load(w.page(fragment))
					b.until(`document.querySelector('.panel .verdict')`)
					b.shoot(fmt.Sprintf("%s-%d-%d-%s", name, count, width, scheme))
				}
			}
		}
		b.quiet()
		b.close()
	}
}

// TestPicturesOfTheManual regenerates the screenshots in docs/images if TIDBPRIVATELINK_SCREENSHOTS names
// a directory to write them to.
func TestPicturesOfTheManual(t *testing.T) {
	t.Parallel()
	if os.Getenv(screenshotsVariable) == "" {
		t.Skipf("%s names no folder", screenshotsVariable)
	}
	w := twenty(t)
	b := open(t, w.page(""))
	b.looks(1440, 800, "light")
	for name, fragment := range map[string]string{"endpoints": "#/endpoints/mailer", "timeline": "#/timeline"} {
		b.load(w.page(fragment))
		b.until(`document.querySelector('.panel .verdict')`)
		if name == "timeline" {
			b.click("created refunds")
			b.sees(`"privateLinkServiceId"`)
			b.eval(`document.querySelector('.list').scrollTo(0, 0)`, nil)
		}
		b.shoot("page-" + name)
	}
	b.quiet()
}
