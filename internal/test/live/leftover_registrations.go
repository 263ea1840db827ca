package live

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// A leftoverRegistration is a registration of an endpoint in the run's subscription.
type leftoverRegistration struct {
	registration
	nodeGroup     endpoint.NodeGroupID
	resourceGroup string // in lower case
}

// subscriptionRegistrations lists all node groups of the cluster. After an error, it returns what it could list.
func (a *accounts) subscriptionRegistrations(ctx context.Context, s *settings) ([]leftoverRegistration, error) {
	var found []leftoverRegistration
	var failed error
	for pager := a.tidb.NewListNodeGroupsPager(s.cluster, nil); pager.More(); {
		page, err := pager.NextPage(ctx)
		if err != nil {
			return found, errors.Join(failed, err)
		}
		for _, g := range page.TidbNodeGroups {
			nodeGroup := endpoint.NodeGroupID{Cluster: s.cluster, ID: g.TidbNodeGroupID}
			all, err := a.registrations(ctx, nodeGroup, "")
			failed = errors.Join(failed, err)
			for _, r := range all {
				if id, err := privatelink.ParsePrivateEndpointID(r.EndpointID); err == nil && strings.EqualFold(id.SubscriptionID, s.subscription) {
					found = append(found, leftoverRegistration{r, nodeGroup, strings.ToLower(id.ResourceGroupName)})
				}
			}
		}
	}
	return found, failed
}

// unregister deletes the registrations of a resource group's endpoints. It begins every deletion before it waits, so
// that one that fails or never finishes does not prevent the others. It leaves half of the cleanup's time for the group.
func (a *accounts) unregister(ctx context.Context, s *settings, group string) error {
	ctx, cancel := context.WithTimeout(ctx, removal/2)
	defer cancel()
	all, err := a.subscriptionRegistrations(ctx, s)
	problems, rejected := []error{err}, map[string]error{}
	var deletions []*runtime.Poller[tidbcloud.DeletePrivateEndpointConnectionResponse]
	for _, r := range all {
		if r.resourceGroup != strings.ToLower(group) {
			continue
		}
		deletion, err := a.tidb.BeginDeletePrivateEndpointConnection(ctx, r.nodeGroup.Cluster, r.nodeGroup.ID, r.PrivateEndpointConnectionID, nil)
		switch {
		case err == nil:
			deletions = append(deletions, deletion)
		case r.EndpointState == tidbcloud.EndpointStateDiscovered: // it goes with the endpoint, and may have no ID
		case errors.Is(err, tidbcloud.ErrNotFound):
		case rejectsContent(err):
			rejected[r.PrivateEndpointConnectionID] = err
		default:
			problems = append(problems, err)
		}
	}
	for _, deletion := range deletions {
		_, err := deletion.PollUntilDone(ctx, nil)
		problems = append(problems, err)
	}
	if err := errors.Join(append(problems, a.unlessGone(ctx, s, rejected))...); err != nil {
		return fmt.Errorf("delete the registrations of the endpoints in %s: %w; delete them in the TiDB Cloud console or with %s=clean", group, err, envSwitch)
	}
	return nil
}

// unlessGone takes the errors of rejected deletions by registration ID, and returns them if the registration remains.
// TiDB Cloud may reject the deletion of a registration that is being deleted, or that only a stale list has shown.
func (a *accounts) unlessGone(ctx context.Context, s *settings, rejected map[string]error) error {
	if len(rejected) == 0 {
		return nil
	}
	for {
		_ = sleep(ctx, s.confirmation()) // the list reports the end of ctx
		all, err := a.subscriptionRegistrations(ctx, s)
		var problems []error
		deleting := false
		for _, id := range keys(rejected) {
			i := slices.IndexFunc(all, func(r leftoverRegistration) bool { return r.PrivateEndpointConnectionID == id })
			if err != nil || i >= 0 {
				problems = append(problems, rejected[id])
			}
			deleting = deleting || i >= 0 && all[i].EndpointState == tidbcloud.EndpointStateDeleting
		}
		if err != nil || !deleting {
			return errors.Join(problems...)
		}
	}
}

var runGroup = regexp.MustCompile(`^` + prefix + `[a-z0-9]{6}$`)

// orphanedGroups returns the deleted resource groups of runs that still have registrations, except for those that
// have just been removed. A group that still exists has no tag, so it belongs to somebody else.
func (a *accounts) orphanedGroups(ctx context.Context, s *settings, removed []leftover) ([]string, error) {
	all, err := a.subscriptionRegistrations(ctx, s)
	problems, candidates := []error{err}, map[string]bool{}
	for _, r := range all {
		if runGroup.MatchString(r.resourceGroup) {
			candidates[r.resourceGroup] = true
		}
	}
	for _, l := range removed {
		delete(candidates, strings.ToLower(l.name))
	}
	var orphaned []string
	for _, group := range keys(candidates) {
		_, err := a.call(ctx, request{method: http.MethodGet, path: "/subscriptions/" + s.subscription + "/resourceGroups/" + group, version: groupVersion})
		if _, code := statusOf(err); code == "ResourceGroupNotFound" {
			orphaned = append(orphaned, group)
		} else {
			problems = append(problems, err)
		}
	}
	if err := errors.Join(problems...); err != nil {
		return orphaned, fmt.Errorf("search for the registrations of deleted resource groups: %w", err)
	}
	return orphaned, nil
}
