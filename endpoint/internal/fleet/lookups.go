package fleet

import (
	"slices"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
)

// lookups tracks the steps that begin by looking up their endpoint service. The members of a node group share one
// request for it, so a cluster that does not respond would otherwise occupy every slot with one request.
type lookups struct {
	contested bool      // the fleet has more than one node group
	running   []*member // at most one for each slot
	// waiting contains the members that are out of the queues, at most until the round ends.
	waiting map[model.NodeGroupID][]*member
}

// sharedLookupSlots returns the number of running lookups from which a member may not join another member's
// request. The other half of the slots remains for members that send their own.
func (f *scheduler) sharedLookupSlots() int { return f.limit / 2 }

// needsLookup reports whether a member's next step looks up its service.
func (f *scheduler) needsLookup(m *member) bool {
	return !m.FoundService() && !f.view.known(m.Spec().NodeGroup).fresh
}

// admit reports whether a member may take a slot. If not, the member waits for a lookup of its node group to end.
func (f *scheduler) admit(m *member) bool {
	l, group := &f.lookups, m.Spec().NodeGroup
	if !l.contested || !f.needsLookup(m) {
		return true
	}
	sameGroup := func(other *member) bool { return other.Spec().NodeGroup == group }
	if len(l.running) >= f.sharedLookupSlots() && slices.ContainsFunc(l.running, sameGroup) {
		l.waiting[group] = append(l.waiting[group], m)
		return false
	}
	l.running = append(l.running, m)
	return true
}

// endLookup queues the members that have waited for a step. If the service is still unknown, it queues only those
// that can run, or each failure would cost time for every member of the node group.
func (f *scheduler) endLookup(m *member) {
	l, group := &f.lookups, m.Spec().NodeGroup
	l.running = slices.DeleteFunc(l.running, func(other *member) bool { return other == m })
	n := len(l.waiting[group])
	if !f.view.known(group).fresh {
		n = min(n, f.limit)
	}
	f.requeue(group, n)
}

// requeueAll queues every member that waits for a lookup.
func (f *scheduler) requeueAll() {
	for group, waiting := range f.lookups.waiting {
		f.requeue(group, len(waiting))
	}
}

// requeue queues the first n waiting members of a node group.
func (f *scheduler) requeue(group model.NodeGroupID, n int) {
	if n == 0 {
		return
	}
	waiting := f.lookups.waiting[group]
	for _, m := range waiting[:n] {
		f.place(m)
	}
	f.lookups.waiting[group] = waiting[n:]
}
