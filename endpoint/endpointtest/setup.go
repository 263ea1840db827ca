package endpointtest

import (
	"cmp"
	"encoding/json"
	"errors"
	"net/http"
	"reflect"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/internal/sim/regionname"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// simulator returns Options.World or a new simulator.
func (o Options) simulator() (*simulator.Simulator, error) {
	if o.World == nil {
		if err := o.Simulator.Validate(); err != nil {
			return nil, failed(err)
		}
		return simulator.New(&o.Simulator), nil
	}
	if !reflect.ValueOf(o.Simulator).IsZero() {
		return nil, failed(errors.New("Options.Simulator and Options.World are both set; omit Options.Simulator and pass its settings to simulator.Load or simulator.New"))
	}
	return o.World, nil
}

// cluster returns the first cluster that fits Options.Cluster, and its region. It adds
// one if none does.
func (o Options) cluster(sim *simulator.Simulator) (ids simulator.ClusterIDs, regionID string, err error) {
	fits := func(want, found string) bool { return want == "" || want == found }
	for _, c := range sim.Snapshot().Clusters {
		nameFits := fits(strings.TrimSpace(o.Cluster.ID), c.ID) && fits(o.Cluster.DisplayName, c.DisplayName)
		placeFits := fits(regionname.ID(o.Cluster.RegionID), c.RegionID) && fits(o.Cluster.ProjectID, c.ProjectID)
		if nameFits && placeFits && c.State != "DELETING" {
			group := c.NodeGroups[0] // the default one, which no cluster is without
			return simulator.ClusterIDs{ClusterID: c.ID, NodeGroupID: group.ID, ServiceID: group.ServiceID}, c.RegionID, nil
		}
	}
	err = apply(sim, "AddCluster", o.Cluster, &ids)
	return ids, o.Cluster.RegionID, err
}

// apply runs a command whose Go method would panic on invalid arguments.
func apply(sim *simulator.Simulator, command string, arguments, result any) error {
	encoded, err := json.Marshal(arguments)
	if err == nil {
		encoded, err = sim.Apply(command, encoded)
	}
	if err != nil {
		return err
	}
	return json.Unmarshal(encoded, result)
}

// subnet returns the resource ID of the subnet that Options.VirtualNetwork names. It adds
// the network, by default in the cluster's region, unless it already exists.
func (o Options) subnet(sim *simulator.Simulator, regionID string) (string, error) {
	network := o.VirtualNetwork
	if location, onAzure := regionname.Location(regionID); onAzure && network.Location == "" {
		network.Location = location
	}
	var added struct{ SubnetID string }
	if o.World == nil {
		err := apply(sim, "AddVirtualNetwork", network, &added)
		return added.SubnetID, err
	}
	network.SubscriptionID = cmp.Or(network.SubscriptionID, sim.Account().SubscriptionID)
	network.ResourceGroup, network.Name, network.Subnet = cmp.Or(network.ResourceGroup, "network"), cmp.Or(network.Name, "vnet"), cmp.Or(network.Subnet, "default")
	err := apply(sim, "AddVirtualNetwork", network, &added)
	var refused *simulator.CommandError
	if exists := errors.As(err, &refused) && refused.Status == http.StatusConflict; err != nil && !exists {
		return "", err
	}
	return privatelink.SubnetID{
		SubscriptionID: network.SubscriptionID, ResourceGroupName: network.ResourceGroup, VirtualNetworkName: network.Name, Name: network.Subnet,
	}.String(), nil
}
