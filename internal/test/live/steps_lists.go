package live

import (
	"context"
	"errors"
	"fmt"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/pipeline"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// listedNames returns the endpoints of approvals that the node group's list includes.
func listedNames(ctx context.Context, s *stage) ([]string, error) {
	all, err := s.registrations(ctx, s.service.Snapshot().NodeGroup, "")
	if err != nil {
		return nil, inconclusiveError{err}
	}
	var names []string
	for _, name := range []string{declinedName, approvedName} {
		if len(s.only(name, all)) > 0 {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return nil, inconclusive("TiDB Cloud lists none of the suite's endpoints")
	}
	return names, nil
}

// wildcardCoversProject is not recorded, because the responses describe the user's other clusters.
func wildcardCoversProject(ctx context.Context, s *stage) error {
	names, err := listedNames(ctx, s)
	if err != nil {
		return err
	}
	cluster, err := s.unrecorded.tidb.GetCluster(ctx, s.settings.cluster, nil)
	if err != nil {
		return inconclusiveError{err}
	}
	all, err := s.unrecorded.registrations(ctx, endpoint.NodeGroupID{Cluster: "-", ID: "-"}, cluster.Labels["tidb.cloud/project"])
	if err != nil {
		return err
	}
	for _, name := range names {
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
	names, err := listedNames(ctx, s)
	if err != nil {
		return err
	}
	group, pages := s.service.Snapshot().NodeGroup, 0
	options := &tidbcloud.ListPrivateEndpointConnectionsOptions{PageSize: 1}
	var all []registration
	for pager := s.unrecorded.tidb.NewListPrivateEndpointConnectionsPager(group.Cluster, group.ID, options); pager.More(); pages++ {
		// A long list must not exhaust the rate limit, which the user's applications may share.
		if err := pipeline.Sleep(ctx, s.settings.confirmation()/60); err != nil {
			return inconclusiveError{err}
		}
		page, err := pager.NextPage(ctx)
		if err != nil {
			return err
		}
		all = append(all, page.PrivateEndpointConnections...)
	}
	for _, name := range names {
		if n := len(s.only(name, all)); n != 1 {
			return fmt.Errorf("the pages contain the endpoint %q %d times", name, n)
		}
	}
	if pages == 1 {
		return inconclusive("the list has only one page")
	}
	return nil
}

// hasOneRegistration runs when the endpoint is Active, so that the list has had time to show a second registration.
func hasOneRegistration(ctx context.Context, s *stage) error {
	listed, err := s.registrationsOf(ctx, s.spec().EndpointID.Name)
	if err == nil && len(listed) != 1 {
		return fmt.Errorf("the endpoint has %d registrations", len(listed))
	}
	return err
}
