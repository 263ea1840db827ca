package browser

import (
	"fmt"
	"strings"
	"testing"
)

// States never overlap the next column. From 1,240 pixels, their reasons are readable too.
func TestStateColumn(t *testing.T) {
	t.Parallel()
	w := twenty(t)
	b := open(t, w.page(""))
	// The longest name determines the columns.
	for _, length := range []int{8, 19, 28, 64} {
		name := strings.Repeat("n", length)
		w.create(name, w.sim.Snapshot().Clusters[0].NodeGroups[0].ServiceID)
		b.load(w.page("#/endpoints"))
		b.sees(name)
		b.until(`[...document.querySelectorAll('td.state')].some(cell => cell.innerText.includes('Deleted in Azure'))`)
		for _, width := range []int64{320, 390, 899, 900, 1024, 1239, 1240, 1280, 1366, 1400, 1440, 1920} {
			b.looks(width, 900, "light")
			b.until(fmt.Sprint("innerWidth === ", width))
			var wrong []string
			b.eval(`[...document.querySelectorAll('td.state')].flatMap(cell => {
				const [label, reason] = cell.children, right = e => e.getBoundingClientRect().right;
				if (right(label) > right(cell) + 1 || cell.parentElement.scrollWidth > cell.parentElement.clientWidth) return 'overflows: ' + label.innerText;
				const readable = reason.clientWidth >= 0.75 * reason.scrollWidth; // the widths depend on the machine's fonts
				return innerWidth < 1240 || readable ? [] : 'cut: ' + reason.innerText;
			})`, &wrong)
			if b.shoot(fmt.Sprintf("states-%d-%d", length, width)); len(wrong) > 0 {
				t.Errorf("a name of %d characters, %d pixels: %q", length, width, wrong)
			}
		}
	}
	b.quiet()
}
