package endpoint

import (
	"sync"
	"time"
)

// unfinishedRemovals lets a Disconnect continue where an earlier call of the same client was
// interrupted. Without it, calls that are shorter than ConfirmAfter could never confirm that an
// endpoint is gone. It is safe for concurrent use.
type unfinishedRemovals struct {
	mu   sync.Mutex
	runs map[string]unfinishedRemoval // by endpoint ID in lower case
}

type unfinishedRemoval struct {
	spec         Spec
	memory       memory
	history      history
	last         EndpointSnapshot
	stopped, due time.Time
}

// resumeWithin is how long an unfinished removal is kept. It exceeds the longest backoff of a
// Kubernetes work queue, about 17 minutes.
const resumeWithin = time.Hour

// keep stores the progress of a run whose context has ended.
func (u *unfinishedRemovals) keep(r *run) {
	if r.operation != nil {
		r.dropOperation()
	}
	now := time.Now()
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.runs == nil || len(u.runs) >= maxSightings {
		u.runs = map[string]unfinishedRemoval{}
	}
	u.runs[r.spec.key()] = unfinishedRemoval{r.spec, r.memory, r.history, r.endpoint.Snapshot(), now, now.Add(r.pause)}
}

// take removes and returns the unfinished removal of a spec's endpoint.
func (u *unfinishedRemovals) take(spec Spec) (unfinishedRemoval, bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	earlier, ok := u.runs[spec.key()]
	delete(u.runs, spec.key())
	return earlier, ok && sameSpec(earlier.spec, spec) && time.Since(earlier.stopped) < resumeWithin
}

// continueRemoval gives a run that has just read both clouds the progress of an earlier run, unless
// the endpoint or its registration has been re-created since.
func (r *run) continueRemoval() {
	earlier, ok := r.client.seen.removals.take(r.spec)
	e := r.endpoint.Snapshot()
	if !ok || e.NetworkInterfaceID != "" && e.NetworkInterfaceID != earlier.last.NetworkInterfaceID || e.Connection.ID != "" && e.Connection.ID != earlier.last.Connection.ID {
		return
	}
	m := earlier.memory
	r.Shown, r.history = m.Shown, earlier.history
	// Earlier reads cannot show what happened between the calls, so a call that has the time confirms again.
	if r.hurried {
		m.adjustClock(earlier.stopped, earlier.due, time.Now())
		r.Doubt, r.Refused, r.changes, r.ReadOnly = m.Doubt, m.Refused, m.changes, m.ReadOnly
		// Somebody may have connected the endpoint again since the earlier deletion.
		r.Unproven = r.Unproven || time.Since(earlier.stopped) > r.client.confirmAfter()
	}
}
