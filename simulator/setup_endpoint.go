package simulator

import (
	"maps"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/world"
)

// EndpointState is the state in which [Simulator.AddEndpoint] leaves an endpoint. Creating,
// Pending and Deleting are temporary: the operation continues on the simulator's clock. To keep them
// outside a synctest bubble, use the [Manual] clock with the default durations.
type EndpointState string

// The states of an added endpoint.
const (
	// EndpointStateCreating means that Azure is still creating the private endpoint.
	EndpointStateCreating EndpointState = "Creating"
	// EndpointStateDiscovered means that TiDB Cloud lists the endpoint, but it is not accepted.
	EndpointStateDiscovered EndpointState = "Discovered"
	// EndpointStatePending means that the endpoint was just accepted.
	EndpointStatePending EndpointState = "Pending"
	// EndpointStateActive means that the endpoint works.
	EndpointStateActive EndpointState = "Active"
	// EndpointStateFailed means that the endpoint was accepted and its registration failed.
	EndpointStateFailed EndpointState = "Failed"
	// EndpointStateRejected means that the service owner rejected the Azure connection before the
	// endpoint was accepted. To reject a working endpoint, call [Simulator.RejectConnection].
	EndpointStateRejected EndpointState = "Rejected"
	// EndpointStateDisconnected means that the service owner removed the Azure connection of an
	// Active endpoint.
	EndpointStateDisconnected EndpointState = "Disconnected"
	// EndpointStateDeleting means that TiDB Cloud is deleting the registration.
	EndpointStateDeleting EndpointState = "Deleting"
	// EndpointStateGone means that an Active endpoint was deleted in Azure, and its registration
	// remains. Azure can assign its IP address to the next endpoint in the subnet.
	EndpointStateGone EndpointState = "Gone"
	// EndpointStateWrongAddress means that the endpoint is Active, but is registered with the IP
	// address 192.0.2.1. Its host name therefore does not resolve to it.
	EndpointStateWrongAddress EndpointState = "WrongAddress"
)

// PossibleEndpointStates returns all states.
func PossibleEndpointStates() []EndpointState {
	return []EndpointState{
		EndpointStateCreating, EndpointStateDiscovered, EndpointStatePending, EndpointStateActive,
		EndpointStateFailed, EndpointStateRejected, EndpointStateDisconnected, EndpointStateDeleting,
		EndpointStateGone, EndpointStateWrongAddress,
	}
}

// Endpoint describes a private endpoint to add.
type Endpoint struct {
	// Name is the name of the private endpoint. Required.
	Name string
	// SubnetID is the resource ID of its subnet. Required.
	SubnetID string
	// ClusterID is the cluster to which it connects. The default is the first cluster.
	ClusterID string
	// State is case-insensitive. The default is [EndpointStateActive].
	State EndpointState
	// PrivateIPAddress is a static IP address. By default, Azure assigns the address.
	PrivateIPAddress string
	// Message is the reason that a Failed or Rejected endpoint reports.
	Message string
	// Tags are the Azure tags of the private endpoint.
	Tags map[string]string
	// NodeGroupID is a node group of the cluster. The default is the cluster's default node group.
	NodeGroupID string
	// ResourceGroup is the name of an existing resource group in the subnet's subscription. The
	// default is the subnet's resource group.
	ResourceGroup string
}

// AddEndpoint adds a private endpoint that is already in the given state in both clouds, and
// returns its resource ID. No simulated time passes, and injected faults and pending failures do
// not apply.
//
// The error is a [*CommandError] if the endpoint exists, if the subnet is not in the cluster's
// region, if the cluster or its service is not ACTIVE, or if Azure would reject the same request
// from the account's application. Add endpoints before you add locks or remove roles.
func (s *Simulator) AddEndpoint(e Endpoint) (endpointID string, err error) {
	result, err := try[world.EndpointResult](s, "AddEndpoint", world.Endpoint{
		Name: e.Name, SubnetID: e.SubnetID, ClusterID: e.ClusterID, State: string(e.State),
		PrivateIPAddress: e.PrivateIPAddress, Message: e.Message, Tags: maps.Clone(e.Tags), NodeGroupID: e.NodeGroupID, ResourceGroup: e.ResourceGroup,
	})
	return result.EndpointID, err
}

// AddSubnet adds a subnet to a virtual network and returns the subnet's resource ID. networkID is
// the resource ID of the virtual network or of one of its subnets.
//
// An empty addressPrefix selects the first free /24 range. If the range is outside the network's
// address space, the address space is extended. The error is a [*CommandError] if the network
// does not exist, or if the name or the range is invalid or in use.
func (s *Simulator) AddSubnet(networkID, name, addressPrefix string) (subnetID string, err error) {
	result, err := try[world.SubnetResult](s, "AddSubnet", world.SubnetArguments{NetworkID: networkID, Name: name, AddressPrefix: addressPrefix})
	return result.SubnetID, err
}
