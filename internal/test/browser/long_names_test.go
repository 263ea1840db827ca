package browser

import (
	"fmt"
	"strings"
	"testing"
)

// TestLongNames checks that no name is cut in a list of 300 realistic names, or when one name has
// the 64 characters that Azure allows.
func TestLongNames(t *testing.T) {
	t.Parallel()
	w := threeHundred(t)
	b := open(t, w.page(""))
	check := func(label, fragment string) {
		for _, width := range []int64{1440, 1024, 390} {
			b.looks(width, 900, "light")
			b.load(w.page(fragment))
			b.until(heading + ` !== undefined && ` + names + `.length > 10`)
			var cut []string
			b.eval(`[...document.querySelectorAll('.rows .name, .rows .state b, .panel, .panel .main')].filter(e => e.checkVisibility({visibilityProperty: true}) &&
				(e.scrollWidth > e.clientWidth + 1 || e.getBoundingClientRect().right > innerWidth)).map(e => e.innerText)`, &cut)
			if b.shoot(fmt.Sprint(label, "-", width)); len(cut) > 0 {
				t.Errorf("%s, %d wide: these are cut: %q", label, width, cut)
			}
		}
	}
	check("long-names", "#/endpoints")
	longest := "pe-" + strings.Repeat("settlement-", 5) + "east-1"
	w.create(longest, w.sim.Snapshot().Clusters[0].NodeGroups[0].ServiceID)
	check("longest-name", "#/endpoints/"+longest)
	b.quiet()
}
