package live

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// abandoned is the age from which another run's resources are taken for what a killed
// run left behind. No run lasts as long: see timeForSteps.
const abandoned = 6 * time.Hour

// leftover is a resource group of a run.
type leftover struct {
	name  string
	began time.Time // zero if the tag does not say
}

// leftovers returns the groups that runs have made, by prefix and tag: a group that
// somebody else named like that does not have the tag.
func (a *accounts) leftovers(ctx context.Context, subscription string) ([]leftover, error) {
	next, found := request{method: http.MethodGet, path: "/subscriptions/" + subscription + "/resourcegroups", version: groupVersion}, []leftover(nil)
	for next.path != "" {
		body, err := a.call(ctx, next)
		if err != nil {
			return nil, fmt.Errorf("list the resource groups: %w", err)
		}
		var page struct {
			Value []struct {
				Name string            `json:"name"`
				Tags map[string]string `json:"tags"`
			} `json:"value"`
			NextLink string `json:"nextLink"`
		}
		if err := json.Unmarshal(body, &page); err != nil {
			return nil, fmt.Errorf("list the resource groups: %w", err)
		}
		for _, group := range page.Value {
			value, tagged := group.Tags[tagName]
			if tagged && strings.HasPrefix(strings.ToLower(group.Name), prefix) {
				began, _ := time.Parse(time.RFC3339, value)
				found = append(found, leftover{group.Name, began})
			}
		}
		if next, err = a.follow(page.NextLink); err != nil {
			return nil, fmt.Errorf("list the resource groups: %w", err)
		}
	}
	return found, nil
}

// follow returns the request for the next page of a list, one without a path if there is
// none. A link to another host would get the access token.
func (a *accounts) follow(link string) (request, error) {
	if link == "" {
		return request{}, nil
	}
	u, err := url.Parse(link)
	if err != nil || "https://"+u.Host != strings.TrimSuffix(a.arm.Endpoint(), "/") {
		return request{}, errors.New("the link to the next page leads elsewhere")
	}
	return request{method: http.MethodGet, path: u.Path, query: u.RawQuery}, nil
}

// remove removes a run's resource group with all that is in it, and first what TiDB
// Cloud has registered of it. It goes on after an error.
func (a *accounts) remove(ctx context.Context, s *settings, group string) error {
	var problems []error
	if s.withTiDBCloud() {
		if err := a.unregister(ctx, s, group); err != nil {
			// A later cleanup cannot find the registrations, because it searches for resource groups.
			problems = append(problems, fmt.Errorf("delete the registrations of the endpoints in %s: %w; delete them in the TiDB Cloud console", group, err))
		}
	}
	_, err := a.call(ctx, request{method: http.MethodDelete, path: "/subscriptions/" + s.subscription + "/resourceGroups/" + group, version: groupVersion})
	if status, _ := statusOf(err); err != nil && status != http.StatusNotFound {
		problems = append(problems, fmt.Errorf("delete the resource group %s: %w; delete it in the portal or with %s=clean", group, err, envSwitch))
	}
	return errors.Join(problems...)
}

// unregister deletes the connections of a group's endpoints from all node groups of the
// cluster. It leaves half of the cleanup's time for the resource group.
func (a *accounts) unregister(ctx context.Context, s *settings, group string) error {
	ctx, cancel := context.WithTimeout(ctx, removal/2)
	defer cancel()
	within := strings.ToLower("/subscriptions/" + s.subscription + "/resourceGroups/" + group + "/")
	var failed error
	for pager := a.tidb.NewListNodeGroupsPager(s.cluster, nil); pager.More(); {
		page, err := pager.NextPage(ctx)
		if err != nil {
			return errors.Join(failed, err)
		}
		for _, g := range page.TidbNodeGroups {
			failed = errors.Join(failed, a.unregisterFrom(ctx, endpoint.NodeGroupID{Cluster: s.cluster, ID: g.TidbNodeGroupID}, within))
		}
	}
	return failed
}

// unregisterFrom begins every deletion before it waits, so that one that fails or never
// finishes does not prevent the others.
func (a *accounts) unregisterFrom(ctx context.Context, group endpoint.NodeGroupID, within string) error {
	all, err := a.registrations(ctx, group, "")
	problems := []error{err}
	var deletions []*runtime.Poller[tidbcloud.DeletePrivateEndpointConnectionResponse]
	for _, c := range all {
		if !strings.HasPrefix(strings.ToLower(c.EndpointID), within) {
			continue
		}
		deletion, err := a.tidb.BeginDeletePrivateEndpointConnection(ctx, group.Cluster, group.ID, c.PrivateEndpointConnectionID, nil)
		switch {
		case err == nil:
			deletions = append(deletions, deletion)
		case c.EndpointState == tidbcloud.EndpointStateDiscovered: // it goes with the endpoint, and may have no ID
		case !errors.Is(err, tidbcloud.ErrNotFound):
			problems = append(problems, err)
		}
	}
	for _, deletion := range deletions {
		_, err := deletion.PollUntilDone(ctx, nil)
		problems = append(problems, err)
	}
	return errors.Join(problems...)
}

// clean removes what earlier runs have left behind: all of it, or only what is
// abandoned. It says what it removes and what it leaves.
func (a *accounts) clean(ctx context.Context, s *settings, all bool, log func(string, ...any)) error {
	found, err := a.leftovers(ctx, s.subscription)
	problems := []error{err}
	for _, l := range found {
		age := time.Since(l.began).Round(time.Minute)
		if !all && (l.began.IsZero() || age < abandoned) {
			log("%s of a run that began %v ago is left alone; %s=clean removes it", l.name, age, envSwitch)
			continue
		}
		log("removing %s of a run that began %v ago", l.name, age)
		problems = append(problems, a.remove(ctx, s, l.name))
	}
	if len(found) == 0 {
		log("no earlier run has left anything behind")
	}
	return errors.Join(problems...)
}
