package control

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"
)

// Numbers is a set of journal entry numbers. Its ranges are in ascending order and do not overlap.
type Numbers []numberRange

type numberRange struct{ first, last int }

// parseNumbers reads numbers and ranges, such as 3 and 7-9, in any order. No entry has the number 0.
func parseNumbers(texts []string) (Numbers, error) {
	var ranges, merged Numbers
	for _, text := range texts {
		from, to, isRange := strings.Cut(text, "-")
		if !isRange {
			to = from
		}
		first, firstErr := strconv.Atoi(from)
		last, lastErr := strconv.Atoi(to)
		if cmp.Or(firstErr, lastErr) != nil || last < first {
			return nil, errors.New("entries must be journal entry numbers or ascending ranges, such as 3,7-9")
		}
		ranges = append(ranges, numberRange{first, last})
	}
	slices.SortFunc(ranges, func(a, b numberRange) int { return cmp.Compare(a.first, b.first) })
	for _, r := range ranges {
		if n := len(merged); n > 0 && r.first <= merged[n-1].last {
			merged[n-1].last = max(merged[n-1].last, r.last)
		} else {
			merged = append(merged, r)
		}
	}
	return merged, nil
}

// Contains reports whether a number is in the set.
func (n Numbers) Contains(number int) bool {
	i, _ := slices.BinarySearchFunc(n, number, func(r numberRange, number int) int { return cmp.Compare(r.last, number) })
	return i < len(n) && n[i].first <= number
}
