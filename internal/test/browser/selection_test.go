package browser

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/ownertag"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// checked lists the selected rows.
const checked = `[...document.querySelectorAll('.rows tbody input:checked')].map(e => e.ariaLabel.replace('Select ', '')).sort().join()`

func TestFilterMatchesWhatARowShowsAndItsOwner(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.post("commands/AddResourceGroup", `{"name":"hidden","location":"eastus2"}`)
	w.add(simulator.EndpointStateActive, "worker", "db")
	w.post("commands/AddEndpoint", fmt.Sprintf(`{"name":"db","subnetId":%q,"resourceGroup":"hidden"}`, w.subnet))
	for name, tag := range map[string]string{"api": "Portal/team-a", "cart": "shop", "etl": "Data/night jobs"} {
		w.post("commands/AddEndpoint", fmt.Sprintf(`{"name":%q,"subnetId":%q,"resourceGroup":"hidden","tags":{%q:%q,"cost":"sales"}}`,
			name, w.subnet, strings.ToUpper(ownertag.Fleet), tag))
	}
	shortHost, _, _ := strings.Cut(w.registration("worker").Host, ".")
	b := open(t, w.page(""))
	for text, want := range map[string]string{
		"work":                                   "db (network),worker",
		"hidden":                                 "db (hidden)",
		"working cart":                           "cart",
		"broken":                                 "",
		"data/night jobs":                        "etl",
		"portal/team":                            "",
		"portal/":                                "api",
		"portal/team-a":                          "api",
		"fleetfile/shop":                         "cart",
		"shop active":                            "cart",
		"sales":                                  "",
		shortHost:                                "worker",
		strings.TrimPrefix(shortHost, "worker-"): "worker",
	} {
		b.load(w.page("#/endpoints?text=" + url.QueryEscape(text)))
		b.until(heading)
		var got string
		if b.eval(names+`.sort().join()`, &got); got != want {
			t.Errorf("the filter %q finds %q, want %q", text, got, want)
		}
	}
	b.load(w.page("#/endpoints?text=nobody"))
	b.sees("host, cluster or owner.")
	b.review("no-match")
	b.quiet()
}

func TestUnfinishedRecreationKeepsMatchingItsOwner(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.post("commands/AddEndpoint", fmt.Sprintf(`{"name":"pe","subnetId":%q,"state":"Rejected","tags":{%q:"shop"}}`, w.subnet, ownertag.Fleet))
	w.post("faults", `{"method":"PUT","status":409}`)
	b := open(t, w.page("#/endpoints/pe?text=shop"))
	b.click("Delete and re-create")
	b.settleUntil(w, isUnfinished)
	b.sees("deleted in Azure")
	b.until(names + `.join() === 'pe'`)
	b.quiet()
}

func TestSelectedEndpointIsDeletedAfterItsActivation(t *testing.T) {
	t.Parallel()
	for name, afterTheClick := range map[string]bool{"before the click": false, "after the click": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			onBothServers(t, func(t *testing.T, w *world) {
				w.connect("neighbor", w.cluster, "")
				w.create("pe", w.cluster.ServiceID)
				w.settle()
				w.accept("pe", w.cluster, w.address("pe"))
				b := open(t, w.page("#/endpoints/pe"))
				b.verdict("pe is being activated")
				b.click("Delete…")
				b.verdict("Delete pe?")
				shown := b.recordMessages()
				if afterTheClick {
					release := b.hold(`url.endsWith('/snapshot')`)
					b.click("Delete pe")
					b.until(`window.held.length`)
					w.settle()
					release()
				} else {
					w.settle()
					b.sees("Clients will lose access")
					b.click("Delete pe")
				}
				b.wantRemaining(w, "neighbor")
				shown("Deleted pe.")
				if got := w.status("pe"); got != "" {
					t.Errorf("the registration is still %s", got)
				}
				b.quiet()
			})
		})
	}
}

func TestBackRestoresTheSelection(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.add(simulator.EndpointStateRejected, "a-db", "b-db", "c-db")
	b := open(t, w.page(""))
	lookAtARow := func() {
		b.click("a-db")
		b.verdict("Clients cannot connect through a-db")
		b.until(checked + ` === ''`)
		b.eval(`history.back()`, nil)
	}
	b.click("Select a-db")
	b.click("Select b-db")
	b.verdict("2 endpoints selected")
	lookAtARow()
	b.verdict("2 endpoints selected")
	b.until(checked + ` === 'a-db,b-db'`)

	b.click("Close")
	b.click("Clean up…")
	b.verdict("Delete 3 endpoints?")
	b.click("Select b-db")
	b.verdict("Delete 2 endpoints?")
	lookAtARow()
	b.verdict("Delete 2 endpoints?")
	b.until(checked + ` === 'a-db,c-db'`)
	b.quiet()
}

