package fleet_test

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// The figures of a fleet, in virtual time.
func TestConnectAllFigures(t *testing.T) {
	testsize.SkipUnlessFull(t)
	t.Parallel()
	const endpoints, clusters = 1000, 50
	synctest.Test(t, func(t *testing.T) {
		var asked fixture.RequestCounter
		w := fixture.New(t, fixture.Options{Transport: asked.Transport})
		specs := w.SpecsOnClusters(t, clusters, endpoints)
		start := time.Now()
		n := 0
		for result := range w.Client.ConnectAll(t.Context(), specs, nil) {
			if result.Err != nil {
				t.Fatal(result.Err)
			}
			n++
		}
		took := time.Since(start)
		total, creates, refused := asked.Total.Load(), asked.Creations.Load(), asked.Throttled.Load()
		floor := endpoints/100*time.Minute + simulator.DefaultDurations().Acceptance
		t.Logf("%d endpoints on %d clusters in %v, %.2f x the floor of %v, with %d requests to TiDB Cloud, %d of them creations, %d refused", n, clusters, took, float64(took)/float64(floor), floor, total, creates, refused)
		slow, slowTotal := lookEvery(t, 5*time.Second, clusters, endpoints)
		t.Logf("with one GET every 5 s for each endpoint: %v, %.2f x the floor, %d requests", slow, float64(slow)/float64(floor), slowTotal)
		if took >= slow || total >= slowTotal {
			t.Errorf("no better than looking at each")
		}
		if n != endpoints || creates != endpoints {
			t.Errorf("%d results, %d creations, want %d", n, creates, endpoints)
		}
		if limit := int64(endpoints*5/4 + 100); total > limit {
			t.Errorf("%d requests, want at most %d", total, limit)
		}
		if took > floor*6/5 {
			t.Errorf("took %v, want at most 1.2 times %v", took, floor)
		}
	})
}

// lookEvery is the baseline for a fleet: clients under the same limit register all endpoints at
// once and read each of them at this interval until it is ACTIVE.
func lookEvery(t *testing.T, interval time.Duration, clusters, endpoints int) (took time.Duration, requests int64) {
	var asked fixture.RequestCounter
	w := fixture.New(t, fixture.Options{Transport: asked.Transport})
	specs := w.SpecsOnClusters(t, clusters, endpoints)
	groups := map[string]endpoint.ServiceSnapshot{}
	for _, spec := range specs[:clusters] {
		service, err := w.Client.Service(t.Context(), spec.NodeGroup, nil)
		if err != nil {
			t.Fatal(err)
		}
		groups[spec.NodeGroup.Cluster] = service.Snapshot()
	}
	start := time.Now()
	var done sync.WaitGroup
	for _, spec := range specs {
		done.Go(func() {
			service := groups[spec.NodeGroup.Cluster]
			target, err := privatelink.ParsePrivateLinkServiceID(service.ResourceID)
			if err != nil {
				t.Error(err)
				return
			}
			creation, err := w.Azure.BeginCreatePrivateEndpoint(t.Context(), spec.EndpointID, privatelink.PrivateEndpointParameters{
				Location: service.Region, SubnetID: spec.SubnetID, Service: target,
			}, nil)
			if err != nil {
				t.Error(err)
				return
			}
			azure, err := creation.PollUntilDone(t.Context(), nil)
			if err != nil {
				t.Error(err)
				return
			}
			connection, err := w.TiDB.CreatePrivateEndpointConnection(t.Context(), spec.NodeGroup.Cluster, service.NodeGroup.ID, tidbcloud.CreatePrivateEndpointConnectionParameters{
				EndpointID: spec.EndpointID.String(), PrivateIPAddress: azure.PrivateIPAddress,
			}, nil)
			for err == nil && connection.EndpointState != tidbcloud.EndpointStateActive {
				time.Sleep(interval)
				connection, err = w.TiDB.GetPrivateEndpointConnection(t.Context(), spec.NodeGroup.Cluster, service.NodeGroup.ID, connection.PrivateEndpointConnectionID, nil)
			}
			if err != nil {
				t.Error(err)
			}
		})
	}
	done.Wait()
	return time.Since(start), asked.Total.Load()
}
