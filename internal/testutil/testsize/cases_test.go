package testsize

import (
	"flag"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/race"
)

// recorder is a parent test that records its subtests and its output.
type recorder struct {
	*testing.T
	exclude     string // a subtest that -run does not match
	ran, output []string
	cleanup     func()
}

func (r *recorder) Name() string      { return "TestExample" }
func (r *recorder) Cleanup(f func())  { r.cleanup = f }
func (r *recorder) Error(args ...any) { r.Logf("error: %s", args...) }

func (r *recorder) Logf(format string, args ...any) {
	r.output = append(r.output, fmt.Sprintf(format, args...))
}

func (r *recorder) Run(name string, test func(*testing.T)) bool {
	if name != r.exclude {
		test(r.T)
	}
	return true
}

func (r *recorder) collect(oneIn int, names ...string) *Cases {
	cases := newCases(r, oneIn)
	for _, name := range names {
		cases.Add(name, func(*testing.T) { r.ran = append(r.ran, name) })
	}
	return cases
}

// mode contains the settings of a go test command.
type mode struct {
	short     bool
	run, slow string
}

func (m mode) set(t *testing.T) {
	t.Setenv("TIDBPRIVATELINK_SLOW_TESTS", m.slow)
	setFlag(t, "test.short", strconv.FormatBool(m.short))
	setFlag(t, "test.run", m.run)
	setFlag(t, "test.skip", "")
	setFlag(t, "test.failfast", "false")
}

func TestNumberOfCases(t *testing.T) {
	for name, test := range map[string]struct {
		mode                             mode
		total, oneIn, want, wantWithRace int
	}{
		"table":                  {mode{}, 24, 1, 24, 6},
		"table, short":           {mode{short: true}, 24, 1, 3, 3},
		"single row, short":      {mode{short: true}, 1, 1, 1, 1},
		"matrix":                 {mode{}, 24, 3, 8, 2},
		"small matrix":           {mode{}, 2, 30, 1, 1},
		"matrix, short":          {mode{short: true}, 24, 3, 1, 1},
		"matrix, slow":           {mode{slow: "1"}, 24, 3, 24, 2},
		"matrix, slow and short": {mode{slow: "1", short: true}, 24, 3, 1, 1},
		"matrix, selected":       {mode{run: ".", short: true}, 24, 3, 24, 24},
	} {
		t.Run(name, func(t *testing.T) {
			test.mode.set(t)
			want := test.want
			if race.Enabled {
				want = test.wantWithRace
			}
			r := &recorder{T: t}
			r.collect(test.oneIn, strings.Split("abcdefghijklmnopqrstuvwx"[:test.total], "")...).Run()
			log := fmt.Sprintf("matrix TestExample ran %d of %d cases", want, test.total)
			if len(r.ran) != want || !slices.Equal(r.output, []string{log}) {
				t.Errorf("ran %q with the output %q, want %q", r.ran, r.output, log)
			}
		})
	}
}

func TestOutput(t *testing.T) {
	const empty = "; error: the test ran no case"
	for name, test := range map[string]struct {
		run  string
		test func(*recorder)
		want string
	}{
		"no cases":         {"", func(r *recorder) { r.collect(1).Run() }, "matrix TestExample ran 0 of 0 cases" + empty},
		"empty sample":     {"", func(r *recorder) { LogCases(r, 0, 5) }, "matrix TestExample ran 0 of 5 cases" + empty},
		"Run is missing":   {"", func(r *recorder) { r.collect(1, "a"); r.cleanup() }, "error: the test collected cases, but did not call Run"},
		"omitted case":     {"", func(r *recorder) { c := r.collect(1, "a"); c.Omit(); c.Run() }, "matrix TestExample ran 1 of 2 cases"},
		"one is selected":  {"/a", func(r *recorder) { r.collect(1, "a", "b").Run() }, "matrix TestExample ran 1 of 2 cases"},
		"none is selected": {"/a", func(r *recorder) { r.collect(1, "b").Run() }, "matrix TestExample ran 0 of 1 cases"},
	} {
		t.Run(name, func(t *testing.T) {
			mode{run: test.run}.set(t)
			r := &recorder{T: t, exclude: "b"}
			test.test(r)
			if got := strings.Join(r.output, "; "); got != test.want {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}

func TestSampleHasEveryRowInAnyOrder(t *testing.T) {
	mode{}.set(t)
	want := "a/y b/z c/y d/x"
	if race.Enabled {
		want = "a/y"
	}
	names := strings.Fields("a/x a/y a/z b/x b/y b/z c/x c/y c/z d/x d/y d/z")
	for i := range names {
		r := &recorder{T: t}
		r.collect(100, slices.Concat(names[i:], names[:i])...).Run()
		slices.Sort(r.ran)
		if got := strings.Join(r.ran, " "); got != want {
			t.Errorf("starting with %s: ran %q, want %q", names[i], got, want)
		}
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
