package temporal

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"go.temporal.io/sdk/client"
	"go.temporal.io/sdk/converter"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// pagedFleet is a server that responds to the Members Query as a workflow does.
type pagedFleet struct {
	client.Client
	members []Member
	queries int
	err     error // of every Query after the first
}

func (f *pagedFleet) QueryWorkflowWithOptions(_ context.Context, request *client.QueryWorkflowWithOptionsRequest) (*client.QueryWorkflowWithOptionsResponse, error) {
	if f.queries++; f.queries > 1 && f.err != nil {
		return nil, f.err
	}
	payloads, err := converter.GetDefaultDataConverter().ToPayloads(request.Args[0].(MembersFilter).of(new(endpoint.Fleet), f.members))
	return &client.QueryWorkflowWithOptionsResponse{QueryResult: client.NewValue(payloads)}, err
}

func numberedMember(i int) Member {
	return Member{EndpointID: EndpointID{SubscriptionID: "s", ResourceGroupName: "g", Name: fmt.Sprintf("%06d", i)}}
}

// numberedMembers returns n members in their order, each with an error of the given length.
func numberedMembers(n, errorLength int) []Member {
	members := make([]Member, n)
	for i := range members {
		members[i] = numberedMember(i)
		members[i].Error = strings.Repeat("x", errorLength)
	}
	return members
}

func namesOf(members []Member) (names []string) {
	for _, m := range members {
		names = append(names, m.EndpointID.Name)
	}
	return names
}

func TestMembersReadsAllPages(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		members, errorLength int
		filter               *MembersFilter
		from, to, queries    int
	}{
		"empty":                   {queries: 1},
		"less than a page":        {members: 999, to: 999, queries: 1},
		"one page":                {members: 1000, to: 1000, queries: 2},
		"three pages":             {members: 2500, to: 2500, queries: 3},
		"skip":                    {members: 2500, filter: &MembersFilter{Skip: 1200}, from: 1200, to: 2500, queries: 2},
		"skip all":                {members: 10, filter: &MembersFilter{Skip: 11}, queries: 1},
		"negative values":         {members: 1200, filter: &MembersFilter{Skip: -5, Limit: -5}, to: 1200, queries: 2},
		"limit":                   {members: 2500, filter: &MembersFilter{Skip: 7, Limit: 1}, from: 7, to: 8, queries: 1},
		"limit above a page":      {members: 2500, filter: &MembersFilter{Limit: 1500}, to: 1500, queries: 1},
		"limit above the fleet":   {members: 10, filter: &MembersFilter{Limit: 20}, to: 10, queries: 1},
		"long errors":             {members: 25, errorLength: 200_000, to: 25, queries: 4},
		"long errors and a limit": {members: 25, errorLength: 200_000, filter: &MembersFilter{Limit: 15}, to: 15, queries: 2},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			fleet := &pagedFleet{members: numberedMembers(test.members, test.errorLength)}
			got, err := NewClient(fleet, "fleets", nil).Members(t.Context(), "production", test.filter)
			if want := fleet.members[test.from:test.to]; err != nil || !slices.Equal(namesOf(got), namesOf(want)) || fleet.queries != test.queries {
				t.Errorf("got %d members after %d Queries and the error %v, want %d after %d", len(got), fleet.queries, err, len(want), test.queries)
			}
		})
	}
}

func TestMembersReturnsNoPartialList(t *testing.T) {
	t.Parallel()
	fleet := &pagedFleet{members: numberedMembers(1500, 0), err: errors.New("denied")}
	if got, err := NewClient(fleet, "fleets", nil).Members(t.Context(), "production", nil); got != nil || !errors.Is(err, fleet.err) {
		t.Errorf("got %d members and the error %v, want only the second Query's error", len(got), err)
	}
}

// Endpoints come and go after every Query. Each endpoint that stays is listed once, in its place.
func TestMembersOfAChangingFleet(t *testing.T) {
	t.Parallel()
	const names, maxQueries = 12_000, 20
	for name, test := range map[string]struct{ added, removed int }{
		"growing":          {added: 40},
		"growing fast":     {added: 2000},
		"shrinking":        {removed: 40},
		"shrinking fast":   {removed: 700},
		"nearly torn down": {removed: 30_000},
		"both":             {added: 500, removed: 500},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := rand.New(rand.NewPCG(1, 2))
			all, has, left := numberedMembers(names, 0), make([]bool, names), make([]bool, names)
			for i := range names {
				has[i], left[i] = i%2 == 0, i%2 != 0
			}
			queries := 0
			got, err := readPages(MembersFilter{}, func(filter MembersFilter) (page []Member, _ error) {
				if queries++; queries > maxQueries {
					return nil, errors.New("too many Queries")
				}
				for i := 0; i < names && len(page) < filter.Limit; i++ {
					if has[i] {
						if filter.Skip--; filter.Skip < 0 {
							page = append(page, all[i])
						}
					}
				}
				for range test.added {
					has[r.IntN(names)] = true
				}
				for range test.removed {
					i := r.IntN(names)
					has[i], left[i] = false, true
				}
				return page, nil
			})
			listed := namesOf(got)
			if err != nil || !slices.IsSorted(listed) || len(slices.Compact(slices.Clone(listed))) != len(listed) {
				t.Fatalf("got %d members and the error %v, want sorted and distinct members", len(got), err)
			}
			for i, m := range all {
				if _, ok := slices.BinarySearch(listed, m.EndpointID.Name); !ok && !left[i] {
					t.Fatalf("%s is not among the %d members", m.EndpointID.Name, len(got))
				}
			}
		})
	}
}
