package browser

import (
	"fmt"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

const nameField = `document.querySelector('#name').value`

func TestWizardRemovesALeftoverRegistrationFirst(t *testing.T) {
	t.Parallel()
	requireChromium(t)
	for _, cluster := range []string{"same", "other"} {
		t.Run(cluster, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, nil)
			w.add(simulator.EndpointStateGone, "to-cluster-1")
			chosen := w.cluster
			if cluster == "other" {
				chosen = w.sim.AddCluster(simulator.Cluster{DisplayName: "billing"})
			}
			b := open(t, w.page("#/new/"+chosen.NodeGroupID))
			b.until(nameField)
			var name string
			if b.eval(nameField, &name); name == "to-cluster-1" {
				t.Fatal("the default name is that of the leftover registration")
			}
			b.fill("#name", "to-cluster-1")
			b.sees("A deleted endpoint with this name is still registered at cluster-1.")
			b.review("leftover")
			b.click("Remove from TiDB Cloud")
			b.settleUntil(w, `document.querySelector('.now .main')?.innerText === 'Create endpoint'`)
			b.click("Create endpoint")
			b.click("Skip the wait")
			b.click("Accept endpoint")
			b.settleUntil(w, heading+` === 'to-cluster-1 is ready for connections'`)
			if got := w.snapshot().Connections; len(got) != 1 || got[0].ClusterID != chosen.ClusterID {
				t.Errorf("the registrations are %+v, want one at the chosen cluster", got)
			}
			b.quiet()
		})
	}
}

func TestRegistrationAtAFormerClusterCanBeCleanedUp(t *testing.T) {
	t.Parallel()
	onBothServers(t, func(t *testing.T, w *world) {
		var billing simulator.ClusterIDs
		w.decode(w.post("commands/AddCluster", `{"displayName":"billing"}`), &billing)
		w.connect("pe", w.cluster, "")
		w.deletes("pe")
		w.settle()
		w.connect("pe", billing, "")
		b := open(t, w.page(""))
		b.click("pe (cluster-1)")
		b.verdict("An earlier pe is still registered")
		b.review("stray")
		b.press("Escape")
		b.click("Clean up")
		b.click("Delete pe")
		b.settleUntil(w, names+`.join() === 'pe'`)
		b.verdict("All endpoints are working")
		if got := w.snapshot().Connections; len(got) != 1 || got[0].ClusterID != billing.ClusterID {
			t.Errorf("the registrations are %+v, want only that at billing", got)
		}
		b.quiet()
	})
}

func TestWizardAcceptsUnderStaleReads(t *testing.T) {
	t.Parallel()
	w := newServedWorld(t)
	w.post("commands/SetReadLag", `{"azure":"20m","operations":"20m","tidbCloud":"20m"}`)
	b := open(t, w.page("#/new/"+w.cluster.NodeGroupID))
	b.click("Create endpoint")
	b.click("Skip the wait")
	b.until(`document.querySelectorAll('.checks .good').length === 4`)
	b.click("Accept endpoint")
	b.verdict("to-cluster-1 is being activated")
	b.quiet()
}

func TestWizardExplainsWhatStopsIt(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.post("faults", `{"method":"PUT","path":"privateEndpoints/*","later":true,"code":"NoCapacity","body":"The region is full."}`)
	b := open(t, w.page("#/new/"+w.cluster.NodeGroupID))
	b.fill("#name", "failing")
	b.click("Create endpoint")
	b.click("Skip the wait")
	b.sees("Reason: The region is full.")
	b.review("failed-operation")
	b.click("View the request")
	b.sees("the fault “Fail the operation (NoCapacity)”")

	w.create("pe", w.cluster.ServiceID)
	w.settle()
	b.load(w.page("#/new/" + w.cluster.NodeGroupID + "/pe"))
	b.verdict("pe is ready to be accepted")
	b.until(`!document.querySelector('.steps .done a')`) // going back would create a second endpoint
	b.sees("delete pe and start again")
	b.review("step-3")
	b.fill("#address", "10.0.0.99")
	b.verdict("pe cannot be accepted yet")
	release := b.hold(stateReads) // the wizard never shows that pe is missing
	w.post("clock/advance", `{"duration":"1ms"}`)
	b.until(`window.held.length`)
	w.deletes("pe")
	w.settle()
	w.post("commands/AddEndpoint", fmt.Sprintf(`{"name":"pe","subnetId":%q,"state":"Discovered","privateIpAddress":"10.0.0.77"}`, w.subnet))
	release()
	b.sees("pe at 10.0.0.77")
	b.wantText(`document.querySelector('#address').value`, "10.0.0.77")
	w.deletes("pe")
	w.settle()
	b.sees("Step 2 of 4. pe was deleted.")

	w.create("pe", w.cluster.ServiceID)
	w.settle()
	w.accept("pe", w.cluster, w.address("pe"))
	b.sees("can connect in")
	w.command("PauseCluster", "clusterId", w.cluster.ClusterID)
	b.verdict("pe is waiting for its cluster")
	b.lacks("can connect in")
	b.lacks("ready in")
	b.review("paused")
	b.quiet()
}

