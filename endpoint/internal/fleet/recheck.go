package fleet

import (
	"container/heap"
	"strings"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// LookNow implements endpoint.Fleet.LookNow.
func (f *Fleet) LookNow(ids ...privatelink.PrivateEndpointID) (n int) {
	named := map[string]bool{}
	for _, id := range ids {
		named[strings.ToLower(id.String())] = true
	}
	engine, now := f.init(), time.Now()
	for key, m := range engine.members {
		// A mismatched removal has found somebody else's endpoint, and would delete whatever matches the spec by now.
		if !named[key] && (len(ids) > 0 || m.removalMismatched()) {
			continue
		}
		n++
		if m.Resting {
			engine.restart(m, time.Time{})
		} else if m.cloud == toRead {
			m.Due, m.Needs = time.Time{}, now
		} else if m.Due.After(now) {
			m.Due = now
		}
	}
	if n > 0 {
		for cloud := range engine.queue {
			heap.Init(&engine.queue[cloud])
		}
	}
	return n
}

// restart starts a new run for a member that has its result.
func (f *scheduler) restart(m *member, now time.Time) {
	m.again(f)
	f.view.doubt(m.Spec().NodeGroup)
	f.enqueue(m, now)
}

// again returns the pause before the next probe of a setback, after the given number of probes. The
// pause for a rejected credential does not grow, because somebody may be replacing the credential.
func (s setback) again(tries int) time.Duration {
	if s.Credential {
		return time.Minute
	}
	return time.Minute << min(tries, 4)
}

// trial is the time of the next probe of a setback, and the number of probes so far.
type trial struct {
	due   time.Time
	tries int
}

// trials returns the next probe for each setback that has stopped members and is not being probed now.
func (f *scheduler) trials() map[setback]trial {
	all, looked := map[setback]trial{}, map[setback]time.Time{}
	for _, m := range f.members {
		if m.Resting && m.Met != (setback{}) {
			looked[m.Met] = model.Later(looked[m.Met], m.Looked)
			all[m.Met] = trial{tries: max(all[m.Met].tries, m.Tries)}
		}
	}
	for met, t := range all {
		all[met] = trial{looked[met].Add(f.clock.Real(met.again(t.tries))), t.tries}
	}
	for _, m := range f.members {
		if !m.Resting {
			delete(all, m.Scouts)
		}
	}
	return all
}

// tryAgain restarts the member that has waited longest, to probe whether its setback has ended.
func (f *scheduler) tryAgain(now time.Time) {
	for met, trial := range f.trials() {
		if trial.due.After(now) {
			continue
		}
		var first *member
		for _, m := range f.ordered() {
			if m.stoppedBy(met) && (first == nil || m.Looked.Before(first.Looked)) {
				first = m
			}
		}
		f.restart(first, now)
		first.Tries, first.Scouts = trial.tries+1, met
	}
}

func (m *member) stoppedBy(met setback) bool { return m.Resting && m.Met == met }

// learn restarts the other stopped members when the member that probes their setback succeeds.
func (f *scheduler) learn(m *member, now time.Time) {
	answered := !m.State().ReadFailed() && m.State().Refused.IsZero()
	if met := m.Scouts; met != (setback{}) && answered && setbackOf(m.err) != met {
		m.Scouts, m.Tries = setback{}, 0
		for _, other := range f.ordered() {
			if other.stoppedBy(met) {
				f.restart(other, now)
			}
		}
	}
}

// soon is the delay before the first recheck of an adopted endpoint. Its previous owner, such as
// another fleet, may still remove it.
const soon = 5 * time.Minute

// lasts returns how long the member's last result stays valid, which is at most after.
func (f *scheduler) lasts(m *member, after time.Duration) time.Duration {
	if m.Adopted.IsZero() {
		return after
	}
	return min(after, max(f.clock.Real(soon), m.Looked.Sub(m.Adopted)))
}

// notice records that a member which was ready is not connected any more, once that is confirmed.
func (m *member) notice(now time.Time) {
	switch {
	case !m.Ready:
	case m.err != nil || !m.Started() || m.State().ReadFailed(): // nothing is confirmed
	case m.Action().Info().WhileReady && !m.updatesBrokenEndpoint():
	case m.State().Begun.Has(model.ActionUpdateTags) && m.Situation().Verdict(m.Spec()).Ready: // only waiting for its tags
	default:
		m.Ready, m.Lost = false, now
	}
}
