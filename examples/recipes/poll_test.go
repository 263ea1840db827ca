package recipes

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func pollEndpoints(ctx context.Context, client *endpoint.Client, publish func([]endpoint.Listed, error)) {
	const interval = 2 * time.Minute
	for ctx.Err() == nil {
		round, cancel := context.WithTimeout(ctx, interval)
		publish(client.List(round, nil))
		<-round.Done()
		cancel()
	}
}

func TestPollFiftyClusters(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, &endpointtest.Options{EndpointState: simulator.EndpointStateActive})
		for i := range 49 {
			clouds.Spec.NodeGroup.Cluster = clouds.Simulator.AddCluster(simulator.Cluster{}).ClusterID
			if _, err := clouds.AddEndpoint(fmt.Sprint("app-", i), simulator.EndpointStateActive); err != nil {
				t.Fatal(err)
			}
		}
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
		defer cancel()
		var requests []int
		pollEndpoints(ctx, clouds.Client, func(all []endpoint.Listed, err error) {
			if err != nil || len(all) != 50 {
				t.Errorf("got %d endpoints and %v, want 50", len(all), err)
			}
			total := 0
			for _, r := range clouds.Simulator.Journal().Requests() {
				if r.Cloud == "tidbcloud" && r.Status != http.StatusUnauthorized { // 401 is a digest challenge
					total++
				}
			}
			requests = append(requests, total)
		})
		if want := []int{53, 106, 159}; !slices.Equal(requests, want) {
			t.Errorf("got %v requests to TiDB Cloud after each round, want %v", requests, want)
		}
	})
}
