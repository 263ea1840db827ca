package listing

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/internal/clouds/inventory"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/ownertag"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// selectOwner narrows the entries to the owner's endpoints, and adds those that only Azure's list shows. It keeps the
// entries that could not be checked, so that the caller can report them.
func (l *lister) selectOwner(ctx context.Context) {
	l.entries = slices.DeleteFunc(l.entries, isLeftover)
	registered := map[string]Entry{}
	for _, e := range l.entries {
		registered[inventory.Key(e.Endpoint.ID)] = e
	}
	l.entries = slices.DeleteFunc(l.entries, l.lacksOwner)
	if len(l.problems) > 0 {
		return // an incomplete list does not show what TiDB Cloud lacks
	}
	var disputed []Entry
	var unregistered []inventory.Instance
	for _, owned := range l.listOwned(ctx) {
		switch e, ok := registered[inventory.Key(owned.ID)]; {
		case !ok:
			unregistered = append(unregistered, owned)
		case l.lacksOwner(e):
			disputed = append(disputed, e)
		}
	}
	disputed = append(disputed, l.addOwned(ctx, l.entriesFor(ctx, l.byTaggedGroup(unregistered)))...)
	l.addOwned(ctx, disputed) // Azure's list or a later read was wrong, so a third read decides
}

// addOwned reads the candidates in Azure, and adds the owner's endpoints. It returns the candidates that lack the owner.
func (l *lister) addOwned(ctx context.Context, candidates []Entry) (others []Entry) {
	l.addAzure(ctx, candidates)
	for _, e := range candidates {
		read, service := e.Endpoint.Snapshot(), e.Endpoint.Service.Snapshot()
		switch {
		case e.Err != nil:
			l.entries = append(l.entries, e)
		case l.lacksOwner(e):
			others = append(others, e)
		case !model.TargetsOther(read.ServiceID, service): // otherwise its tags were copied
			e.fail(requireService(read, service))
			l.entries = append(l.entries, e)
		}
	}
	return others
}

// isLeftover reports whether an entry's registration has the ID of an endpoint that does not connect to its service.
func isLeftover(e Entry) bool {
	v := model.Judge(model.Spec{}, e.Endpoint.Service.Snapshot(), e.Endpoint.Snapshot(), model.Pairing{})
	return v.Exists && !v.Targets
}

// lacksOwner reports whether Azure has shown that an entry's endpoint is missing, or that it is not the owner's.
func (l *lister) lacksOwner(e Entry) bool {
	return e.Err == nil && !strings.EqualFold(e.Endpoint.Snapshot().Owner, l.options.Owner)
}

// listOwned returns the private endpoints that have the owner's tag in Azure's list. It lists once more if the list
// lacks one of the entries, because such a list may also hide an endpoint that only Azure has.
func (l *lister) listOwned(ctx context.Context) []inventory.Instance {
	owned, listed := l.listOwnedOnce(ctx), map[string]bool{}
	for _, e := range owned {
		listed[inventory.Key(e.ID)] = true
	}
	omitted := func(e Entry) bool { return e.Err == nil && !listed[inventory.Key(e.Endpoint.ID)] }
	if len(l.problems) > 0 || !slices.ContainsFunc(l.entries, omitted) {
		return owned
	}
	return append(owned, slices.DeleteFunc(l.listOwnedOnce(ctx), func(e inventory.Instance) bool { return listed[inventory.Key(e.ID)] })...)
}

func (l *lister) listOwnedOnce(ctx context.Context) []inventory.Instance {
	o, start := l.options, time.Now()
	all, err := inventory.List(ctx, l.client.Azure, inventory.Scope{SubscriptionID: o.SubscriptionID, ResourceGroup: o.ResourceGroupName})
	l.problems = append(l.problems, l.problem("/subscriptions/"+o.SubscriptionID, start, err)...)
	return slices.DeleteFunc(all, func(e inventory.Instance) bool { return !ownertag.Owns(o.Owner, e.Tags) })
}

