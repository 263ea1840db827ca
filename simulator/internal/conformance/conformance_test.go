package conformance

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
)

// floors are the scores of TestConformance over all recordings, in percent. Raise them
// with the score, so that fidelity never decreases.
type floors struct {
	covered  float64 // interactions, of all
	statuses float64 // of covered interactions
	leaves   float64 // of their bodies
	headers  float64 // of their header fields, see comparedHeaders
}

var (
	// teamFloors has those of each folder. The second one has much that is not simulated.
	teamFloors = map[string]floors{
		"azure-recordings":      {covered: 88, statuses: 100, leaves: 99.9, headers: 99.9},
		"azure-recordings-2026": {covered: 51, statuses: 99.9, leaves: 99.5, headers: 99.4},
	}
	publicFloors = floors{covered: 100, statuses: 100, leaves: 99.9, headers: 100} // what internal/test/recordings fetches
)

// TestConformance replays recorded traffic of the real Azure Resource Manager and
// compares the replies field by field. The recordings belong to others and are not part
// of the repository: without them the test is skipped.
// -v shows the score, what is not covered and everything that differs.
func TestConformance(t *testing.T) {
	testsize.SkipUnlessAllCases(t)
	t.Parallel()
	recordings := loadRecordings(t)
	if len(recordings) == 0 {
		if dir := os.Getenv(recordingsVariable); dir != "" {
			t.Fatalf("%s: no recordings in %s", recordingsVariable, dir)
		}
		t.Skip("no recordings: run make conformance to download and replay a public set")
	}
	var total score
	folders := map[string]*score{}
	replayed := 0 // -run may leave some out
	for _, r := range recordings {
		t.Run(r.name, func(t *testing.T) {
			s := newReplay(t, r).run()
			slices.Sort(s.outOfCover)
			for _, what := range slices.Compact(s.outOfCover) {
				t.Logf("not covered: %s", what)
			}
			if len(s.differences) > 0 {
				t.Logf("differences (recorded, got):\n%s", strings.Join(s.differences, "\n"))
			}
			t.Log(s)
			total.add(s)
			if folders[r.folder] == nil {
				folders[r.folder] = &score{}
			}
			folders[r.folder].add(s)
			replayed++
		})
	}
	t.Logf("all: %v", &total)
	own := os.Getenv(recordingsVariable) != ""
	if !own && replayed == len(recordings) {
		checkCompared(t, total.compared)
	}
	for folder, s := range folders {
		floor := teamFloors[folder]
		if own {
			floor = publicFloors
		}
		t.Logf("%s: %v", folder, s)
		s.hold(t, floor)
	}
}

// hold fails the test if a share is below its floor.
func (s *score) hold(t *testing.T, floor floors) {
	t.Helper()
	for _, f := range []struct {
		what        string
		part, whole int
		floor       float64
	}{
		{"interactions are covered", s.covered, s.calls, floor.covered},
		{"statuses match", s.statuses, s.covered, floor.statuses},
		{"leaves match", s.leavesMatched, s.leaves, floor.leaves},
		{"header fields match", s.headersMatched, s.headers, floor.headers},
	} {
		if got := percent(f.part, f.whole); got < f.floor {
			t.Errorf("%.2f %% of the %s, the floor is %.2f %%", got, f.what, f.floor)
		}
	}
}
