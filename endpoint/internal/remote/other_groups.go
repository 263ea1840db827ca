package remote

import (
	"context"
	"slices"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// FindInOtherGroups returns the registration that the caller may have meant, or the zero value. It searches the
// cluster's other node groups, but only if the caller has specified none and this one has never listed the endpoint.
// The search is optional, so a node group that cannot be read is skipped.
func (e *Endpoint) FindInOtherGroups(ctx context.Context) model.Connection {
	e.mu.Lock()
	everListed := e.everListed
	e.mu.Unlock()
	if everListed || !e.Service.byCluster {
		return model.Connection{}
	}
	ctx, cancel := pipeline.Optional(ctx)
	defer cancel()
	var found []model.Connection
	for _, group := range e.Service.otherGroups() {
		listed, _ := e.Service.Client.Find(pipeline.RetryOnce(ctx), group, e.ID)
		for _, c := range listed {
			c.NodeGroup = group // a response may omit the IDs that are in its path
			found = append(found, c)
		}
	}
	return model.CurrentConnection(slices.DeleteFunc(found, func(c model.Connection) bool { return c.Status == model.StatusDeleting }))
}

// otherGroups returns the cluster's other node groups, without a request.
func (s *Service) otherGroups() (others []model.NodeGroupID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, id := range s.groupIDs {
		if id != s.Group.ID {
			others = append(others, model.NodeGroupID{Cluster: s.Group.Cluster, ID: id})
		}
	}
	return others
}

// nodeGroupIDs returns what a service keeps of a cluster's node groups. A whole group lists all of its endpoints.
func nodeGroupIDs(cluster tidbcloud.Cluster) (ids []string) {
	for _, group := range cluster.TidbNodeSetting.TidbNodeGroups {
		ids = append(ids, group.TidbNodeGroupID)
	}
	return ids
}
