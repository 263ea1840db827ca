package endpoint

import "github.com/tidb-azure/tidbprivatelink/privatelink"

// identity is what the caller of an [Endpoint] has seen of it. The caller may keep the value for long,
// and somebody else may reuse the name in that time.
type identity struct {
	subnet       privatelink.SubnetID // zero if Azure had no private endpoint
	registration string
}

// identify makes the last read the endpoint's identity, unless that read found nothing. The caller
// holds the lock.
func (e *Endpoint) identify() {
	if s := e.snapshot; s.ProvisioningState != "" {
		e.known = identity{s.SubnetID, s.Connection.ID}
	} else if s.Connection.ID != "" {
		e.known.registration = s.Connection.ID
	}
}

// beginCall prepares the endpoint for a call that may come long after the previous one, and returns its identity.
func (e *Endpoint) beginCall() identity {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.endingSeen = false; e.known == (identity{}) {
		e.identify()
	}
	return e.known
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
			return ActionNone, id.replaced(e, "is in subnet "+e.SubnetID.String()+", not "+id.subnet.String())
		case !inUse && id.subnet == (privatelink.SubnetID{}) && id.registration != "":
			return ActionNone, id.replaced(e, "was created after registration "+id.registration+" lost its endpoint")
		}
		return action, err
	}
	return g
}

func (identity) replaced(e EndpointSnapshot, how string) error {
	return advise(&Error{
		Op: "check endpoint", Origin: OriginAzure, Resource: e.ID.String(), Err: ErrMismatch,
		Found: "the private endpoint that now has this name " + how + ", so nothing was changed",
	}, "if you mean the new endpoint, read it[ with {Endpoint.Refresh}], then try again")
}
