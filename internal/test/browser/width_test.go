package browser

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/profiler"
	"github.com/chromedp/chromedp"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func quotedNumber(f float64) string { return strconv.FormatFloat(f, 'f', -1, 64) }

// modulesVariable names the node_modules folder that "npm ci" has made of
// testdata/axe.
const modulesVariable = "TIDBPRIVATELINK_AXE_MODULES"

// rich makes a world in which every panel has something to show, and returns the
// fragments of its panels.
func rich(t *testing.T) (*world, []string) {
	w := newWorld(t, nil)
	for i, name := range []string{"active", "rejected", "discovered"} {
		w.create(name, w.cluster.ServiceID)
		w.settle()
		if i < 2 {
			w.accept(name, w.cluster, fmt.Sprintf("10.0.0.%d", 4+i))
			w.settle()
		}
	}
	if err := w.sim.RejectConnection(w.endpointID("rejected"), "no"); err != nil {
		t.Fatal(err)
	}
	if err := w.sim.InjectFault(simulator.Fault{Kind: simulator.FaultKindRefuse, Status: 503, Path: "nowhere"}); err != nil {
		t.Fatal(err)
	}
	w.create("updating", w.cluster.ServiceID)
	w.sim.Pause()
	return w, []string{
		"#/endpoints", "#/endpoints/active", "#/endpoints/rejected", "#/endpoints/updating", "#/endpoints?text=nowhere", "#/endpoints/nobody",
		"#/new", "#/new/" + w.cluster.NodeGroupID, "#/new//discovered", "#/new//active", "#/connect", "#/clean", "#/selected", "#/reset", "#/load", "#/todo",
		"#/timeline", "#/timeline?only=all", "#/timeline/2", "#/timeline/export", "#/faults", "#/faults/now",
	}
}

// TestAccessible: axe finds no violation in any panel, light or dark, wide or as
// narrow as a phone, where nothing is wider than the screen.
func TestAccessible(t *testing.T) {
	t.Parallel()
	var axe []byte
	if folder := os.Getenv(modulesVariable); folder != "" {
		var err error
		if axe, err = os.ReadFile(filepath.Join(folder, "axe-core", "axe.min.js")); err != nil {
			t.Fatal(err)
		}
	} else {
		t.Run("axe", func(t *testing.T) {
			t.Skipf("set %s to the node_modules directory that npm ci creates in testdata/axe", modulesVariable)
		})
	}
	w, fragments := rich(t)
	b := open(t, w.page(""))
	b.run(preload(string(axe)))
	for i, fragment := range fragments {
		for j, scheme := range []string{"light", "dark"} {
			for _, width := range [][]int64{{1280}, {360}}[(i+j)%2] { // each look takes seconds
				name := fmt.Sprintf("%s, %s, %d wide", fragment, scheme, width)
				b.looks(width, 800, scheme)
				b.load(w.page(fragment))
				b.until(`document.querySelector('main')?.innerText.length > 60`)
				b.until(`document.querySelector('.panel .verdict')`)
				var over int
				b.eval(`document.documentElement.scrollWidth - document.documentElement.clientWidth`, &over)
				if over > 0 {
					t.Errorf("%s: the page is %d pixels wider than the screen", name, over)
				}
				b.shoot(fmt.Sprintf("wide-%s-%d-%d", scheme, width, len(fragment)))
				if axe == nil {
					continue
				}
				var violations []struct {
					ID, Help string
					Nodes    []struct{ HTML string }
				}
				b.eval(`axe.run({resultTypes: ['violations']}).then(r => r.violations)`, &violations)
				for _, v := range violations {
					t.Errorf("%s: %s: %s: %.300s", name, v.ID, v.Help, v.Nodes[0].HTML)
				}
			}
		}
	}
	b.quiet()
}

// fleet makes a world with 20 endpoints on each of its clusters.
func fleet(t *testing.T, clusters int) *world {
	w := newWorld(t, &simulator.Options{Clock: simulator.Manual(), Seed: 1, Record: true, RateLimit: -1})
	for c := range clusters {
		cluster := w.sim.AddCluster(simulator.Cluster{DisplayName: fmt.Sprintf("fleet-%02d", c)})
		for e := range 20 {
			w.create(fmt.Sprintf("pe-%02d-%02d", c, e), cluster.ServiceID)
		}
	}
	w.settle()
	return w
}

// work returns how often the page's scripts have run a block of code, such as a function or the
// body of a loop, while do was done.
func (b *tab) work(do func()) (blocks int64) {
	b.Helper()
	b.run(send(profiler.Enable, cdp.Empty{}),
		send(profiler.StartPreciseCoverage, profiler.StartPreciseCoverageParams{CallCount: new(true), Detailed: new(true)}))
	do()
	b.run(chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		coverage, err := cdp.Call(ctx, t, profiler.TakePreciseCoverage, cdp.Empty{})
		for _, script := range coverage.Result {
			if !strings.Contains(script.URL, "/_sim/page/") {
				continue // the test's own
			}
			for _, function := range script.Functions {
				for _, block := range function.Ranges {
					blocks += block.Count
				}
			}
		}
		return err
	}), send(profiler.StopPreciseCoverage, cdp.Empty{}), send(profiler.Disable, cdp.Empty{}))
	return blocks
}

// TestThousandEndpoints checks that 1,000 endpoints render with at most 2.5 times the work of 500,
// and that filtering and updates still work.
func TestThousandEndpoints(t *testing.T) {
	t.Parallel()
	half := open(t, fleet(t, 25).page(""))
	few := half.work(func() {
		half.run(chromedp.Reload())
		half.verdict("0 of 500 endpoints work")
	})
	half.close()
	w := fleet(t, 50)
	b := open(t, w.page(""))
	many := b.work(func() {
		b.run(chromedp.Reload())
		b.verdict("0 of 1000 endpoints work")
	})
	t.Logf("figure: 500 endpoints take %d blocks of code, 1,000 take %d", few, many)
	if few == 0 || float64(many) > 2.5*float64(few) {
		t.Errorf("500 endpoints take %d blocks of code, 1,000 take %d", few, many)
	}
	small := func(what string) {
		t.Helper()
		var nodes int
		if b.eval(`document.querySelectorAll('*').length`, &nodes); nodes > 3000 {
			t.Errorf("%s has %d elements", what, nodes)
		}
	}
	small("the page")
	b.fill("#filter", "pe-07-11")
	b.until(names + `.join() === 'pe-07-11'`)
	w.must(w.sim.RejectConnection(w.endpointID("pe-07-11"), "no"))
	b.until(`document.querySelector('.rows .state').innerText.startsWith('Rejected')`)
	// A broken endpoint is visible and reachable right after the page loads.
	b.load(w.page(""))
	b.click("Broken 1")
	b.click("pe-07-11")
	b.verdict("Clients cannot connect through pe-07-11")
	for _, panel := range []string{"Timeline", "Faults", "Endpoints"} {
		b.click(panel)
		b.until(`document.querySelector('.tabs a[aria-current]').textContent === ` + quoted(panel) + ` && document.querySelector('main').innerText.length > 200`)
		small(panel)
	}
	b.quiet()
}
