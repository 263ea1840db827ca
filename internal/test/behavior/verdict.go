package main

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// correction is an entry of corrections.yaml.
type correction struct {
	Reason  string
	Cases   []pattern
	Changes []pattern
}

// pattern matches a whole line. A * stands for any text.
type pattern string

func (p pattern) matches(line string) bool {
	return regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(string(p)), `\*`, ".*") + "$").MatchString(line)
}

func (c correction) covers(name, change string) bool {
	return c.Reason != "" &&
		slices.ContainsFunc(c.Cases, func(p pattern) bool { return p.matches(name) }) &&
		slices.ContainsFunc(c.Changes, func(p pattern) bool { return p.matches(change) })
}

// verdict is the outcome of a comparison.
type verdict struct {
	breaks    []string // each has the name of a case, and one line for each change
	corrected int      // the number of cases whose changes are all intended
	unused    []correction
}

func judge(results []result, corrections []correction) (v verdict) {
	used := make([]bool, len(corrections))
	for _, r := range results {
		changes := compare("", r.earlier, r.current)
		var unexplained []string
		for _, change := range changes {
			if i := slices.IndexFunc(corrections, func(c correction) bool { return c.covers(r.name, change) }); i >= 0 {
				used[i] = true
			} else {
				unexplained = append(unexplained, change)
			}
		}
		if len(unexplained) > 0 {
			v.breaks = append(v.breaks, r.name+"\n\t"+strings.Join(unexplained, "\n\t"))
		} else if len(changes) > 0 {
			v.corrected++
		}
	}
	for i, c := range corrections {
		if !used[i] {
			v.unused = append(v.unused, c)
		}
	}
	return v
}

// err also reports unused corrections, because they could hide a later break.
func (v verdict) err() error {
	const file = "internal/test/behavior/corrections.yaml"
	var problems []error
	if len(v.breaks) > 0 {
		problems = append(problems, fmt.Errorf("%s\nthe cases above have changed; restore their results, or add a correction to %s", strings.Join(v.breaks, "\n"), file))
	}
	for _, c := range v.unused {
		problems = append(problems, fmt.Errorf("the correction of %q has no reason or matches no change; fix it or remove it from %s", c.Cases, file))
	}
	return errors.Join(problems...)
}
