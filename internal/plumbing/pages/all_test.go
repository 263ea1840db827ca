package pages

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"
)

func TestAll(t *testing.T) {
	t.Parallel()
	errOutage := errors.New("outage")
	// Each letter is an entry, "|" separates the pages of a pass, and the page "!" fails.
	for name, test := range map[string]struct {
		passes []string
		want   string
		err    error
	}{
		"empty":               {[]string{""}, "", nil},
		"one page":            {[]string{"ab"}, "ab", nil},
		"unchanged":           {[]string{"ab|c", "ab|c"}, "abc", nil},
		"growing":             {[]string{"bc|cd", "ab|cd|e"}, "abcde", nil},
		"shrinks to one page": {[]string{"ab|", "bc"}, "bc", nil},
		"first pass shifts":   {[]string{"ab|de", "bc|de", "bc|de"}, "bcde", nil},
		"every pass shifts":   {[]string{"ab|de|fg", "bc|ef|g", "cd|fg"}, "cdfgbe", nil},
		"first pass fails":    {[]string{"ab|!"}, "ab", errOutage},
		"second pass fails":   {[]string{"ab|c", "!"}, "abc", errOutage},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			passes := 0
			newPager := func() *runtime.Pager[string] {
				pages := strings.Split(test.passes[passes], "|")
				passes++
				return runtime.NewPager(runtime.PagingHandler[string]{
					More: func(string) bool { return len(pages) > 0 },
					Fetcher: func(context.Context, *string) (string, error) {
						page := pages[0]
						if pages = pages[1:]; page == "!" {
							return "", errOutage
						}
						return page, nil
					},
				})
			}
			all, err := All(t.Context(), newPager, func(page string) []string { return strings.Split(page, "") }, strings.ToLower)
			if got := strings.Join(all, ""); got != test.want || !errors.Is(err, test.err) || passes != len(test.passes) {
				t.Errorf("got %q and error %v after %d passes, want %q and %v after %d", got, err, passes, test.want, test.err, len(test.passes))
			}
		})
	}
}
