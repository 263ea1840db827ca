// Package nearest finds the valid name that a misspelled name was meant to be.
package nearest

import (
	"fmt"
	"strings"
)

// Name returns the valid name that differs least from name, ignoring letter case. It returns "" if
// none is close enough for the difference to be a typing mistake.
func Name(name string, valid []string) (best string) {
	name = strings.ToLower(name)
	limit := min(1+len(name)/6, 3)
	for _, candidate := range valid {
		if max(len(name)-len(candidate), len(candidate)-len(name)) > limit {
			continue
		}
		if d := distance(name, strings.ToLower(candidate)); d <= limit {
			best = candidate
			limit = d - 1
		}
	}
	return best
}

// Hint returns a suggestion to append to a message, such as ` (did you mean "method"?)`, or "".
// Unlike [Name], it also suggests a name that was shortened or extended.
func Hint(name string, valid []string) string {
	best := Name(name, valid)
	name = strings.ToLower(name)
	for _, candidate := range valid {
		lower := strings.ToLower(candidate)
		overlaps := strings.HasPrefix(name, lower) || strings.HasPrefix(lower, name)
		if best == "" && len(name) > 2 && overlaps {
			best = candidate
		}
	}
	if best == "" {
		return ""
	}
	return fmt.Sprintf(" (did you mean %q?)", best)
}

// distance counts the insertions, deletions, replacements and swaps of adjacent bytes that turn a into b.
func distance(a, b string) int {
	d := make([][]int, len(a)+1)
	for i := range d {
		d[i] = make([]int, len(b)+1)
		for j := range d[i] {
			switch {
			case i == 0 || j == 0:
				d[i][j] = i + j
			case a[i-1] == b[j-1]:
				d[i][j] = d[i-1][j-1]
			case min(i, j) > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1]:
				d[i][j] = 1 + min(d[i-2][j-2], d[i-1][j], d[i][j-1])
			default:
				d[i][j] = 1 + min(d[i-1][j-1], d[i-1][j], d[i][j-1])
			}
		}
	}
	return d[len(a)][len(b)]
}
