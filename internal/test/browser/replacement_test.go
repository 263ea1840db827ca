package browser

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/ownertag"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// mergeTags adds the tags of a JSON object to pe.
func (w *world) mergeTags(tags string) {
	w.Helper()
	w.send("PATCH", w.endpointID("pe")+"/providers/Microsoft.Resources/tags/default?api-version=2021-04-01", `{"operation":"Merge","properties":{"tags":`+tags+`}}`)
}

func (w *world) wantTags(want map[string]string) {
	w.Helper()
	var document struct {
		Body struct{ Tags map[string]string }
	}
	w.get("documents?path="+url.QueryEscape(w.endpointID("pe")+"?api-version=2025-09-01"), &document)
	if diff := cmp.Diff(want, document.Body.Tags); diff != "" {
		w.Errorf("tags (-want +got):\n%s", diff)
	}
}

// addOwned adds the rejected endpoint pe, whose owner is old/team.
func (w *world) addOwned() {
	w.Helper()
	w.create("pe", w.cluster.ServiceID)
	w.settle()
	w.setOwner("old/team")
	w.settle()
	w.command("RejectConnection", "endpointId", w.endpointID("pe"))
}

// hasEnded is true when the tab has no running job.
const hasEnded = `!` + savedJobs + `.some(job => !job.error)`

// wantRetryToKeepANewOwner changes the owner of the endpoint that a stopped re-creation has created, and retries.
func (b *tab) wantRetryToKeepANewOwner(w *world) {
	b.Helper()
	w.settle()
	w.setOwner("new/team")
	w.settle()
	w.sim.ClearFaults()
	b.load(w.page("#/endpoints/pe")) // also ends an outstanding request
	b.until(isUnfinished)
	shown := b.recordMessages()
	b.click("Retry")
	b.settleUntil(w, hasEnded)
	if b.wantText(firstJob+`?.error ?? ''`, ""); b.Failed() {
		return
	}
	shown("Re-created pe.")
	w.wantTags(map[string]string{ownertag.Fleet: "new/team"})
	if !w.opens("pe") {
		b.Error("pe does not work after the retry")
	}
	b.quiet()
}

// TestRetryKeepsANewOwner has no journal, so the tab must remember its endpoint.
func TestRetryKeepsANewOwner(t *testing.T) {
	t.Parallel()
	for name, stop := range map[string]func(*tab, *world){
		"canceled registration": func(b *tab, w *world) {
			w.post("faults", `{"cloud":"tidbcloud","method":"POST","status":503,"times":-1}`)
			b.click("Delete and re-create")
			b.settleUntil(w, `document.body.innerText.includes('Could not re-create pe yet')`)
			b.click("Cancel the remaining steps")
		},
		"failed creation": func(b *tab, w *world) {
			w.post("faults", `{"method":"PUT","later":true}`)
			b.click("Delete and re-create")
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, &simulator.Options{Clock: simulator.Manual(), Seed: 1, JournalLimit: -1})
			w.addOwned()
			b := open(t, w.page("#/endpoints/pe"))
			stop(b, w)
			b.settleUntil(w, isUnfinished)
			b.wantRetryToKeepANewOwner(w)
		})
	}
}

// awaitDelayedCreation waits until Azure has executed the request whose response it delays. The clock
// then stands at the creation time.
func (b *tab) awaitDelayedCreation(w *world) {
	b.Helper()
	b.until(isDeleting)
	inDeletion := func(e simulator.PrivateEndpointSnapshot) bool { return e.ProvisioningState == "Deleting" }
	for slices.ContainsFunc(w.sim.Snapshot().PrivateEndpoints, inDeletion) { // settle could also finish the creation
		clock := w.sim.Clock()
		w.sim.Advance(clock.Next.Sub(clock.Now))
	}
	b.verdict("Azure is creating pe")
}

// stopDuringCreation re-creates pe, and cancels while the response to the creation is outstanding.
func (b *tab) stopDuringCreation(w *world) {
	b.Helper()
	w.post("faults", `{"kind":"delay-reply","method":"PUT","delay":"-1s"}`)
	b.click("Delete and re-create")
	b.awaitDelayedCreation(w)
	b.click("Cancel the remaining steps")
	b.until(isUnfinished)
}

func TestRetryKeepsANewOwnerAfterAMissingResponse(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.addOwned()
	b := open(t, w.page("#/endpoints/pe"))
	b.stopDuringCreation(w)
	// These requests have the same time as the creation.
	w.send("GET", w.endpointID("pe")+"?api-version=2025-09-01", "null")
	w.create("other", w.cluster.ServiceID)
	b.wantRetryToKeepANewOwner(w)
}

func TestRecreationStopsIfItsNewEndpointIsDeleted(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.addOwned()
	w.post("faults", `{"method":"PUT","later":true}`)
	b := open(t, w.page("#/endpoints/pe"))
	b.click("Delete and re-create")
	b.settleUntil(w, isUnfinished)
	w.post("faults", `{"kind":"delay-reply","method":"PUT","delay":"1000h"}`)
	b.click("Retry")
	eventually(t, "the delayed request", func() bool { return w.sim.Faults()[1].Fired > 0 })
	w.settle()
	w.deletes("pe")
	w.settle()
	w.sim.ClearFaults() // delivers the response
	b.settleUntil(w, hasEnded)
	b.wantText(firstJob+`?.error ?? ''`, "Azure failed to create the private endpoint.")
}

