package decide

import (
	"errors"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
)

// RetryRead counts a failed read, and reports whether the run should read again.
func (m *Memory) RetryRead(err error, t Timing, now time.Time) bool {
	if m.Trouble.IsZero() {
		m.Trouble.Since = now
	}
	m.Trouble.Looks++
	m.Trouble.Conclusion = failure.Plainly(err)
	m.Trouble.Err = err
	return !m.Trouble.Confirmed(t.ConfirmAfter, now)
}

// ReadAgain makes a full read the next action. It serves a run whose first read failed before any decision.
func (m *Memory) ReadAgain() { m.Action = model.ActionConfirm }

// RetryChange counts a transient failure of a change, and reports whether the run should try again.
func (m *Memory) RetryChange(action model.Action, err error, service model.ServiceSnapshot, t Timing, now time.Time) bool {
	m.Refused.Add(string(action), now)
	m.Refused.Err = err
	if action == model.ActionAccept && m.Refused.Looks > 1 && model.ClusterChanging(service.ClusterState) {
		m.Held = true
		m.Refused = Doubt{}
		return true
	}
	return !m.Refused.Confirmed(t.retryFor(*m), now)
}

// RetryOperation counts an Azure operation that failed, and reports whether the run should start it again.
func (m *Memory) RetryOperation(action model.Action, err error, t Timing, now time.Time) bool {
	m.Busy.Add(string(action), now)
	mayPass := errs.Busy(err) || errors.Is(err, errs.ErrStaleReference)
	if !mayPass || m.Busy.Confirmed(t.ConfirmAfter, now) {
		return false
	}
	m.AllowRetry(action)
	return true
}

// RetryPause returns how long to wait after a rejected request, before the read that precedes the retry.
func (d Doubt) RetryPause(t Timing, now time.Time) time.Duration {
	pause := d.pauseWithin(t.duration(discoveryWait), t.ConfirmAfter, now)
	if errs.NameTaken(d.Err) {
		pause = t.Clock.Real(nameAgain)
	}
	return max(pause, RequestedPause(d.Err))
}

// RequestedPause returns how long a run waits because of the Retry-After of a failed request, or 0.
func RequestedPause(err error) time.Duration { return min(errs.RetryAfter(err), MaxRetryAfter) }

// MaxRetryAfter bounds the Retry-After that a run observes.
const MaxRetryAfter = pipeline.MaxWait

// Azure may keep the name of a private endpoint for "at least 20 minutes" after it is deleted and
// no longer listed (documented). The run retries the creation every minute.
const (
	nameHeld  = 30 * time.Minute
	nameAgain = time.Minute
)
