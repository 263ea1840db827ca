package testsize

import (
	"crypto/sha256"
	"maps"
	"slices"
	"strings"
)

// sample chooses among the names of a test's cases.
type sample struct {
	ranked []string
	chosen map[string]bool
}

// newSample ranks the names by a hash, so that their order does not matter. The hash includes the name
// of the test, so that tests which share a table choose different rows.
func newSample(test string, names []string) sample {
	hashes := map[string][]byte{}
	for _, name := range names {
		sum := sha256.Sum256([]byte(test + "/" + name))
		hashes[name] = sum[:]
	}
	byHash := func(a, b string) int { return slices.Compare(hashes[a], hashes[b]) }
	return sample{ranked: slices.SortedFunc(maps.Keys(hashes), byHash), chosen: map[string]bool{}}
}

// fill adds names until at least one in n is chosen.
func (s sample) fill(n int) {
	for _, name := range s.ranked {
		if n*len(s.chosen) >= len(s.ranked) {
			return
		}
		s.chosen[name] = true
	}
}

// coverRows adds names until the sample includes every row. To keep the sample small, it prefers the
// names with the most new rows.
func (s sample) coverRows() {
	most := 0
	for _, name := range s.ranked {
		most = max(most, len(rowsOf(name)))
	}
	covered := map[row]bool{}
	for required := most; required > 0; required-- {
		for _, name := range s.ranked {
			added := slices.DeleteFunc(rowsOf(name), func(r row) bool { return covered[r] })
			if len(added) < required {
				continue
			}
			s.chosen[name] = true
			for _, r := range added {
				covered[r] = true
			}
		}
	}
}

// row is an entry in one of the tables that a matrix combines.
type row struct {
	table int
	name  string
}

// rowsOf returns the rows that a case combines. A name without a slash, such as a seed, has none.
func rowsOf(name string) (rows []row) {
	if !strings.Contains(name, "/") {
		return nil
	}
	for table, part := range strings.Split(name, "/") {
		rows = append(rows, row{table, part})
	}
	return rows
}