func TestFocusedFilterFollowsTheBackButton(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.add(simulator.EndpointStateActive, "live")
	b := open(t, w.page(""))
	b.click("live")
	b.verdict("live is ready for connections")
	b.eval(`{ const f = document.querySelector('#filter'); f.focus(); f.value = 'team/pay'; f.dispatchEvent(new Event('input')); }`, nil)
	b.sees("No endpoint matches “team/pay”")
	b.eval(`history.back()`, nil)
	b.until(`!document.body.innerText.includes('No endpoint matches')`)
	b.wantText(`document.activeElement.id + '=' + document.activeElement.value`, "filter=")
}

func TestEachHistoryEntryHasItsOwnSelection(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.add(simulator.EndpointStateActive, "live")
	w.add(simulator.EndpointStateRejected, "old")
	b := open(t, w.page(""))
	travel := func(steps int, panel, selected string) {
		b.Helper()
		b.eval(fmt.Sprintf(`history.go(%d)`, steps), nil)
		b.until(`document.querySelector('.panel header').innerText.trim() === ` + quoted(panel))
		b.until(checked + ` === ` + quoted(selected))
	}
	askToDelete := func(name string) {
		b.Helper()
		b.click(name)
		b.until(`document.querySelector('.panel header b').innerText === ` + quoted(name))
		b.click("Delete…")
		b.verdict("Delete " + name + "?")
	}
	b.click("Clean up…")
	b.verdict("Delete 1 endpoint?")
	askToDelete("live")
	b.click("Cancel")
	b.verdict("1 of 2 endpoints works")
	travel(-1, "Selection", "live")
	travel(-1, "live · cluster-1", "")
	travel(-1, "Clean up", "old")

	b.click("old")
	b.until(`document.querySelector('.panel header b').innerText === 'old'`)
	b.click("live")
	b.verdict("live is ready for connections")
	b.wantText(`String(history.state)`, "null") // browsers limit how often a page can change its history
	askToDelete("live")
	askToDelete("old")
	travel(-2, "Selection", "live") // both entries have the same URL
	b.eval(`void (location.hash = '#/clean')`, nil)
	b.until(checked + ` === 'old'`)
	b.quiet()
}

func TestBackArrowKeepsTheSelectionOnAPhone(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.add(simulator.EndpointStateActive, "a-db", "b-db")
	w.add(simulator.EndpointStateGone, "old")
	b := open(t, w.page(""))
	b.looks(400, 800, "light")
	b.click("Select a-db")
	b.click("1 selected")
	b.verdict("1 endpoint selected")
	b.click("Back")
	b.click("Select b-db")
	b.until(checked + ` === 'a-db,b-db'`)
	b.click("Timeline")
	b.until(`!document.querySelector('[aria-label="Select all"]')`)
	b.eval(`history.back()`, nil)
	b.until(checked + ` === 'a-db,b-db'`)

	// Every other way out of the panel clears the selection.
	leave := func(button string) {
		b.Helper()
		b.click(button)
		b.until(`!document.querySelector('main.open') && ` + checked + ` === ''`)
	}
	b.click("2 selected")
	b.click("Re-create…")
	b.verdict("Re-create 2 endpoints?")
	leave("Cancel")
	b.click("Select a-db")
	b.click("1 selected")
	b.verdict("1 endpoint selected")
	b.eval(`void (location.hash = '#/clean')`, nil)
	b.verdict("Delete 1 endpoint?")
	b.wantText(checked, "old")
	leave("Back")
	b.click("Select old")
	b.click("1 selected")
	leave("Cancel")
	b.quiet()
}

func TestSlowActionLeavesALaterPanelAlone(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.add(simulator.EndpointStateRejected, "first", "second")
	b := open(t, w.page("#/endpoints/first"))
	b.click("Delete…")
	release, shown := b.hold(deletes), b.recordMessages()
	b.click("Delete first")
	b.until(`window.held.length`)
	b.click("second")
	b.verdict("Clients cannot connect through second")
	b.click("Delete…")
	b.verdict("Delete second?")
	release()
	shown("Started deleting first")
	b.wantText(`location.hash + ' ' + `+checked, "#/selected/delete second")

	w.post("faults", `{"kind":"delay-reply","method":"DELETE","delay":"90s"}`)
	b.click("Delete second")
	b.verdict("No endpoints selected") // the deletion has started, but its response is delayed
	b.click("Faults")
	b.click("Stop fault")
	shown("Started deleting second")
	b.wantText(`location.hash`, "#/faults")
	b.quiet()
}
