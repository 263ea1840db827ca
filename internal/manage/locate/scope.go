package locate

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// Selects reports whether a resource ID is in the subscription and resource group of n, as far as they are set.
func (n Names) Selects(text string) bool {
	id, _ := privatelink.ParsePrivateEndpointID(text) // a malformed ID is in no subscription or group
	return strings.EqualFold(cmp.Or(n.Subscription, id.SubscriptionID), id.SubscriptionID) &&
		strings.EqualFold(cmp.Or(n.ResourceGroup, id.ResourceGroupName), id.ResourceGroupName)
}

// Partition separates the resource IDs that n selects from the others.
func (n Names) Partition(ids []string) (inside, outside []string) {
	for _, id := range ids {
		if n.Selects(id) {
			inside = append(inside, id)
		} else {
			outside = append(outside, id)
		}
	}
	return inside, outside
}

// Scope describes what n selects, for a message.
func (n Names) Scope() string {
	if n.ResourceGroup != "" {
		return "resource group " + n.ResourceGroup
	}
	return "subscription " + n.Subscription
}

// Shortest returns the endpoint's name if a command with the flags n and w would resolve it to id, and
// id otherwise.
func (n Names) Shortest(d Defaults, w Properties, listed []endpoint.Connection, id string) string {
	if n.Subscription == "" && d.SubscriptionErr != nil {
		return id // a deletion would search the default subscription for the name
	}
	name := failure.LastSegment(id)
	located, err := n.Locate(d, w, name)
	if err == nil && strings.EqualFold(located.String(), id) {
		return name
	}
	same := func(c endpoint.Connection) bool { return strings.EqualFold(failure.LastSegment(c.EndpointID), name) }
	i := slices.IndexFunc(listed, same)
	searches := errors.As(err, new(*UnnamedError))
	if unique := i >= 0 && !slices.ContainsFunc(listed[i+1:], same); searches && unique && n.Selects(id) {
		return name // a search finds it
	}
	return id
}
