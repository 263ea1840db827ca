package sqlbackend_test

import (
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// The database keeps the TLS configuration of its first connection.
func TestVerifiedConnectionToALaterNodeGroup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, simulator.Options{Backend: newServer(t, nil).Dial})
		if err := w.connect(t, nil).PingContext(t.Context()); err != nil {
			t.Fatal(err)
		}
		if _, err := w.sim.Apply("AddNodeGroup", []byte(`{"clusterId":"`+w.sim.Snapshot().Clusters[0].ID+`","name":"reports"}`)); err != nil {
			t.Fatal(err)
		}
		state := w.sim.Snapshot()
		if _, err := w.sim.AddEndpoint(simulator.Endpoint{Name: "reports", SubnetID: state.SubnetIDs[0], NodeGroupID: state.Clusters[0].NodeGroups[1].ID}); err != nil {
			t.Fatal(err)
		}
		for _, registration := range w.sim.Snapshot().Connections {
			w.host = registration.Host
			if err := w.connect(t, nil).PingContext(t.Context()); err != nil {
				t.Errorf("%s: %v", w.host, err)
			}
		}
	})
}
