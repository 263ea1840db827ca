package live

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// listedCounts returns how often the node group's list includes each endpoint of approvals, if at all.
func listedCounts(ctx context.Context, s *stage) (map[string]int, error) {
	all, err := s.registrations(ctx, s.service.Snapshot().NodeGroup, "")
	if err != nil {
		return nil, inconclusiveError{err}
	}
	counts := map[string]int{}
	for _, name := range []string{declinedName, approvedName} {
		if n := len(s.only(name, all)); n > 0 {
			counts[name] = n
		}
	}
	if len(counts) == 0 {
		return nil, inconclusive("TiDB Cloud lists none of the suite's endpoints")
	}
	return counts, nil
}

// twice repeats a comparison of two lists that has failed, because a stale read or another team's change could
// explain one difference. It does not poll, because a list can be long.
func twice(compare func(context.Context, *stage) error) func(context.Context, *stage) error {
	return func(ctx context.Context, s *stage) error {
		if err := compare(ctx, s); err == nil || isUndecided(err) {
			return err
		}
		if err := sleep(ctx, s.settings.confirmation()); err != nil {
			return err
		}
		return compare(ctx, s)
	}
}

// wildcardCoversProject is not recorded, because the responses describe the user's other clusters.
func wildcardCoversProject(ctx context.Context, s *stage) error {
	counts, err := listedCounts(ctx, s)
	if err != nil {
		return err
	}
	cluster, err := s.unrecorded.tidb.GetCluster(ctx, s.settings.cluster, nil)
	if err != nil {
		return inconclusiveError{err}
	}
	project := cluster.Labels["tidb.cloud/project"]
	if project == "" {
		return inconclusive("the cluster does not show its project")
	}
	all, err := s.unrecorded.registrations(ctx, endpoint.NodeGroupID{Cluster: "-", ID: "-"}, project)
	if err != nil {
		return unlessKeyDenied(err)
	}
	for _, name := range keys(counts) {
		found := s.only(name, all)
		if len(found) == 0 {
			return fmt.Errorf("the list omits the endpoint %q", name)
		}
		if group := s.service.Snapshot().NodeGroup; found[0].ClusterID != group.Cluster || found[0].TidbNodeGroupID != group.ID {
			return errors.New("the list does not show the cluster and node group of a registration")
		}
	}
	return nil
}

// pageTokensWork is not recorded, because a recording omits page tokens and could not be replayed.
func pageTokensWork(ctx context.Context, s *stage) error {
	counts, err := listedCounts(ctx, s)
	if err != nil {
		return err
	}
	group, pages := s.service.Snapshot().NodeGroup, 0
	options := &tidbcloud.ListPrivateEndpointConnectionsOptions{PageSize: 1}
	var all []registration
	for pager := s.unrecorded.tidb.NewListPrivateEndpointConnectionsPager(group.Cluster, group.ID, options); pager.More(); pages++ {
		// A long list must not exhaust the rate limit, which the user's applications may share.
		if err := sleep(ctx, s.settings.confirmation()/60); err != nil {
			return err
		}
		page, err := pager.NextPage(ctx)
		switch {
		case err == nil:
			all = append(all, page.PrivateEndpointConnections...)
		case pages == 0, ctx.Err() != nil: // the first request has no token
			return inconclusiveError{err}
		default:
			return unlessKeyDenied(err)
		}
	}
	var repeated error
	for _, name := range keys(counts) {
		n := len(s.only(name, all))
		switch wrong := fmt.Errorf("the pages contain the endpoint %q %d times", name, n); {
		case n < counts[name]:
			return wrong
		case n > counts[name]:
			repeated = toleratedError{wrong} // the client drops duplicates
		}
	}
	if pages == 1 {
		return inconclusive("the list has only one page")
	}
	return repeated
}

// hasOneRegistration runs when the endpoint is Active, so that the list has had time to show a second registration.
func hasOneRegistration(ctx context.Context, s *stage) error {
	if isUndecided(s.acceptedAgain) {
		return inconclusive("the second acceptance got no decision: %w", s.acceptedAgain)
	}
	listed, err := s.registrationsOf(ctx, s.spec().EndpointID.Name)
	if err != nil {
		return err
	}
	accepted := slices.DeleteFunc(listed, func(r registration) bool { return r.EndpointState == tidbcloud.EndpointStateDiscovered })
	switch len(accepted) {
	case 0:
		return inconclusive("the list omits the Active endpoint")
	case 1:
		return nil
	}
	return fmt.Errorf("the endpoint has %d registrations", len(accepted))
}
