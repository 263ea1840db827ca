package endpoint

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"
)

// claim is the last spec that described a member's endpoint. Setting another spec does not change
// it, so a removal is checked against the endpoint that the member had. The zero value means that the
// member has never had an endpoint.
type claim struct {
	Spec  Spec   `json:",omitzero"`  // omitted from the saved form if it is the member's spec
	Group string `json:",omitempty"` // the ID of the node group, even if Spec leaves it out
	// Registration is the last registration that the endpoint was seen with, or sameRegistration in the saved form.
	Registration string `json:",omitempty"`
	// Named means that the node group is known not to be the cluster's default one.
	Named bool `json:",omitempty"`
	// Unproven is when the member last sent a creation with an unknown outcome; zero once a read has shown the endpoint.
	Unproven time.Time `json:",omitzero"`
	// Target is the resource ID of the service that this creation was sent for.
	Target string `json:",omitempty"`
	// Expired means that a later read showed no endpoint of that creation, so only the registration is claimed.
	Expired bool `json:",omitempty"`
	// Other is another spec at the same node group that may describe the endpoint, if Spec does not.
	Other *Spec `json:",omitempty"`
	// Former contains the member's earlier claims at other node groups, whose registrations must
	// still be deleted.
	Former []claim `json:",omitempty"`
}

