package endpoint

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// claim is the last spec that described a member's endpoint. Setting another spec does not change
// it, so a removal is checked against the endpoint that the member had. The zero value means that the
// member has never had an endpoint.
type claim struct {
	Spec  Spec   `json:",omitzero"`  // omitted from the saved form if it is the member's spec
	Group string `json:",omitempty"` // the ID of the node group, even if Spec leaves it out
	// Named means that the node group is known not to be the cluster's default one.
	Named bool `json:",omitempty"`
	// Former contains the member's earlier claims at other node groups, whose registrations must
	// still be deleted.
	Former []claim `json:",omitempty"`
}

// succeededBy returns the claim that replaces c, with the earlier claims at all other node groups.
func (c claim) succeededBy(next claim) claim {
	for _, former := range append(slices.Clip(c.Former), claim{Spec: c.Spec, Group: c.Group, Named: c.Named}) {
		if former.Group != "" && former.Group != next.Group {
			next.Former = append(next.Former, former)
		}
	}
	return next
}

// toCleanUp returns the claim whose registration a cleanup deletes, and the claim that remains afterward.
func (c claim) toCleanUp() (cleaned, rest claim) {
	if len(c.Former) == 0 {
		return c, claim{}
	}
	cleaned, c.Former = c.Former[0], c.Former[1:]
	return cleaned, c
}

// takenBack is a removal that a later Set has canceled. The next read decides whether the endpoint
// is kept, or the removal continues.
type takenBack struct {
	Spec Spec
	// Begun means that the removal may already have deleted something.
	Begun bool `json:",omitempty"`
	// Saved means that the removal was saved, so a step whose result is lost may have begun it.
	Saved bool `json:",omitempty"`
	// Superseded means that another spec was set afterward. Like any change of a spec, that never
	// deletes an intact endpoint.
	Superseded bool `json:",omitempty"`
}

// deletions returns what the removal, which may be nil, may have deleted.
func (t *takenBack) deletions() tried {
	begun := t != nil && t.Begun
	return tried{remove: begun, unregister: begun}
}

// set adds a spec that has been checked, or replaces the spec of the member with the same endpoint.
// Call sweep after the last one.
func (f *fleet) set(spec Spec) *member {
	before := f.members[spec.key()]
	switch {
	case before == nil:
		return f.start(spec, standing{}, nil)
	case before.Next != nil && sameSpec(*before.Next, spec) && !errors.Is(before.err, ErrMismatch):
		return before
	case before.Removing && !before.mayKeep(spec):
		before.Next = &spec
		return before
	case before.Removing:
		s := standing{Owned: before.Owned}
		if !before.Cleanup && !errors.Is(before.err, ErrMismatch) {
			s.TakenBack = &takenBack{Spec: before.spec, Begun: before.mayHaveDeleted() || before.snapshot().onlyRegistered(), Saved: before.decoded}
		}
		return f.start(spec, s, before)
	case sameSpec(before.spec, spec):
		return before
	}
	s := standing{Owned: before.Owned}
	if t := before.TakenBack; t != nil {
		s.TakenBack = &takenBack{Spec: t.Spec, Begun: t.Begun, Saved: t.Saved, Superseded: true}
	}
	if spec.NodeGroup == before.spec.NodeGroup {
		s.Ready, s.Seen, s.Looked, s.Adopted = before.Ready, before.Seen, before.Looked, before.Adopted
	}
	return f.start(spec, s, before)
}

// remove starts the removal of the endpoint that a member owns. Call sweep after the last one.
func (f *fleet) remove(m *member) {
	if m.Next = nil; m.Removing && (!m.Cleanup || m.Owned.Group == "") {
		return
	}
	spec := m.spec
	if t := m.TakenBack; m.Owned.Group != "" {
		spec = m.Owned.Spec
	} else if t != nil && t.Spec.NodeGroup != spec.NodeGroup {
		spec = t.Spec // that removal is still pending, and the later spec has created nothing
	}
	removal := f.start(spec, standing{Removing: true, Owned: m.Owned}, m)
	removal.Deleted = m.TakenBack.deletions() // not those of an earlier replacement or cleanup
	removal.Touched, removal.decoded = removal.Deleted != tried{}, m.TakenBack != nil && m.TakenBack.Saved
}

// start puts a new member in the place of before, which may be nil.
func (f *fleet) start(spec Spec, s standing, before *member) *member {
	m := f.succeed(spec, s, before)
	f.enqueue(m, time.Time{})
	return m
}

