package testsize

import (
	"crypto/sha256"
	"encoding/binary"
	"flag"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/race"
)

// AllCases reports whether large matrices run every case. They do at full size, while golden files are
// rewritten, and if -run selects the tests, so that a case that failed in CI can be run by its name.
func AllCases() bool {
	update := flag.Lookup("update")
	rewrites := update != nil && update.Value.String() == "true"
	return Full() || rewrites || flag.Lookup("test.run").Value.String() != ""
}

// SkipUnlessAllCases skips a large run that has no smaller sample, unless [AllCases] is true.
func SkipUnlessAllCases(t testing.TB) {
	t.Helper()
	SkipIfShort(t)
	if !AllCases() {
		t.Skip("large run: select the test with -run")
	}
}

// Sample skips all but about one in n cases of a large matrix, unless [AllCases] is true. Half of
// that sample runs under the race detector, and a quarter with -short. Call it first in each subtest.
func Sample(t testing.TB, n uint32) {
	t.Helper()
	if testing.Short() {
		n *= 4
	} else if race.Enabled {
		n *= 2
	}
	if !AllCases() && !inSample(t.Name(), n) {
		t.Skip("not in the sample: select the test with -run")
	}
}

// inSample depends only on the name, so that neither the order of the cases nor a new case changes the sample.
func inSample(name string, n uint32) bool {
	sum := sha256.Sum256([]byte(name))
	return binary.BigEndian.Uint32(sum[:])%n == 0
}
