package endpoint

import "github.com/tidb-azure/tidbprivatelink/privatelink"

// goal is what a run works toward. It has a pure function that decides the next action from the
// last read, and flags for what the run may read and change.
type goal struct {
	rules func(Spec, situation) (Action, error)
	// keeps: the run wants a connection, so it deletes only in order to replace.
	keeps bool
	// removes: the run wants both sides to be gone.
	removes bool
	// registrationOnly: the run deletes a registration and leaves Azure alone.
	registrationOnly bool
	// unseen: the caller has seen a registration but not its private endpoint. Only that registration
	// shows who owns the endpoint, and one read of it may be stale.
	unseen bool
	// preflight: before the run creates or replaces a private endpoint it checks whether a cloud
	// would reject it.
	preflight bool
	// postponed reports whether other work must come before a creation, so that a failing preflight must
	// not end the run. It may be nil.
	postponed func(situation) bool
	// service: the run reads only a service, and no endpoint.
	service bool
	// plans: the run only reads, and returns after its first read.
	plans bool
}

func connecting() goal { return goal{rules: decideConnect, keeps: true, preflight: true} }

func creating() goal { return goal{rules: decideCreateEndpoint, keeps: true} }

func awaitingService() goal { return goal{rules: decideService, keeps: true, service: true} }

func accepting() goal { return goal{rules: decideAccept, keeps: true} }

func awaiting() goal { return goal{rules: decideActive, keeps: true} }

func disconnecting() goal { return goal{rules: decideRemoval, removes: true} }

func unregistering() goal { return goal{rules: decideUnregister, registrationOnly: true} }

func cleaningUp() goal { return goal{rules: decideLeftover, removes: true, registrationOnly: true} }

// doubtful reports whether a decision requires several reads before the run acts on it or
// returns it.
func (g goal) doubtful(now situation, action Action, err error) bool {
	switch {
	case err != nil, now.repeats(action):
		return true
	case g.unseen && (action == ActionDeleteEndpoint || action == ActionAccept || action == ActionNone && now.endpoint.ConnectionStatus == privatelink.ConnectionStatusApproved):
		return true
	case action == ActionCreateEndpoint:
		// A creation overwrites an endpoint that Azure's reads miss, so confirm that it is gone if TiDB
		// Cloud or an earlier read has shown it. An Approved endpoint may work although one list omits it.
		e, vanished := now.endpoint, now.Shown && !now.Begun.remove && !now.Deleted.remove
		return e.ProvisioningState == "" && (e.Connection != Connection{} || vanished) || e.ConnectionStatus == privatelink.ConnectionStatusApproved
	case action == ActionAccept:
		// An Approved connection is a registered one. A list may lack it once. A stale read may
		// still show the IP address of the deleted endpoint.
		return now.endpoint.ConnectionStatus == privatelink.ConnectionStatusApproved || now.retired()
	case action == ActionUnregister && g.registrationOnly && !g.removes:
		// A registration that the caller has not seen may belong to a successor that Azure does not show correctly.
		return now.endpoint.Connection.ID != now.recorded
	case action == ActionUnregister:
		// After the run has deleted the private endpoint, or proved it gone, its registration follows
		// at once.
		proved := now.Begun.create && now.Paired.Gone && now.defect() == defectOutdated
		return !now.orphaned() && !proved && (g.keeps || g.removes)
	case action == ActionDeleteEndpoint && now.unregistered() && dead(now.endpoint.ConnectionStatus) && !now.Deleted.remove:
		return false // after the registration is gone, the connection stays dead
	case action == ActionDeleteEndpoint && now.endpoint.ProvisioningState != "" && now.endpoint.PrivateIPAddress == "" &&
		(now.endpoint.suspect() || now.comparesAddress && now.endpoint.ConnectionStatus != privatelink.ConnectionStatusApproved):
		return true // only the registration shows the address, and it may be a predecessor's
	case action == ActionDeleteEndpoint && now.mayServeAnotherGroup():
		return true
	case action == ActionDeleteEndpoint:
		// If the target cannot be compared with the service, only a dead connection
		// shows that nobody needs the endpoint, and one read may be wrong about both.
		return g.keeps || now.ReadOnly || now.ServiceGone || now.unidentified() || !now.verdict(Spec{}).targets
	case g.keeps && now.retired():
		// A tag update or a wait for Azure does not read the registration again, so it is confirmed first.
		return action == ActionNone || now.verdict(Spec{}).ready
	case action == ActionNone && g.removes:
		// A stale replica may hide what the run did not delete itself.
		return now.Unproven || !now.Begun.unregister || !now.Begun.remove && !g.registrationOnly
	case action == ActionNone && g.registrationOnly:
		return !now.Begun.unregister && now.Unproven
	}
	return false
}

// needsPreflight reports whether the run is about to create an endpoint that a cloud might reject.
func (g goal) needsPreflight(spec Spec, now situation) bool {
	return g.preflight && now.needsNew(spec) && (g.postponed == nil || !g.postponed(now))
}

// harmless reports whether the run is about to reject a spec that refers to a missing resource,
// before anything has started. A mistake then does no damage, so the confirmation takes only seconds.
func (g goal) harmless(now situation) bool {
	return g.preflight && now.notFound != nil && now.untouched()
}
