package testsize

import (
	"crypto/sha256"
	"encoding/binary"
	"flag"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/race"
)

// AllCases reports whether large matrices run every case. They do at full size, and if -run selects
// the tests, so that a case that failed in CI can be run by its name.
func AllCases() bool {
	return Full() || flag.Lookup("test.run").Value.String() != ""
}

// Sample skips all but about one in n cases of a large matrix, unless [AllCases] is true. With -short
// or the race detector, half of that sample runs. Call it first in the subtest of each case.
func Sample(t testing.TB, n uint32) {
	t.Helper()
	if testing.Short() || race.Enabled {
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
