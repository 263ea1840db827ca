package fleetrun

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/clouds/inventory"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/bulk"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// registrationsLimit lets a long list wait for TiDB Cloud's rate limit once. It gives a single request about 5 seconds
// to respond; see [pipeline.FirstTry].
const registrationsLimit = 100 * time.Second

// impatient returns a context for reads that the other entries wait for.
func impatient(ctx context.Context) context.Context {
	return pipeline.RetryOnce(pipeline.FirstTry(ctx))
}

// projectRegistrations lists the projects of the clusters. It also returns why a cluster's registrations may be missing,
// by cluster ID. A cluster that does not exist has none.
func (r *Run) projectRegistrations(ctx context.Context, clusters []string) (_ []tidbcloud.PrivateEndpointConnection, unread map[string]error) {
	ctx, release := pipeline.Optional(ctx) // a short deadline belongs to the entries
	defer release()
	ctx, cancel := context.WithTimeout(impatient(ctx), registrationsLimit)
	defer cancel()

	byProject, unread := r.clustersByProject(ctx, clusters)
	projects := slices.Sorted(maps.Keys(byProject))
	lists, errs := make([][]tidbcloud.PrivateEndpointConnection, len(projects)), make([]error, len(projects))
	bulk.Each(len(projects), r.options.Concurrency, func(i int) {
		lists[i], errs[i] = inventory.ProjectConnections(ctx, r.client.TiDB(), projects[i])
		if errors.Is(errs[i], context.DeadlineExceeded) { // one slow response must not leave a whole project unchecked
			lists[i], errs[i] = inventory.ProjectConnections(ctx, r.client.TiDB(), projects[i])
		}
	})
	for i, project := range projects {
		for _, cluster := range byProject[project] {
			unread[cluster] = errs[i]
		}
	}
	return slices.Concat(lists...), unread
}

// clustersByProject groups cluster IDs by project. It reads a cluster by ID only if the default project lacks it,
// because the list costs one request for all clusters, and does not wait for a cluster that is silent.
func (r *Run) clustersByProject(ctx context.Context, ids []string) (byProject map[string][]string, unread map[string]error) {
	listed, _ := inventory.Clusters(ctx, r.client.TiDB(), "") // the reads by ID show whom a failure affects
	inDefault := map[string]tidbcloud.Cluster{}
	for _, cluster := range listed {
		inDefault[cluster.ClusterID] = cluster
	}
	clusters, errs := make([]tidbcloud.Cluster, len(ids)), make([]error, len(ids))
	bulk.Each(len(ids), r.options.Concurrency, func(i int) {
		var found bool
		if clusters[i], found = inDefault[ids[i]]; !found {
			clusters[i], errs[i] = r.client.TiDB().GetCluster(ctx, ids[i], nil)
		}
	})
	byProject, unread = map[string][]string{}, map[string]error{}
	for i, id := range ids {
		if project := clusters[i].Labels["tidb.cloud/project"]; errs[i] == nil {
			byProject[project] = append(byProject[project], id)
		} else if !errors.Is(errs[i], endpoint.ErrNotFound) {
			unread[id] = errs[i]
		}
	}
	return byProject, unread
}
