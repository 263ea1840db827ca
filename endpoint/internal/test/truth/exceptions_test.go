package truth

import (
	"maps"
	"net/http"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// incidental lists the fields that contain times, generated names or prose.
var incidental = []string{
	"Looked", "Since", "Due", "ReadyAsOf",
	"Host", "host", "Connection.ID", "NetworkInterfaceID", "tidbcloud.0.id", "tidbcloud.1.id",
	"Found", "Remedy", "Advice", "Reason",
}

// admission matches a field with which a call reports an error, a failed check or an incomplete result.
var admission = regexp.MustCompile(`^[^=]*\.((Err|ReadError|Warnings|Skipped|HostNameUse|Checks\.\d+\.Code)\b|State=Unknown$|Outcome=(Skipped|Failed)$|Remedy=(check|run the audit) again)`)

// difference contains the fields that a fault has changed.
type difference struct {
	trial
	fault     simulator.Fault
	got, want fields
}

// admitted reports whether the outcome follows the rule.
func (d difference) admitted() bool {
	for path, value := range d.got {
		if admission.MatchString(path + "=" + value) {
			return true
		}
	}
	return d.got.only() && d.want.only()
}

// exception returns the reason why the outcome may differ without saying so, or "" if it must not.
func (d difference) exception() string {
	if d.fault.Status == http.StatusNotFound || d.fault.Status == emptyList {
		return d.wrongResponseException()
	}
	lasting, denied := d.fault.Times < 0, d.fault.Status == http.StatusForbidden
	retryFailed := lasting || denied
	readsCluster := path.Dir(d.fault.Path) == "/v1beta1/clusters"
	refreshes := slices.Contains([]string{"Endpoint.Refresh", "EndpointService.Refresh", "EndpointService.Endpoint"}, d.call)
	removesRegistration := d.call == "Endpoint.Unregister" || d.call == "Endpoint.Reject"
	hidesProject := lasting && denied && d.fault.Cloud == "tidbcloud"
	sameEffect := d.got.inClouds().only() && d.want.inClouds().only()
	switch {
	case d.got.only() && d.want.only("PrivateIPAddress", "ClusterState"):
		return "an empty IP address or cluster state means that it is unknown"
	case lasting && situations()[d.situation].changing() && sameEffect:
		return "the clouds have changed during the retries, and the result shows their later state"
	case lasting && refreshes && readsCluster:
		return "a refresh keeps the last known cluster state during an outage, so that a monitor continues to work"
	case retryFailed && path.Base(d.fault.Path) == "locks":
		return "a plan's warnings are hints, and many roles cannot list locks"
	case retryFailed && removesRegistration && d.situation == "other node group":
		return "the search of other node groups is optional, so that it cannot fail a repeated removal"
	case denied && d.situation == "WrongAddress" && d.fault.Cloud == "azure":
		return "a denied read is repeated without the network interface, so that narrow roles work"
	case hidesProject && d.situation == "other project":
		return "an API key that is limited to some projects must be able to list and clean up its endpoints"
	case d.fault.Method == http.MethodDelete && d.got.only("Registration") && d.want.only("Registration"):
		return "Deleted counts a deletion that TiDB Cloud may have carried out"
	}
	return ""
}

// connected lists the situations in which both clouds show the endpoint as accepted at the spec's node group.
var connected = []string{"Active", "accepted since", "paused since", "resumed since", "locked", "WrongAddress"}

// wrongResponseException is exception for one wrong 404 or one empty list.
func (d difference) wrongResponseException() string {
	emptied, collection := d.fault.Status == emptyList, path.Base(d.fault.Path)
	listsRegistrations := slices.Contains([]string{"Client.List", "Export", "EndpointService.NewListEndpointsPager"}, d.call)
	sameEffect := d.got.inClouds().only() && d.want.inClouds().only()
	audits := d.call == "Client.Audit" || d.call == "Client.DeleteFindings"
	showsActive := slices.Contains(slices.Collect(maps.Values(d.got)), string(endpoint.StateActive))
	switch {
	case d.got.only() && d.want.only("PrivateIPAddress"):
		return "an empty IP address means that it is unknown"
	case emptied && listsRegistrations:
		return "nothing contradicts a list of registrations that omits an entry, so a second read would double every list"
	case emptied && !d.withAzure:
		return "a client without Azure has no second cloud to compare with"
	case emptied && d.call == "EndpointService.CreateEndpoint" && sameEffect:
		return "step 2 returns an endpoint for Accept, which finds the registration"
	case collection == "privateEndpoints" && d.situation == "cluster deleted":
		return "only Azure's list shows the endpoints of a deleted cluster"
	case collection == "locks":
		return "a plan's warnings are hints"
	case d.situation == "WrongAddress" && path.Base(path.Dir(d.fault.Path)) == "networkInterfaces":
		return "without its network interface, an endpoint's IP address is unknown, as it is for a narrow role"
	case audits && d.fault.Cloud == "azure" && (d.situation == "Rejected" || d.situation == "WrongAddress"):
		return "an audit can miss a broken endpoint, which then stays"
	case strings.Contains(d.call, "Plan") && d.situation == "WrongAddress" && sameEffect && !showsActive:
		return "a plan believes one read of a broken endpoint, because applying it reads again"
	case d.situation == "resumed since" && d.got.only("State") && showsActive:
		return "a second read has also updated the cluster's state"
	case !slices.Contains(connected, d.situation) && !showsActive && (sameEffect || d.want[".Err"] != ""):
		return "an endpoint that does not work can appear in another such state, unless the other cloud shows it as accepted"
	}
	return ""
}
