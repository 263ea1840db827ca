package endpoint

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// ownedEndpoint is Reconcile's record of an endpoint that a spec has described.
type ownedEndpoint struct {
	Spec         Spec   // only what identifies the endpoint, with the ID of the node group
	Interface    string `json:",omitempty"` // the name of its network interface
	Registration string `json:",omitempty"`
	Default      bool   `json:",omitempty"` // the spec asked for the default node group
	// Cleanup means that only the registration is left. Any private endpoint with this ID is somebody else's.
	Cleanup bool `json:",omitempty"`
	// Target is the resource ID of the service, for an endpoint that no read has shown.
	Target string `json:",omitempty"`
	// Missing is when a read first missed an endpoint that no read has ever shown.
	Missing time.Time `json:",omitzero"`
}

// maxOwned bounds the size of a state.
const maxOwned = 8

// record returns the record of a spec's endpoint at the run's node group. It takes the interface and the registration from
// the last read, unless that read shows somebody else's endpoint.
func (r *run) record(spec Spec) ownedEndpoint {
	now := r.situation()
	record := ownedEndpoint{
		Spec: Spec{
			NodeGroup: now.service.NodeGroup, EndpointID: spec.EndpointID, SubnetID: spec.SubnetID,
			PrivateIPAddress: spec.PrivateIPAddress, CustomNetworkInterfaceName: spec.CustomNetworkInterfaceName,
		},
		Default: spec.NodeGroup.ID == "",
	}
	if len(now.verdict(spec).differences()) == 0 {
		record.Interface = lastSegment(now.endpoint.NetworkInterfaceID)
		if now.endpoint.Connection.Status.registered() {
			record.Registration = now.endpoint.Connection.ID
		}
	}
	if record.Interface == "" && r.created {
		record.Target = now.service.ResourceID
	}
	return record
}

// claim adds the run's endpoint to a list if the run may have created it or its spec describes it.
func (r *run) claim(owned []ownedEndpoint) []ownedEndpoint {
	now := r.situation()
	v := now.verdict(r.spec)
	if !r.created && !v.adoptable() {
		return owned
	}
	list := []ownedEndpoint{r.record(r.spec)}
	for _, other := range owned {
		mine := &list[0]
		same := other.Spec.key() == mine.Spec.key() && other.Spec.NodeGroup == mine.Spec.NodeGroup
		// A creation with an unknown outcome does not prove that the earlier endpoint is gone.
		unproven := !v.adoptable() && !sameShape(other.Spec, mine.Spec)
		another := other.Interface != mine.Interface && other.Interface != "" || !other.Cleanup && !now.endpoint.mayBe(other.Spec, "")
		switch {
		case !same || unproven:
			list = append(list, other)
		case !v.adoptable() && other.Interface != "":
			*mine = other // a record without an interface would match any successor
			mine.Cleanup = false
		case r.created:
		case another && !sameShape(other.Spec, mine.Spec) && now.endpoint.shows(r.spec):
			list = append(list, other) // a stale read may show a predecessor of the recorded endpoint
		case !now.endpoint.shows(r.spec):
			return owned
		case r.Begun.create && !v.ready && other.Interface != "" && other.Interface != mine.Interface && sameShape(other.Spec, mine.Spec):
			return owned // a stale read may show the predecessor of the endpoint that the run created
		default:
			mine.Registration = cmp.Or(mine.Registration, other.Registration)
		}
	}
	return list
}

// claimSuccessor adds the endpoint of the current spec to a list if the removal of the list's first endpoint
// has read it under the same name. Otherwise an edit of the spec would make the removal forget it.
func (r *run) claimSuccessor(owned []ownedEndpoint, current Spec) []ownedEndpoint {
	if r.endpoint == nil || owned[0].Spec.key() != current.key() || !owned[0].atGroupOf(current) {
		return owned
	}
	now := r.situation()
	recorded := slices.ContainsFunc(owned, func(o ownedEndpoint) bool {
		return !o.Cleanup && o.Spec.key() == current.key() && o.atGroupOf(current) && now.verdict(o.target(current)).described()
	})
	if recorded || !now.verdict(current).described() || !now.endpoint.shows(current) || now.endpoint.NetworkInterfaceID == "" {
		return owned
	}
	return slices.Insert(owned, 1, r.record(current))
}

// resolveCreations updates the records of creations with an unknown outcome. They have no network
// interface, and so would match somebody else's endpoint at any later time. It completes a record whose
// endpoint was read, and keeps only the registration, if any, of one whose endpoint has been missing for ConfirmAfter.
func (r *run) resolveCreations(owned []ownedEndpoint) (kept []ownedEndpoint) {
	e := r.endpoint.Snapshot()
	for _, o := range owned {
		neverShown := o.Interface == "" && !o.Cleanup
		switch {
		case !neverShown || o.Spec.key() != r.spec.key() || r.azureRead.IsZero():
		case e.mayBe(o.Spec, o.Target):
			o.Interface, o.Target, o.Missing = lastSegment(e.NetworkInterfaceID), "", time.Time{}
		default:
			if e.onlyRegistered() && e.Connection.NodeGroup == o.Spec.NodeGroup {
				o.Registration = cmp.Or(o.Registration, e.Connection.ID) // a call whose result is lost may have made it
			}
			o.Missing = cmp.Or(o.Missing, r.azureRead)
			o.Cleanup = r.azureRead.Sub(o.Missing) >= r.client.confirmAfter()
		}
		unlisted := o.Spec.NodeGroup != r.service.Snapshot().NodeGroup // its node group may have a registration
		if !o.Cleanup || o.Registration != "" || unlisted || !neverShown {
			kept = append(kept, o)
		}
	}
	return kept
}

// own stores a list of records, and warns if the oldest do not fit.
func (s *removalState) own(list []ownedEndpoint) {
	warning := "older endpoints were not deleted, because the state records only the last " + strconv.Itoa(maxOwned) + ". Run an audit to find them"
	if s.Owned = list[:min(len(list), maxOwned)]; len(list) > maxOwned && !strings.Contains(s.Warning, warning) {
		s.warn(warning)
	}
}

// former reports whether the current spec no longer refers to the endpoint. Somebody else may then
// have reused its name.
func (o ownedEndpoint) former(current Spec) bool {
	return current.key() != o.Spec.key() || !o.atGroupOf(current) || !sameShape(current, o.Spec)
}

// target returns the spec that deletes the endpoint. For a former endpoint, the spec also requires
// the recorded network interface.
func (o ownedEndpoint) target(current Spec) Spec {
	spec := o.Spec
	if o.former(current) {
		spec.CustomNetworkInterfaceName = cmp.Or(spec.CustomNetworkInterfaceName, o.Interface)
	}
	return spec
}

// atGroupOf reports whether the endpoint is known to be at the node group of a spec.
func (o ownedEndpoint) atGroupOf(spec Spec) bool {
	return spec.NodeGroup.Cluster != "" && spec.sameGroup(o.Spec.NodeGroup) && (spec.NodeGroup.ID != "" || o.Default)
}
