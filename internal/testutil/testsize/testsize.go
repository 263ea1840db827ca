// Package testsize selects how much the tests run. By default, large matrices run a fixed sample.
// With -short the tests skip the runs that take seconds. With -run they include every case.
// With TIDBPRIVATELINK_SLOW_TESTS=1 they add the full-size runs behind the published figures.
// .ci/run does that for every package of the root module that would otherwise leave out a case.
package testsize

import (
	"os"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/race"
)

// SkipIfShort skips a large run under -short.
func SkipIfShort(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("large run: run without -short")
	}
}

// Full reports whether to run at full size. It is false under the race detector, because a smaller
// run starts the same goroutines.
func Full() bool {
	return os.Getenv("TIDBPRIVATELINK_SLOW_TESTS") != "" && !testing.Short() && !race.Enabled
}

// SkipUnlessFull skips a test unless [Full] is true.
func SkipUnlessFull(t testing.TB) {
	t.Helper()
	if !Full() {
		t.Skip("full size: set TIDBPRIVATELINK_SLOW_TESTS=1, and run without -short and -race")
	}
}
