package browser

import "testing"

// TestArrives checks that the web UI is served compressed, in at most 70 kB.
func TestArrives(t *testing.T) {
	t.Parallel()
	w, _ := rich(t)
	b := open(t, w.page(""))
	b.verdict("1 of 4 endpoints works")
	var loaded struct{ Files, Arrived, Whole float64 }
	b.eval(`performance.getEntries().filter(e => e.transferSize && (e.entryType === 'navigation' || e.name.includes('/_sim/page/')))
		.reduce((sum, e) => ({Files: sum.Files + 1, Arrived: sum.Arrived + e.transferSize, Whole: sum.Whole + e.decodedBodySize}), {Files: 0, Arrived: 0, Whole: 0})`, &loaded)
	t.Logf("figure: the page is %v files, of which %v bytes arrive for %v", loaded.Files, loaded.Arrived, loaded.Whole)
	if loaded.Files < 4 || loaded.Arrived > 70_000 || loaded.Arrived > loaded.Whole/2 {
		t.Errorf("%v files arrive with %v bytes for %v, want at most 70,000 and half", loaded.Files, loaded.Arrived, loaded.Whole)
	}
	b.quiet()
}
