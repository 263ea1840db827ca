package endpointtest_test

import (
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/alloctest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestAddEndpointIsLinear(t *testing.T) {
	for name, groupOf := range map[string]func(first endpoint.NodeGroupID, second simulator.ClusterIDs) string{
		"second cluster":           func(_ endpoint.NodeGroupID, second simulator.ClusterIDs) string { return second.NodeGroupID },
		"only the cluster changed": func(first endpoint.NodeGroupID, _ simulator.ClusterIDs) string { return first.ID },
	} {
		t.Run(name, func(t *testing.T) {
			alloctest.Linear(t, 24, func(n int) uint64 {
				clouds := endpointtest.ForTest(t, nil)
				second := clouds.Simulator.AddCluster(simulator.Cluster{})
				clouds.Spec.NodeGroup = endpoint.NodeGroupID{Cluster: second.ClusterID, ID: groupOf(clouds.Spec.NodeGroup, second)}
				return alloctest.Bytes(func() {
					for i := range n {
						if _, err := clouds.AddEndpoint("pe-"+strconv.Itoa(i), simulator.EndpointStateActive); err != nil {
							t.Fatal(err)
						}
					}
				})
			})
		})
	}
}

// Each test of a suite connects an endpoint while reads lag, and then changes the lag and deletes the endpoint.
func TestChangingTheReadLagIsLinear(t *testing.T) {
	for name, second := range map[string]simulator.ReadLag{"on and off": {}, "two values": {Azure: 5 * time.Second}} {
		t.Run(name, func(t *testing.T) {
			alloctest.Linear(t, 6, func(n int) (bytes uint64) {
				synctest.Test(t, func(t *testing.T) {
					clouds := endpointtest.ForTest(t, &endpointtest.Options{Simulator: simulator.Options{Record: true}})
					must := func(err error) {
						if err != nil {
							t.Fatal(err)
						}
					}
					bytes = alloctest.Bytes(func() {
						for i := range n {
							spec := clouds.Spec
							spec.EndpointID.Name = "pe-" + strconv.Itoa(i)
							must(clouds.Simulator.SetReadLag(simulator.ReadLag{Azure: 20 * time.Second}))
							_, err := clouds.Client.Connect(t.Context(), spec, nil)
							must(err)
							must(clouds.Simulator.SetReadLag(second))
							must(clouds.Client.Disconnect(t.Context(), spec, nil))
						}
					})
				})
				return bytes
			})
		})
	}
}