// succeed is start without the queue.
func (f *fleet) succeed(spec Spec, s standing, before *member) *member {
	m := &member{standing: s}
	m.begin(f, spec, before)
	if before != nil {
		f.replaced[before] = true
	}
	if m.Removing {
		m.Address = m.last.PrivateIPAddress
	}
	f.members[spec.key()], f.stale = m, true
	f.view.doubt(spec.NodeGroup)
	return m
}

// mayKeep reports whether the endpoint that a member is removing may satisfy another spec, as far as
// is known without a read.
func (m *member) mayKeep(spec Spec) bool {
	switch last := m.snapshot(); {
	case !m.Resting && m.Begun != tried{}:
		return false
	case errors.Is(m.err, ErrMismatch):
		return true // the member has nothing to remove
	case m.Halfway:
		return false
	case !m.mayBeAt(m.spec.NodeGroup, spec.NodeGroup):
		return false
	case last.ProvisioningState != "":
		return len(last.fromSpec(spec)) == 0
	}
	differ := func(a, b string) bool { return a != "" && b != "" && !strings.EqualFold(a, b) }
	return spec.SubnetID.Equal(m.spec.SubnetID) && !differ(spec.PrivateIPAddress, m.spec.PrivateIPAddress) &&
		!differ(spec.CustomNetworkInterfaceName, m.spec.CustomNetworkInterfaceName)
}

// sameShape reports whether two specs agree on what the ownership check compares in Azure.
func sameShape(a, b Spec) bool {
	return a.SubnetID.Equal(b.SubnetID) && a.PrivateIPAddress == b.PrivateIPAddress && strings.EqualFold(a.CustomNetworkInterfaceName, b.CustomNetworkInterfaceName)
}

// mayBeAt reports whether the node group of the member's removal may be the wanted one. Either may
// leave out the ID of the default node group.
func (m *member) mayBeAt(removed, wanted NodeGroupID) bool {
	id := cmp.Or(removed.ID, m.Owned.Group)
	if last := m.snapshot(); id == "" && last.ProvisioningState == "" {
		id = last.Connection.NodeGroup.ID // only a registration is left to remove
	}
	return removed.Cluster == wanted.Cluster && (id == "" || id == wanted.ID || wanted.ID == "" && !m.Owned.Named)
}

// These errors end the run of a member that must settle a removal before it connects. Like any
// other error, they are first confirmed by repeated reads.
var (
	errRemoveFirst    = errors.New("an earlier removal must finish before this spec is applied")
	errCleanUpFirst   = errors.New("the registration in the previous node group must be deleted first")
	errNothingDeleted = errors.New("the canceled removal has not deleted anything")
)

// decideConnect returns the next action of a member that is not being removed.
func (m *member) decideConnect(spec Spec, now situation) (Action, error) {
	switch v := now.verdict(spec); {
	case now.notFound != nil:
	case m.resumesRemoval(now):
		return ActionNone, errRemoveFirst
	case m.TakenBack != nil && !now.service.identified():
	case m.TakenBack != nil && m.TakenBack.Begun:
		return ActionNone, errNothingDeleted // a stale read would show the same
	case len(m.Owned.Former) > 0, m.moved(now.service) && (!v.exists || v.described()):
		return ActionNone, errCleanUpFirst
	}
	return decideConnect(spec, now)
}

// moved reports whether the member owned an endpoint at another node group than the service's.
func (m *member) moved(service ServiceSnapshot) bool {
	return m.Owned.Group != "" && m.Owned.Group != service.NodeGroup.ID
}

// resumesRemoval reports whether a removal that was taken back must continue, because it has already
// broken the connection or the endpoint does not match the new spec.
func (m *member) resumesRemoval(now situation) bool {
	t := m.TakenBack
	if t == nil {
		return false
	}
	v := now.verdict(m.spec)
	switch {
	case t.Begun && now.halfRemoved():
		return true
	case t.Superseded && v.exists || v.described() || !now.service.identified():
		return false
	}
	otherGroup := t.Spec.NodeGroup != m.spec.NodeGroup && cmp.Or(t.Spec.NodeGroup.ID, m.Owned.Group, m.service.defaultID) != now.service.NodeGroup.ID
	return now.verdict(t.Spec).described() || !v.targets && otherGroup
}

// halfRemoved reports whether the clouds show what an interrupted removal leaves behind: only the
// registration of a deleted endpoint, or only the endpoint of a deleted registration.
func (s situation) halfRemoved() bool {
	e := s.endpoint
	return e.onlyRegistered() || e.ProvisioningState == privatelink.ProvisioningStateDeleting || dead(e.ConnectionStatus) && !e.Connection.Status.registered()
}

