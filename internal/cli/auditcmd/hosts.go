package auditcmd

import (
	"cmp"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/suggest"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// hostView is the machine-readable form of a host name that may be in use.
type hostView struct {
	Host        string `json:"host,omitempty"`
	HostNameUse string `json:"hostNameUse,omitempty"`
}

func viewHost(registration endpoint.Connection, use string) hostView {
	if use == "" {
		return hostView{}
	}
	return hostView{registration.Host, use}
}

// sparedWarnings returns warnings that explain how to delete the registrations whose host names may be in use.
func sparedWarnings(s suggest.Suggester, findings []endpoint.Finding) []string {
	var leftovers []suggest.Leftover
	for _, f := range findings {
		if id, err := privatelink.ParsePrivateEndpointID(f.EndpointID); err == nil && f.HostNameUse != "" {
			leftovers = append(leftovers, suggest.Leftover{ID: id, Cluster: f.NodeGroup.Cluster})
		}
	}
	return s.UnusedHostWarnings(leftovers)
}

// hostWarnings lists each host name that a plan with --host-names-unused deletes, and what it may reach.
func hostWarnings(plan deletionReport) (warnings []string) {
	for _, result := range plan.results {
		f := result.Finding
		if plan.hostsUnused && plan.label(result) == resultPlanned && f.Connection.Host != "" {
			use := cmp.Or(f.HostNameUse, "reaches no endpoint that this audit has found, but may reach one in a subscription that it has not read")
			warnings = append(warnings, f.EndpointID+": the deletion includes the host name "+f.Connection.Host+", which "+use)
		}
	}
	return warnings
}
