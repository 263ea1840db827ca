package temporal

import (
	"cmp"
	"context"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// Members returns the endpoints of a key, ordered by cluster, node group and ID. A nil filter selects all of
// them. For a closed workflow, Members returns the last state. It returns an error while the workflow's
// tasks are failing.
//
// Members sends one Query for about 1,000 endpoints. Each endpoint that is selected throughout the call is
// listed once, unless its node group changes between two Queries.
func (c *Client) Members(ctx context.Context, key string, filter *MembersFilter) ([]Member, error) {
	var closed *closedRun // is kept, so that its history is read once
	return readPages(*cmp.Or(filter, &MembersFilter{}), func(next MembersFilter) (page []Member, err error) {
		if closed == nil {
			if closed, err = c.query(ctx, key, &page, QueryMembers, next); closed == nil {
				return page, err
			}
		}
		return closed.members(next)
	})
}

// readPages returns the members that a filter selects. Changes of the fleet shift the pages, so each page
// overlaps the previous page by a tenth, and is joined to it at a member that both contain.
func readPages(filter MembersFilter, read func(MembersFilter) ([]Member, error)) (all []Member, err error) {
	first := max(filter.Skip, 0)
	next := MembersFilter{Unready: filter.Unready, Skip: first, Limit: pageSize}
	if filter.Limit > 0 {
		next.Limit = filter.Limit
	}
	for {
		page, err := read(next)
		if err != nil {
			return nil, err
		}
		if next.Skip == first {
			all = page
		} else if joined, ok := joinPage(all, page); ok {
			all = joined
		} else { // more members have left than the pages overlap
			next.Skip = max(first, next.Skip-pageSize/2)
			continue
		}
		if filter.Limit > 0 && len(all) >= filter.Limit {
			return all[:filter.Limit], nil
		}
		advance := len(page) * 9 / 10
		if advance == 0 || isLastPage(page, next.Limit) {
			return all, nil
		}
		next.Skip += advance
	}
}

// joinPage continues a list with a later page, from the first member that both contain. It reports whether
// there is such a member.
func joinPage(all, page []Member) ([]Member, bool) {
	type place struct {
		group    endpoint.NodeGroupID
		endpoint string
	}
	inPage := map[place]int{}
	for i, m := range page {
		inPage[place{m.NodeGroup, key(m.EndpointID)}] = i
	}
	for i, m := range all {
		if j, common := inPage[place{m.NodeGroup, key(m.EndpointID)}]; common {
			return append(all[:i], page[j:]...), true
		}
	}
	return nil, false
}

// isLastPage reports whether a page had room for another member. A member is far smaller than half a payload.
func isLastPage(page []Member, limit int) bool {
	return len(page) < limit && jsonSize(page) < maxPayload/2
}