// succeededBy returns the claim that replaces c, with the earlier claims at all other node groups.
func (c claim) succeededBy(next claim) claim {
	earlier := slices.Clip(c.Former)
	c.Former = nil
	for _, former := range append(earlier, c) {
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

// withFormerRegistrations adds to the error of a removal the node groups that it has not cleaned up.
func (m *member) withFormerRegistrations(err error) error {
	pending := m.Owned.Former
	if m.Cleanup && len(pending) == 0 {
		pending = []claim{m.Owned}
	}
	for _, former := range pending {
		err = withNote(err, "a registration may remain in "+NodeGroupID{former.Spec.NodeGroup.Cluster, former.Group}.String())
	}
	return err
}

// rejectedRemoval reports whether a removal has found only somebody else's endpoint. Only LookNow
// retries it. Otherwise it could delete that endpoint's registration or successor long afterward.
func (m *member) rejectedRemoval() bool {
	return m.Resting && m.Removing && !m.Cleanup && errors.Is(m.err, ErrMismatch)
}

// matchesOther reports whether a removal has rejected an endpoint that the claim's other spec describes.
func (m *member) matchesOther() bool {
	other := m.Owned.Other
	return m.Removing && !m.Cleanup && other != nil && errors.Is(m.err, ErrMismatch) && m.situation().verdict(*other).described()
}

// moved reports whether the member owned an endpoint at another node group than the service's.
func (m *member) moved(service ServiceSnapshot) bool {
	return m.Owned.Group != "" && m.Owned.Group != service.NodeGroup.ID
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
	m.settleCancellation(now)
	m.narrowClaim(now.endpoint)
	m.created = m.created && !m.Begun.accept // a read has shown the new endpoint, and any registration is now its own
	if m.created && !now.endpoint.Connection.Status.registered() {
		m.Paired = pairing{} // it belongs to the predecessor
	}
	v, first := now.verdict(m.spec), m.Owned.Group == ""
	// An unconfirmed read that contradicts the claim may show the claimed endpoint's predecessor.
	shown := now.endpoint.shows(m.spec) && (m.Action != ActionConfirm || now.endpoint.mayBe(m.Owned.Spec, ""))
	if m.created && (first || !v.exists) || v.adoptable() && (first || m.created || shown) {
		group, defaultID := now.service.NodeGroup.ID, m.service.defaultID
		next := claim{Spec: m.spec, Group: group, Named: defaultID != "" && defaultID != group}
		if c := now.endpoint.Connection; c.Status.registered() {
			next.Registration = c.ID
		} else if m.Owned.Group == group && (!m.created || !v.exists) {
			next.Registration = m.Owned.Registration
		}
		if earlier := m.Owned; !v.adoptable() {
			next.Unproven, next.Target = m.createdAt, now.service.ResourceID
			if earlier.Group == group && sameShape(earlier.Spec, m.spec) {
				next.Other = earlier.Other
			} else if earlier.Group == group && !earlier.Expired {
				next.Other = &earlier.Spec // a stale read may have hidden its endpoint
			}
		}
		m.Owned = m.Owned.succeededBy(next)
	}
}

// expireCreation drops the specs of a creation with an unknown outcome that the last read does not match.
// Otherwise they would match somebody else's endpoint at any later time.
func (m *member) expireCreation(e EndpointSnapshot) {
	c := &m.Owned
	if e.onlyRegistered() && e.Connection.NodeGroup.ID == c.Group {
		c.Registration = cmp.Or(c.Registration, e.Connection.ID) // a lost step may have made it
	}
	if c.Other != nil && !e.mayBe(*c.Other, c.Target) {
		c.Other = nil
	}
	switch {
	case c.Expired, e.mayBe(c.Spec, c.Target):
	case c.Other != nil:
		c.Spec, c.Other = *c.Other, nil
	default:
		c.Expired, m.created = true, m.created && m.createdAt.After(c.Unproven)
		if c.Registration == "" && !m.moved(m.service.Snapshot()) {
			m.Owned = claim{Former: c.Former}
		} else if m.specChanged() {
			m.Owned = c.succeededBy(claim{}) // its node group may have a registration to clean up
		}
	}
}

// mayHaveCreated returns the error of a removal that finds an endpoint which matches an expired claim.
// Either the read that ended the claim was wrong, or somebody else has created the endpoint since.
func mayHaveCreated(e EndpointSnapshot) error {
	return advise(&Error{
		Op: opDisconnect, Origin: OriginAzure, Resource: e.ID.String(), Err: ErrMismatch,
		Found: "the private endpoint was not deleted, because it is unknown whether this fleet created it",
	}, "if nobody needs the private endpoint, delete it[ with {Client.Disconnect}]")
}

// narrowClaim ties the claim of an earlier spec to its endpoint's network interface, once a read no
// longer shows that endpoint. A later endpoint that matches the earlier spec is somebody else's. If
// the read was stale, the member's own endpoint still matches.
func (m *member) narrowClaim(e EndpointSnapshot) {
	if m.blind() || errors.Is(m.err, ErrTemporary) {
		return
	}
	if sent := m.Owned.Unproven; !sent.IsZero() {
		if m.azureRead.Sub(sent) < m.client.confirmAfter() {
			return // a stale read may hide a new endpoint, whose interface is not known
		}
		m.expireCreation(e)
	}
	switch c := &m.Owned; {
	case c.Group == "" || c.Expired || !m.specChanged():
	case !e.mayBe(c.Spec, c.Target):
		c.Spec.CustomNetworkInterfaceName = cmp.Or(c.Spec.CustomNetworkInterfaceName, lastSegment(cmp.Or(m.Paired.Interface, m.last.NetworkInterfaceID)))
	case !c.Unproven.IsZero():
		c.Spec.CustomNetworkInterfaceName, c.Unproven = cmp.Or(c.Spec.CustomNetworkInterfaceName, lastSegment(e.NetworkInterfaceID)), time.Time{}
	}
}

// specChanged reports whether the member's spec asks for another endpoint than its claim describes.
func (m *member) specChanged() bool {
	return !sameShape(m.spec, m.Owned.Spec) || !m.mayBeAt(m.Owned.Spec.NodeGroup, m.spec.NodeGroup)
}

// mayBe reports whether Azure has a private endpoint that does not differ from a spec. If target is
// the resource ID of a service, the endpoint must not connect to another service.
func (s EndpointSnapshot) mayBe(spec Spec, target string) bool {
	otherTarget := target != "" && s.ServiceID != "" && !targets(s.ServiceID, "", ServiceSnapshot{ResourceID: target}, true)
	return s.ProvisioningState != "" && len(s.fromSpec(spec)) == 0 && !otherTarget
}

// sameShape reports whether two specs agree on what the ownership check compares in Azure.
func sameShape(a, b Spec) bool {
	return a.SubnetID.Equal(b.SubnetID) && a.PrivateIPAddress == b.PrivateIPAddress && strings.EqualFold(a.CustomNetworkInterfaceName, b.CustomNetworkInterfaceName)
}
