package pages

import (
	"context"
	"slices"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"
)

// maxPasses limits the requests for a list that keeps changing.
const maxPasses = 3

// All returns the entries of a list. key must identify an entry. With an error, All also returns the
// entries that it has read.
//
// If an entry is deleted after its page was read, the first entry of the next page moves to that page,
// and a single pass misses it.
//
// A list with one page is read once. A longer list is read again until a pass contains every entry of
// the pass before it, which shows that no deletion shifted that earlier pass. If the list keeps losing
// entries, All joins the last two passes, because an entry that one pass missed has left the page
// boundary by the next. The result can then contain entries that were just deleted.
func All[Page, Entry any](ctx context.Context, newPager func() *runtime.Pager[Page], entries func(Page) []Entry, key func(Entry) string) ([]Entry, error) {
	var previous []Entry
	for pass := 1; ; pass++ {
		current, pages, err := readOnce(ctx, newPager(), entries)
		if err == nil && pages == 1 {
			return current, nil
		}
		current = distinct(current, key) // an insertion repeats an entry on the next page
		joined := distinct(slices.Concat(current, previous), key)
		if stable := pass > 1 && len(joined) == len(current); stable || err != nil || pass == maxPasses {
			return joined, err
		}
		previous = current
	}
}

func readOnce[Page, Entry any](ctx context.Context, pager *runtime.Pager[Page], entries func(Page) []Entry) (all []Entry, pages int, err error) {
	for ; pager.More(); pages++ {
		page, err := pager.NextPage(ctx)
		if err != nil {
			return all, pages, err
		}
		all = append(all, entries(page)...)
	}
	return all, pages, nil
}

// distinct returns the first entry with each key.
func distinct[Entry any](entries []Entry, key func(Entry) string) (first []Entry) {
	seen := map[string]bool{}
	for _, entry := range entries {
		if k := key(entry); !seen[k] {
			seen[k], first = true, append(first, entry)
		}
	}
	return first
}
