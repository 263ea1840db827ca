package audit

import (
	"slices"
	"strconv"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// addresses is what both clouds have shown about the private endpoints that a host name could point to.
type addresses struct {
	endpoints map[string]*candidate // by resource ID in lower case
	// services contains known endpoint services, which show the Azure subscriptions that TiDB Cloud uses.
	services map[model.NodeGroupID]model.ServiceSnapshot
	complete bool // no list has failed
}

// candidate is a private endpoint that either cloud has listed.
type candidate struct {
	azure privatelink.PrivateEndpoint // has at least the ID
	// listed contains its Active, Pending and Discovered entries in TiDB Cloud, except those to be deleted.
	listed  []model.Connection
	missing bool // Azure responded that it does not exist
	// outOfReach means that it is in a subscription that the caller neither audits nor has access to. Its
	// registration is then trusted, because the endpoint would otherwise block every cleanup forever.
	outOfReach bool
}

// hostUse is the reason to keep a host name. The zero value means that nothing can use the host name.
type hostUse struct {
	reason   hostReason
	endpoint string // describes the private endpoint that the reason refers to
}

type hostReason int

const (
	hostUnused         hostReason = iota
	hostReachesCluster            // the endpoint has the IP address
	hostWithoutAddress            // the user's own DNS record could point anywhere
	addressUnknown                // the endpoint's IP address could not be read
	endpointsUnknown              // a list failed
)

// useOf decides whether a registration's host name may be in use. It may be if its IP address belongs to a live
// endpoint of any cluster, or if that could not be determined. The host name resolves to the same address in every
// virtual network. The audit and the last check before a deletion both ask this function.
func (a addresses) useOf(registration model.Connection) hostUse {
	address := registration.PrivateIPAddress
	switch {
	case registration.Host == "":
		return hostUse{}
	case address == "":
		return hostUse{reason: hostWithoutAddress}
	}
	var users, unread []string
	for key, c := range a.endpoints {
		switch {
		case c.has(address) && a.mayReachCluster(c):
			users = append(users, key)
		case c.addressUnknown() && a.mayReachCluster(c):
			unread = append(unread, key)
		}
	}
	switch {
	case len(users) > 0:
		return hostUse{hostReachesCluster, a.describeUsers(users, registration.NodeGroup.Cluster)}
	case !a.complete:
		return hostUse{reason: endpointsUnknown}
	case len(unread) > 0:
		return hostUse{addressUnknown, a.endpoints[slices.Min(unread)].azure.ID.Name}
	}
	return hostUse{}
}

// describeUsers names one of the endpoints that have an IP address, with the virtual network from which a host
// name reaches it, and counts the others. It prefers an endpoint of the host name's own cluster, because an
// application most likely depends on that one.
func (a addresses) describeUsers(keys []string, cluster string) string {
	slices.Sort(keys)
	own := slices.IndexFunc(keys, func(key string) bool {
		return slices.ContainsFunc(a.endpoints[key].listed, func(l model.Connection) bool { return l.NodeGroup.Cluster == cluster })
	})
	first := a.endpoints[keys[max(own, 0)]].azure
	text := first.ID.Name
	if network := first.SubnetID.VirtualNetworkName; network != "" {
		text += " in the virtual network " + network
	}
	if others := len(keys) - 1; others > 0 {
		text += " (and of " + strconv.Itoa(others) + " more)"
	}
	return text
}

// mayReachCluster reports whether an endpoint carries traffic to a cluster, or may soon.
func (a addresses) mayReachCluster(c *candidate) bool {
	accepting := slices.ContainsFunc(c.listed, func(l model.Connection) bool { return l.Status == model.StatusPending })
	atUnknownService := slices.ContainsFunc(c.listed, func(l model.Connection) bool { return !a.services[l.NodeGroup].Identified() })
	switch {
	case accepting:
		return true // Azure's reads can lag behind a recent acceptance
	case c.missing, c.dead():
		return false
	}
	return atUnknownService || !a.connectsElsewhere(c)
}

// connectsElsewhere reports whether Azure shows that none of an endpoint's live connections is to TiDB Cloud.
func (a addresses) connectsElsewhere(c *candidate) bool {
	return len(c.azure.Connections) > 0 && !slices.ContainsFunc(c.azure.Connections, func(connection privatelink.Connection) bool {
		return !model.Dead(connection.Status) && a.mayBeCluster(connection.ServiceID)
	})
}

// mayBeCluster reports whether the target of a connection may be an endpoint service of TiDB Cloud. An alias does
// not show who owns the service.
func (a addresses) mayBeCluster(target string) bool {
	subscription := subscriptionOf(target)
	if subscription == "" {
		_, err := privatelink.ParseAlias(target)
		return err == nil || target == ""
	}
	identified := false
	for _, service := range a.services {
		if subscriptionOf(service.ResourceID) == subscription {
			return true
		}
		identified = identified || service.Identified()
	}
	return !identified
}

// has reports whether either cloud shows the endpoint with an IP address.
func (c *candidate) has(address string) bool {
	return c.azure.PrivateIPAddress == address || slices.ContainsFunc(c.listed, func(l model.Connection) bool { return l.PrivateIPAddress == address })
}

// addressUnknown reports whether the endpoint could have any IP address. A failed creation may never get one.
func (c *candidate) addressUnknown() bool {
	if c.missing || c.outOfReach {
		return false
	}
	return c.azure.PrivateIPAddress == "" && c.azure.ProvisioningState != privatelink.ProvisioningStateFailed
}

// dead reports whether every read has shown the endpoint's connections as ended.
func (c *candidate) dead() bool {
	alive := func(connection privatelink.Connection) bool { return !model.Dead(connection.Status) }
	return len(c.azure.Connections) > 0 && !slices.ContainsFunc(c.azure.Connections, alive)
}

// describe completes a sentence about the host name.
func (u hostUse) describe() string {
	switch u.reason {
	case hostReachesCluster:
		return "points to the IP address of the private endpoint " + u.endpoint + " and may still work"
	case hostWithoutAddress:
		return "is registered without an IP address, but may work through your own DNS record"
	case addressUnknown:
		return "may point to the private endpoint " + u.endpoint + ", whose IP address could not be read"
	}
	return "may point to a private endpoint that could not be listed"
}
