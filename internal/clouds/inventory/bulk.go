package inventory

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"math"
	"net/http"
	"slices"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/bulk"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// Detail selects whether a read includes IP addresses, which take more requests and another permission.
type Detail bool

// The values of Detail.
const (
	WithoutAddresses Detail = false
	WithAddresses    Detail = true
)

// Bulk finds many private endpoints in the lists of their resource groups or subscriptions, as far as
// [bulk.Search] finds that cheaper than reads by ID. It searches each subscription once, when it is first
// needed. It is safe for concurrent use.
type Bulk struct {
	azure         Azure
	detail        Detail
	subscriptions map[string]*subscription // by ID in lowercase
}

// subscription is the search of one subscription.
type subscription struct {
	wanted map[string]string       // resource groups by Key
	scopes map[string]*listedScope // by resource group, and "" for the subscription

	lock      chan struct{} // unlike a mutex, a channel lets time pass in a synctest bubble
	searched  bool
	endpoints map[string]Instance // by Key
	err       error               // applies to every endpoint that was not found
}

type listedScope struct {
	Scope
	sample privatelink.PrivateEndpointID // an endpoint in the scope
	err    error                         // of a list, if reads by ID fail too
}

// NewBulk prepares the search for a set of endpoints. It sends no request.
func NewBulk(azure Azure, ids []privatelink.PrivateEndpointID, detail Detail) *Bulk {
	b := &Bulk{azure, detail, map[string]*subscription{}}
	for _, id := range ids {
		if id.Validate() != nil {
			continue // the read by ID reports it
		}
		group := ScopeOf(id)
		s := b.subscriptions[group.SubscriptionID]
		if s == nil {
			s = &subscription{wanted: map[string]string{}, scopes: map[string]*listedScope{}, lock: make(chan struct{}, 1)}
			b.subscriptions[group.SubscriptionID] = s
		}
		s.wanted[Key(id)] = group.ResourceGroup
		for _, name := range []string{"", group.ResourceGroup} {
			if s.scopes[name] == nil {
				s.scopes[name] = &listedScope{Scope: Scope{group.SubscriptionID, name}, sample: id}
			}
		}
	}
	return b
}

// Find returns an endpoint from a list. If found is false, read the endpoint by ID, because a list
// cannot prove that an endpoint is missing. An error means that reads by ID fail too.
func (b *Bulk) Find(ctx context.Context, id privatelink.PrivateEndpointID) (_ Instance, found bool, _ error) {
	group := ScopeOf(id)
	s := b.subscriptions[group.SubscriptionID]
	if s == nil || s.scopes[group.ResourceGroup] == nil {
		return Instance{}, false, nil
	}
	s.lock <- struct{}{}
	defer func() { <-s.lock }()
	if !s.searched {
		s.searched = true
		s.endpoints, s.err = b.search(ctx, s)
	}
	if e := s.endpoints[Key(id)]; b.complete(e) {
		return e, true, nil
	}
	return Instance{}, false, cmp.Or(s.scopes[group.ResourceGroup].err, s.err)
}

// complete reports whether a list entry has everything that a read by ID would return.
func (b *Bulk) complete(e Instance) bool {
	lacksAddress := b.detail != WithoutAddresses && e.PrivateIPAddress == ""
	return e.ProvisioningState != "" && Identifiable(e.PrivateEndpoint) && !lacksAddress
}

// Identifiable reports whether a response has the properties that distinguish an endpoint from another with
// the same name. The ownership check ignores a missing property, so one incomplete response must not decide.
func Identifiable(e privatelink.PrivateEndpoint) bool {
	return e.SubnetID != privatelink.SubnetID{} && e.NetworkInterfaceID != "" && len(e.Connections) > 0
}

func (b *Bulk) search(ctx context.Context, s *subscription) (map[string]Instance, error) {
	found, err := bulk.Search[Instance]{
		Wanted: s.wanted,
		Key:    func(e Instance) string { return Key(e.ID) },
		Open:   func(group string) bulk.List[Instance] { return b.open(s.scopes[group]) },
	}.Run(ctx)
	if err != nil || b.detail == WithoutAddresses {
		return found, err
	}
	return found, b.addAddresses(ctx, found)
}

