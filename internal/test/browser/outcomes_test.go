package browser

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// panelLog is the endpoint's history or a request's changes, the first line first.
const panelLog = `[...document.querySelectorAll('.panel .log span')].map(e => e.innerText.trim()).join('\n')`

// wantText compares the value of an expression with a text.
func (b *tab) wantText(expression, want string) {
	b.Helper()
	var got string
	if b.eval(expression, &got); got != want {
		b.Errorf("the page shows\n%s\nwant\n%s", got, want)
	}
}

func TestTimelineShowsHowAnOperationEnded(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.agent = "curl/8.0"
	w.add(simulator.EndpointStateActive, "orders")
	w.add(simulator.EndpointStateDiscovered, "billing")
	w.command("FailNextOperation", "resourceId", w.endpointID("orders"))
	w.command("FailNextAcceptance", "clusterId", w.cluster.ClusterID)
	w.post("faults", `{"method":"PUT","later":true}`)
	w.deletes("orders")
	w.accept("billing", w.cluster, w.address("billing"))
	w.create("search", w.cluster.ServiceID)
	w.deletes("missing")
	b := open(t, w.page("#/timeline?text=curl+20")) // the requests, by their status
	const want = `%[1]s delete orders (fault: The next operation will fail): 202
%[1]s accept billing (fault: The next acceptance will fail): 200
%[1]s create search (fault: Fail the operation): 201
did not find missing in Azure: 204`
	b.wantSentences(fmt.Sprintf(want, "started to"))
	w.settle()
	b.sees("failed to accept it")
	b.wantSentences(fmt.Sprintf(want, "could not"))
	b.review("failed-operations")

	b.load(w.page("#/endpoints/orders"))
	b.until(panelLog + `.includes('failed')`)
	b.wantText(panelLog+`.split('\n', 2).join('\n')`, "Azure failed to delete it\ncurl could not delete it (fault: The next operation will fail)")
	b.quiet()
}

func TestTimelineShowsWhatAPauseHasFailed(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	validate := func(clusterID string) {
		w.post("requests", fmt.Sprintf(`{"method":"POST","path":"/v1beta1/clusters/%s/tidbNodeGroups/%s/privateEndpointConnections?validateOnly=true","body":{"endpointId":%q}}`,
			clusterID, w.cluster.NodeGroupID, w.endpointID("orders")))
	}
	validate("404")
	validate(w.cluster.ClusterID)
	w.send("POST", "/v1beta1/clusters/"+w.cluster.ClusterID+":pauseCluster", "{}")
	w.settle()
	validate(w.cluster.ClusterID)
	b := open(t, w.page("#/timeline"))
	b.wantSentences("paused cluster-1: 200\ncould not verify an endpoint (fault: The cluster is paused): 400")
	b.wantText(`[...document.querySelectorAll('.fx .cut')].map(e => e.innerText).join()`, "marked cluster-1 as paused")
	b.load(w.page("#/timeline?only=all&text=404"))
	b.wantSentences("could not verify an endpoint for cluster 404: 404")
	b.click("Faults")
	b.sees("Paused clusters: cluster-1")
	b.quiet()
}

func TestFaultsPanelCallsNoCloudHealthy(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	b := open(t, w.page("#/faults/now"))
	b.click("Take Azure down")
	b.click("Take TiDB Cloud down")
	b.sees("Also active")
	b.lacks("not affected")
	b.review("both-down")
	b.quiet()
}

func TestDelaysOutlastTheClientsTimeout(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	b := open(t, w.page("#/faults"))
	b.click("Delay by 90 seconds")
	b.choose(".panel select", "delay-reply")
	b.sees("The delay is 90 seconds.")
	b.click("Add fault")
	b.sees("Also active")
	for _, f := range w.sim.Faults() {
		if f.Delay != 90*time.Second {
			t.Errorf("%s has the delay %v, want 1m30s", f.ID, f.Delay)
		}
	}
	b.quiet()
}

func TestStopEndsADelayOnAPausedClock(t *testing.T) {
	t.Parallel()
	w := newWorld(t, &simulator.Options{Clock: simulator.Speed(60), Seed: 1})
	w.sim.Pause()
	b := open(t, w.page("#/faults/now"))
	b.click("Slow down Azure")
	b.verdict("Azure is slow")
	wait := w.readInBackground(t.Context(), "orders")
	b.sees("1 request is waiting for a delayed response.")
	b.sees("The clock is stopped, and so are countdowns and delays.")
	b.review("delayed")
	b.click("Stop fault")
	b.until(`!document.body.innerText.includes('waiting for a delayed')`)
	wait()
	b.quiet()
}

func TestCustomFaultWithAnInvalidPath(t *testing.T) {
	t.Parallel()
	b := open(t, newWorld(t, nil).page("#/faults/now"))
	b.fill(".panel [placeholder=any]", "["+strings.Repeat("x", 90))
	b.sees("Affects the next PUT request to [xxx")
	b.wantText(`[...document.querySelectorAll('.panel, .panel .do > span')].filter(e => e.scrollWidth > e.clientWidth).map(e => e.innerText).join()`, "")
	b.click("Add fault")
	b.sees("a character class or an escape is incomplete.")
	b.lacks(`"method"`)
	b.review("invalid-path")
}

func TestZoneGroupIsNotMistakenForItsEndpoint(t *testing.T) {
	t.Parallel()
	w := newWorld(t, nil)
	w.agent = "curl/8.0"
	w.create("orders", w.cluster.ServiceID)
	resourceGroup, _, _ := strings.Cut(w.subnet, "/providers/")
	zone := resourceGroup + "/providers/Microsoft.Network/privateDnsZones/db.example.com"
	zoneGroup := w.endpointID("orders") + "/privateDnsZoneGroups/default?api-version=2025-09-01"
	w.send("PUT", zone+"?api-version=2024-06-01", `{"location":"global"}`)
	w.settle()
	w.send("PUT", zoneGroup, fmt.Sprintf(`{"properties":{"privateDnsZoneConfigs":[{"name":"c","properties":{"privateDnsZoneId":%q}}]}}`, zone))
	w.settle()
	w.send("DELETE", zoneGroup, "null")
	w.settle()
	w.send("DELETE", zoneGroup, "null")
	b := open(t, w.page("#/timeline?text=orders"))
	b.wantSentences(`created orders in vnet/default: 201
created default (DNS zone group of orders): 201
deleted default (DNS zone group of orders): 202
did not find default (DNS zone group of orders): 204`)
	b.sees("marked DNS zone group default as deleted")

	b.load(w.page("#/endpoints/orders"))
	b.until(panelLog)
	b.wantText(panelLog, "TiDB Cloud discovered it\nAzure provisioned it at 10.0.0.4\ncurl created it in vnet/default")
	b.quiet()
}
