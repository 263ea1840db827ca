package main

import (
	"context"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// serviceView is an endpoint service as programs get it.
type serviceView struct {
	Cluster      string `json:"cluster"`
	NodeGroup    string `json:"nodeGroup"`
	ResourceID   string `json:"resourceId"`
	Status       string `json:"status"`
	ClusterState string `json:"clusterState"`
	Region       string `json:"region"`
	RegionID     string `json:"regionId"`
	DNSZone      string `json:"dnsZone"`
}

func viewService(s endpoint.ServiceSnapshot) serviceView {
	return serviceView{
		Cluster: s.NodeGroup.Cluster, NodeGroup: s.NodeGroup.ID, ResourceID: s.ResourceID, Status: string(s.Status),
		ClusterState: string(s.ClusterState), Region: s.Region, RegionID: s.RegionID, DNSZone: s.DNSZone,
	}
}

func (a *app) service() *cobra.Command {
	var n names
	var wait bool
	return a.command(verb{
		use: "service", short: "Show a cluster's endpoint service", args: endpoints(0, 0),
		long: `Show the endpoint service of a cluster's node group. This is the Azure private link service that
your private endpoints connect to.

The output includes the service's resource ID, status, region and DNS zone.`,
		examples: []string{
			"# Show the endpoint service for the cluster named prod", "service --cluster prod",
			"# Try it on the simulator, without an account", "service --simulator",
		},
		flags: func(flags *pflag.FlagSet) {
			n.groupFlags(flags)
			flags.BoolVar(&wait, "wait", false, "Wait until the service is Active, which takes 3 to 5 minutes for a new cluster")
		},
		cluster: &n,
		named:   n.groupNamed,
		run: func(ctx context.Context, s *session, _ []string) (*document, error) {
			group, err := n.group(s.defaults)
			if err != nil {
				return nil, err
			}
			service, err := s.client.Service(ctx, group, nil)
			if err != nil {
				return nil, err
			}
			if wait {
				err = service.WaitUntilActive(ctx, nil)
			}
			return serviceDocument(service.Snapshot()), err
		},
	})
}

func serviceDocument(s endpoint.ServiceSnapshot) *document {
	d := &document{data: viewService(s), names: []string{s.ResourceID}, cluster: s.NodeGroup.Cluster, fullIDs: true}
	return d.list(
		[]string{"cluster", s.NodeGroup.Cluster},
		[]string{"node group", s.NodeGroup.ID},
		[]string{"status", s.Status.String()},
		[]string{"region", s.Region},
		[]string{"DNS zone", s.DNSZone},
		[]string{"resource ID", s.ResourceID},
	)
}
