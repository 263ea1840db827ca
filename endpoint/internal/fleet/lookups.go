package fleet

import (
	"slices"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
)

// searches tracks the steps that began without their service. The members of a node group share one
// request for it, so a cluster that does not respond would otherwise hold every slot with one request.
type searches struct {
	running []*member
	// waiting has a key for each node group of the fleet. Its members are out of the queues, at most until the round ends.
	waiting map[model.NodeGroupID][]*member
}

// admit reports whether a member may take a slot. Otherwise it keeps the member. Those that would
// only wait for another member's request get half of the slots, unless the fleet has only one node group.
func (f *scheduler) admit(m *member) bool {
	s, group := &f.searches, m.Spec().NodeGroup
	if len(s.waiting) < 2 || m.FoundService() || f.view.known(group).fresh {
		return true
	}
	shares := func(other *member) bool { return other.Spec().NodeGroup == group }
	if len(s.running) < f.limit/2 || !slices.ContainsFunc(s.running, shares) {
		s.running = append(s.running, m)
		return true
	}
	s.waiting[group] = append(s.waiting[group], m)
	return false
}

// endSearch queues the members that have waited for a step. If the service is still unknown, it queues
// only those that can run, or each failure would cost time for every member of the group.
func (f *scheduler) endSearch(m *member) {
	s, group := &f.searches, m.Spec().NodeGroup
	s.running = slices.DeleteFunc(s.running, func(other *member) bool { return other == m })
	n := len(s.waiting[group])
	if n > f.limit && !f.view.known(group).fresh {
		n = f.limit
	}
	f.requeue(group, n)
}

// requeue queues the first n waiting members of a node group.
func (f *scheduler) requeue(group model.NodeGroupID, n int) {
	for _, m := range f.searches.waiting[group][:n] {
		f.place(m)
		f.searches.waiting[group] = f.searches.waiting[group][1:]
	}
}
