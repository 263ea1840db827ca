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
		if user == "" || unchanged || f.Connection.Host == "" || !slices.Contains(f.SafeToDelete, OriginTiDBCloud) {
			continue
		}
		f.SafeToDelete = nil
		f.Advice = "make sure that no application uses the host name " + failure.Text(f.Connection.Host) + ", which points to the IP address of the private endpoint " +
			failure.Text(lastSegment(user)) + " and may still work. Then " + f.Advice
	}
}

// addressUsers returns the IDs of the private endpoints that work or may work soon, by address. A
// registration counts unless the audit has found its private endpoint missing or dead.
func (a *auditing) addressUsers() map[clusterAddress]string {
	users, broken := map[clusterAddress]string{}, map[string]bool{}
	for _, found := range a.found {
		if e := found.endpoint; !e.alive() {
			broken[e.Connection.ID] = true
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
