package endpoint

import (
	"cmp"
	"time"

	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

const opCheckEndpoint = "check endpoint"

// identity is what the caller of an [Endpoint] has seen of it. The caller may keep the value for long,
// and somebody else may reuse the name in that time.
type identity struct {
	read         bool                 // a read has found the endpoint in at least one cloud
	subnet       privatelink.SubnetID // zero if Azure had no private endpoint of this service
	registration string
	discovered   bool // registration is only a DISCOVERED entry
	registered   bool // it was or may have been accepted, and no removal has finished since
	// target is the service that the private endpoint connected to, if this node group's service could not
	// be confirmed as that service. It is "" once a call has found something to delete.
	target   string
	approved bool // the connection to target was Approved
	// active is the registration that the last complete read showed as ready. It is "" if the client had
	// just deleted the endpoint, until repeated reads show that it still exists.
	active string
}

// after returns the identity that a read shows. A read that found nothing leaves it unchanged.
func (id identity) after(read EndpointSnapshot, service ServiceSnapshot) identity {
	listed := read.Connection != Connection{}
	if read.ProvisioningState != "" {
		id.subnet, id.registration, id.target = cmp.Or(read.SubnetID, id.subnet), "", ""
		if !targets(read.ServiceID, "", service, listed) {
			id.target, id.approved = read.ServiceID, read.ConnectionStatus == privatelink.ConnectionStatusApproved
		}
		if service.identified() && !targets(read.ServiceID, "", service, true) {
			id.subnet = privatelink.SubnetID{}
		}
	}
	if read.Connection.ID != "" {
		id.discovered = read.Connection.Status == StatusDiscovered
	}
	id.read = id.read || listed || read.ProvisioningState != ""
	id.registration, id.registered = cmp.Or(read.Connection.ID, id.registration), id.registered || read.Connection.Status.registered() || read.alive()
	return id
}

// onlyRegistration reports whether the caller has never seen a private endpoint of this service, so that
// at most a registration is the caller's.
func (id identity) onlyRegistration() bool { return id.read && id.subnet == privatelink.SubnetID{} }

// identify makes the last read the endpoint's identity. Unless adopt is set, it ignores what may be a
// successor, which a concurrent call may have read.
func (e *Endpoint) identify(adopt bool) {
	service := e.service.Snapshot()
	e.mu.Lock()
	defer e.mu.Unlock()
	unproven := e.known.onlyRegistration() && e.snapshot.ConnectionStatus != privatelink.ConnectionStatusApproved
	if !adopt && (unproven || len(e.snapshot.fromSpec(Spec{SubnetID: e.known.subnet})) > 0) {
		return
	}
	e.known = e.known.after(e.snapshot, service)
	if e.known.active = ""; judge(Spec{}, ServiceSnapshot{}, e.snapshot, pairing{}).ready {
		e.known.active = e.snapshot.Connection.ID
	}
}

// doubtIfDeleted notes that a read, which started at the given time, shows what the client has just deleted.
func (e *Endpoint) doubtIfDeleted(start time.Time) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if !e.service.client.deletedAt(start, e.snapshot.Connection.ID, e.snapshot.NetworkInterfaceID).IsZero() {
		e.known.active = ""
	}
}

// beginCall prepares the endpoint for a call that may come long after the previous one, and returns its identity.
func (e *Endpoint) beginCall() identity {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.endingSeen = false
	return e.known
}

