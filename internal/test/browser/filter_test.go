package browser

import (
	"net/url"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestFilter(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	for _, name := range []string{"orders", "billing"} {
		w.connect(name, w.cluster, "")
	}
	b := open(t, w.page(""))
	for text, want := range map[string]string{
		"provider": "", "subscriptions": "", "privateEndpoints": "", "microsoft": "", "privatelink": "", "tidb-cloud": "",
		"ORD":                            "orders",
		"active 10.0.0.5":                "billing",
		w.cluster.ClusterID:              "billing,orders",
		w.endpointID("orders"):           "orders",
		w.snapshot().Connections[1].Host: "billing",
	} {
		b.load(w.page("#/endpoints?text=" + url.QueryEscape(text)))
		b.until(heading)
		var got []string
		if b.eval(names, &got); strings.Join(got, ",") != want {
			t.Errorf("the filter %q finds %q, want %q", text, got, want)
		}
	}
	b.quiet()
}

// TestBulkActionsFollowTheFilter checks that no bulk action includes an endpoint that the filter
// hides, whether the filter is set before or after the selection.
func TestBulkActionsFollowTheFilter(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	for _, name := range []string{"ledger", "payments"} {
		w.connect(name, w.cluster, "")
		w.must(w.sim.RejectConnection(w.endpointID(name), "no"))
	}
	b := open(t, w.page("#/endpoints?text=ledger"))
	b.click("Re-create…")
	b.verdict("Re-create ledger?")

	b.load(w.page(""))
	b.click("Select ledger")
	b.click("Select payments")
	b.verdict("2 endpoints selected")
	b.fill("#filter", "ledger")
	b.verdict("1 endpoint selected")
	b.sees("The filter hides 1 more endpoint, which will not be changed.")

	b.load(w.page("#/clean"))
	b.verdict("Delete 2 endpoints?")
	b.fill("#filter", "ledger")
	b.click("Delete ledger")
	b.settleUntil(w, heading+` === 'No endpoints match the filter'`)
	if diff := cmp.Diff([]string{"azure", "tidbcloud"}, w.deletions()); diff != "" || w.status("payments") != "ACTIVE" {
		t.Errorf("payments is %q; deletions (-want +got):\n%s", w.status("payments"), diff)
	}
	b.quiet()
}
