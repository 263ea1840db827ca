package testsize

import (
	"flag"
	"strconv"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/race"
)

// namedCase records whether it was skipped.
type namedCase struct {
	testing.TB
	name    string
	skipped bool
}

func (c *namedCase) Name() string { return c.name }
func (c *namedCase) Skip(...any)  { c.skipped = true }

func TestSample(t *testing.T) {
	const all, sample, half, quarter = "abcdefghijklmnopqrstuvwx", "bfhkpqtvx", "bfhvx", "f"
	for name, test := range map[string]struct {
		short              bool
		run, slow          string
		want, wantWithRace string
	}{
		"default":        {want: sample, wantWithRace: half},
		"short":          {short: true, want: quarter, wantWithRace: quarter},
		"slow":           {slow: "1", want: all, wantWithRace: half},
		"slow and short": {slow: "1", short: true, want: quarter, wantWithRace: quarter},
		"selected":       {run: ".", want: all, wantWithRace: all},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("TIDBPRIVATELINK_SLOW_TESTS", test.slow)
			setFlag(t, "test.short", strconv.FormatBool(test.short))
			setFlag(t, "test.run", test.run)
			got, want := "", test.want
			if race.Enabled {
				want = test.wantWithRace
			}
			for _, letter := range all {
				c := &namedCase{TB: t, name: string(letter)}
				if Sample(c, 3); !c.skipped {
					got += c.name
				}
			}
			if got != want {
				t.Errorf("ran the cases %q, want %q", got, want)
			}
		})
	}
}

func setFlag(t *testing.T, name, value string) {
	t.Helper()
	set := func(value string) {
		if err := flag.Set(name, value); err != nil {
			t.Fatal(err)
		}
	}
	before := flag.Lookup(name).Value.String()
	t.Cleanup(func() { set(before) })
	set(value)
}
