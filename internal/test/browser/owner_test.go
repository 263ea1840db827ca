package browser

import (
	"encoding/json"
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/ownertag"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// TestActionsOnOwnedEndpoints accepts, repairs, re-creates and deletes an endpoint that has an owner.
func TestActionsOnOwnedEndpoints(t *testing.T) {
	t.Parallel()
	requireChromium(t)
	for name, owner := range map[string]string{"application": "portal/team-a", "fleet file": "shop"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newServedWorld(t)
			path := w.endpointID("pe") + "?api-version=2025-09-01"
			want := map[string]string{ownertag.Fleet: owner}
			w.post("commands/AddEndpoint", fmt.Sprintf(`{"name":"pe","subnetId":%q,"state":"Discovered","tags":{%q:%q}}`, w.subnet, ownertag.Fleet, owner))
			b := open(t, w.page("#/endpoints/pe"))
			b.sees("Owner\n" + ownertag.Named(owner))
			b.review("owner")
			b.click("Verify and accept")
			b.click("Accept endpoint")
			b.settleUntil(w, isReady)

			w.deletes("pe")
			w.settle()
			w.send("PUT", path, fmt.Sprintf(`{"location":"eastus2","tags":{%q:%q},"properties":{"subnet":{"id":%q},
				"manualPrivateLinkServiceConnections":[{"name":"c","properties":{"privateLinkServiceId":%q}}]}}`, ownertag.Fleet, owner, w.subnet, w.cluster.ServiceID))
			w.settle()
			b.load(w.page("#/endpoints/pe"))
			b.click("Repair and accept")
			b.settleUntil(w, isReady)
			b.click("Run all checks")
			b.until(`document.querySelector('.checks .good') && !document.querySelector('.checks .bad')`)

			w.command("RejectConnection", "endpointId", w.endpointID("pe"))
			b.click("Delete and re-create")
			b.settleUntil(w, isReady)
			var document struct {
				Body struct{ Tags map[string]string }
			}
			w.get("documents?path="+url.QueryEscape(path), &document)
			if diff := cmp.Diff(want, document.Body.Tags); diff != "" {
				t.Errorf("tags after the re-creation (-want +got):\n%s", diff)
			}

			b.click("Delete…")
			b.click("Delete pe")
			b.settleUntil(w, `document.body.innerText.includes('No endpoints yet')`)
			b.quiet()
		})
	}
}

// setOwner replaces the tags of pe with an owner.
func (w *world) setOwner(owner string) {
	w.Helper()
	w.send("PATCH", w.endpointID("pe")+"/providers/Microsoft.Resources/tags/default?api-version=2021-04-01",
		fmt.Sprintf(`{"operation":"Replace","properties":{"tags":{%q:%q}}}`, ownertag.Fleet, owner))
}

// TestWaitingJobKeepsLaterChanges changes an endpoint while the first request of its job keeps failing.
func TestWaitingJobKeepsLaterChanges(t *testing.T) {
	t.Parallel()
	requireChromium(t)
	for name, test := range map[string]struct {
		button, method string
		cancel         bool
	}{
		"re-creation":         {"Delete and re-create", "DELETE", false},
		"retried re-creation": {"Delete and re-create", "DELETE", true},
		"repair":              {"Repair and accept", "PUT", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, nil)
			id, version := w.endpointID("pe"), "?api-version=2025-09-01"
			zone := strings.Replace(id, "privateEndpoints/pe", "privateDnsZones/example.internal", 1)
			w.send("PUT", zone+"?api-version=2024-06-01", `{"location":"global"}`)
			if test.method == "PUT" {
				w.command("FailNextOperation", "resourceId", id)
				w.create("pe", w.cluster.ServiceID)
			} else {
				w.add(simulator.EndpointStateWrongAddress, "pe")
				w.setOwner("old/team")
			}
			w.settle()
			w.must(w.sim.InjectFault(simulator.Fault{Kind: simulator.FaultKindResetBefore, Method: test.method, Path: "privateEndpoints/*", Times: -1}))
			b := open(t, w.page("#/endpoints/pe"))
			b.click(test.button)
			b.sees("yet, and will try again")
			if test.cancel {
				b.click("Cancel the remaining steps")
				b.until(isUnfinished)
			}

			w.setOwner("new/team")
			want := map[string]string{id: `"new/team"`}
			if test.method == "DELETE" {
				w.settle()
				w.send("PUT", id+"/privateDnsZoneGroups/later"+version, fmt.Sprintf(`{"properties":{"privateDnsZoneConfigs":[{"name":"z","properties":{"privateDnsZoneId":%q}}]}}`, zone))
				w.settle()
				want[id+"/privateDnsZoneGroups"] = zone
			}
			release := b.hold(`url.endsWith('/snapshot')`) // an attempt that has already read the settings must still fail
			if test.cancel {
				b.click("Retry")
			}
			b.until(`window.held.length`)
			w.sim.ClearFaults()
			release()
			b.settleUntil(w, `!document.querySelector('progress')`)
			b.until(isReady)
			for path, text := range want {
				var document struct{ Body json.RawMessage }
				if w.get("documents?path="+url.QueryEscape(path+version), &document); !strings.Contains(string(document.Body), text) {
					t.Errorf("%s is missing in %s", text, document.Body)
				}
			}
			b.quiet()
		})
	}
}

func TestConfirmationsShowOwners(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.add(simulator.EndpointStateRejected, "scratch")
	for name, owner := range map[string]string{"checkout": "team/pay", "salaries": "team/payroll"} {
		w.post("commands/AddEndpoint", fmt.Sprintf(`{"name":%q,"subnetId":%q,"state":"Rejected","tags":{%q:%q}}`, name, w.subnet, ownertag.Fleet, owner))
	}
	b := open(t, w.page("#/clean"))
	b.sees("Owners: team/pay (1), team/payroll (1), no owner (1)")
	b.sees("salaries\nteam/payroll")
	b.review("clean-up-owners")
	b.load(w.page("#/endpoints?text=team/pay"))
	b.click("Re-create…")
	b.verdict("Re-create checkout?")
	b.sees("Owner: team/pay\n")
	b.review("confirm-owner")
	b.load(w.page("#/clean?text=scratch"))
	b.verdict("Delete 1 endpoint?")
	b.lacks("Owner:")
	b.lacks("Endpoints with an owner")
	b.quiet()
}
