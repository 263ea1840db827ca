package browser

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestDeletionBehindAPausedClusterIsALoss(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.add(simulator.EndpointStateActive, "pe")
	w.command("PauseCluster", "clusterId", w.cluster.ClusterID)
	b := open(t, w.page("#/faults/now"))
	b.verdict("1 cluster is unavailable")
	b.review("claims-paused-faults")
	b.load(w.page("#/endpoints/pe"))
	b.click("Delete…")
	b.sees("Clients will lose access to cluster-1 (from vnet) through pe. TiDB Cloud still lists pe as Active, " +
		"although clients cannot connect now. A deleted endpoint loses its host name.")
	b.review("claims-paused-deletion")
	b.quiet()
}

func TestRecreationNamesWhatChangesAndWhatItLeavesOut(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.add(simulator.EndpointStateActive, "pe", "gone")
	w.deletes("gone")
	w.settle()
	b := open(t, w.page(""))
	b.click("Select pe")
	b.click("Select gone")
	b.verdict("2 endpoints selected")
	b.click("Re-create…")
	b.verdict("Re-create pe?")
	b.sees("Its host name changes. A dynamic IP address can change.")
	b.sees("This action is not possible for gone, which will not be changed.")
	b.review("claims-mixed-recreation")
	b.quiet()
}

func TestEndpointsKeepWorkingUntilACloudDeletesThem(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.add(simulator.EndpointStateActive, "pe", "rejected", "neighbor")
	w.command("RejectConnection", "endpointId", w.endpointID("rejected"))
	w.post("faults", `{"status":503,"times":-1}`)
	b := open(t, w.page(""))
	b.click("Select pe")
	b.click("Select rejected")
	b.click("Delete 2 endpoints")
	b.sees("yet, and will try again.")
	b.verdict("2 of 3 endpoints work")
	b.sees("this tab is trying to delete it")
	b.sees("To be deleted")
	b.review("claims-deletion-in-outage")
	w.post("commands/ClearFaults", `{}`)
	b.wantRemaining(w, "neighbor")
	b.quiet()
}

func TestOnlyAnAzureClusterCanFailAnAcceptance(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	aws := w.sim.AddCluster(simulator.Cluster{DisplayName: "on-aws", RegionID: "aws-us-west-2"})
	b := open(t, w.page("#/faults"))
	b.sees("Fail the next acceptance")
	b.choose(`section[aria-label=Cluster] select`, aws.ClusterID)
	b.until(`[...document.querySelectorAll('section[aria-label=Cluster] .cards b')].map(e => e.textContent).join() === 'Pause the cluster'`)
	b.review("claims-aws-faults")
	b.quiet()
}
