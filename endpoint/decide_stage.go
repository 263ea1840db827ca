package endpoint

import (
	"time"

	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// situation contains everything that the next action depends on: the last read of both clouds and
// what the run remembers.
type situation struct {
	service  ServiceSnapshot
	endpoint EndpointSnapshot
	memory
	history
	// notFound describes what the spec refers to and a cloud does not have; nil if nothing is missing.
	notFound error
	// elsewhere is a registration with another node group that may own the endpoint.
	elsewhere Connection
	// recorded is the registration that Reconcile or a fleet recorded, or that the caller of Unregister has
	// seen. It is set only if somebody else may have reused the endpoint's name.
	recorded string
	// deletedAt is when the client tried to delete the registration or its endpoint, if the read may be
	// older than that. See [retirements].
	deletedAt time.Time
	// comparesAddress means that the spec sets an IP address.
	comparesAddress bool
	// tagsOutdated means that the endpoint's tags differ from the spec, which allows updating them.
	tagsOutdated bool
}

// verdict judges the endpoint against a spec.
func (s situation) verdict(spec Spec) verdict { return judge(spec, s.service, s.endpoint, s.Paired) }

// defect returns the endpoint's defect, which does not depend on a spec.
func (s situation) defect() defect { return s.verdict(Spec{}).defect }

// retired reports whether the read may show what the client has just deleted.
func (s situation) retired() bool { return !s.deletedAt.IsZero() }

// held reports whether TiDB Cloud rejected the endpoint while the cluster is being changed. It may
// accept the endpoint when the cluster is ACTIVE again (assumed).
func (s situation) held() bool { return s.Held && changing(s.service.ClusterState) }

// stage summarizes the state of an endpoint in both clouds.
type stage int

const (
	stageUnregistering stage = iota // TiDB Cloud is deleting it
	stageDeleting                   // Azure is deleting it
	stageUnusable                   // it has a [defect]
	stageConnected                  // ready to use
	stageAbsent                     // Azure has no such endpoint
	stageUnfinished                 // Azure failed to create it, and can repair it
	stageProvisioning               // Azure is working on it
	stageProvisioned                // TiDB Cloud's status decides
)

func (s stage) String() string {
	return [...]string{"unregistering", "deleting", "unusable", "connected", "absent", "unfinished", "provisioning", "provisioned"}[s]
}

func (s situation) stage() stage {
	v, state := s.verdict(Spec{}), s.endpoint.ProvisioningState
	switch {
	case s.endpoint.Connection.Status == StatusDeleting:
		return stageUnregistering
	case state == privatelink.ProvisioningStateDeleting:
		return stageDeleting
	case v.defect != defectNone:
		return stageUnusable
	case v.ready && state != privatelink.ProvisioningStateUpdating:
		return stageConnected // a failed update did not interrupt it, but a repair might
	case state == "":
		return stageAbsent
	case state == privatelink.ProvisioningStateFailed, state == privatelink.ProvisioningStateCanceled:
		return stageUnfinished
	case state != privatelink.ProvisioningStateSucceeded:
		return stageProvisioning
	}
	return stageProvisioned
}

// untouched reports whether neither cloud knows the endpoint, and the run has not started
// any change.
func (s situation) untouched() bool {
	return s.endpoint.ProvisioningState == "" && s.endpoint.Connection == (Connection{}) && s.Begun == (tried{}) && !s.Replacing
}

// dangling reports whether TiDB Cloud shows a usable registration that has no private endpoint.
func (s situation) dangling() bool { return s.defect() == defectMissing }

// orphaned reports whether the run has deleted the private endpoint of the listed registration. Any
// other registration may belong to a successor that Azure does not show yet.
func (s situation) orphaned() bool { return s.Begun.remove && s.endpoint.Connection.ID == s.Orphaned }

// unregistered reports whether the run has deleted the registration of the private endpoint that it
// now reads. Earlier releases did not save which endpoint that was.
func (s situation) unregistered() bool {
	return s.Begun.unregister && (s.Checked == "" || s.Checked == interfaceKey(s.endpoint))
}

// unidentified reports whether only the recorded registration could show that the endpoint is still
// the caller's, and the last read did not show that registration.
func (s situation) unidentified() bool {
	begun := s.orphaned() || s.unregistered() && !s.endpoint.Connection.Status.registered() && !s.endpoint.alive()
	return s.recorded != "" && s.recorded != s.endpoint.Connection.ID && !uniqueInterface(s.endpoint.NetworkInterfaceID) && !begun
}

// mayServeAnotherGroup reports whether the registration at this service may be a leftover, and the private
// endpoint may work for another node group. Only the target tells the two apart. One read of the service can
// be wrong about it, and a stale list can omit the registration at a service with the same alias name.
func (s situation) mayServeAnotherGroup() bool {
	e := s.endpoint
	return (e.ConnectionStatus == privatelink.ConnectionStatusApproved || aliasOf(e.ServiceID, s.service)) && (!s.verdict(Spec{}).ready || e.suspect())
}

// requireUsable returns an error if the endpoint is unusable.
func (s situation) requireUsable(op string) error {
	v := s.verdict(Spec{})
	if v.defect == defectNone {
		return nil
	}
	var remedy Advice = "delete the endpoint[ with {Client.Disconnect}], then create and accept it again[. To replace the endpoint automatically, set {Spec.MaxReplacements}]"
	switch {
	case s.endpoint.ProvisioningState == privatelink.ProvisioningStateDeleting:
		remedy = "wait until the private endpoint is deleted, then create it again[; {Client.Connect} does both]"
	case v.defect == defectOutdated:
		remedy = "delete the old registration in TiDB Cloud[ with {Endpoint.Unregister}], then accept the endpoint again[. To do both automatically, set {Spec.MaxReplacements}]"
	}
	if s.Replaced > 0 && v.defect != defectDeleting {
		v.found += "; the endpoint has already been replaced as often as allowed"
		remedy = "find out why the new endpoint broke too, then connect the endpoint again[ with a higher {Spec.MaxReplacements}]"
	}
	return advise(&Error{Op: op, Origin: v.origin, Resource: s.endpoint.ID.String(), Found: v.found, Err: ErrUnusable}, remedy)
}
