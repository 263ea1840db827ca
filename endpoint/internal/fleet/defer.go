package fleet

import (
	"encoding/json"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/runner"
)

// A member saves the settings of its broken endpoint at least one step before it deletes anything. If many endpoints
// break at once, these settings can make the saved fleet too large for its storage. The step that has read them
// then forgets them, and their members start again later.

const (
	// assuredRoom is what the replacements may always add to a saved fleet, in bytes of JSON, so that a full fleet is
	// still repaired. replacementSize is the allowance for the state of each, apart from its settings.
	assuredRoom     = 8 << 10
	replacementSize = 200
	// Deferred members return after deferralPause, one per deferralInterval. TiDB Cloud's rate limit allows fewer
	// replacements than that.
	deferralPause    = 2 * time.Minute
	deferralInterval = time.Second
)

// heirs returns the members that have the settings of a predecessor.
func (f *scheduler) heirs() map[*member]bool {
	all := map[*member]bool{}
	for _, m := range f.members {
		if m.State().Former != nil {
			all[m] = true
		}
	}
	return all
}

// deferReplacements defers replacements until the fleet fits. saved contains the heirs before the step.
func (f *scheduler) deferReplacements(saved map[*member]bool, fits func() bool, now time.Time) {
	optional := f.deferrable(saved)
	keep := len(optional)
	due := now.Add(f.clock.Real(deferralPause))
	for _, m := range f.members {
		if m.Deferred {
			due = model.Later(due, m.Due)
		}
	}
	for keep > 0 && !fits() {
		deferred := optional[keep/2 : keep] // each check encodes the whole fleet, so there must be few
		keep /= 2
		for _, m := range deferred {
			f.replaced[m] = true
		}
		f.sweep()
		for _, m := range deferred {
			due = due.Add(f.clock.Real(deferralInterval))
			m.deferReplacement(f, now)
			f.enqueue(m, due)
		}
	}
}

// deferrable returns the members that have just read the settings for a replacement, except those within assuredRoom.
func (f *scheduler) deferrable(saved map[*member]bool) (optional []*member) {
	used := 0
	size := func(m *member) int {
		data, _ := json.Marshal(m.State().Former) // strings always encode
		return replacementSize + len(data)
	}
	var recent []*member
	for _, m := range f.ordered() {
		switch {
		case m.State().Former == nil:
		case saved[m], m.Resting, !m.Started(), m.State().Replacing:
			used += size(m)
		default:
			recent = append(recent, m)
		}
	}
	for i, m := range recent {
		first := used == 0
		if used += size(m); used > assuredRoom && !first {
			return recent[i:]
		}
	}
	return nil
}

// deferReplacement gives the member a new run that knows nothing about its endpoint's settings.
func (m *member) deferReplacement(f *scheduler, now time.Time) {
	from := runner.Checkpoint{State: m.State().AfterDeferral(), Endpoint: m.snapshot()}
	m.Run, m.Needs, m.Deferred = m.newRun(f, m.Spec()), now, true
	m.Resume(from)
	if m.Ready {
		m.Ready, m.Lost = false, now
	}
}
