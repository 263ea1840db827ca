package endpoint

import (
	"cmp"
	"time"
)

// A run alternates between three activities, and this file contains the first:
//
//   - Deciding: [next] is pure. The goal's rules (decide.go) derive an action from one read and the
//     endpoint's stage (decide_stage.go), and the guard (decide_guard.go) checks each change. Then next
//     adds the confirmation by repeated reads, and the pause.
//   - Sending: [run.step] reads (run_look.go) or makes one change (run_act.go), records in the
//     [memory] what was started or failed, and calls next.
//   - Waiting: Connect sleeps ([run.finish]), a fleet queues its member ([fleet.collect]), and
//     Reconcile returns the pause to its caller.

// seen is the result of a step.
type seen struct {
	situation
	outcome
	at time.Time
}

// outcome summarizes the requests of a step.
type outcome struct {
	looked   bool          // the step was a read, which counts toward a conclusion
	unlisted bool          // TiDB Cloud did not find the node group, and so listed no registrations
	refused  bool          // a change failed with a transient error
	hint     time.Duration // the Retry-After of the last response, or 0
	oldest   time.Time     // when the oldest read that the step used was started
}

// next returns the updated memory, whose Action is the next action, and the pause before that action.
// An error ends the run. A change follows its decision at once. Every failure is followed by a pause
// and a read.
func next(g goal, spec Spec, t timing, m memory, s seen) (memory, time.Duration, error) {
	if m.blind() {
		if m.Action == ActionNone {
			m.Action = ActionConfirm // the step that ended the run was interrupted, and a failed read ends nothing
		}
		return m, m.Trouble.pause(t.confirmAfter, s.at), nil
	}
	m.Shown = m.Shown || s.endpoint.ProvisioningState != ""
	s.memory = m
	action, err := g.decide(spec, s.situation)

	if m.Refused.Conclusion != string(action) {
		m.Refused = doubt{}
	}
	doubtful, subject := g.doubtful(s.situation, action, err), subject(action, s.endpoint)
	// Reads that precede a deletion do not confirm that the endpoint has survived it.
	superseded := g.keeps && err == nil && m.Doubt.Since.Before(s.deletedAt) && s.verdict(Spec{}).ready
	if !doubtful || superseded || m.Doubt.Subject != "" && m.Doubt.Subject != subject {
		m.Doubt = doubt{}
	}
	conclusion := conclusion(action, err)
	if err == nil && (m.ServiceGone || s.unlisted) {
		conclusion += " (the cluster was not found)" // such a read has no list, so it does not confirm earlier lists
	}
	if doubtful && (s.looked || m.Doubt.Conclusion != conclusion) {
		m.Doubt.add(conclusion, s.at)
		m.Doubt.Subject = subject
	}
	// A fleet's list can be older than the step that uses it, so the age of the reads counts.
	span, readAt := t.confirmAfter, cmp.Or(s.oldest, s.at)
	if g.harmless(s.situation) {
		span, readAt = span/12, s.at // a fleet reuses its list for these reads
	}

	var pause time.Duration
	switch {
	case s.refused && !m.Refused.IsZero():
		action, pause = ActionConfirm, m.Refused.retryPause(span, s.at)
	case !m.Doubt.IsZero() && !m.Doubt.confirmed(span, readAt) && !g.plans:
		action, pause, err = ActionConfirm, m.Doubt.pause(span, s.at), nil
	case action != ActionNone && !action.Changes():
		pause = cmp.Or(s.hint, t.after(action))
	}
	m.Unsure = m.Unsure && action != m.Action // the same action again was not carried out
	m.Action = action
	return m, pause, err
}

// conclusion describes a decision for people. Responses that differ only in a request ID give the
// same text, which is compared only with the conclusion of the previous read.
func conclusion(action Action, err error) string {
	switch {
	case err == nil:
		return action.String()
	case notShown(err):
		return "a resource that the spec refers to was not found"
	}
	return problem(err)
}

// subject identifies what an action would delete, or is "" if it deletes nothing. Reads of one
// endpoint or registration confirm nothing about a successor with the same name.
func subject(action Action, e EndpointSnapshot) string {
	if action != ActionDeleteEndpoint && action != ActionUnregister {
		return ""
	}
	id := interfaceKey(e)
	if action == ActionUnregister || e.Connection.Status.registered() {
		id += e.Connection.ID
	}
	return id
}

// interfaceKey identifies a private endpoint by the name of its network interface. It is never "", even
// if Azure has no endpoint. Endpoints that reuse a custom interface name have the same key.
func interfaceKey(e EndpointSnapshot) string { return lastSegment(e.NetworkInterfaceID) + "/" }

// timing contains the client options that determine pauses.
type timing struct {
	confirmAfter  time.Duration
	pollFrequency time.Duration // 0 for each cloud's default
}

func (c *Client) timing() timing { return timing{c.confirmAfter(), c.options.PollFrequency} }

// after returns the pause between an action and the next read, for responses without Retry-After.
func (t timing) after(action Action) time.Duration {
	switch {
	case t.pollFrequency > 0:
		return t.pollFrequency
	case action.awaits() == ActionWaitForEndpoint:
		return 10 * time.Second // Azure's Retry-After (recorded)
	}
	return 30 * time.Second
}
