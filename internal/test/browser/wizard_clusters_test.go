package browser

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestWizardOffersOnlyClustersThatCanWork(t *testing.T) {
	t.Parallel()
	const offered = `[...document.querySelectorAll('.panel option')].map(e => e.text).join()`
	w := newWorld(t, nil)
	aws := w.sim.AddCluster(simulator.Cluster{DisplayName: "on-aws", RegionID: "aws-us-west-2"})
	w.sim.AddCluster(simulator.Cluster{DisplayName: "on-gcp", RegionID: "gcp-us-west1"})
	w.sim.AddCluster(simulator.Cluster{DisplayName: "new", JustCreated: true})
	failed := w.sim.AddCluster(simulator.Cluster{DisplayName: "failed", JustCreated: true})
	w.command("FailService", "clusterId", failed.ClusterID)
	b := open(t, w.page("#/new"))
	b.until(offered + ` === 'cluster-1,new'`)

	b.load(w.page("#/new/" + failed.NodeGroupID))
	b.sees("Step 1 of 4. failed cannot accept Azure endpoints now.")
	b.load(w.page("#/new/" + aws.NodeGroupID))
	b.sees("Step 1 of 4. on-aws cannot accept Azure endpoints, because it is in aws-us-west-2.")
	b.review("wizard-unusable-cluster")
	b.click("Continue")
	b.verdict("Which subnet does your application use?")
	b.quiet()
}

func TestWizardExplainsThatItsClusterWasDeleted(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.sim.AddCluster(simulator.Cluster{DisplayName: "on-aws", RegionID: "aws-us-west-2"})
	w.create("pe", w.cluster.ServiceID)
	w.settle()
	b := open(t, w.page("#/new/"+w.cluster.NodeGroupID+"/pe"))
	b.verdict("pe is ready to be accepted")
	w.send("DELETE", "/v1beta1/clusters/"+w.cluster.ClusterID, "null")
	w.settle()
	b.sees("Step 1 of 4. The cluster that you selected no longer exists.")
	b.sees("Only Azure clusters with a working endpoint service can be selected.")
	b.review("wizard-deleted-cluster")
	b.click("Add a cluster")
	b.click("Continue")
	b.verdict("Which subnet does your application use?")
	b.quiet()
}
