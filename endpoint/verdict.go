package endpoint

import (
	"cmp"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/internal/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// Verdict is the result of [Judge].
type Verdict struct {
	// Works reports whether applications can reach the cluster through the endpoint: it targets the
	// endpoint service, Azure shows it as Approved, TiDB Cloud shows it as ACTIVE with the endpoint's
	// IP address, and the cluster is not paused, resuming or being deleted.
	Works bool
	// Described reports whether the private endpoint exists and the spec describes it. Only such an
	// endpoint is adopted, repaired or deleted.
	Described bool
	// Reason explains why Works or Described is false. It is "" if both are true. Do not depend on
	// its wording.
	Reason string
}

// Judge reports whether an endpoint works and whether a spec describes it, by the rules that
// [Client.Connect], [Client.Disconnect], [Endpoint.Verify], [Client.Inspect] and [Client.Audit]
// apply. The snapshots come from a [Plan], a [Report], a [Reconciliation] or the Snapshot methods.
//
// A spec describes an endpoint that targets the service and has the spec's subnet, IP address and
// network interface name. A field that the spec leaves empty matches any value. Judge sends no
// request, so its verdict is only as recent as the snapshots.
func Judge(spec Spec, service ServiceSnapshot, endpoint EndpointSnapshot) Verdict {
	v := judge(spec, service, endpoint, pairing{})
	stop, _ := stopped(service.ClusterState)
	running := stop == "" && service.ClusterState != tidbcloud.ClusterStateResuming
	result := Verdict{Works: v.ready && v.targets && running, Described: v.described()}
	switch {
	case len(v.differences()) > 0:
		result.Reason, _ = describe(v.differences())
	case v.defect != defectNone:
		result.Reason = v.found
	case !v.exists:
		result.Reason = "the private endpoint does not exist"
	case !v.targets:
		result.Reason = "the resource ID of the endpoint service is not known"
	case !v.ready:
		result.Reason = "the status is " + endpoint.Connection.Status.String() + " in TiDB Cloud and " + cmp.Or(string(endpoint.ConnectionStatus), "unknown") + " in Azure"
	case !running:
		result.Reason = "the cluster is " + string(service.ClusterState)
	}
	return result
}

// verdict is what one read of both clouds shows about an endpoint.
type verdict struct {
	exists  bool // Azure has the private endpoint
	targets bool // it connects to the service
	ready   bool // both clouds show it as ready to use
	// ofService and ofSpec list how the private endpoint differs from the service and from the spec.
	ofService, ofSpec []difference

	defect defect
	origin Origin // the cloud that shows the defect
	found  string // the defect, for messages
}

// defect is a reason why an endpoint cannot work until its registration is deleted.
type defect int

const (
	defectNone         defect = iota
	defectOutdated            // the registration belongs to an earlier private endpoint of this name
	defectFailed              // TiDB Cloud failed to accept the endpoint
	defectMissing             // the registration has no private endpoint
	defectDeleting            // Azure is deleting the private endpoint
	defectDead                // the connection can never be Approved again
	defectWrongAddress        // the endpoint is registered with another IP address
)

// judge is the only function that decides whether an endpoint works and whether a spec describes it.
// The endpoint's Connection must be its registration at this service.
func judge(spec Spec, service ServiceSnapshot, e EndpointSnapshot, paired pairing) verdict {
	v := verdict{exists: e.ProvisioningState != ""}
	if v.exists {
		v.targets = targets(e.ServiceID, e.ConnectionStatus, service, e.Connection != Connection{})
		v.ofService, v.ofSpec = e.fromService(service, v.targets), e.fromSpec(spec)
	}
	status := e.Connection.Status
	switch {
	case paired.outdated(e):
		v.defect, v.origin = defectOutdated, OriginAzure
		v.found = "the private endpoint was re-created after it was registered, so its new connection stays Pending"
	case status == StatusFailed:
		v.defect, v.origin, v.found = defectFailed, OriginTiDBCloud, strings.TrimSuffix("the acceptance failed: "+e.Connection.Message, ": ")
	case !v.exists && (status == StatusActive || status == StatusPending):
		v.defect, v.origin = defectMissing, OriginAzure
		v.found = "TiDB Cloud shows the endpoint as " + status.String() + ", but there is no such private endpoint"
	case !v.exists:
	case e.ProvisioningState == privatelink.ProvisioningStateDeleting:
		v.defect, v.origin, v.found = defectDeleting, OriginAzure, "Azure is deleting the private endpoint"
	case dead(e.ConnectionStatus):
		v.defect, v.origin, v.found = defectDead, OriginAzure, "the endpoint's connection is "+string(e.ConnectionStatus)
	case status == StatusActive && e.addressesDiffer():
		v.defect, v.origin = defectWrongAddress, OriginTiDBCloud
		v.found = "the registered IP address is " + e.Connection.PrivateIPAddress + ", but the endpoint has " + e.PrivateIPAddress
	default:
		v.ready = status == StatusActive && e.ConnectionStatus == privatelink.ConnectionStatusApproved
	}
	return v
}

// described reports whether the private endpoint exists and the spec describes it.
func (v verdict) described() bool { return v.targets && len(v.ofSpec) == 0 }

// adoptable reports whether a run that connects takes the endpoint for its own. A ready endpoint counts
// even if the service's resource ID is not known.
func (v verdict) adoptable() bool { return v.described() || v.ready && len(v.differences()) == 0 }

func (v verdict) differences() []difference { return append(v.ofService, v.ofSpec...) }

// mismatch returns an error that lists all differences, or nil if there are none.
func (v verdict) mismatch(op string, id privatelink.PrivateEndpointID) error {
	found, remedy := describe(v.differences())
	if found == "" {
		return nil
	}
	return advise(&Error{Op: op, Origin: OriginAzure, Resource: id.String(), Found: found, Err: ErrMismatch}, remedy)
}

// targets reports whether an Azure connection to target, a resource ID or an alias, connects to the
// service. TiDB Cloud does not show a service's alias, and an alias contains only the service's name
// (recorded), which need not be unique. So an alias also needs evidence that the connection is no
// other service's working one: TiDB Cloud lists the endpoint at this service, or the connection is dead.
func targets(target string, status privatelink.ConnectionStatus, service ServiceSnapshot, listed bool) bool {
	if service.ResourceID == "" {
		return false
	}
	return strings.EqualFold(target, service.ResourceID) || (listed || dead(status)) && aliasOf(target, service)
}

// aliasOf reports whether target is an alias with the name of the service.
func aliasOf(target string, service ServiceSnapshot) bool {
	alias, err := privatelink.ParseAlias(target)
	return err == nil && strings.EqualFold(alias.Name, lastSegment(service.ResourceID))
}

// connectionTo returns the endpoint's connection to the service, or else its first connection.
func connectionTo(azure privatelink.PrivateEndpoint, service ServiceSnapshot) privatelink.Connection {
	for _, connection := range azure.Connections {
		if targets(connection.ServiceID, connection.Status, service, true) {
			return connection
		}
	}
	if len(azure.Connections) > 0 {
		return azure.Connections[0]
	}
	return privatelink.Connection{}
}

// dead reports whether a connection with this status can never be Approved again (assumed for
// private link services that are not Azure's own).
func dead(status privatelink.ConnectionStatus) bool {
	switch status {
	case privatelink.ConnectionStatusRejected, privatelink.ConnectionStatusDisconnected, privatelink.ConnectionStatusRemoved:
		return true
	}
	return false
}

// alive reports whether Azure has a private endpoint whose connection is, or can become, Approved.
func (s EndpointSnapshot) alive() bool { return s.ProvisioningState != "" && !dead(s.ConnectionStatus) }

// suspect reports whether TiDB Cloud has a message about an ACTIVE registration. It sets one when the
// registered endpoint is gone (assumed).
func (s EndpointSnapshot) suspect() bool {
	return s.Connection.Status == StatusActive && s.Connection.Message != ""
}

// onlyRegistered reports whether TiDB Cloud has a registration and Azure has no private endpoint.
func (s EndpointSnapshot) onlyRegistered() bool {
	return s.ProvisioningState == "" && s.Connection.Status.registered()
}

// addressesDiffer reports whether both clouds show an IP address and the two differ.
func (s EndpointSnapshot) addressesDiffer() bool {
	return s.PrivateIPAddress != "" && s.Connection.PrivateIPAddress != "" && s.PrivateIPAddress != s.Connection.PrivateIPAddress
}

// difference is a property of a private endpoint that does not have the expected value.
type difference struct {
	property, found, want string
	remedy                Advice
}

// fromService returns how the endpoint differs from an endpoint of the service. Values that a cloud
// does not show are ignored.
func (s EndpointSnapshot) fromService(service ServiceSnapshot, targets bool) (differences []difference) {
	if s.regionDiffers(service) {
		differences = append(differences, difference{"region", s.Region, service.Region + ", the cluster's region", "create a private endpoint in " + failure.Text(service.Region)})
	}
	if service.identified() && !targets {
		differences = append(differences, difference{"target", s.ServiceID, service.ResourceID, "create another private endpoint for this cluster, or delete the existing endpoint"})
	}
	return differences
}

func (s EndpointSnapshot) regionDiffers(service ServiceSnapshot) bool {
	return s.Region != "" && service.Region != "" && s.Region != service.Region
}

// fromSpec returns how the endpoint differs from a spec. Values that the spec does not set or Azure
// does not show are ignored.
func (s EndpointSnapshot) fromSpec(spec Spec) (differences []difference) {
	const remedy = "correct the spec, or specify another private endpoint"
	nic, address := lastSegment(s.NetworkInterfaceID), s.knownAddress()
	if spec.SubnetID != (privatelink.SubnetID{}) && s.SubnetID != (privatelink.SubnetID{}) && !s.SubnetID.Equal(spec.SubnetID) {
		differences = append(differences, difference{"subnet", s.SubnetID.String(), spec.SubnetID.String(), remedy})
	}
	if spec.PrivateIPAddress != "" && address != "" && address != spec.PrivateIPAddress {
		differences = append(differences, difference{"address", address, spec.PrivateIPAddress, remedy})
	}
	if spec.CustomNetworkInterfaceName != "" && nic != "" && !strings.EqualFold(nic, spec.CustomNetworkInterfaceName) {
		differences = append(differences, difference{"network interface", nic, spec.CustomNetworkInterfaceName, remedy})
	}
	return differences
}

// knownAddress returns the endpoint's IP address, or "" if neither cloud shows it.
func (s EndpointSnapshot) knownAddress() string {
	if s.PrivateIPAddress == "" && s.ConnectionStatus == privatelink.ConnectionStatusApproved {
		return s.Connection.PrivateIPAddress // not every role may read the network interface
	}
	return s.PrivateIPAddress
}

// shows reports whether the IP address and the network interface are known, as far as the spec sets
// them. Only then may the spec replace an earlier spec as the description of the endpoint.
func (s EndpointSnapshot) shows(spec Spec) bool {
	return (spec.PrivateIPAddress == "" || s.knownAddress() != "") && (spec.CustomNetworkInterfaceName == "" || s.NetworkInterfaceID != "")
}

// describe joins all differences, and each distinct remedy.
func describe(differences []difference) (found string, remedy Advice) {
	var all []string
	var remedies []Advice
	for _, d := range differences {
		all = append(all, "the "+d.property+" of the private endpoint is "+cmp.Or(d.found, "not shown")+", not "+d.want)
		remedies = append(remedies, d.remedy)
	}
	return strings.Join(all, ", "), allOf(remedies)
}
