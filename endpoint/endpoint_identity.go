package endpoint

import (
	"cmp"

	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// identity is what the caller of an [Endpoint] has seen of it. The caller may keep the value for long,
// and somebody else may reuse the name in that time.
type identity struct {
	subnet       privatelink.SubnetID // zero if Azure had no private endpoint
	registration string
	registered   bool // it was or may have been accepted, and no removal has finished since
}

// after returns the identity that a read shows. A read that found nothing leaves it unchanged.
func (id identity) after(read EndpointSnapshot) identity {
	if read.ProvisioningState != "" {
		return identity{read.SubnetID, read.Connection.ID, read.Connection.Status.registered()}
	}
	return identity{id.subnet, cmp.Or(read.Connection.ID, id.registration), id.registered || read.Connection.Status.registered()}
}

// identify makes the last read the endpoint's identity.
func (e *Endpoint) identify() {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.known = e.known.after(e.snapshot)
}

// beginCall prepares the endpoint for a call that may come long after the previous one, and returns its identity.
func (e *Endpoint) beginCall() identity {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.endingSeen, e.known = false, cmp.Or(e.known, e.known.after(e.snapshot))
	return e.known
}

// identified returns the last read, or an error if that read showed a successor in another subnet.
func (e *Endpoint) identified() (EndpointSnapshot, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if len(e.snapshot.fromSpec(Spec{SubnetID: e.known.subnet})) > 0 {
		return e.snapshot, e.known.inOtherSubnet(e.snapshot)
	}
	return e.snapshot, nil
}

func (id identity) inOtherSubnet(e EndpointSnapshot) error {
	return nameReused(e, "is in subnet "+e.SubnetID.String()+", not "+id.subnet.String())
}

// restrict returns a goal that leaves a successor of the identified endpoint alone.
func (id identity) restrict(g goal) goal {
	rules := g.rules
	g.rules = func(spec Spec, now situation) (Action, error) {
		e, v := now.endpoint, now.verdict(spec)
		action, err := rules(spec, now)
		own := e.Connection.ID == id.registration && id.registration != ""
		inUse := own && (e.ConnectionStatus == privatelink.ConnectionStatusApproved || e.Connection.Status == StatusPending)
		unused := now.service.identified() && !v.targets || v.defect == defectOutdated
		switch {
		case !v.exists, g.registrationOnly && (action != ActionUnregister || own || unused):
		case len(v.ofSpec) > 0 && !g.removes: // a removal has its own check
			return ActionNone, id.inOtherSubnet(e)
		case !inUse && id.subnet == (privatelink.SubnetID{}) && id.registration != "":
			return ActionNone, nameReused(e, "was created after registration "+id.registration+" lost its endpoint")
		}
		return action, err
	}
	return g
}

// nameReused returns the error for a call that has found a successor of its endpoint.
func nameReused(e EndpointSnapshot, how string) error {
	return advise(&Error{
		Op: "check endpoint", Origin: OriginAzure, Resource: e.ID.String(), Err: ErrMismatch,
		Found: "the private endpoint that now has this name " + how + ", so nothing was changed",
	}, "if you mean the new endpoint, read it[ with {Endpoint.Refresh}], then try again")
}
