package browser

import (
	"fmt"
	"net/url"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/ownertag"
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