func TestNodeGroupsAndNamesakesAreToldApart(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.post("commands/AddResourceGroup", `{"name":"shop","location":"eastus2"}`)
	w.add(simulator.EndpointStateActive, "db")
	w.post("commands/AddEndpoint", fmt.Sprintf(`{"name":"db","subnetId":%q,"resourceGroup":"shop"}`, w.subnet))
	w.post("commands/AddNodeGroup", fmt.Sprintf(`{"clusterId":%q,"name":"analytics"}`, w.cluster.ClusterID))
	b := open(t, w.page("#/new"))
	b.until(`document.querySelector('.panel select').textContent.includes('cluster-1, node group analytics')`)
	b.until(names + `.sort().join() === 'db (network),db (shop)'`)
	b.quiet()
}

// subnetOptions lists the subnets that the wizard offers.
const subnetOptions = `[...document.querySelectorAll('.steps option')].map(e => e.text).join()`

func TestWizardOffersTheNetworksOfEveryPage(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	for i := range 1000 { // these fill the first page
		w.sim.AddVirtualNetwork(simulator.VirtualNetwork{Name: fmt.Sprint("far-", i), Location: []string{"westus2", "westeurope"}[i%2]})
	}
	b := open(t, w.page("#/new/"+w.cluster.NodeGroupID))
	b.until(`document.querySelector('.steps option')`)
	b.wantText(subnetOptions, "vnet/default,New virtual network…")
	b.quiet()
}

func TestWizardIgnoresALateListOfNetworks(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	b := open(t, w.page(""))
	b.verdict("Which cluster")
	b.eval(`window.real = fetch, void (window.fetch = async (url, init) => {
		if (!url.includes('virtualNetworks')) return real(url, init);
		window.fetch = real;
		const text = await (await real(url, init)).text();
		return {ok: true, text: () => new Promise(done => { window.release = () => done(text); })};
	})`, nil)
	b.click("Continue")
	b.until(`window.release`)
	later := w.sim.AddVirtualNetwork(simulator.VirtualNetwork{Name: "later"})
	b.until(subnetOptions + `.includes('later/default')`)
	b.eval(`release(), new Promise(requestAnimationFrame)`, nil)
	b.wantText(`String(`+subnetOptions+`.includes('later/default'))`, "true")

	b.choose(".steps select", later) // the choice ends with its subnet
	w.send("DELETE", later+"?api-version=2025-09-01", "null")
	b.settleUntil(w, `!`+subnetOptions+`.includes('later/default')`)
	b.click("Create endpoint")
	b.sees("in vnet/default")
	b.quiet()
}

func TestWizardFitsALongNameAndReportsItsDeletion(t *testing.T) {
	t.Parallel()
	w := newServedWorld(t)
	name := strings.Repeat("long-", 12) + "name"
	w.post("commands/AddEndpoint", fmt.Sprintf(`{"name":%q,"subnetId":%q}`, name, w.subnet))
	w.deletes(name)
	b := open(t, w.page("#/new//"+name))
	b.looks(1100, 800, "light")
	b.sees(name + " is deleted in")
	b.wantText(`String(document.querySelector('.world').getBoundingClientRect().right <= innerWidth)`, "true")
	b.review("long-name-footer")
	w.settle()
	b.until(`document.querySelector('.steps > :nth-child(2) .soft').innerText === ` + quoted(name+" was deleted in Azure"))
	b.review("wizard-deleted")
	b.quiet()
}

func TestWizardNoteIsNotSqueezed(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.create("pe", w.cluster.ServiceID)
	w.settle()
	w.command("RejectConnection", "endpointId", w.endpointID("pe"))
	b := open(t, w.page("#/new/"+w.cluster.NodeGroupID+"/pe"))
	b.sees("Delete and re-create")
	for _, width := range []int64{400, 1100, 1280} {
		b.looks(width, 800, "light")
		b.until(fmt.Sprint(`innerWidth === `, width))
		b.shoot(fmt.Sprint("wizard-note-", width))
		var got int
		if b.eval(`document.querySelector('.steps .do > span').offsetWidth`, &got); got < 200 {
			t.Errorf("at %d pixels, the note is %d pixels wide, want at least 200", width, got)
		}
	}
}
