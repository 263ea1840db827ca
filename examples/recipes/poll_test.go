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
	for ctx.Err() == nil {
		round, cancel := context.WithTimeout(ctx, 15*time.Minute)
		publish(client.List(round, nil))
		cancel()
		select {
		case <-ctx.Done():
		case <-time.After(2 * time.Minute):
		}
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

func TestPollManyProjects(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const projects = 120
		clouds := endpointtest.ForTest(t, &endpointtest.Options{EndpointState: simulator.EndpointStateActive})
		for i := range projects - 1 {
			name := fmt.Sprint("app-", i)
			clouds.Spec.NodeGroup.Cluster = clouds.Simulator.AddCluster(simulator.Cluster{ProjectID: clouds.Simulator.AddProject(name)}).ClusterID
			if _, err := clouds.AddEndpoint(name, simulator.EndpointStateActive); err != nil {
				t.Fatal(err)
			}
		}
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		rounds := 0
		pollEndpoints(ctx, clouds.Client, func(all []endpoint.Listed, err error) {
			active := slices.DeleteFunc(all, func(e endpoint.Listed) bool { return e.State != endpoint.StateActive })
			if err != nil || len(active) != projects {
				t.Errorf("got %d Active endpoints and %v, want %d", len(active), err, projects)
			}
			if rounds++; rounds == 2 {
				cancel()
			}
		})
	})
}
