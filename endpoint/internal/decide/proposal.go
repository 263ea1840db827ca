package decide

import (
	"cmp"
	"errors"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// proposal is a decision that may need confirmation, with everything that [waitRules] depend on.
type proposal struct {
	Observation
	goal     Goal
	action   model.Action // ActionNone ends the run
	fails    bool         // the run would end with an error
	notReady bool         // that error has the code NotReady
	failFast bool
}

// propose returns the goal's decision, and the error with which it would end the run.
func (g Goal) propose(spec model.Spec, t Timing, now Observation) (proposal, error) {
	action, err := g.Decide(spec, now.Situation)
	notReady := errors.Is(err, failure.CodeNotReady)
	return proposal{Observation: now, goal: g, action: action, fails: err != nil, notReady: notReady, failFast: t.FailFast}, err
}

// Confirmation returns how long the run's current decision must be confirmed, and reports whether
// FailFast would shorten that.
func (g Goal) Confirmation(spec model.Spec, t Timing, now Observation) (span time.Duration, failFastHelps bool) {
	p, _ := g.propose(spec, t, now)
	span = t.duration(p.rule().wait)
	p.failFast = true
	return cmp.Or(span, t.ConfirmAfter), t.duration(p.rule().wait) < span
}

// canFailFast reports whether an error rests only on what the clouds show, and the run has nothing to finish.
func (p proposal) canFailFast() bool {
	if !p.Blocking || p.goal.EndpointNeverSeen() {
		return false
	}
	return !p.recentlyChanged() && !p.goal.incomplete(p.Situation)
}

// plainRemoval reports whether one blocking call removes an endpoint that the caller knows, with an API key
// that can see the cluster and change its registrations. Only such a removal shortens a confirmation.
func (p proposal) plainRemoval() bool {
	if p.goal.EndpointNeverSeen() || p.clusterMissing() || p.ReadOnly {
		return false
	}
	return p.goal.Removes() && p.Blocking
}

// claimsEndpoint reports whether the decision treats the private endpoint as the caller's.
func (p proposal) claimsEndpoint() bool {
	if p.action == model.ActionNone {
		return p.approved()
	}
	return p.action == model.ActionDeleteEndpoint || p.action == model.ActionAccept
}

// treatsAsWorking reports whether the run would succeed without reading the registration again. That
// includes a ready endpoint that only needs a tag update or a wait for Azure.
func (p proposal) treatsAsWorking() bool { return p.action == model.ActionNone || p.ready() }

// awaitsHost reports whether the run has reached its goal except for the host name. A periodic check of
// a ready endpoint does not wait, because it would wait again each time.
func (p proposal) awaitsHost() bool {
	if p.action != model.ActionNone || p.Endpoint.Connection.Host != "" {
		return false
	}
	wasIdle := p.Action == "" || p.Action == model.ActionNone
	periodic := wasIdle && !p.Blocking
	return p.goal.needsHost() && !p.goal.Plans() && !periodic
}

// reuses reports whether CreateEndpoint would return the endpoint, and has time to confirm that.
func (p proposal) reuses() bool { return p.goal.confirmsReuse() && p.action == model.ActionNone }

// awaitsAddress reports whether CreateEndpoint has reached its goal except for the IP address.
func (p proposal) awaitsAddress() bool {
	return p.reuses() && p.Endpoint.PrivateIPAddress == "" && !p.AddressDenied
}

// reusesBroken reports whether CreateEndpoint would return a broken endpoint that it has not created.
func (p proposal) reusesBroken() bool {
	return p.reuses() && !p.Begun.Create && p.Defect() != model.DefectNone
}

// deletedEverything reports whether the run has sent every deletion of its goal, and doubts none of them.
func (p proposal) deletedEverything() bool {
	azureDone := p.Begun.Remove || p.goal.RegistrationOnly()
	return azureDone && p.Begun.Unregister && !p.DeletionInDoubt
}

// deletedLeftover reports whether the run has deleted the registration of a private endpoint that it had
// confirmed to be missing, and does not doubt that deletion.
func (p proposal) deletedLeftover() bool {
	return p.ConfirmedMissing && p.Begun.Unregister && !p.DeletionInDoubt
}

// refusesToReject reports whether an error of Reject is about a registration that the client has not tried to delete.
func (p proposal) refusesToReject() bool {
	return p.goal.Rejects() && !p.Retired() && !p.Begun.Unregister
}

// showsOwnRegistration reports whether a run that wants a connection without Azure reads the caller's registration.
func (p proposal) showsOwnRegistration() bool {
	if !p.goal.SkipsAzure() || !p.goal.Keeps() || p.Retired() {
		return false
	}
	return p.showsRecorded() && p.Endpoint.Connection.Status.Registered()
}
