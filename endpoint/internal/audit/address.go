package audit

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/internal/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// clusterAddress is an IP address at which a cluster may be reached.
type clusterAddress struct{ cluster, ip string }

// anyCluster stands for the cluster of an endpoint whose service the audit does not know. That service may
// be new, or the audit may have misread it.
const anyCluster = "*"

// addressUsers contains the IDs of the private endpoints that work or may work soon, by address.
type addressUsers map[clusterAddress]string

// add keeps the smallest ID for an address, so that the result does not depend on the order of a map.
func (u addressUsers) add(cluster, ip, id string) {
	address := clusterAddress{cluster, ip}
	if other, taken := u[address]; ip != "" && (!taken || id < other) {
		u[address] = id
	}
}

// of returns an endpoint through which an IP address may reach a cluster, or "".
func (u addressUsers) of(cluster, ip string) string {
	return cmp.Or(u[clusterAddress{cluster, ip}], u[clusterAddress{anyCluster, ip}])
}

// hasStrayHost reports whether a finding would let the caller delete a host name that points to an IP
// address that the registration's own private endpoint does not have.
func (a *auditing) hasStrayHost(i int) bool {
	f, own := a.findings[i], a.found[i].endpoint.PrivateIPAddress
	return f.Connection.Host != "" && slices.Contains(f.SafeToDelete, failure.OriginTiDBCloud) && (own == "" || own != f.Connection.PrivateIPAddress)
}

// spareWorkingHosts withdraws the verdict on each registration whose host name may still reach the
// cluster, because Azure has given its IP address to another private endpoint.
func (a *auditing) spareWorkingHosts(ctx context.Context) {
	var stray []int
	addresses, clusters := map[string]bool{}, map[string]bool{}
	for i := range a.findings {
		if f := a.findings[i]; a.hasStrayHost(i) {
			stray, addresses[f.Connection.PrivateIPAddress] = append(stray, i), true
			clusters[f.NodeGroup.Cluster] = clusters[f.NodeGroup.Cluster] || a.inScope(f.Connection)
		}
	}
	if len(stray) == 0 {
		return
	}
	for _, cluster := range slices.Sorted(maps.Keys(clusters)) {
		if clusters[cluster] {
			a.relistCluster(ctx, cluster)
		}
	}
	users := a.readUsers(ctx, addresses, clusters)
	a.addKnownUsers(users)
	for _, i := range stray {
		f := &a.findings[i]
		switch user := users.of(f.NodeGroup.Cluster, f.Connection.PrivateIPAddress); {
		case user != "":
			f.SafeToDelete = nil
			f.Advice = "make sure that no application uses the host name " + failure.Text(f.Connection.Host) + ", which points to the IP address of the private endpoint " +
				failure.Text(model.LastSegment(user)) + " and may still work. Then delete the registration in TiDB Cloud[ with {Endpoint.Unregister}]"
		case !a.inScope(f.Connection):
			f.SafeToDelete = nil
			f.Advice = "audit cluster " + failure.Text(f.NodeGroup.Cluster) + ", because one of its endpoints may have the IP address that " + failure.Text(f.Connection.Host) + " points to"
		case a.partlyRead[f.NodeGroup.Cluster] || a.partlyRead[anyCluster] || f.Connection.PrivateIPAddress == "":
			f.SafeToDelete = nil
			f.Advice = "run the audit again when all of the cluster's endpoints can be read, because one of them may have the IP address that " + failure.Text(f.Connection.Host) + " points to"
		}
	}
}

// relistCluster lists the registrations of all of a cluster's node groups again. They show the endpoints
// that the credential cannot see in Azure.
func (a *auditing) relistCluster(ctx context.Context, cluster string) {
	_, groups, err := a.client.NodeGroups(ctx, cluster)
	for _, group := range groups {
		err = cmp.Or(err, a.recentList(ctx, model.NodeGroupID{Cluster: cluster, ID: group.TidbNodeGroupID}).err)
	}
	if err != nil {
		a.partlyRead[cluster] = true
	}
}

// addKnownUsers adds the users that the audit has already read. A registration counts unless both reads
// have shown its private endpoint as missing or dead.
func (a *auditing) addKnownUsers(users addressUsers) {
	broken := map[string]bool{}
	for i, found := range a.found {
		if e := found.endpoint; e.Alive() {
			users.add(found.service.NodeGroup.Cluster, e.PrivateIPAddress, found.id)
		} else {
			broken[e.Connection.ID] = len(a.findings[i].SafeToDelete) > 0
		}
	}
	for _, c := range a.allConnections() {
		if (c.Status == model.StatusActive || c.Status == model.StatusPending) && !broken[c.ID] {
			users.add(c.NodeGroup.Cluster, c.PrivateIPAddress, c.EndpointID)
		}
	}
}

// allConnections returns the entries of TiDB Cloud's first and latest lists, in no particular order.
func (a *auditing) allConnections() (all []model.Connection) {
	for _, listed := range a.connections {
		all = append(all, listed...)
	}
	for group, list := range a.relisted {
		for _, listed := range list.connections {
			for _, c := range listed {
				c.NodeGroup = group
				all = append(all, c)
			}
		}
	}
	return all
}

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
		if _, listed := endpoints[key]; err == nil && !listed && c.Status == model.StatusDiscovered && clusters[c.NodeGroup.Cluster] {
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
		case errors.Is(read.err, failure.ErrNotFound) && !relisted[key]:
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
			return !model.Targets(other.ServiceID, "", service.Snapshot(), false)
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
		if model.Dead(connection.Status) {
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
