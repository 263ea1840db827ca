package deployments

import (
	"slices"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm"
)

// sort moves every resource behind those that it depends on. Of the resources that are ready, the
// first in the template comes next.
func (t *template) sort() *arm.Error {
	if failure := t.resolve(); failure != nil {
		return failure
	}
	s := newSchedule(t.resources)
	var sorted []*templateResource
	for len(s.ready) > 0 {
		r := t.resources[s.ready[0]]
		s.ready, sorted = s.ready[1:], append(sorted, r)
		s.finish(r)
	}
	if i := slices.IndexFunc(s.waits, func(n int) bool { return n > 0 }); i >= 0 {
		return errInvalidTemplate("Circular dependency detected on resource: '" + t.resources[i].id() + "'. Please see https://aka.ms/arm-syntax-resources for usage details.")
	}
	t.resources = sorted
	return nil
}

// schedule tracks which resources can be deployed. It identifies them by their index in the template.
type schedule struct {
	ready     []int // sorted
	waits     []int // how many milestones and references each resource still waits for
	finished  map[*dependency]int
	waiters   map[milestone][]int
	referrers map[*templateResource][]int
}

// milestone is reached when a number of a dependency's resources have finished.
type milestone struct {
	of       *dependency
	finished int
}

func newSchedule(resources []*templateResource) *schedule {
	s := &schedule{
		waits: make([]int, len(resources)), finished: map[*dependency]int{},
		waiters: map[milestone][]int{}, referrers: map[*templateResource][]int{},
	}
	for i, r := range resources {
		for _, d := range r.needs {
			m := milestone{d, len(d.deployed)}
			if r.isPartOf(d) {
				m.finished--
			}
			if m.finished > 0 {
				s.waiters[m] = append(s.waiters[m], i)
				s.waits[i]++
			}
		}
		for _, other := range r.refs {
			s.referrers[other] = append(s.referrers[other], i)
			s.waits[i]++
		}
		if s.waits[i] == 0 {
			s.ready = append(s.ready, i)
		}
	}
	return s
}

// finish releases the resources that wait for r.
func (s *schedule) finish(r *templateResource) {
	s.release(s.referrers[r])
	for _, d := range r.partOf {
		s.finished[d]++
		s.release(s.waiters[milestone{d, s.finished[d]}])
	}
}

func (s *schedule) release(waiters []int) {
	for _, i := range waiters {
		if s.waits[i]--; s.waits[i] == 0 {
			at, _ := slices.BinarySearch(s.ready, i)
			s.ready = slices.Insert(s.ready, at, i)
		}
	}
}