// open starts the list of a scope. The list returns only the errors that apply to the whole subscription.
func (b *Bulk) open(scope *listedScope) bulk.List[Instance] {
	pager := newPager(b.azure, scope.Scope, math.MaxInt)
	return func(ctx context.Context) ([]Instance, bool, error) {
		page, err := pager.NextPage(ctx)
		switch {
		case err == nil:
			return page, pager.More(), nil
		case errors.Is(err, failure.ErrRateLimited):
			return nil, false, err
		case pipeline.Postponed(ctx, err):
			scope.err = err
		case affectsAll(err):
			// During an outage, thousands of reads by ID would each exhaust their retries.
			if _, byID := Get(ctx, b.azure, scope.sample); affectsAll(byID) {
				scope.err = err
			}
		}
		if scope.ResourceGroup == "" {
			return nil, false, scope.err
		}
		return nil, false, nil
	}
}

// addAddresses sets the IP addresses of listed endpoints. It fails only if Azure is throttling requests, or if the
// caller will try again. After any other failure, the read by ID shows whether an endpoint is affected.
func (b *Bulk) addAddresses(ctx context.Context, found map[string]Instance) error {
	keys := slices.Sorted(maps.Keys(found))
	endpoints := make([]privatelink.PrivateEndpoint, len(keys))
	for i, key := range keys {
		endpoints[i] = found[key].PrivateEndpoint
	}
	addresses, err := b.azure.GetPrivateIPAddresses(ctx, endpoints, nil)
	for i, address := range addresses {
		e := found[keys[i]]
		e.PrivateIPAddress = address
		found[keys[i]] = e
	}
	if errors.Is(err, failure.ErrRateLimited) || pipeline.Postponed(ctx, err) {
		return err
	}
	return nil
}

// affectsAll reports whether err may apply to other resources than the requested one.
func affectsAll(err error) bool {
	return err != nil && !errors.Is(err, failure.ErrNotFound) && !errors.Is(err, failure.ErrPermission)
}

// Result is the result of reading one private endpoint.
type Result struct {
	Instance
	// Err matches ErrNotFound if the endpoint does not exist.
	Err error
}

// Read reads private endpoints in bulk, and by ID where a list omits something. The results are in the
// order of ids. An IP address that the credential may not read is left empty.
func Read(ctx context.Context, azure Azure, ids []privatelink.PrivateEndpointID, detail Detail) []Result {
	return AcrossGroups(ctx, ids, func(ctx context.Context, ids []privatelink.PrivateEndpointID) []Result {
		b, results := NewBulk(azure, ids, detail), make([]Result, len(ids))
		Each(ctx, ids, func(ctx context.Context, i int) { results[i].Instance, results[i].Err = b.read(ctx, ids[i]) })
		return results
	}, func(r Result) error { return r.Err })
}

// Each calls read concurrently with the index of each endpoint. Every subscription has a separate limit on
// concurrent calls, so that a throttled subscription does not delay the others. Each call's context
// captures its own responses, because the caller's variable for them must not be written concurrently.
func Each(ctx context.Context, ids []privatelink.PrivateEndpointID, read func(ctx context.Context, i int)) {
	bySubscription := map[string][]int{}
	for i, id := range ids {
		subscription := ScopeOf(id).SubscriptionID
		bySubscription[subscription] = append(bySubscription[subscription], i)
	}
	indexes := slices.Collect(maps.Values(bySubscription))
	bulk.Each(len(indexes), 0, func(s int) {
		bulk.Each(len(indexes[s]), 0, func(k int) { read(policy.WithCaptureResponse(ctx, new(*http.Response)), indexes[s][k]) })
	})
}

func (b *Bulk) read(ctx context.Context, id privatelink.PrivateEndpointID) (Instance, error) {
	if e, found, err := b.Find(ctx, id); found || err != nil {
		return e, err
	}
	if b.detail == WithAddresses {
		if e, err := b.azure.GetPrivateEndpoint(ctx, id, nil); !errors.Is(err, failure.ErrPermission) {
			return Instance{PrivateEndpoint: e}, err
		}
	}
	return Get(ctx, b.azure, id)
}