func TestRecreationKeepsAnOwnerThatChangesBeforeItsRequestIsRepeated(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.addOwned()
	w.post("faults", `{"kind":"delay-reply","method":"PUT","delay":"-1s"}`)
	b := open(t, w.page("#/endpoints/pe"))
	b.click("Delete and re-create")
	b.awaitDelayedCreation(w)
	w.settle()
	w.command("FailNextOperation", "resourceId", w.endpointID("pe"))
	w.send("PUT", w.endpointID("pe")+"?api-version=2025-09-01", w.ownedBody("new/team"))
	w.settle()
	b.run(chromedp.Reload()) // the job finds a failed endpoint, and sends its request again
	b.settleUntil(w, hasEnded)
	b.wantText(firstJob+`?.error ?? ''`, "")
	w.wantTags(map[string]string{ownertag.Fleet: "new/team"})
}

// ownedBody is the request body for an endpoint that differs from that of addOwned only in its owner.
func (w *world) ownedBody(owner string) string {
	return fmt.Sprintf(`{"location":"eastus2","tags":{%q:%q},"properties":{"subnet":{"id":%q},
		"manualPrivateLinkServiceConnections":[{"name":"c","properties":{"privateLinkServiceId":%q}}]}}`, ownertag.Fleet, owner, w.subnet, w.cluster.ServiceID)
}

// TestRetryRejectsAnotherOwnersEndpoint replaces the endpoint that the tab has created.
func TestRetryRejectsAnotherOwnersEndpoint(t *testing.T) {
	t.Parallel()
	for name, create := range map[string]func(*world){
		"request": func(w *world) {
			w.send("PUT", w.endpointID("pe")+"?api-version=2025-09-01", w.ownedBody("other/team"))
		},
		"command": func(w *world) { // the journal's last creation request is then the tab's
			w.post("commands/AddEndpoint", fmt.Sprintf(`{"name":"pe","subnetId":%q,"state":"Discovered","tags":{%q:"other/team"}}`, w.subnet, ownertag.Fleet))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, nil)
			w.addOwned()
			w.post("faults", `{"method":"PUT","later":true}`)
			b := open(t, w.page("#/endpoints/pe"))
			b.click("Delete and re-create")
			b.settleUntil(w, isUnfinished)
			w.deletes("pe")
			w.settle()
			create(w)
			w.settle()
			b.sees("other/team")
			for range 2 { // the first attempt must not remember the endpoint
				b.click("Retry")
				b.settleUntil(w, hasEnded)
				b.wantText(firstJob+`?.error ?? ''`, "Another endpoint now has its name.")
			}
			w.wantTags(map[string]string{ownertag.Fleet: "other/team"})
			if got := w.status("pe"); got != "DISCOVERED" {
				t.Errorf("the registration is %q, want DISCOVERED", got)
			}
		})
	}
}

func TestRecreationLeavesAnEndpointThatReplacesItsOwn(t *testing.T) {
	t.Parallel()
	const version = "?api-version=2025-09-01"
	for name, hasZoneGroup := range map[string]bool{"before the acceptance": false, "before the zone group": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, nil)
			w.addOwned()
			id := w.endpointID("pe")
			zoneGroup := id + "/privateDnsZoneGroups/default" + version
			if hasZoneGroup {
				zone := strings.Replace(id, "privateEndpoints/pe", "privateDnsZones/example.internal", 1)
				w.send("PUT", zone+"?api-version=2024-06-01", `{"location":"global"}`)
				w.settle()
				w.send("PUT", zoneGroup, fmt.Sprintf(`{"properties":{"privateDnsZoneConfigs":[{"name":"z","properties":{"privateDnsZoneId":%q}}]}}`, zone))
				w.settle()
			}
			w.post("faults", `{"kind":"delay-reply","method":"PUT","delay":"1000h"}`)
			b := open(t, w.page("#/endpoints/pe"))
			b.click("Delete and re-create")
			b.awaitDelayedCreation(w)
			w.settle()
			w.deletes("pe")
			w.settle()
			w.send("PUT", id+version, w.ownedBody("other/team"))
			w.settle()
			w.sim.ClearFaults() // delivers the response
			b.settleUntil(w, hasEnded)
			b.sees("Could not re-create pe. Another endpoint now has its name.")
			var document struct{ Status int }
			w.get("documents?path="+url.QueryEscape(zoneGroup), &document)
			if got := w.status("pe"); got != "DISCOVERED" || document.Status != http.StatusNotFound {
				t.Errorf("the registration is %q and the zone group returns %d, want DISCOVERED and 404", got, document.Status)
			}
		})
	}
}

func TestRetryKeepsAZoneGroupThatItsEndpointHasGot(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.addOwned()
	id, version := w.endpointID("pe"), "?api-version=2025-09-01"
	zone := strings.Replace(id, "privateEndpoints/pe", "privateDnsZones/example.internal", 1)
	w.send("PUT", zone+"?api-version=2024-06-01", `{"location":"global"}`)
	b := open(t, w.page("#/endpoints/pe"))
	b.stopDuringCreation(w)
	w.settle()
	w.send("PUT", id+"/privateDnsZoneGroups/later"+version, fmt.Sprintf(`{"properties":{"privateDnsZoneConfigs":[{"name":"z","properties":{"privateDnsZoneId":%q}}]}}`, zone))
	w.settle()
	w.command("RejectConnection", "endpointId", id) // so the retry deletes it
	b.wantRetryToKeepANewOwner(w)
	var document struct{ Status int }
	if w.get("documents?path="+url.QueryEscape(id+"/privateDnsZoneGroups/later"+version), &document); document.Status != http.StatusOK {
		t.Errorf("reading the zone group returns %d, want 200", document.Status)
	}
}
