package browser

import (
	"testing"

	"github.com/chromedp/chromedp"
)

// TestLayout checks that every panel has at most one primary button, no clipped content and no raw
// API status such as ACTIVE.
func TestLayout(t *testing.T) {
	t.Parallel()
	w, fragments := rich(t)
	b := open(t, w.page(""))
	for _, width := range []int64{1440, 1024, 390} {
		b.looks(width, 900, "light")
		for _, fragment := range fragments {
			b.load(w.page(fragment))
			b.until(`document.querySelector('.panel .verdict')`)
			for what, expression := range map[string]string{
				"filled buttons": filled + `.slice(1)`,
				"what is cut": `[...document.querySelectorAll('main *, header *, footer *')].filter(e => e.checkVisibility({visibilityProperty: true}) && !e.closest('pre, .hidden, .word, select, svg, .cells, .cut') && !e.matches('input, .list, .panel, .cards button') &&
					(e.getBoundingClientRect().right > innerWidth + 1 || getComputedStyle(e).overflowX !== 'visible' && e.scrollWidth > e.clientWidth + 1)).map(e => e.tagName + ' ' + e.className + ' ' + e.innerText?.slice(0, 40))`,
				"another spelling of a status": `(() => { const all = document.querySelector('#app').cloneNode(true); all.querySelectorAll('pre').forEach(e => e.remove());
					return all.textContent.match(/\b(ACTIVE|PENDING|DISCOVERED|CREATING|FAILED|DELETING)\b/g) || []; })()`,
			} {
				var found []string
				if b.eval(expression, &found); len(found) > 0 {
					t.Errorf("%s, %d wide: %s: %q", fragment, width, what, found)
				}
			}
		}
	}
	b.quiet()
}

// recordShifts collects the elements that move, in window.moved. Columns may change their width, and
// the explanation of a status may follow the status word sideways.
const recordShifts = `window.moved = [];
	new PerformanceObserver(list => list.getEntries().flatMap(entry => entry.sources).forEach(source => {
		const vertical = source.previousRect.y !== source.currentRect.y;
		const element = source.node?.closest ? source.node : source.node?.parentElement;
		if (!element || element.closest('.panel')) return;
		if (vertical || element === source.node && !element.matches('td, .state > span')) window.moved.push(element.outerHTML.slice(0, 120));
	})).observe({type: 'layout-shift'}); 0`

// TestNothingJumps checks that updates cause no layout shift while the pointer is in a list.
func TestNothingJumps(t *testing.T) {
	t.Parallel()
	w, _ := rich(t)
	b := open(t, w.page(""))
	point := func(fragment string) {
		b.load(w.page(fragment))
		b.until(`document.querySelector('.rows .name a')`)
		b.run(chromedp.MouseEvent(chromedp.MouseMoved, 300, 200))
		b.until(`document.querySelector('.rows').matches(':hover')`)
	}
	// Every status must be painted, or the result would depend on which updates the browser combines.
	painted := func(name, status string) {
		b.until(`[...document.querySelectorAll('.rows tr')].find(row => row.querySelector('.name')?.innerText === ` + quoted(name) + `).querySelector('.state b').innerText === ` + quoted(status))
		b.eval(`new Promise(done => requestAnimationFrame(() => requestAnimationFrame(() => setTimeout(done))))`, nil)
	}
	discovered := `{"endpointId":"` + w.endpointID("discovered") + `"}`

	point("#/endpoints")
	b.eval(recordShifts, nil)
	w.settle()
	painted("updating", "Discovered")
	w.post("commands/RejectConnection", discovered)
	painted("discovered", "Rejected")
	w.post("commands/DisconnectConnection", discovered)
	painted("discovered", "Disconnected")
	var moved []string
	if b.eval(`window.moved`, &moved); len(moved) > 0 {
		t.Errorf("these moved: %q", moved)
	}

	point("#/timeline")
	var entries int
	b.eval(`document.querySelectorAll('.rows tbody tr').length`, &entries)
	w.post("commands/RejectConnection", discovered)
	w.post("commands/DisconnectConnection", discovered)
	b.click("2 new")
	b.until(`document.querySelectorAll('.rows tbody tr').length > ` + quotedNumber(float64(entries)))
	b.quiet()
}

// TestPhone checks that on a phone the panel covers the list and has a back button, and that Save,
// Load and Reset are in a menu.
func TestPhone(t *testing.T) {
	t.Parallel()
	w, _ := rich(t)
	b := open(t, w.page(""))
	b.run(viewport(390, 844))
	covered := `document.querySelector('.panel').checkVisibility({visibilityProperty: true})`
	b.until(names + `.length === 4 && !` + covered)
	b.sees("1 of 4 broken")
	b.click("rejected")
	b.until(covered)
	b.verdict("Clients cannot connect through rejected")
	b.click("Back")
	b.until(`!` + covered)
	b.click("Summary")
	b.verdict("1 of 4 endpoints works")
	b.click("Back")
	b.click("Save, load, reset")
	b.until(`document.querySelector('.world').checkVisibility()`)
	b.press("Escape")
	b.until(`!document.querySelector('.world').checkVisibility()`)
	b.click("Faults")
	b.click("Drop idle connections")
	b.until(`document.querySelector('.message').innerText && document.querySelector('.message').getBoundingClientRect().bottom <= document.querySelector('.clock').getBoundingClientRect().top + 1`)
	b.click("Details")
	b.until(covered)
	b.quiet()
}

// TestStripKeepsWhatIsBroken checks that a narrow status strip hides working endpoints rather than
// broken ones.
func TestStripKeepsWhatIsBroken(t *testing.T) {
	t.Parallel()
	b := open(t, twenty(t).page(""))
	b.looks(390, 900, "light")
	b.until(`innerWidth === 390 && document.querySelector('.cells .bad')`)
	var shown bool
	b.eval(`(() => { const bar = document.querySelector('.cells .bad'), strip = bar.parentElement; strip.style.maxWidth = '6px';
		return bar.getBoundingClientRect().left >= strip.getBoundingClientRect().left; })()`, &shown)
	if !shown {
		t.Error("the bar of a broken endpoint is cut")
	}
}
