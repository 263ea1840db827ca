package selection

import (
	"context"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/session"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/locate"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// FindUnregistration resolves the argument of disconnect --no-azure, like [FindRejection]. That command drops
// connections, so a name that needs a search, or about which the defaults disagree, must be unique.
func FindUnregistration(ctx context.Context, s *session.Session, n locate.Names, text string) (endpoint.Listed, error) {
	a, err := newAddress(s.Defaults, n, locate.Properties{}, text)
	if err != nil {
		return endpoint.Listed{}, err
	}
	wholeCluster := a.spec.NodeGroup.ID == ""
	found, err := findRegistration(ctx, s, n, text, wholeCluster)
	disputed := a.needsSearch() || a.whyOverridden != ""
	if err != nil || !disputed || found.Endpoint.Status() == endpoint.StatusNotRegistered {
		return found, err
	}
	selected := found.Endpoint.Snapshot().ID
	listed, err := listedIDs(ctx, s, found.Service.NodeGroup, wholeCluster)
	if err != nil {
		return found, searchFailed(selected.Name, err)
	}
	ids := []string{selected.String()}
	for _, id := range listed {
		namesake := strings.EqualFold(failure.LastSegment(id), selected.Name) && !strings.EqualFold(id, ids[0])
		if namesake && n.Selects(id) {
			ids = append(ids, id)
		}
	}
	if len(ids) > 1 {
		return found, ambiguous(selected.Name, ids)
	}
	return found, nil
}

// listedIDs returns the resource IDs that TiDB Cloud lists for a node group, or for its whole cluster.
func listedIDs(ctx context.Context, s *session.Session, group endpoint.NodeGroupID, wholeCluster bool) (ids []string, _ error) {
	own, err := s.Connections(ctx, group)
	for _, c := range own {
		ids = append(ids, c.EndpointID)
	}
	if err != nil || !wholeCluster {
		return ids, err
	}
	others, err := s.InOtherNodeGroups(ctx, group)
	for _, c := range others {
		ids = append(ids, c.EndpointID)
	}
	return ids, err
}
