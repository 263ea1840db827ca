package world

import (
	"maps"
	"slices"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/network"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// Snapshot and the types of its fields are those of package simulator, where users find
// them described.
type (
	Snapshot struct {
		Now                 time.Time
		SubnetIDs           []string
		PrivateEndpoints    []PrivateEndpointSnapshot
		PrivateLinkServices []PrivateLinkServiceSnapshot
		Clusters            []ClusterSnapshot
		Connections         []ConnectionSnapshot
	}
	PrivateEndpointSnapshot struct {
		ID, Location, ProvisioningState, PrivateIPAddress, Target string

		Manual                     bool
		ConnectionStatus, SubnetID string
	}
	PrivateLinkServiceSnapshot struct {
		ID, Alias, Location, ProvisioningState string

		Connections []string
	}
	ClusterSnapshot struct {
		ID, DisplayName, RegionID, ProjectID, State string

		NodeGroups []NodeGroupSnapshot
	}
	NodeGroupSnapshot struct {
		ID, ServiceID, ServiceState, ServiceDNSName string
	}
	ConnectionSnapshot struct {
		ID, ClusterID, NodeGroupID, EndpointID, PrivateIPAddress, State, Message, Host string
	}
)

// Snapshot returns what exists at now.
func (s *State) Snapshot(now time.Time) Snapshot {
	snap := Snapshot{Now: now}
	for _, key := range slices.Sorted(maps.Keys(s.arm.Resources)) {
		switch r := s.arm.Resources[key].(type) {
		case *network.VirtualNetwork:
			snap.SubnetIDs = append(snap.SubnetIDs, r.SubnetIDs()...)
		case *network.PrivateEndpoint:
			snap.PrivateEndpoints = append(snap.PrivateEndpoints, PrivateEndpointSnapshot{
				ID: r.ID, Location: r.Location, ProvisioningState: r.ProvisioningState, PrivateIPAddress: r.Address().String(),
				Target: r.Connection.Target, Manual: r.Connection.Manual, ConnectionStatus: r.Connection.Status,
				SubnetID: r.Subnet.ID,
			})
		case *network.PrivateLinkService:
			pls := PrivateLinkServiceSnapshot{ID: r.ID, Alias: r.Alias, Location: r.Location, ProvisioningState: r.ProvisioningState}
			for _, conn := range r.Connections.Sorted() {
				pls.Connections = append(pls.Connections, conn.Endpoint.ID)
			}
			snap.PrivateLinkServices = append(snap.PrivateLinkServices, pls)
		}
	}
	for _, cl := range s.tidb.Clusters {
		c := ClusterSnapshot{ID: cl.ID, DisplayName: cl.Name, RegionID: cl.Region, ProjectID: cl.Project, State: string(cl.State)}
		for _, g := range cl.Groups {
			c.NodeGroups = append(c.NodeGroups, NodeGroupSnapshot{g.ID, g.Service.ID, string(g.Service.State), g.Service.Zone})
		}
		snap.Clusters = append(snap.Clusters, c)
	}
	for _, ec := range s.tidb.Connections {
		snap.Connections = append(snap.Connections, ConnectionSnapshot{
			ID: ec.ID, ClusterID: ec.Group.Cluster.ID, NodeGroupID: ec.Group.ID,
			EndpointID: ec.EndpointID, PrivateIPAddress: ec.Address,
			State: string(ec.State), Message: ec.Message, Host: ec.Host,
		})
	}
	return snap
}

// endpointTimes returns the times of each private endpoint.
func (s *State) endpointTimes() map[string]EndpointTimes {
	due := map[string]time.Time{}
	for _, ec := range s.tidb.Connections {
		due[kernel.Lower(ec.EndpointID)] = ec.Due()
	}
	times := map[string]EndpointTimes{}
	for key, r := range s.arm.Resources {
		if e, ok := r.(*network.PrivateEndpoint); ok {
			t := EndpointTimes{CreatedAt: e.Created, DueAt: due[key], Tags: maps.Clone(e.Tags), Description: e.Connection.Description}
			if e.Op != nil {
				t.DueAt = e.Op.Due
			}
			times[e.ID] = t
		}
	}
	return times
}
