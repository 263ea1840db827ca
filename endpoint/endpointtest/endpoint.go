package endpointtest

import (
	"fmt"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// AddEndpoint adds a private endpoint that is already in the given state, in the subnet and for
// the cluster of [Clouds].Spec. It returns a copy of Spec that names the new endpoint. No
// simulated time passes. For the errors and for more settings, see
// [simulator.Simulator.AddEndpoint].
func (c *Clouds) AddEndpoint(name string, state simulator.EndpointState) (endpoint.Spec, error) {
	spec := c.Spec
	id, err := c.Simulator.AddEndpoint(simulator.Endpoint{Name: name, SubnetID: spec.SubnetID.String(), ClusterID: spec.NodeGroup.Cluster, State: state})
	if err == nil {
		spec.EndpointID, err = privatelink.ParsePrivateEndpointID(id)
	}
	if err != nil {
		return endpoint.Spec{}, fmt.Errorf("endpointtest: add endpoint %q: %w", name, err)
	}
	return spec, nil
}