// byTaggedGroup returns the endpoints of the selected clusters by the node group in their tags.
func (l *lister) byTaggedGroup(endpoints []inventory.Instance) map[model.NodeGroupID][]privatelink.PrivateEndpointID {
	groups, clusters := map[model.NodeGroupID][]privatelink.PrivateEndpointID{}, l.options.ClusterIDs
	for _, e := range endpoints {
		var group model.NodeGroupID
		group.Cluster, group.ID = ownertag.NodeGroupIn(e.Tags)
		switch {
		case group.Validate() != nil:
			l.problems = append(l.problems, wrongTags(e.ID, "its "+ownertag.Cluster+" tag is missing or invalid"))
		case len(clusters) == 0 || slices.Contains(clusters, group.Cluster):
			groups[group] = append(groups[group], e.ID)
		}
	}
	return groups
}

// entriesFor reads the services of the node groups, and returns an entry for each endpoint of a selected node group.
func (l *lister) entriesFor(ctx context.Context, tagged map[model.NodeGroupID][]privatelink.PrivateEndpointID) (entries []Entry) {
	groups := slices.SortedFunc(maps.Keys(tagged), func(a, b model.NodeGroupID) int { return cmp.Compare(a.String(), b.String()) })
	inventory.InTurn(ctx, len(groups), func(ctx context.Context, i int) error { return l.findService(ctx, groups[i]) })
	for _, group := range groups {
		read := l.services[group]
		if wanted := l.options.NodeGroupID; read.err == nil && wanted != "" && wanted != read.service.Group.ID {
			continue
		}
		for _, id := range tagged[group] {
			entry := Entry{Endpoint: read.service.NewEndpoint(id)}
			entry.fail(read.err)
			entries = append(entries, entry)
		}
	}
	return entries
}

// findService is readService for the node group in a tag, which may have no ID or may have been deleted.
func (l *lister) findService(ctx context.Context, group model.NodeGroupID) error {
	if earlier, tried := l.services[group]; tried && earlier.err == nil {
		return nil
	}
	start := time.Now()
	service, err := l.client.FindService(ctx, group)
	if err != nil {
		service = l.client.MissingService(group)
	}
	justRead := group.ID == "" && len(l.options.ClusterIDs) > 0 // a selected cluster was found, and has a default node group
	if errors.Is(err, failure.ErrNotFound) && !justRead {
		err = nil
	}
	l.slowest.record(start, err)
	l.services[group] = serviceRead{service, err}
	return err
}

// requireService returns an error if the endpoint may connect to another service than the one in its tags. A deleted
// node group has no service to compare with, but its deletion has disconnected its endpoints.
func requireService(e model.EndpointSnapshot, service model.ServiceSnapshot) error {
	orphaned := !service.Identified() && !e.Alive()
	if orphaned || model.Judge(model.Spec{}, service, e, model.Pairing{}).Targets {
		return nil
	}
	err := wrongTags(e.ID, "it is "+string(e.ConnectionStatus)+" and connects to "+e.ServiceID+
		", which cannot be confirmed as the endpoint service of "+service.NodeGroup.String())
	err.Remedy = "check that the API key has access to the cluster. Then, " + err.Remedy
	return err
}

// wrongTags returns the error for an endpoint whose tags do not show its service. The endpoint may be a stranger's,
// so the remedy changes only tags.
func wrongTags(id privatelink.PrivateEndpointID, found string) *failure.Error {
	return &failure.Error{
		Op: opList, Origin: failure.OriginAzure, Resource: id.String(), Err: failure.ErrMismatch, Found: "it has the owner's tag, but " + found,
		Remedy: "if the endpoint is the owner's, set its " + ownertag.Cluster + " tag to CLUSTER_ID/NODE_GROUP_ID. Otherwise, remove its " + ownertag.Fleet + " tag",
	}
}
