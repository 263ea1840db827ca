package browser

import (
	"fmt"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testport"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// TestUnfinishedRecreationBesideANamesake restarts the server with another seed, which changes every ID.
func TestUnfinishedRecreationBesideANamesake(t *testing.T) {
	t.Parallel()
	w, restarted := newWorld(t, nil), newWorld(t, &simulator.Options{Clock: simulator.Manual(), Seed: 2})
	w.add(simulator.EndpointStateRejected, "pe")
	restarted.add(simulator.EndpointStateActive, "pe")
	address := testport.Reserve(t)
	server := serveAt(t, address, w.sim)
	t.Cleanup(func() { stop(server) })
	b := open(t, server.URL+"/_sim/#/endpoints/pe")
	b.click("Delete and re-create")
	b.until(isDeleting)
	stop(server)
	b.sees("Connection lost")
	server = serveAt(t, address, restarted.sim)
	b.until(names + `.sort().join() === 'pe (cluster-1),pe (no cluster)'`)
	b.until(isUnfinished)
	b.review("namesake-after-restart")
	b.click("pe (cluster-1)")
	b.until(isReady)
}

func TestEveryNamesakeHasItsOwnLabel(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.connect("db", w.cluster, "")
	b := open(t, w.page("#/endpoints/db"))
	b.verdict("db is ready for connections")
	w.post("commands/AddResourceGroup", `{"name":"apps","location":"eastus2"}`)
	w.post("commands/AddEndpoint", fmt.Sprintf(`{"name":"db","subnetId":%q,"resourceGroup":"apps","state":"Rejected"}`, w.subnet))
	b.until(names + `.sort().join() === 'db (apps),db (network)'`)
	b.until(`document.querySelector('.panel header b').innerText === 'db (network)'`)

	w.deletes("db")
	w.settle()
	w.connect("db", w.sim.AddCluster(simulator.Cluster{DisplayName: "billing"}), "")
	b.until(names + `.sort().join(';') === 'db (apps);db (network, billing);db (network, cluster-1)'`)
	b.quiet()
}

func TestPanelShowsARejectionsReasonAndAPause(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.add(simulator.EndpointStateActive, "rejected")
	w.add(simulator.EndpointStateDiscovered, "waiting")
	w.must(w.sim.RejectConnection(w.endpointID("rejected"), "Ticket <b>42</b> is missing"))
	b := open(t, w.page("#/endpoints/rejected"))
	b.sees("Reason: Ticket <b>42</b> is missing")
	b.review("rejection-reason")
	w.command("PauseCluster", "clusterId", w.cluster.ClusterID)
	b.click("waiting")
	b.verdict("waiting is waiting for its cluster")
	b.review("discovered-paused")
	b.click("Resume the cluster")
	b.click("Skip the wait")
	b.sees("Verify and accept")
	b.quiet()
}

func TestUnknownClusterIsShownByItsID(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	if got := w.post("requests", `{"method":"POST","path":"/v1beta1/clusters/404:pauseCluster","body":{}}`); !strings.Contains(got, `"status":404`) {
		t.Fatalf("the response is %s, want status 404", got)
	}
	b := open(t, w.page("#/timeline?only=all"))
	b.sees("pause cluster 404")
	b.quiet()
}
