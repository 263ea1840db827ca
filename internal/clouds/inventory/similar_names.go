package inventory

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// maxListedNames limits the cluster names in an error.
const maxListedNames = 20

// similarNames lists all names. If there are too many, it lists those that share the most pairs of adjacent
// letters with the typed name. Unlike an edit distance, that also finds a name from its parts in any order.
func similarNames(names []string, typed string) string {
	if len(names) <= maxListedNames {
		return strings.Join(names, ", ")
	}
	wanted, shared := letterPairs(typed), map[string]int{}
	for _, name := range names {
		count := 0
		for pair := range letterPairs(name) {
			if wanted[pair] {
				count++
			}
		}
		shared[name] = count
	}
	// Of two names that share as many pairs, the shorter has fewer other letters.
	slices.SortStableFunc(names, func(a, b string) int { return cmp.Or(shared[b]-shared[a], len(a)-len(b)) })
	return fmt.Sprintf("%s and %d more", strings.Join(names[:maxListedNames], ", "), len(names)-maxListedNames)
}

func letterPairs(name string) map[string]bool {
	name = strings.ToLower(name)
	pairs := map[string]bool{}
	for i := range len(name) - 1 {
		pairs[name[i:i+2]] = true
	}
	return pairs
}
