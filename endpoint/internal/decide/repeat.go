package decide

import (
	"errors"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// A blocking call that is shorter than a confirmation could never finish one. So a call that its context ends leaves
// its progress to the client's next call with the same arguments. This file defines what that call inherits.
//
// Earlier reads cannot show what happened between the calls. Therefore, a call inherits only what it has no time to
// find out, and only a removal makes a change because of inherited reads.

// Request is the comparable part of a goal. Two calls with the same Request and spec repeat each other.
type Request struct {
	purpose purpose
	address string
	noWait  bool
}

// Request returns what the caller has asked for.
func (g Goal) Request() Request { return Request{g.purpose, g.address, g.noWait} }

// Unfinished is the progress of an interrupted call. It contains no error, because an error can refer to
// a response, its request's context and a token.
type Unfinished struct {
	state                          State
	networkInterface, registration string        // the IDs in the last read
	retryFor                       time.Duration // how long a call needs to finish the retries
	stopped, due                   time.Time     // when the call ended, and when it would have read again
}

// Leave returns the progress of a call that was interrupted at the time now, and reports whether there is any.
func (s State) Leave(g Goal, t Timing, last model.EndpointSnapshot, now time.Time, pause time.Duration) (Unfinished, bool) {
	left := Unfinished{
		networkInterface: last.NetworkInterfaceID, registration: last.Connection.ID,
		retryFor: t.retryFor(s.Memory), stopped: now, due: now.Add(pause),
	}
	if left.retryFor > t.ConfirmAfter {
		// Long retries have a fixed interval, so a call's last attempt can be that long before its end.
		left.retryFor += s.Refused.RetryPause(t, now)
	}
	if !g.Removes() {
		// An interrupted change may have succeeded, and stale reads must then get their full time.
		if s.Action.Changes() || awaited(s.Refused.Err) {
			return Unfinished{}, false
		}
		s = State{Memory: Memory{Doubt: s.Doubt, Refused: s.Refused}}
	}
	s.Refused.Err, s.Trouble = nil, Doubt{}
	if s.Failure != nil {
		s.Failure = new(*s.Failure)
		s.Failure.Cause = nil
	}
	left.state = s
	return left, g.Removes() || s != State{}
}

// Repetition is a blocking call that has made its first read.
type Repetition struct {
	Observation
	Goal     Goal
	Spec     model.Spec
	Deadline time.Time // zero if there is none
	Hurried  bool      // the call began with less than twice ConfirmAfter
}

// ResumeWithin is how long the progress of a removal remains valid. It exceeds the longest backoff of a
// Kubernetes work queue, about 17 minutes. The progress of other calls is valid for ConfirmAfter.
const ResumeWithin = time.Hour

// Continue gives a call what it may inherit from an earlier call.
func (s *State) Continue(earlier Unfinished, call Repetition, t Timing) {
	idle := call.At.Sub(earlier.stopped)
	if idle >= ResumeWithin || earlier.superseded(call.Endpoint) {
		return
	}
	earlier.state.AdjustClock(earlier.stopped, earlier.due, call.At)
	switch late := idle > t.ConfirmAfter; {
	case call.Goal.Removes():
		s.continueRemoval(earlier.state, call.Hurried, late)
	case !late && !call.Deadline.IsZero():
		s.continueEnding(earlier, call, t)
	}
}

// superseded reports whether the private endpoint or its registration has been re-created since the earlier call.
func (u Unfinished) superseded(e model.EndpointSnapshot) bool {
	newEndpoint := e.NetworkInterfaceID != "" && e.NetworkInterfaceID != u.networkInterface
	newRegistration := e.Connection.ID != "" && e.Connection.ID != u.registration
	return newEndpoint || newRegistration
}

// continueRemoval inherits what an earlier removal knew about the endpoint. A hurried call also inherits its
// changes, its confirmation and its retries. Any other call has the time to confirm again.
func (s *State) continueRemoval(earlier State, hurried, late bool) {
	s.Shown, s.History = earlier.Shown, earlier.History
	if !hurried {
		return
	}
	s.Doubt, s.Refused, s.Changes, s.ReadOnly = earlier.Doubt, earlier.Refused, earlier.Changes, earlier.ReadOnly
	if late {
		s.DoubtDeletion() // somebody may have connected the endpoint again since
	}
}

// continueEnding inherits the confirmation and the retries that can end a call. The caller may just have fixed
// their cause, so the call still continues both until only the time for a last read remains.
func (s *State) continueEnding(earlier Unfinished, call Repetition, t Timing) {
	end := call.Deadline.Add(-t.lastRead())
	if doubt := earlier.state.Doubt; call.Goal.Shares(doubt, call.Spec, call.Situation) {
		span, _ := call.Goal.Confirmation(call.Spec, t, call.Observation)
		s.Doubt = doubt.startedAfter(end.Add(-span), call.At)
	}
	s.Refused = earlier.state.Refused.startedAfter(end.Add(-earlier.retryFor), call.At)
	s.MayHaveCreated = call.Goal.Creates() && !s.Refused.IsZero()
}

// lastRead is the time that a call reserves for the read that ends a confirmation, 30 seconds by default.
func (t Timing) lastRead() time.Duration { return t.ConfirmAfter / 4 }

// startedAfter returns the part of a count that follows start, which is empty if start has not come yet.
func (d Doubt) startedAfter(start, now time.Time) Doubt {
	if d.IsZero() || start.After(now) {
		return Doubt{}
	}
	d.Since = model.Later(d.Since, start)
	return d
}

// Shares reports whether repeated calls share a confirmation, given their last read.
func (g Goal) Shares(doubt Doubt, spec model.Spec, now Situation) bool {
	if g.Removes() {
		return true
	}
	_, err := g.Decide(spec, now)
	return !doubt.ProposesAction() && !awaited(err)
}

// awaited reports whether a caller who repeats a call is waiting for err to end, such as for another team's
// acceptance or for a new cluster. Such a loop must not fail after the length of one confirmation.
func awaited(err error) bool { return errors.Is(err, failure.CodeNotReady) }
