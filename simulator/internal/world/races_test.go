package world_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/icholy/digest"

	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/simtest"
)

// An endpoint that TiDB Cloud was about to discover is deleted and created again for
// another service. The first one is not discovered any more.
func TestRecreatedEndpointIsNotDiscoveredEarly(t *testing.T) {
	t.Parallel()
	w := simtest.New(t, simulator.Durations{Discovery: time.Hour})
	own := w.OwnService()
	w.PutEndpoint("pe", w.Cluster.ServiceID)
	w.Sim.Advance(time.Minute)
	w.Must("DELETE", w.Net+"/privateEndpoints/pe", "")
	w.Sim.Advance(time.Minute)
	w.PutEndpoint("pe", own)
	w.Sim.Advance(time.Minute)
	w.Sim.Advance(2 * time.Hour)
	if got := w.Sim.Snapshot().Connections; len(got) != 0 {
		t.Errorf("TiDB Cloud discovered %+v, which is not an endpoint of its services", got)
	}
}

// An endpoint is created again while TiDB Cloud still deletes its record of the first.
// The new one keeps its connection and is discovered afterwards.
func TestDeletionSparesRecreatedEndpoint(t *testing.T) {
	t.Parallel()
	w := simtest.New(t, simulator.Durations{ConnectionDeletion: 10 * time.Minute})
	w.PutEndpoint("pe", w.Cluster.ServiceID)
	w.Sim.Advance(time.Minute)
	old := w.Sim.Snapshot().Connections[0].ID
	if status, body := w.TiDB("DELETE", "privateEndpointConnections/"+old, ""); status != 200 {
		t.Fatal(status, body)
	}
	w.Must("DELETE", w.Net+"/privateEndpoints/pe", "")
	w.Sim.Advance(time.Minute)
	w.PutEndpoint("pe", w.Cluster.ServiceID)
	w.Sim.Advance(10 * time.Minute)
	if got := w.EndpointStatus("pe"); got != "Pending" {
		t.Errorf("the new endpoint is %s, want Pending", got)
	}
	w.Sim.Advance(time.Minute)
	found := w.Sim.Snapshot().Connections
	if len(found) != 1 || found[0].State != "DISCOVERED" || found[0].ID == old {
		t.Errorf("TiDB Cloud shows %+v, want the new endpoint as DISCOVERED", found)
	}
}

// A service is deleted while an endpoint to it is still being provisioned.
func TestEndpointToServiceThatIsGone(t *testing.T) {
	t.Parallel()
	w := simtest.New(t, simulator.Durations{PrivateEndpoint: time.Hour})
	own := w.OwnService()
	w.PutEndpoint("to-own", own)
	w.Must("DELETE", own, "")
	w.PutEndpoint("to-tidb", w.Cluster.ServiceID)
	key := w.Sim.Account().APIKey
	r, err := http.NewRequest("DELETE", "https://dedicated.tidbapi.com/v1beta1/clusters/"+w.Cluster.ClusterID, nil)
	if err != nil {
		t.Fatal(err)
	}
	if status, body, _ := w.Send(&digest.Transport{Username: key.Public, Password: string(key.Private), Transport: w.Sim}, r); status != 200 {
		t.Fatal(status, body)
	}
	w.Sim.Advance(3 * time.Hour)
	for _, name := range []string{"to-own", "to-tidb"} {
		if got := w.EndpointStatus(name); got != "Disconnected" {
			t.Errorf("endpoint %s is %s, want Disconnected", name, got)
		}
	}
	if got := w.Sim.Snapshot(); len(got.Clusters)+len(got.Connections)+len(got.PrivateLinkServices) != 0 {
		t.Errorf("left behind: %+v", got)
	}
}

// A client polls the owner's first decision while the second is in progress, on a
// connection that has been removed in between.
func TestResultOfEarlierDecision(t *testing.T) {
	t.Parallel()
	w := simtest.New(t, simulator.Durations{})
	own := w.OwnService()
	w.PutEndpoint("pe", own)
	w.Sim.Advance(time.Minute)
	list := w.Must("GET", own+"/privateEndpointConnections", "")["value"].([]any)
	connection := list[0].(map[string]any)["id"].(string)
	const approve = `{"properties":{"privateLinkServiceConnectionState":{"status":"Approved","description":"d"}}}`
	_, _, first := w.ARM("PUT", connection, approve)
	w.Sim.Advance(time.Minute)
	w.Must("PUT", connection, approve)
	if err := w.Sim.DisconnectConnection(w.Net + "/privateEndpoints/pe"); err != nil {
		t.Fatal(err)
	}
	_, url, _ := strings.Cut(first.Header.Get("Azure-Asyncoperation"), "management.azure.com")
	w.Must("GET", strings.Replace(url, "/operations/", "/operationResults/", 1), "")
}

// A second DELETE joins the first one and does not delay its end.
func TestDeleteTwice(t *testing.T) {
	t.Parallel()
	w := simtest.New(t, simulator.Durations{Delete: time.Minute})
	w.PutEndpoint("pe", w.Cluster.ServiceID)
	w.Sim.Advance(time.Hour)
	for range 3 {
		w.Must("DELETE", w.Net+"/privateEndpoints/pe", "")
		w.Sim.Advance(20 * time.Second)
	}
	if status, _, _ := w.ARM("GET", w.Net+"/privateEndpoints/pe", ""); status != 404 {
		t.Errorf("a minute after the first DELETE: %d, want 404", status)
	}
}
