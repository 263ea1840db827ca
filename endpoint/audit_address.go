package endpoint

import (
	"slices"

	"github.com/tidb-azure/tidbprivatelink/internal/failure"
)

// clusterAddress is an IP address at which a cluster may be reached.
type clusterAddress struct{ cluster, ip string }

// spareWorkingHosts withdraws the verdict on each registration whose host name may still reach the
// cluster, because Azure has given its IP address to another private endpoint.
func (a *auditing) spareWorkingHosts() {
	users := a.addressUsers()
	for i := range a.findings {
		f := &a.findings[i]
		user := users[clusterAddress{f.NodeGroup.Cluster, f.Connection.PrivateIPAddress}]
		unchanged := a.found[i].endpoint.PrivateIPAddress == f.Connection.PrivateIPAddress // its own endpoint still has the address
		switch {
		case unchanged || f.Connection.Host == "" || !slices.Contains(f.SafeToDelete, OriginTiDBCloud):
		case user != "":
			f.SafeToDelete = nil
			f.Advice = "make sure that no application uses the host name " + failure.Text(f.Connection.Host) + ", which points to the IP address of the private endpoint " +
				failure.Text(lastSegment(user)) + " and may still work. Then delete the registration in the TiDB Cloud console[ or with {Endpoint.Unregister}]"
		case a.partlyRead[f.NodeGroup.Cluster]:
			f.SafeToDelete = nil
			f.Advice = "run the audit again when all of the cluster's endpoints can be read, because one of them may have the IP address that " + failure.Text(f.Connection.Host) + " points to"
		}
	}
}

// addressUsers returns the IDs of the private endpoints that work or may work soon, by address. A
// registration counts unless both reads have shown its private endpoint as missing or dead.
func (a *auditing) addressUsers() map[clusterAddress]string {
	users, broken := map[clusterAddress]string{}, map[string]bool{}
	for i, found := range a.found {
		if e := found.endpoint; !e.alive() {
			broken[e.Connection.ID] = len(a.findings[i].SafeToDelete) > 0
		} else if e.PrivateIPAddress != "" {
			users[clusterAddress{found.service.NodeGroup.Cluster, e.PrivateIPAddress}] = found.id
		}
	}
	add := func(cluster string, c Connection) {
		address := clusterAddress{cluster, c.PrivateIPAddress}
		usable := (c.Status == StatusActive || c.Status == StatusPending) && c.PrivateIPAddress != "" && !broken[c.ID]
		if other, taken := users[address]; usable && (!taken || c.EndpointID < other) { // independent of the map's order
			users[address] = c.EndpointID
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
