package selection

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/session"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/locate"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// FindRejection resolves the argument of reject. An endpoint that is not found is not an error, so that the
// command can be repeated. The result then has no registration, and its resource ID may be unknown.
func FindRejection(ctx context.Context, s *session.Session, n locate.Names, text string) (endpoint.Listed, error) {
	return findRegistration(ctx, s, n, text, false)
}

// findRegistration implements [FindRejection]. With wholeCluster, an endpoint counts as missing only if every node
// group could be searched.
func findRegistration(ctx context.Context, s *session.Session, n locate.Names, text string, wholeCluster bool) (endpoint.Listed, error) {
	group, err := n.NodeGroupID(s.Defaults)
	if err != nil {
		return endpoint.Listed{}, err
	}
	var found endpoint.Listed
	spec, err := Find(ctx, s, n, locate.Properties{}, text)
	if err == nil {
		found, err = s.Get(ctx, spec)
	}
	switch {
	case errors.As(err, new(*locate.UnnamedError)):
		group.ID = s.NodeGroupID(ctx, group)
		found = endpoint.Listed{Endpoint: endpoint.FromSnapshot(endpoint.EndpointSnapshot{}), Service: endpoint.ServiceSnapshot{NodeGroup: group}}
	case !Missing(found, err):
		return found, err
	case locate.NameAlone(text):
		named := findNamesakes(ctx, s, spec.NodeGroup, spec.EndpointID)
		if named.tidbErr != nil {
			return found, searchFailed(spec.EndpointID.Name, named.tidbErr)
		}
		if err := named.registeredElsewhere(spec); err != nil {
			return found, err
		}
	}
	others, err := s.InOtherNodeGroups(ctx, found.Service.NodeGroup)
	for _, c := range others {
		if strings.EqualFold(failure.LastSegment(c.EndpointID), failure.Pasted(text)) || strings.EqualFold(c.EndpointID, spec.EndpointID.String()) {
			return found, problem.Usagef("%s is in another node group of the cluster; select it with --node-group %s", c.EndpointID, c.TidbNodeGroupID)
		}
	}
	if err != nil && wholeCluster {
		return found, fmt.Errorf("search the cluster's other node groups for %q (to skip this search, pass --node-group): %w", failure.Pasted(text), err)
	}
	return found, nil
}
