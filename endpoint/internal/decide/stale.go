package decide

import (
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// FailedCheck is a read on which a check of Verify has failed, with what it can be compared with. A run
// confirms every error. Verify is also asked about endpoints that are simply broken, so it reads again only
// if there is evidence that the read is stale.
type FailedCheck struct {
	Situation
	// Seen is a read of the endpoint that is so recent that a stale read could be older, or the zero value.
	Seen model.EndpointSnapshot
	// ServiceWasReady means that an earlier read has shown the service as ready.
	ServiceWasReady bool
	// Duplicate means that TiDB Cloud has rejected the validation because the endpoint is registered.
	Duplicate bool
	// Denied means that the API key may not validate an endpoint.
	Denied bool
}

// Contradiction describes the evidence that the read is stale, or returns "" if there is none.
func (c FailedCheck) Contradiction() string {
	switch {
	case c.registrationHidden():
		return "TiDB Cloud does not list the endpoint's registration yet"
	case c.Denied:
		return ""
	case c.registrationDeleted():
		return "TiDB Cloud still lists a registration that was deleted"
	case c.ServiceWasReady && c.Service.Status == model.ServiceStatusCreating:
		return "the endpoint service was Active in an earlier read"
	case c.azureWentBack():
		return "Azure contradicts an earlier read of the private endpoint"
	case c.cloudsDisagree():
		return "Azure and TiDB Cloud disagree about the endpoint"
	}
	return ""
}

// registrationHidden reports whether the list omits a registration for which there is other evidence.
func (c FailedCheck) registrationHidden() bool {
	if !c.Endpoint.Connection.Status.Acceptable() || c.dead() {
		return false
	}
	listedBefore := c.inAzure() && c.Seen.Connection.Status.Registered()
	approvedInAzure := c.approved() && c.oneCloudLags()
	return c.Duplicate || listedBefore || approvedInAzure
}

// registrationDeleted reports whether the list contains a registration that the client has deleted and seen disappear.
func (c FailedCheck) registrationDeleted() bool {
	seenDisappear := c.Seen.Alive() && c.Seen.Connection.Status.Acceptable()
	return c.Retired() && seenDisappear && !c.Endpoint.Connection.Status.Acceptable()
}

// azureWentBack reports whether Azure shows less progress than it has shown before, or another private endpoint.
func (c FailedCheck) azureWentBack() bool {
	now, seen := c.Endpoint, c.Seen
	switch {
	case !seen.Alive() || seen.ProvisioningState != privatelink.ProvisioningStateSucceeded:
		return false
	case InterfaceKey(now) != InterfaceKey(seen):
		return true
	case c.dead(), now.ProvisioningState == privatelink.ProvisioningStateDeleting:
		return false // these states can only follow the earlier read
	case now.ProvisioningState != seen.ProvisioningState, now.PrivateIPAddress == "" && seen.PrivateIPAddress != "":
		return true
	}
	approving := seen.ConnectionStatus == privatelink.ConnectionStatusApproved || seen.Connection.Status == model.StatusPending
	return approving && now.Connection.Status == model.StatusActive && !c.approved()
}

// cloudsDisagree reports whether one cloud shows progress that requires more than the other shows.
func (c FailedCheck) cloudsDisagree() bool {
	e, v := c.Endpoint, c.Verdict(model.Spec{})
	switch {
	case !v.Exists:
		// An ACTIVE registration is older than any stale read, so its message settles the matter.
		return e.Connection.Status == model.StatusDiscovered || c.Dangling() && !c.hasMessage()
	case v.Defect != model.DefectNone, e.RegionDiffers(c.Service), !c.Service.Ready():
		return false
	case e.ProvisioningState != privatelink.ProvisioningStateSucceeded:
		return e.ProvisioningState == privatelink.ProvisioningStateUpdating && v.Targets && c.listed()
	case !c.listed() && c.Service.ClusterState != "" && c.Service.ClusterState != tidbcloud.ClusterStateActive:
		return false // the cluster explains why TiDB Cloud rejects the endpoint
	}
	addressMissing := v.Targets && e.PrivateIPAddress == "" && !c.AddressDenied
	return c.oneCloudLags() || addressMissing
}

// Confirmed reports whether the failure is real, given how long every read has shown it. FailFast accepts a
// shorter time only for an ACTIVE registration, because anything newer may be missing from a stale read.
func (c FailedCheck) Confirmed(t Timing, lasted time.Duration) bool {
	t.FailFast = t.FailFast && c.Endpoint.Connection.Status == model.StatusActive && !c.azureWentBack()
	return lasted >= t.recheckFor()
}

// NextRecheck returns the pause before Verify reads again, given when its last read began and ended, measured
// from the start of its first read. It returns false if the last read was the final one.
func (t Timing) NextRecheck(began, ended time.Duration) (pause time.Duration, ok bool) {
	span := t.recheckFor()
	for reads := 1; reads <= ConfirmReads; reads++ {
		if due := confirmAt(reads, span); due > ended {
			return due - ended, true
		}
	}
	return 0, began < span
}

func (t Timing) recheckFor() time.Duration {
	if t.FailFast {
		return t.duration(briefWait)
	}
	return t.duration(fullWait)
}
