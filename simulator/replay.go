package simulator

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/backdoor"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/world"
)

// divergedRemedy ends the errors of a replay that does not rebuild the saved state.
const divergedRemedy = "load the file with the version that saved it; if that also fails, the file was edited or depends on a secret that Save omits, and you must create the state again"

// restore replays a step of a state file and records it for the next Save. It returns an error if
// a request succeeds that failed originally, or the reverse.
func (s *Simulator) restore(step savedStep) error {
	reply, err := s.playBack(step)
	if err != nil {
		return asCommandError(err)
	}
	if q := step.Request; step.diverges(reply) {
		return fmt.Errorf("%s %s now returns status %d, which differs from its result when the state was saved: %s", q.Method, q.Path, reply.Status, divergedRemedy)
	}
	step.Status, step.IDs = reply.Status, s.state.IDPosition()
	s.recorder.add(step)
	return nil
}

// diverges reports whether a replayed request succeeded although it failed originally, or the reverse.
func (s *savedStep) diverges(reply kernel.Reply) bool {
	if s.Status == 0 {
		// Older files have no status, but they contain only requests that had an effect or succeeded.
		return reply.Traceless
	}
	return s.Request != nil && (s.Status >= http.StatusBadRequest) != (reply.Status >= http.StatusBadRequest)
}

// verify compares the state at the time of saving with the checksums that the file has.
func (s *Simulator) verify(now time.Time, want world.Checksums) error {
	s.settle(now)
	got := s.state.Checksums()
	if want.Resources != "" && want.Resources != got.Resources || want.Versions != "" && want.Versions != got.Versions {
		return errors.New("the rebuilt state does not match the checksums in the file: " + divergedRemedy)
	}
	return nil
}

// settle applies the events that are due and adds their changes to the journal.
func (s *Simulator) settle(now time.Time) {
	s.state.Settle(now)
	s.journal.changes(s.state.Changes())
}

// playBack applies a recorded step again, under the rules of its time. The reply is zero for a
// command.
func (s *Simulator) playBack(step savedStep) (reply kernel.Reply, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("internal error in the simulator: %v", p)
		}
	}()
	s.settle(step.At)
	// An earlier step may have used fewer IDs than it did originally, for example because two
	// secrets that differed are both redacted. That must not change the IDs of this step.
	if step.IDs != nil {
		if err := s.state.SeekIDs(step.IDs); err != nil {
			return reply, fmt.Errorf("field IDs: %w", err)
		}
	}
	s.state.Under(step.Rules, func() {
		switch {
		case step.Request != nil:
			reply = s.playBackRequest(step)
		case step.Call == "" && step.IDs != nil: // the step only moves the ID generator
			s.state.Because(kernel.Cause{})
		default:
			err = s.playBackCommand(step)
		}
	})
	return reply, err
}

func (s *Simulator) playBackRequest(step savedStep) kernel.Reply {
	q := step.Request
	s.request = kernel.Request{
		As: q.As, Method: q.Method, BaseURL: q.BaseURL, Path: q.Path, RawPath: q.RawPath, Query: q.Query,
		ContentType: q.ContentType, IfMatch: q.IfMatch, IfNoneMatch: q.IfNoneMatch, Body: []byte(q.Body),
		Cause: kernel.Cause{Entry: s.journal.total() + 1, Caller: step.Caller},
	}
	if step.Results != nil || step.trace != nil {
		s.request.Template = &kernel.TemplateReplay{Results: step.Results, Trace: step.trace, Original: step.original}
	}
	pending := s.failuresBefore(&s.request)
	reply, due, done := s.state.Step(step.At, &s.request)
	if s.journal.limit > 0 {
		reply.ValidateOnly = s.state.ValidatesOnly(&s.request)
		reply.FailureID = cmp.Or(reply.FailureID, s.usedFailure(pending))
		header := http.Header{}
		if q.ContentType != "" {
			header.Set("Content-Type", q.ContentType)
		}
		s.journal.record(step.At, &s.request, header, &reply, due, done, nil, 0)
	}
	return reply
}

func (s *Simulator) playBackCommand(step savedStep) error {
	c := backdoor.FindCommand(world.Commands(), step.Call)
	if c == nil || !c.Recorded {
		return fmt.Errorf("command %q is unknown or cannot appear in a state file", step.Call)
	}
	args, err := c.Decode(step.Args)
	if err != nil {
		return err
	}
	due := len(s.state.Changes())
	d := door{s, step.Caller}
	s.state.Because(d.cause(c.Name))
	if _, err = c.Apply(s.state, step.At, args); err != nil {
		return err
	}
	d.tell(step.At, c.Name, args, "")
	s.journal.changes(s.state.Changes()[due:])
	return nil
}