// identified returns the last read, or an error if that read may show a successor or a deleted endpoint.
func (e *Endpoint) identified() (EndpointSnapshot, error) {
	var service ServiceSnapshot
	if e.service != nil { // a mock may return the zero value
		service = e.service.Snapshot()
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	known, read := e.known, e.snapshot
	switch v := judge(Spec{SubnetID: known.subnet}, service, read, pairing{}); {
	case len(v.ofSpec) > 0:
		return read, known.inOtherSubnet(read)
	case !v.ready:
	case service.identified() && !v.targets:
		return read, nameReused(read, "connects to "+read.ServiceID+", not "+service.ResourceID)
	case known.active != read.Connection.ID:
		return read, advise(&Error{
			Op: opCheckEndpoint, Origin: OriginTiDBCloud, Resource: read.ID.String(), Err: CodeNotReady,
			Found: "the last read is not reliable, because its call failed or the endpoint had just been deleted",
		}, "confirm that the endpoint is Active[ with {Endpoint.WaitUntilActive}], then try again")
	}
	return read, nil
}

func (id identity) inOtherSubnet(e EndpointSnapshot) error {
	return nameReused(e, "is in subnet "+e.SubnetID.String()+", not "+id.subnet.String())
}

// restrict returns a goal that leaves a successor of the identified endpoint alone.
func (id identity) restrict(g goal) goal {
	rules := g.rules
	g.unseen = id.onlyRegistration() && !g.registrationOnly
	g.rules = func(spec Spec, now situation) (Action, error) {
		e, v := now.endpoint, now.verdict(spec)
		action, err := rules(spec, now)
		own := e.Connection.ID == id.registration && id.registration != ""
		// A PENDING registration may outlive its endpoint, so it does not justify a deletion in Azure.
		accepting := e.Connection.Status == StatusPending || e.Connection.Status == StatusDiscovered
		inUse := own && (e.ConnectionStatus == privatelink.ConnectionStatusApproved || accepting && !g.removes)
		unused := now.service.identified() && !v.targets || v.defect == defectOutdated && len(v.ofSpec) == 0
		unregistered := err == nil && (action == ActionNone || action == ActionUnregister && e.Connection.Status == StatusDiscovered)
		switch {
		case !g.keeps && unregistered && id.atOtherService(now):
			return ActionNone, id.otherService(now)
		case !v.exists, g.registrationOnly && (action != ActionUnregister || own && (!inUse || len(v.ofSpec) == 0) || unused):
		case len(v.ofSpec) > 0 && !g.removes: // a removal has its own check
			return ActionNone, id.inOtherSubnet(e)
		case !inUse && id.onlyRegistration() && (v.targets || len(v.ofService) == 0 || own):
			err := nameReused(e, "did not connect to this service or was not found when the endpoint was obtained or last refreshed")
			if own && g.removes {
				err = withNote(err, "TiDB Cloud still has that registration")
			}
			return ActionNone, err
		}
		return action, err
	}
	return g
}

// atOtherService reports whether the caller's private endpoint may be registered with another node group.
func (id identity) atOtherService(now situation) bool {
	return id.target != "" && now.Begun == tried{} && now.Deleted == tried{} && !targets(id.target, "", now.service, !id.approved)
}

// otherService returns the error of a removal that cannot reach the endpoint's registration.
func (id identity) otherService(now situation) error {
	return &Error{
		Op: opDisconnect, Origin: OriginTiDBCloud, Resource: now.endpoint.ID.String(), Err: ErrMismatch,
		Found: now.service.NodeGroup.String() + " has no registration for the endpoint, but another node group may have one: the private endpoint was read with the target " +
			id.target + ", and this node group's endpoint service is " + cmp.Or(now.service.ResourceID, "not created yet"),
		Remedy: "get the endpoint from the service of the node group that it connects to, then try again",
	}
}

// sparingLaterRegistrations returns a goal that deletes only the caller's registration, or the one that
// existed when the call began. If neither is known, the registration must belong to the first private endpoint.
func sparingLaterRegistrations(g goal, first EndpointSnapshot) goal {
	if first.Connection.Status.Acceptable() {
		first.Connection.ID = ""
	}
	rules := g.rules
	g.rules = func(spec Spec, now situation) (Action, error) {
		action, err := rules(spec, now)
		e, earlier := now.endpoint, cmp.Or(first.Connection.ID, now.recorded)
		replaced := e.ProvisioningState != "" && first.ProvisioningState != "" && (interfaceKey(e) != interfaceKey(first) || e.alive() && !first.alive())
		switch {
		case action != ActionUnregister || e.Connection.ID == now.recorded || now.Begun.unregister:
		case e.Connection.Status == StatusDiscovered:
			return ActionNone, nil // deleting it would disconnect an endpoint that can still be accepted
		case earlier == "" && replaced, earlier != "" && e.Connection.ID != earlier:
			return ActionNone, nameReused(e, "has the new registration "+e.Connection.ID)
		}
		return action, err
	}
	return g
}

// nameReused returns the error for a call that has found a successor of its endpoint.
func nameReused(e EndpointSnapshot, how string) error {
	return advise(&Error{
		Op: opCheckEndpoint, Origin: OriginAzure, Resource: e.ID.String(), Err: ErrMismatch,
		Found: "the private endpoint that now has this name " + how + ", so it was not changed",
	}, "if you mean the new endpoint, read it[ with {Endpoint.Refresh}], then try again")
}
