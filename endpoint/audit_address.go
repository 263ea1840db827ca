package endpoint

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/tidb-azure/tidbprivatelink/internal/failure"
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
				failure.Text(lastSegment(user)) + " and may still work. Then delete the registration in the TiDB Cloud console[ or with {Endpoint.Unregister}]"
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
	_, groups, err := a.client.nodeGroups(ctx, cluster)
	for _, group := range groups {
		err = cmp.Or(err, a.recentList(ctx, NodeGroupID{Cluster: cluster, ID: group.TidbNodeGroupID}).err)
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
		if e := found.endpoint; e.alive() {
			users.add(found.service.NodeGroup.Cluster, e.PrivateIPAddress, found.id)
		} else {
			broken[e.Connection.ID] = len(a.findings[i].SafeToDelete) > 0
		}
	}
	for _, c := range a.allConnections() {
		if (c.Status == StatusActive || c.Status == StatusPending) && !broken[c.ID] {
			users.add(c.NodeGroup.Cluster, c.PrivateIPAddress, c.EndpointID)
		}
	}
}

// allConnections returns the entries of TiDB Cloud's first and latest lists, in no particular order.
func (a *auditing) allConnections() (all []Connection) {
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
