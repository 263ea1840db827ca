package endpoint

import (
	"cmp"
	"time"
)

// A run takes turns between three things, and this file has the first:
//
//   - Deciding: [next] is pure. The goal's rules (decide.go) say what follows from one look, by the
//     stage of the endpoint (decide_stage.go), and the guard (decide_guard.go) checks each change;
//     next adds what takes several looks, and the pause.
//   - Sending: [run.step] looks (run_look.go) or acts (run_act.go) once, notes in the [memory] what
//     was begun or failed, and calls next.
//   - Waiting: Connect sleeps ([run.finish]), a fleet queues its member ([fleet.collect]), and
//     Reconcile returns the pause to its caller.

// seen is what a step has brought.
type seen struct {
	situation
	outcome
	at time.Time
}

// outcome is how the requests of a step went.
type outcome struct {
	looked  bool          // it was a look, which counts towards a conclusion
	refused bool          // an action was refused for a reason that may pass
	hint    time.Duration // how long the last reply asks to wait; 0 if it does not
}

// next returns the memory to go on with, whose Action is what to do, and the pause before that. An
// error ends the run. A change follows its decision at once; whatever failed is followed by a pause
// and a look.
func next(g goal, spec Spec, t timing, m memory, s seen) (memory, time.Duration, error) {
	if m.blind() {
		return m, m.Trouble.pause(t.confirmAfter, s.at), nil
	}
	m.Shown = m.Shown || s.endpoint.ProvisioningState != ""
	s.memory = m
	action, err := g.decide(spec, s.situation)

	if m.Refused.Conclusion != string(action) {
		m.Refused = doubt{}
	}
	if !g.doubtful(s.situation, action, err) {
		m.Doubt = doubt{}
	} else if conclusion := conclusion(action, err); s.looked || m.Doubt.Conclusion != conclusion {
		m.Doubt.add(conclusion, s.at)
	}
	span := t.confirmAfter
	if g.harmless(s.situation) {
		span /= 12
	}

	var pause time.Duration
	switch {
	case s.refused && !m.Refused.IsZero():
		action, pause = ActionConfirm, m.Refused.retryPause(span, s.at)
	case !m.Doubt.IsZero() && !m.Doubt.confirmed(span, s.at) && !g.plans:
		action, pause, err = ActionConfirm, m.Doubt.pause(span, s.at), nil
	case action != ActionNone && !action.Changes():
		pause = cmp.Or(s.hint, t.after(action))
	}
	m.Unsure = m.Unsure && action != m.Action // the same action again was not carried out
	m.Action = action
	return m, pause, err
}

// conclusion returns what was decided as people read it and callers store it, the same for replies
// that differ only in a request ID. It is only ever compared with that of the look before.
func conclusion(action Action, err error) string {
	switch {
	case err == nil:
		return action.String()
	case notShown(err):
		return "a resource that the spec refers to was not found"
	}
	return problem(err)
}

// timing has the options of a client that say how long to wait.
type timing struct {
	confirmAfter  time.Duration
	pollFrequency time.Duration // 0 for each cloud's own
}

func (c *Client) timing() timing { return timing{c.confirmAfter(), c.options.PollFrequency} }

// after returns how long to wait before looking after an action, if no reply says.
func (t timing) after(action Action) time.Duration {
	switch {
	case t.pollFrequency > 0:
		return t.pollFrequency
	case action.awaits() == ActionWaitForEndpoint:
		return 10 * time.Second // Azure's Retry-After (recorded)
	}
	return 30 * time.Second
}
