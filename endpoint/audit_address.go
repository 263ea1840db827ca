package endpoint

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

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
	return f.Connection.Host != "" && slices.Contains(f.SafeToDelete, OriginTiDBCloud) && (own == "" || own != f.Connection.PrivateIPAddress)
}

// spareWorkingHosts withdraws the verdict on each registration whose host name may still reach the
// cluster, because Azure has given its IP address to another private endpoint.
func (a *auditing) spareWorkingHosts(ctx context.Context) {
	var stray []int
	for i := range a.findings {
		if a.hasStrayHost(i) {
			stray = append(stray, i)
		}
	}
	if len(stray) == 0 {
		return
	}
	users := a.knownUsers()
	listed := a.readUsers(ctx, users)
	for _, i := range stray {
		f := &a.findings[i]
		switch user := users.of(f.NodeGroup.Cluster, f.Connection.PrivateIPAddress); {
		case user != "":
			f.SafeToDelete = nil
			f.Advice = "make sure that no application uses the host name " + failure.Text(f.Connection.Host) + ", which points to the IP address of the private endpoint " +
				failure.Text(lastSegment(user)) + " and may still work. Then delete the registration in the TiDB Cloud console[ or with {Endpoint.Unregister}]"
		case !a.inScope(f.Connection):
			f.SafeToDelete = nil
			f.Advice = "audit cluster " + failure.Text(f.NodeGroup.Cluster) + ", because one of its endpoints may have the IP address that " + failure.Text(f.Connection.Host) + " points to"
		case !listed || a.partlyRead[f.NodeGroup.Cluster] || a.partlyRead[anyCluster] || f.Connection.PrivateIPAddress == "":
			f.SafeToDelete = nil
			f.Advice = "run the audit again when all of the cluster's endpoints can be read, because one of them may have the IP address that " + failure.Text(f.Connection.Host) + " points to"
		}
	}
}

// knownUsers returns the users that the audit has already read. A registration counts unless both reads
// have shown its private endpoint as missing or dead.
func (a *auditing) knownUsers() addressUsers {
	users, broken := addressUsers{}, map[string]bool{}
	for i, found := range a.found {
		if e := found.endpoint; e.alive() {
			users.add(found.service.NodeGroup.Cluster, e.PrivateIPAddress, found.id)
		} else {
			broken[e.Connection.ID] = len(a.findings[i].SafeToDelete) > 0
		}
	}
	add := func(cluster string, c Connection) {
		if (c.Status == StatusActive || c.Status == StatusPending) && !broken[c.ID] {
			users.add(cluster, c.PrivateIPAddress, c.EndpointID)
		}
	}
	for _, listed := range a.connections {
		for _, c := range listed {
			add(c.NodeGroup.Cluster, c)
		}
	}
	for group, list := range a.relisted {
		for _, listed := range list.connections {
			for _, c := range listed {
				add(group.Cluster, c)
			}
		}
	}
	return users
}

// readUsers lists the subscriptions again and adds each endpoint that may reach an audited cluster to users,
// whether or not it is registered. It reports whether every list succeeded.
func (a *auditing) readUsers(ctx context.Context, users addressUsers) bool {
	endpoints, relisted := maps.Clone(a.endpoints), map[string]bool{} // one list may omit an endpoint
	for _, subscription := range a.scope.SubscriptionIDs {
		listed, err := a.list(ctx, subscription)
		if err != nil {
			return false
		}
		for _, endpoint := range listed {
			key := strings.ToLower(endpoint.ID.String())
			if relisted[key] = true; endpoint.ETag == "" || endpoint.ETag != endpoints[key].ETag {
				endpoints[key] = endpoint
			}
		}
	}
	var unknown []privatelink.PrivateEndpointID
	clusters := map[privatelink.PrivateEndpointID][]string{}
	for _, key := range slices.Sorted(maps.Keys(endpoints)) {
		endpoint := endpoints[key]
		clusters[endpoint.ID] = a.reachedClusters(endpoint)
		if len(clusters[endpoint.ID]) > 0 && endpoint.PrivateIPAddress == "" {
			unknown = append(unknown, endpoint.ID)
		}
		for _, cluster := range clusters[endpoint.ID] {
			users.add(cluster, endpoint.PrivateIPAddress, endpoint.ID.String())
		}
	}
	for _, read := range a.readEndpoints(ctx, unknown) {
		deleted := errors.Is(read.err, ErrNotFound) && !relisted[strings.ToLower(read.id.String())]
		// A failed creation can leave an endpoint without an address for good.
		addressless := deleted || read.endpoint.ProvisioningState == privatelink.ProvisioningStateFailed
		for _, cluster := range clusters[read.id] {
			users.add(cluster, read.endpoint.PrivateIPAddress, read.id.String())
			if read.endpoint.PrivateIPAddress == "" && !addressless {
				a.partlyRead[cluster] = true
			}
		}
	}
	return true
}

// reachedClusters returns the audited clusters that an endpoint's live connections may connect to. It
// includes anyCluster for an alias or an unknown private link service.
func (a *auditing) reachedClusters(endpoint privatelink.PrivateEndpoint) (clusters []string) {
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
		if len(clusters) == before && (err == nil || subscriptionOf(connection.ServiceID) != "") {
			clusters = append(clusters, anyCluster)
		}
	}
	return clusters
}
