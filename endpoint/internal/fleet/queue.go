package fleet

import (
	"cmp"
	"container/heap"
	"slices"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
)

// members is a heap of members that wait, the first that is due on top; among equals,
// in the order of their indexes.
type members []*member

func (q members) Len() int { return len(q) }

func (q members) Swap(i, j int) { q[i], q[j] = q[j], q[i] }

func (q members) Less(i, j int) bool {
	return cmp.Or(q[i].Due.Compare(q[j].Due), cmp.Compare(q[i].index, q[j].index)) < 0
}

func (q *members) Push(m any) { *q = append(*q, m.(*member)) }

func (q *members) Pop() any {
	last := len(*q) - 1
	m := (*q)[last]
	(*q)[last] = nil
	*q = (*q)[:last]
	return m
}

func (f *scheduler) enqueue(m *member, due time.Time) {
	m.Due = due
	if deletes := m.Started() && m.Action() == model.ActionDeleteEndpoint; (m.registers() || deletes) && !due.After(time.Now()) {
		// These go before all reads, while their decisions are recent. The heap orders them by
		// node group, whose members share the requests that precede a change.
		m.Due = time.Time{}
	}
	f.place(m)
}

// place puts a member into the queue of what its next step needs.
func (f *scheduler) place(m *member) {
	f.vacancies.note(m)
	switch {
	case m.registers():
		m.cloud = inTiDBCloud
	case m.reads() && !m.alone && !f.reading.serves(m):
		m.cloud = toRead
	default:
		m.cloud = inAzure
	}
	heap.Push(&f.queue[m.cloud], m)
}

// sweep takes replaced members out of the queues.
func (f *scheduler) sweep() {
	if len(f.replaced) == 0 {
		return
	}
	gone := func(m *member) bool { return f.replaced[m] }
	for cloud := range f.queue {
		f.queue[cloud] = slices.DeleteFunc(f.queue[cloud], gone)
		heap.Init(&f.queue[cloud])
	}
	for m := range f.replaced {
		f.vacancies.forget(m)
	}
	clear(f.replaced)
}
