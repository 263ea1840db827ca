package browser

import (
	"fmt"
	"net/http"
	"path"
	"slices"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// firstAddress is the IP address that Azure chooses first in the world's subnet.
const firstAddress = "10.0.0.4"

// addAppAndDB adds db, which needs firstAddress, and app, whose IP address Azure chooses.
func (w *world) addAppAndDB(appState, dbState simulator.EndpointState) {
	w.Helper()
	w.post("commands/AddEndpoint", fmt.Sprintf(`{"name":"db","subnetId":%q,"state":%q,"privateIpAddress":%q}`, w.subnet, dbState, firstAddress))
	w.post("commands/AddEndpoint", fmt.Sprintf(`{"name":"app","subnetId":%q,"state":%q}`, w.subnet, appState))
}

// savedJobs are the jobs that the tab has saved, and firstJob is the first of them.
const (
	savedJobs = `JSON.parse(sessionStorage.getItem('privatelinksim-jobs')).list`
	firstJob  = savedJobs + `[0]`
)

// isDeleting is true once the job has sent its first deletion. The progress bar can appear earlier.
const isDeleting = firstJob + `.steps[0].startsWith('WaitFor')`

// isIdle is true if no job is running.
const isIdle = `!document.querySelector('.progress progress')`

func (w *world) wantAppAndDB() {
	w.Helper()
	w.settle()
	if got, want := w.status("app")+" "+w.status("db"), "ACTIVE ACTIVE"; got != want {
		w.Fatalf("app and db are %q, want %q", got, want)
	}
	if got := w.address("db"); got != firstAddress {
		w.Errorf("db has the IP address %s, want %s", got, firstAddress)
	}
}

func TestBulkRecreationKeepsStaticAddresses(t *testing.T) {
	t.Parallel()
	requireChromium(t)
	states := []simulator.EndpointState{simulator.EndpointStateFailed, simulator.EndpointStateWrongAddress}
	for _, appState := range states {
		for _, dbState := range states {
			t.Run(fmt.Sprintf("app=%s,db=%s", appState, dbState), func(t *testing.T) {
				t.Parallel()
				w := newServedWorld(t)
				w.addAppAndDB(appState, dbState)
				b := open(t, w.page(""))
				b.click("Select app")
				b.click("Select db")
				b.verdict("2 endpoints selected")
				b.click("Re-create…")
				b.click("Re-create 2")
				b.sees("0 of 2 done")
				b.settleUntil(w, isIdle)
				w.wantAppAndDB()
				b.quiet()
			})
		}
	}
}

// wantDeleted checks which endpoints Azure was asked to delete, in order.
func (w *world) wantDeleted(want ...string) {
	w.Helper()
	var got []string
	for _, e := range w.sim.Journal().Requests() {
		if e.Method == http.MethodDelete && e.Cloud == "azure" {
			got = append(got, path.Base(e.Path))
		}
	}
	if !slices.Equal(got, want) {
		w.Fatalf("the deleted endpoints are %q, want %q", got, want)
	}
}

func TestStoppedRecreationKeepsItsStaticAddressFree(t *testing.T) {
	t.Parallel()
	const atRisk = "A new endpoint could take the static IP address of db"
	w := newWorld(t, nil)
	w.addAppAndDB(simulator.EndpointStateRejected, simulator.EndpointStateRejected)
	w.post("faults", `{"method":"PUT","path":"privateEndpoints/db","status":409}`)
	b := open(t, w.page(""))
	b.click("Re-create…")
	b.click("Re-create 2")
	b.settleUntil(w, `document.querySelector('.progress')?.innerText.includes('did not finish')`)
	w.wantDeleted("db")
	b.sees("1 re-creation did not finish")
	b.sees("Could not re-create app\nIt was left unchanged. " + atRisk)
	b.sees("2 are broken.")
	b.review("stopped")
	b.click("New endpoint")
	b.click("Continue")
	b.until(`document.querySelector('.now .main').disabled && document.querySelector('.now').innerText.includes('` + atRisk + `')`)
	b.click("Review")
	b.click("Retry")
	b.settleUntil(w, heading+` === '1 of 2 endpoints works'`)
	b.click("Re-create…")
	b.click("Re-create app")
	b.settleUntil(w, heading+` === 'All endpoints are working'`)
	w.wantAppAndDB()
	b.quiet()
}

func TestCanceledRecreationLeavesAWaitingEndpointUnchanged(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.addAppAndDB(simulator.EndpointStateRejected, simulator.EndpointStateRejected)
	w.post("faults", `{"method":"PUT","path":"privateEndpoints/db","status":503,"times":-1}`)
	b := open(t, w.page(""))
	b.click("Re-create…")
	b.click("Re-create 2")
	b.settleUntil(w, `document.body.innerText.includes('Could not re-create db yet')`)
	b.click("Cancel the remaining steps")
	w.wantDeleted("db")
	b.sees("1 re-creation did not finish")
	b.quiet()
}

func TestStaticEndpointIsNotDeletedWhileADynamicOneIsMissing(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.addAppAndDB(simulator.EndpointStateRejected, simulator.EndpointStateRejected)
	w.post("faults", `{"method":"PUT","path":"privateEndpoints/db","status":409}`)
	b := open(t, w.page("#/endpoints/app"))
	b.click("Delete and re-create")
	b.sees("Re-creating app")
	b.until(firstJob + `.steps[0] === 'WaitForEndpoint'`) // otherwise db could go first
	b.load(w.page("#/endpoints/db"))
	b.click("Delete and re-create")
	b.sees("Re-creating db")
	w.wantDeleted("app")
	b.settleUntil(w, `document.querySelector('.message').innerText.startsWith('Re-created')`)
	b.message("Re-created app. 1 of 2 failed: db. Azure returned an error: Conflict (injected fault).")
	b.quiet()
}
