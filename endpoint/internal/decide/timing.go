package decide

import (
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
)

// Timing contains the client options that determine pauses.
type Timing struct {
	ConfirmAfter  time.Duration
	PollFrequency time.Duration // 0 for each cloud's default
	Clock         pipeline.Clock
	FailFast      bool
}

// After returns the pause between an action and the next read, for responses without Retry-After.
func (t Timing) After(action model.Action) time.Duration {
	switch {
	case t.PollFrequency > 0:
		return t.PollFrequency
	case action.Awaits() == model.ActionWaitForEndpoint:
		return t.Clock.Real(10 * time.Second) // Azure's Retry-After (recorded)
	}
	return t.Clock.Real(30 * time.Second)
}

// wait is the length of a confirmation. The times are those of the default ConfirmAfter.
type wait int

const (
	noWait        wait = iota // one read is enough
	briefWait                 // 10 seconds, which rules out one wrong response
	fullWait                  // 2 minutes, which also rules out stale reads
	discoveryWait             // 10 minutes, in which a cloud notices a new endpoint (assumed)
)

// duration returns the length of a wait. It shrinks with ConfirmAfter, which follows a simulator's clock.
func (t Timing) duration(w wait) time.Duration {
	switch w {
	case noWait:
		return 0
	case briefWait:
		return max(t.ConfirmAfter/12, 1)
	case discoveryWait:
		return max(t.ConfirmAfter, 5*min(t.ConfirmAfter, DefaultConfirmAfter))
	}
	return t.ConfirmAfter
}

// ApprovalWait returns how long Azure may take to approve a connection after its acceptance.
func (t Timing) ApprovalWait() time.Duration { return t.duration(discoveryWait) }

// retryFor returns how long a change must keep failing before the run gives up.
func (t Timing) retryFor(m Memory) time.Duration {
	if errs.NameTaken(m.Refused.Err) {
		return max(t.Clock.Real(nameHeld), t.ConfirmAfter)
	}
	isNew := m.Begun.Create || m.MayHaveCreated
	if isNew && m.Refused.Conclusion == string(model.ActionAccept) && errs.Declined(m.Refused.Err) {
		return t.duration(discoveryWait) // how TiDB Cloud rejects an endpoint that it has not discovered is not documented
	}
	return t.ConfirmAfter
}