// updateClaim records what a member's last step has shown about its ownership.
func (m *member) updateClaim() {
	if m.endpoint == nil {
		return
	}
	now := m.situation()
	if m.Removing {
		m.Address, m.Touched = cmp.Or(now.endpoint.PrivateIPAddress, m.Address), m.Touched || m.Deleted != tried{}
		m.Halfway = m.Halfway || m.Touched && m.Action == ActionUnregister && now.endpoint.onlyRegistered()
		return
	}
	if t := m.TakenBack; t != nil && !t.Begun && m.Started && !m.blind() && now.notFound == nil && now.service.identified() && !m.resumesRemoval(now) {
		m.TakenBack = nil
	}
	m.narrowClaim(now)
	if m.created && !now.endpoint.Connection.Status.registered() {
		m.Paired = pairing{} // it belongs to the predecessor
	}
	v, first := now.verdict(m.spec), m.Owned.Group == ""
	if m.created && (first || !v.exists) || v.described() && (first || m.created || now.endpoint.shows(m.spec)) {
		group, defaultID := now.service.NodeGroup.ID, m.service.defaultID
		m.Owned = m.Owned.succeededBy(claim{Spec: m.spec, Group: group, Named: defaultID != "" && defaultID != group})
	}
}

// narrowClaim ties the claim of an earlier spec to its endpoint's network interface, once a read no
// longer shows that endpoint. A later endpoint that matches the earlier spec is somebody else's. If
// the read was stale, the member's own endpoint still matches.
func (m *member) narrowClaim(now situation) {
	owned := &m.Owned.Spec
	if m.Owned.Group == "" || owned.CustomNetworkInterfaceName != "" || m.blind() || errors.Is(m.err, ErrTemporary) {
		return
	}
	replaced := !sameShape(m.spec, *owned) || !m.mayBeAt(owned.NodeGroup, m.spec.NodeGroup)
	if replaced && (now.endpoint.ProvisioningState == "" || len(now.endpoint.fromSpec(*owned)) > 0) {
		owned.CustomNetworkInterfaceName = lastSegment(cmp.Or(m.Paired.Interface, m.last.NetworkInterfaceID))
	}
}

// redirect replaces a member whose run has ended by the member that continues its work, if any.
func (f *fleet) redirect(m *member) bool {
	spec := m.spec
	switch {
	case errors.Is(m.err, errRemoveFirst):
		m.Deleted = m.TakenBack.deletions()
		f.postpone(m.TakenBack.Spec, standing{Removing: true, Next: &spec, Owned: m.Owned}, m)
	case errors.Is(m.err, errNothingDeleted):
		f.postpone(spec, standing{Owned: m.Owned}, m)
	case errors.Is(m.err, errCleanUpFirst):
		f.cleanUp(standing{Next: &spec, Owned: m.Owned}, m)
	case m.err != nil || m.Action != ActionNone || !m.Removing:
		return false
	default:
		return f.afterRemoval(m)
	}
	return true
}

// afterRemoval starts the work that follows a finished removal or cleanup, and reports whether there is any.
func (f *fleet) afterRemoval(m *member) bool {
	owned := claim{Former: m.Owned.Former}
	if m.Cleanup {
		var cleaned claim
		if cleaned, owned = m.Owned.toCleanUp(); m.Next != nil && m.situation().verdict(m.spec).targets {
			f.postpone(*m.Next, standing{Owned: owned.succeededBy(cleaned)}, m) // the endpoint is there after all
			return true
		}
	}
	switch {
	case len(owned.Former) > 0:
		f.releaseAddress(m)
		f.cleanUp(standing{Next: m.Next, Owned: owned, Touched: m.Touched || !m.Cleanup}, nil)
	case m.Next != nil:
		f.releaseAddress(m)
		f.postpone(*m.Next, standing{Owned: owned}, nil)
	default:
		return false
	}
	return true
}

// cleanUp starts to delete the registration at a former node group.
func (f *fleet) cleanUp(s standing, before *member) {
	cleaned, _ := s.Owned.toCleanUp()
	s.Removing, s.Cleanup = true, true
	f.postpone(cleaned.Spec, s, before)
}

// postpone starts a member in the next step. The caller saves the fleet before that, so a repeated
// step never applies an old removal to the new endpoint.
func (f *fleet) postpone(spec Spec, s standing, before *member) {
	f.postponed = append(f.postponed, f.succeed(spec, s, before))
}
