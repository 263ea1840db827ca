// Package bulk reads many Azure resources at a cost that follows their number, not the size of their
// subscription. Microsoft.Network limits both the requests and the bytes that all callers of a subscription
// read together (documented).
package bulk

import (
	"cmp"
	"context"
	"maps"
	"slices"
)

// EntriesPerRequest is the number of unrelated list entries that are worth downloading to save one request.
// A network interface has about 2 kB (recorded).
const EntriesPerRequest = 5

// The size of a list is unknown before its first page, so a list must save enough requests to be tried.
const (
	minToListGroup = 5
	// MinGroupsToListSubscription is the number of resource groups from which their subscription is listed.
	MinGroupsToListSubscription = 20
)

// List returns the next page of a list on each call.
type List[T any] func(context.Context) (page []T, more bool, err error)

// Search finds resources of one type in the lists of one subscription.
type Search[T any] struct {
	// Wanted contains the resource group of each resource, by key.
	Wanted map[string]string
	// Key identifies a resource.
	Key func(T) string
	// Open starts the list of a resource group, or of the subscription for "". It is called concurrently.
	Open func(group string) List[T]
}

// Run returns the wanted resources that were cheap to list, by key. Read the other resources by ID. An error
// from a list ends the search, and is returned with the resources found so far.
//
// Run abandons a list when its unrelated entries cost more than the list can save. The same limit applies to
// all lists together, because even their first pages can add up to the whole subscription.
func (s Search[T]) Run(ctx context.Context) (map[string]T, error) {
	total := result[T]{found: map[string]T{}}
	counts := s.missing(nil)
	if len(counts) >= MinGroupsToListSubscription {
		total = s.read(ctx, "", len(s.Wanted), requestsFor(counts))
	}
	missing := s.missing(total.found)
	groups := worthListing(missing)
	budget := len(s.Wanted) * EntriesPerRequest
	// The first batches are small, so that few lists are in progress when the groups turn out to be crowded.
	for size := 1; len(groups) > 0 && total.err == nil && total.wasted < budget; size *= 2 {
		batch := make([]result[T], min(size, len(groups)))
		Each(len(batch), 0, func(i int) { batch[i] = s.read(ctx, groups[i], counts[groups[i]], missing[groups[i]]) })
		for _, r := range batch {
			maps.Copy(total.found, r.found)
			total.wasted += r.wasted
			total.err = cmp.Or(total.err, r.err)
		}
		groups = groups[len(batch):]
	}
	return total.found, total.err
}

type result[T any] struct {
	found  map[string]T
	wasted int // in unrelated entries
	err    error
}

// read reads a list until it has shown the wanted number of resources, or has cost more requests than it saves.
func (s Search[T]) read(ctx context.Context, group string, wanted, saves int) result[T] {
	r := result[T]{found: map[string]T{}}
	for next := s.Open(group); len(r.found) < wanted && r.wasted < saves*EntriesPerRequest; {
		page, more, err := next(ctx)
		before := len(r.found)
		for _, entry := range page {
			key := s.Key(entry)
			if _, ok := s.Wanted[key]; ok {
				r.found[key] = entry
			}
		}
		useful := len(r.found) - before
		r.wasted += len(page) - useful
		if useful == 0 && more {
			r.wasted += EntriesPerRequest // the request itself, because a page can be empty
		}
		if r.err = err; err != nil || !more {
			break
		}
	}
	return r
}

// missing counts the wanted resources that have not been found, by resource group.
func (s Search[T]) missing(found map[string]T) map[string]int {
	counts := map[string]int{}
	for key, group := range s.Wanted {
		if _, ok := found[key]; !ok {
			counts[group]++
		}
	}
	return counts
}

// requestsFor returns the number of requests that the resource groups need without a list of the subscription.
func requestsFor(counts map[string]int) (requests int) {
	for _, n := range counts {
		if n >= minToListGroup {
			n = 1
		}
		requests += n
	}
	return requests
}

// worthListing returns the resource groups to list, starting with the group that saves the most.
func worthListing(counts map[string]int) []string {
	groups := slices.SortedFunc(maps.Keys(counts), func(a, b string) int {
		return cmp.Or(cmp.Compare(counts[b], counts[a]), cmp.Compare(a, b))
	})
	return slices.DeleteFunc(groups, func(group string) bool { return counts[group] < minToListGroup })
}
