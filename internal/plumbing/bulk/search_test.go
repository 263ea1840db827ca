package bulk_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/bulk"
)

func TestSearch(t *testing.T) {
	t.Parallel()
	errThrottled := errors.New("throttled")
	for name, test := range map[string]struct {
		groups, each    int
		before, after   int // unrelated entries around the wanted entries of each group
		elsewhere       int // unrelated entries at the start of the subscription's list
		err             error
		found, requests int
	}{
		"too few to list":               {groups: 19, each: 4},
		"few groups":                    {groups: 19, each: 5, found: 95, requests: 19},
		"many groups":                   {groups: 20, each: 1, found: 20, requests: 1},
		"many pages of wanted entries":  {groups: 20, each: 150, found: 3000, requests: 30},
		"everything on the first page":  {groups: 1, each: 100, after: 30000, found: 100, requests: 1},
		"some unrelated entries":        {groups: 1, each: 100, before: 400, found: 100, requests: 5},
		"crowded group":                 {groups: 1, each: 100, before: 30000, requests: 5},
		"crowded subscription":          {groups: 20, each: 1, elsewhere: 30000, requests: 1},
		"quiet groups, crowd elsewhere": {groups: 20, each: 15, elsewhere: 30000, found: 300, requests: 1 + 20},
		"many crowded groups":           {groups: 60, each: 5, before: 500, requests: 3 + 15},
		"subscription list fails":       {groups: 20, each: 5, err: errThrottled, requests: 1},
		"group list fails":              {groups: 19, each: 5, err: errThrottled, requests: 1},
	} {
		t.Run(name, func(t *testing.T) {
			search := bulk.Search[string]{Wanted: map[string]string{}, Key: func(key string) string { return key }}
			lists := map[string][]string{"": make([]string, test.elsewhere)}
			for g := range test.groups {
				group := fmt.Sprint("group", g)
				keys := make([]string, test.each)
				for i := range keys {
					keys[i] = fmt.Sprint(group, "/", i)
					search.Wanted[keys[i]] = group
				}
				lists[group] = slices.Concat(make([]string, test.before), keys, make([]string, test.after))
				lists[""] = append(lists[""], lists[group]...)
			}
			var requests atomic.Int64
			search.Open = func(group string) bulk.List[string] {
				rest := lists[group]
				return func(context.Context) ([]string, bool, error) {
					if requests.Add(1); test.err != nil {
						return nil, false, test.err
					}
					page := rest[:min(100, len(rest))]
					rest = rest[len(page):]
					return page, len(rest) > 0, nil
				}
			}
			found, err := search.Run(t.Context())
			if len(found) != test.found || int(requests.Load()) != test.requests || !errors.Is(err, test.err) {
				t.Errorf("found %d in %d requests with error %v, want %d in %d with %v", len(found), requests.Load(), err, test.found, test.requests, test.err)
			}
		})
	}
}

func TestSearchAbandonsEmptyPages(t *testing.T) {
	t.Parallel()
	requests := 0
	_, err := bulk.Search[string]{
		Wanted: map[string]string{"a": "g", "b": "g", "c": "g", "d": "g", "e": "g"},
		Open: func(string) bulk.List[string] {
			return func(context.Context) ([]string, bool, error) {
				requests++
				return nil, true, nil
			}
		},
	}.Run(t.Context())
	if requests != 5 || err != nil {
		t.Errorf("got %d requests and %v, want as many requests as reads by ID", requests, err)
	}
}

func TestEachPanicsInTheCaller(t *testing.T) {
	t.Parallel()
	defer func() {
		if got := recover(); got != "broken" {
			t.Errorf("recovered %v, want the value of the panic", got)
		}
	}()
	bulk.Each(40, 0, func(int) { panic("broken") })
}
