package fleet

import (
	"cmp"
	"errors"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/decide"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/owner"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/remote"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/runner"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// savedMember is a member of a saved fleet.
type savedMember struct {
	decide.Memory
	decide.History
	standing
	// These encode the phase.
	Touched, Halfway bool               `json:",omitempty"`
	Canceled         *savedCancellation `json:"TakenBack,omitempty"`

	Owned    savedClaim              `json:",omitzero"`
	Endpoint *model.EndpointSnapshot `json:",omitempty"`
	Spec     model.Spec
	Err      *errs.Saved `json:",omitempty"`
	// Same means that the reading shows the connection as the member saw it last; otherwise it
	// shows Connections.
	Same        bool               `json:",omitempty"`
	Connections []model.Connection `json:",omitempty"`
	// NoService means that the member did not find its service, although the fleet knows it from
	// an earlier read.
	NoService bool `json:",omitempty"`
	// Outdated is how releases without history saved a pairing whose endpoint is gone.
	Outdated string `json:",omitempty"`
	// Tags is how releases without Warning saved the names of the tags that differ.
	Tags string `json:",omitempty"`
}

type savedCancellation struct {
	takenBack
	Begun, Saved bool `json:",omitempty"`
}

// save returns the member without the values that loadMember can derive, to keep large fleets small.
func (m *member) save() savedMember {
	s := savedMember{History: m.State().History, standing: m.standing, Spec: m.Spec(), Err: errs.Save(m.err)}
	if m.TakenBack != nil {
		s.Canceled = &savedCancellation{*m.TakenBack, m.phase >= touched, m.phase == exposed}
	} else {
		s.Touched, s.Halfway = m.phase >= touched, m.phase == halfway
	}
	snapshot := m.snapshot()
	if m.Resting {
		s.Due, s.Needs = time.Time{}, time.Time{}
	} else {
		s.Memory, s.NoService = m.State().Memory, m.Started() && !m.FoundService()
	}
	if s.Seen.Equal(s.Looked) {
		s.Seen = time.Time{}
	}
	if s.Owned = saveLedger(m.owned, m.Spec(), snapshot); s.Owned.Group == "" {
		s.Owned.Other = m.fallback
	}
	if s.Paired == model.Pair(snapshot) && snapshot.ConnectionStatus == privatelink.ConnectionStatusApproved {
		s.Pair(model.Pairing{})
	}
	if snapshot.ID = (privatelink.PrivateEndpointID{}); snapshot != (model.EndpointSnapshot{}) {
		s.Endpoint = &snapshot
	}
	return s
}

func (f *scheduler) loadMember(s savedMember) {
	key, m := s.Spec.Key(), &member{standing: s.standing, err: s.Err.Load()}
	var canceled savedCancellation
	if s.Canceled != nil {
		canceled, m.TakenBack = *s.Canceled, &s.Canceled.takenBack
	}
	m.phase.reach(exposed, s.Removing || canceled.Saved)
	m.phase.reach(touched, s.Touched || canceled.Begun)
	m.phase.reach(halfway, s.Halfway)
	var last model.EndpointSnapshot
	if s.Endpoint != nil {
		last = *s.Endpoint
	}
	last.ID, m.owned = s.Spec.EndpointID, s.Owned.load(s.Spec, last)
	if s.Owned.Group == "" {
		m.fallback = s.Owned.Other
	}
	if m.Seen.IsZero() && (m.Ready || !m.Lost.IsZero()) {
		m.Seen = m.Looked
	}
	if s.Paired == (model.Pairing{}) && last.ConnectionStatus == privatelink.ConnectionStatusApproved {
		s.Pair(model.Pair(last))
	}
	from := runner.Checkpoint{State: decide.State{Memory: s.Memory, History: s.History}, Endpoint: last, Service: f.view.services[s.Spec.NodeGroup].service}
	m.migrate(s, &from)
	if from.ServiceMissing = s.NoService || from.Service == nil && s.ServiceGone; from.ServiceMissing {
		from.Service = remote.RestoreService(nil, model.ServiceSnapshot{NodeGroup: s.Spec.NodeGroup}, time.Time{})
	}
	m.Run = m.newRun(f, s.Spec)
	m.Resume(from)
	if s.Same {
		f.reading.connections[key] = []model.Connection{m.Inherited().Connection}
	} else if len(s.Connections) > 0 {
		f.reading.connections[key] = s.Connections
	}
	if f.members[key] = m; !m.Resting {
		f.place(m)
	}
}

// migrate fills in what earlier releases did not save, or saved in another form.
func (m *member) migrate(saved savedMember, from *runner.Checkpoint) {
	outdated, service := saved.Outdated, from.Service
	if saved.Tags != "" {
		m.Warning = "the tags in Azure differ from the spec: " + saved.Tags
	}
	if m.Resting && m.Met == (setback{}) {
		m.Met = setbackOf(m.err)
	}
	if from.State.MigrateRecreation() {
		outdated = from.Endpoint.Connection.ID
	}
	if outdated != "" {
		from.State.Pair(model.Pairing{Registration: outdated, Gone: true})
	}
	if m.Removing {
		m.Address = cmp.Or(m.Address, from.Endpoint.PrivateIPAddress)
	}
	judged := m.Resting && (m.err == nil || errors.Is(m.err, failure.ErrUnusable))
	read := !m.Removing && (saved.Started || judged)
	if read && len(m.owned) == 0 && service != nil {
		now := decide.Situation{Service: service.Snapshot(), Endpoint: from.Endpoint, History: from.State.History}
		m.owned = m.owned.Update(owner.Evidence{Now: now, Spec: saved.Spec, IsDefault: cmp.Or(service.DefaultID, service.Group.ID) == service.Group.ID})
	}
}
