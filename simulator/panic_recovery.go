package simulator

import (
	"fmt"
	"net/http"
	"runtime/debug"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/redact"
)

// recovered turns a panic during a request into a response with status 500. entries is the
// number of journal entries before the request. The caller holds the lock.
func (s *Simulator) recovered(now time.Time, q *kernel.Request, entries int, cause any) answered {
	s.journal.noteDefect(fmt.Sprintf("%s %s: %v\n%s", q.Method, q.Path, cause, debug.Stack()))
	if s.journal.total() == entries {
		s.journal.changes(s.state.DueChanges())
	}
	message := fmt.Sprintf("The simulator failed to process this request because of a bug. Please report it. Cause: %v.", cause)
	if !s.rollBack(now) {
		message += " The request may have been partly applied."
	}
	response := refuse(http.StatusInternalServerError, "SimulatorInternalError", message)
	response.Cloud, response.Route = kernel.None, "internal error"
	s.journal.add(heldEntry{
		Time: now, Cloud: string(response.Cloud), Method: q.Method, Path: q.Path, Query: redact.Query(q.Query),
		Route: response.Route, Status: response.Status, Caller: q.Cause.Caller,
	})
	return answered{Reply: response, number: s.journal.total(), at: now}
}

// rollBack rebuilds the state from the recorded steps, which discards the effects of a request
// that was interrupted. Without it, Save would write a file that does not load. It returns false
// if the steps are not available. The caller holds the lock.
func (s *Simulator) rollBack(now time.Time) bool {
	steps, err := s.recorder.kept()
	if err != nil {
		return false
	}
	rebuilt := s.another()
	for _, step := range steps {
		if _, err := rebuilt.playBack(step); err != nil {
			return false
		}
	}
	rebuilt.state.Settle(now)
	rebuilt.state.CopyTokens(s.state)
	s.state, s.journal.secrets, s.lagging = rebuilt.state, rebuilt.state.Secrets(), nil
	return true
}

// noteDefect stores the description of a panic for ReportTo.
func (j *journal) noteDefect(text string) {
	if len(j.defects) < maxUnsupported {
		j.defects = append(j.defects, text)
	}
}
