package endpoint

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// relistAzure lists the subscriptions again. It returns the endpoints of both lists by ID in lower case,
// because one list may omit an endpoint, and the keys of the second list.
func (a *auditing) relistAzure(ctx context.Context) (endpoints map[string]privatelink.PrivateEndpoint, relisted map[string]bool) {
	endpoints, relisted = maps.Clone(a.endpoints), map[string]bool{}
	for _, subscription := range a.scope.SubscriptionIDs {
		listed, err := a.list(ctx, subscription)
		if err != nil {
			a.partlyRead[anyCluster] = true
			break
		}
		for _, endpoint := range listed {
			key := strings.ToLower(endpoint.ID.String())
			first := endpoints[key]
			if first.ETag != "" && first.ETag == endpoint.ETag {
				endpoint.PrivateIPAddress = cmp.Or(endpoint.PrivateIPAddress, first.PrivateIPAddress)
			}
			endpoint.Connections = slices.Concat(first.Connections, endpoint.Connections) // either read may be wrong
			endpoints[key], relisted[key] = endpoint, true
		}
	}
	return endpoints, relisted
}

// readUsers returns the endpoints that Azure shows with one of the IP addresses and that may reach one
// of the clusters, whether or not they are registered.
func (a *auditing) readUsers(ctx context.Context, addresses, clusters map[string]bool) addressUsers {
	endpoints, relisted := a.relistAzure(ctx)
	for _, c := range a.allConnections() {
		// A DISCOVERED entry has no address, and Azure's lists omit what the credential cannot read.
		id, err := privatelink.ParsePrivateEndpointID(c.EndpointID)
		key := strings.ToLower(c.EndpointID)
		if _, listed := endpoints[key]; err == nil && !listed && c.Status == StatusDiscovered && clusters[c.NodeGroup.Cluster] {
			endpoints[key] = privatelink.PrivateEndpoint{ID: id}
		}
	}
	keys := slices.DeleteFunc(slices.Sorted(maps.Keys(endpoints)), func(key string) bool { return len(a.reachedClusters(endpoints[key])) == 0 })
	var unknown []privatelink.PrivateEndpointID
	for _, key := range keys {
		if endpoints[key].PrivateIPAddress == "" {
			unknown = append(unknown, endpoints[key].ID)
		}
	}
	for _, read := range a.readEndpoints(ctx, unknown) {
		key := strings.ToLower(read.id.String())
		switch {
		case read.endpoint.PrivateIPAddress != "":
			read.endpoint.Connections = slices.Concat(endpoints[key].Connections, read.endpoint.Connections)
			endpoints[key] = read.endpoint
		case errors.Is(read.err, ErrNotFound) && !relisted[key]:
		case read.endpoint.ProvisioningState == privatelink.ProvisioningStateFailed: // it may never get an address
		default:
			for _, cluster := range a.reachedClusters(endpoints[key]) {
				a.partlyRead[cluster] = true
			}
		}
	}
	users := addressUsers{}
	for _, key := range keys {
		if endpoint := endpoints[key]; addresses[endpoint.PrivateIPAddress] {
			for _, cluster := range a.reachedClusters(endpoint) {
				if cluster == anyCluster {
					cluster = a.clusterOutsideScope(ctx, endpoint)
				}
				users.add(cluster, endpoint.PrivateIPAddress, endpoint.ID.String())
			}
		}
	}
	return users
}

// clusterOutsideScope returns the cluster that lists an endpoint and has its service, or else anyCluster.
func (a *auditing) clusterOutsideScope(ctx context.Context, endpoint privatelink.PrivateEndpoint) string {
	for _, c := range a.connections[strings.ToLower(endpoint.ID.String())] {
		if len(endpoint.Connections) == 0 || a.inScope(c) {
			continue
		}
		service, err := a.service(ctx, &a.rereads, c.NodeGroup)
		elsewhere := func(other privatelink.Connection) bool {
			return !targets(other.ServiceID, "", service.Snapshot(), false)
		}
		if err == nil && !slices.ContainsFunc(endpoint.Connections, elsewhere) {
			return c.NodeGroup.Cluster
		}
	}
	return anyCluster
}

// reachedClusters returns the audited clusters that an endpoint's live connections may connect to. It
// includes anyCluster for an alias, an unknown private link service or an incomplete response.
func (a *auditing) reachedClusters(endpoint privatelink.PrivateEndpoint) (clusters []string) {
	if len(endpoint.Connections) == 0 {
		return []string{anyCluster}
	}
	for _, connection := range endpoint.Connections {
		if dead(connection.Status) {
			continue
		}
		before := len(clusters)
		for group, service := range a.groups {
			if strings.EqualFold(connection.ServiceID, service.ResourceID) {
				clusters = append(clusters, group.Cluster)
			}
		}
		_, err := privatelink.ParseAlias(connection.ServiceID)
		if len(clusters) == before && (err == nil || connection.ServiceID == "" || subscriptionOf(connection.ServiceID) != "") {
			clusters = append(clusters, anyCluster)
		}
	}
	return clusters
}
