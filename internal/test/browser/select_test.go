package browser

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// TestUnchangedOptionsAreNotRewritten protects Firefox, which resets an open list when an option is
// modified.
func TestUnchangedOptionsAreNotRewritten(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	b := open(t, w.page("#/faults"))
	b.until(`document.querySelector('.panel select')`)
	b.eval(`new MutationObserver(() => { window.rewritten = true; })
		.observe(document.querySelector('.panel select'), {subtree: true, childList: true, attributes: true})`, nil)
	w.sim.AddCluster(simulator.Cluster{DisplayName: "later"})
	b.until(`document.querySelector('select[aria-label=Cluster]').textContent.includes('later')`)
	var rewritten bool
	if b.eval(`Boolean(window.rewritten)`, &rewritten); rewritten {
		t.Error("an update rewrote options that did not change")
	}
	b.quiet()
}

func TestChoosingAnOptionKeepsTheOtherFields(t *testing.T) {
	t.Parallel()
	b := open(t, newWorld(t, nil).page("#/faults"))
	b.fill(`.panel input[placeholder]`, "subnets/*")
	b.sees("request to subnets/*")
	b.choose(`.panel select`, "truncate")
	b.until(`document.querySelector('.panel input[type=number]').disabled`)
	var path string
	if b.eval(`document.querySelector('.panel input[placeholder]').value`, &path); path != "subnets/*" {
		t.Errorf("the path changed to %q", path)
	}
	b.quiet()
}
