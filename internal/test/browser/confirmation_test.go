package browser

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestRecreatingASelectionNeedsAConfirmation(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.add(simulator.EndpointStateActive, "pe", "neighbor")
	b := open(t, w.page(""))
	b.click("Select pe")
	b.verdict("1 endpoint selected")
	b.review("selection-of-one")
	b.click("Re-create")
	b.verdict("Re-create pe?")
	b.sees("The endpoint will be deleted from both clouds")
	b.sees("Clients will lose access to cluster-1 (from vnet) through pe.")
	b.review("confirm-recreation")
	w.wantDeleted()
	b.click("Re-create pe")
	b.wantRemaining(w, "neighbor,pe")
	w.wantDeleted("pe")
	b.quiet()
}

// stoppedRecreation opens the panel of pe, whose settings only the tab has.
func stoppedRecreation(t *testing.T) (w *world, b *tab, wantSettings func()) {
	w = newWorld(t, nil)
	wantSettings = w.addRejectedWithSettings()
	w.post("faults", `{"method":"PUT","status":409}`)
	b = open(t, w.page("#/endpoints/pe"))
	b.click("Delete and re-create")
	b.settleUntil(w, isUnfinished)
	return w, b, wantSettings
}

func TestDiscardingSettingsNeedsAConfirmation(t *testing.T) {
	t.Parallel()
	_, b, _ := stoppedRecreation(t)
	ask := func() {
		b.click("Discard settings")
		b.verdict("Discard the settings of pe?")
		b.sees(`"privateIPAddress": "10.0.0.50"`)
	}
	ask()
	b.review("confirm-discard")
	b.click("Cancel")
	b.sees("This tab keeps the settings of pe.")
	ask()
	b.until(warnsBeforeClosing)
	b.click("Discard settings")
	b.sees("No endpoints yet")
	b.until(`!` + warnsBeforeClosing)
	b.quiet()
}

func TestUnfinishedRecreationOffersToResumeItsCluster(t *testing.T) {
	t.Parallel()
	w, b, wantSettings := stoppedRecreation(t)
	w.command("PauseCluster", "clusterId", w.cluster.ClusterID)
	b.sees("You can retry when the cluster has resumed.")
	b.review("unfinished-paused")
	b.click("Resume the cluster")
	b.click("Skip the wait")
	b.click("Retry")
	b.settleUntil(w, isReady)
	wantSettings()
	b.quiet()
}
