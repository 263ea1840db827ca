package endpoint

import (
	"cmp"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/internal/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// situation holds all that the next action depends on: what was last seen of both
// clouds and what was tried already.
type situation struct {
	service  ServiceSnapshot
	endpoint EndpointSnapshot
	// serviceGone means that the last look did not find the service, so that what an
	// earlier one read cannot be read again.
	serviceGone bool
	// notFound says what the spec names and a cloud does not have; nil if nothing is
	// missing.
	notFound error
	changes
	// recreated means that Azure shows a newer private endpoint than the one that is registered.
	recreated bool
	// shown means that Azure has shown the private endpoint since the run began.
	shown bool
	// held means that TiDB Cloud has refused the endpoint and the cluster is being changed: it
	// may accept it when the cluster is ACTIVE again (assumed).
	held bool
}

// stage is where an endpoint stands between the two clouds.
type stage int

const (
	stageUnregistering stage = iota // TiDB Cloud is deleting it
	stageDeleting                   // Azure is deleting it
	stageUnusable                   // only a new one helps, see [situation.unusable]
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
	_, unusable := s.unusable()
	state := s.endpoint.ProvisioningState
	switch {
	case s.endpoint.Connection.Status == StatusDeleting:
		return stageUnregistering
	case state == privatelink.ProvisioningStateDeleting:
		return stageDeleting
	case unusable != "":
		return stageUnusable
	case s.endpoint.healthy() && state != privatelink.ProvisioningStateUpdating:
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

// untouched reports whether neither cloud has anything of the endpoint, and the run has begun
// nothing.
func (s situation) untouched() bool {
	return s.endpoint.ProvisioningState == "" && s.endpoint.Connection == (Connection{}) && s.Begun == (tried{}) && !s.Replacing
}

// dangling reports whether TiDB Cloud shows a registration that may work, and Azure no such endpoint.
func (s situation) dangling() bool {
	status := s.endpoint.Connection.Status
	return s.endpoint.ProvisioningState == "" && (status == StatusActive || status == StatusPending)
}

// unusable returns why the endpoint must be deleted, at least from TiDB Cloud, before it can
// work, and the cloud that shows it; "" if it is usable.
func (s situation) unusable() (Origin, string) {
	if s.recreated {
		return OriginAzure, "somebody has created the private endpoint again since it was registered, and nobody will approve the new connection, which is Pending"
	}
	return s.endpoint.unusable()
}

// unusable returns why the endpoint can only be deleted and created again, and the
// cloud that shows it; "" if it is usable.
func (s EndpointSnapshot) unusable() (Origin, string) {
	status := s.Connection.Status
	switch {
	case status == StatusFailed:
		found := "the acceptance failed"
		if s.Connection.Message != "" {
			found += ": " + s.Connection.Message
		}
		return OriginTiDBCloud, found
	case s.ProvisioningState == "" && (status == StatusActive || status == StatusPending):
		return OriginAzure, "TiDB Cloud shows the endpoint as " + status.String() + ", but there is no such private endpoint"
	case s.ProvisioningState == "":
		return "", ""
	case s.ProvisioningState == privatelink.ProvisioningStateDeleting:
		return OriginAzure, "Azure is deleting the private endpoint"
	case dead(s.ConnectionStatus):
		return OriginAzure, "the endpoint's connection is " + string(s.ConnectionStatus)
	case status == StatusActive && s.PrivateIPAddress != "" && s.Connection.PrivateIPAddress != "" && s.Connection.PrivateIPAddress != s.PrivateIPAddress:
		return OriginTiDBCloud, "the address registered is " + s.Connection.PrivateIPAddress + ", the endpoint has " + s.PrivateIPAddress
	}
	return "", ""
}

// healthy reports whether both clouds show the endpoint as ready to use.
func (s EndpointSnapshot) healthy() bool {
	_, found := s.unusable()
	return found == "" && s.Connection.Status == StatusActive && s.ConnectionStatus == privatelink.ConnectionStatusApproved
}

// dead reports whether a connection with the status can never be Approved again
// (assumed for private link services that are not Azure's own).
func dead(status privatelink.ConnectionStatus) bool {
	switch status {
	case privatelink.ConnectionStatusRejected, privatelink.ConnectionStatusDisconnected, privatelink.ConnectionStatusRemoved:
		return true
	}
	return false
}

// requireUsable returns an error if the endpoint is unusable.
func (s situation) requireUsable(op string) error {
	origin, found := s.unusable()
	if found == "" {
		return nil
	}
	var remedy Advice = "delete it[ with {Client.Disconnect}], then create and accept it again[, or allow both with {Spec.MaxReplacements}]"
	if s.endpoint.ProvisioningState == privatelink.ProvisioningStateDeleting {
		remedy = "wait until it is gone, then create it again[; {Client.Connect} does both]"
	}
	return advise(&Error{Op: op, Origin: origin, Resource: s.endpoint.ID.String(), Found: found, Err: ErrUnusable}, remedy)
}

// difference is a property of a private endpoint that is not as wanted.
type difference struct {
	property, found, want string
	remedy                Advice
}

func (d difference) String() string {
	return "the " + d.property + " of the private endpoint is " + cmp.Or(d.found, "not shown") + ", not " + d.want
}

// fromService returns how the endpoint differs from one of the service. A region that Azure
// leaves open does not count, nor does the target while the service's resource ID is not
// known.
func (s EndpointSnapshot) fromService(service ServiceSnapshot) (differences []difference) {
	if s.Region != "" && s.Region != service.Region {
		differences = append(differences, difference{"region", s.Region, service.Region + ", the cluster's", "create a private endpoint in " + failure.Text(service.Region)})
	}
	if service.identified() && !s.leadsTo(service) {
		differences = append(differences, difference{"target", s.ServiceID, service.ResourceID, "create another private endpoint for this cluster, or delete this one"})
	}
	return differences
}

// fromSpec returns how the endpoint differs from a spec. A property that the spec or
// Azure leaves open does not count.
func (s EndpointSnapshot) fromSpec(spec Spec) (differences []difference) {
	const remedy = "correct the spec, or name another private endpoint"
	nic := lastSegment(s.NetworkInterfaceID)
	if spec.SubnetID != (privatelink.SubnetID{}) && s.SubnetID != (privatelink.SubnetID{}) && !s.SubnetID.Equal(spec.SubnetID) {
		differences = append(differences, difference{"subnet", s.SubnetID.String(), spec.SubnetID.String(), remedy})
	}
	if spec.PrivateIPAddress != "" && s.PrivateIPAddress != "" && s.PrivateIPAddress != spec.PrivateIPAddress {
		differences = append(differences, difference{"address", s.PrivateIPAddress, spec.PrivateIPAddress, remedy})
	}
	if spec.CustomNetworkInterfaceName != "" && nic != "" && !strings.EqualFold(nic, spec.CustomNetworkInterfaceName) {
		differences = append(differences, difference{"network interface", nic, spec.CustomNetworkInterfaceName, remedy})
	}
	return differences
}

// fits returns an error that names all differences if the endpoint exists but is not
// the one of the spec.
func (s EndpointSnapshot) fits(op string, spec Spec, service ServiceSnapshot) error {
	differences := append(s.fromService(service), s.fromSpec(spec)...)
	if len(differences) == 0 || s.ProvisioningState == "" {
		return nil
	}
	found, remedy := describe(differences)
	return advise(&Error{Op: op, Origin: OriginAzure, Resource: s.ID.String(), Found: found, Err: ErrMismatch}, remedy)
}

// describe joins all differences, and each remedy once.
func describe(differences []difference) (found string, remedy Advice) {
	var all []string
	var remedies []Advice
	for _, d := range differences {
		all, remedies = append(all, d.String()), append(remedies, d.remedy)
	}
	return strings.Join(all, ", "), allOf(remedies)
}
