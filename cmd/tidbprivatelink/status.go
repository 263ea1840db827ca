package main

import (
	"context"
	"errors"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/relist"
)

// listView is what TiDB Cloud lists for a node group, as programs get it.
type listView struct {
	Endpoints []listedView `json:"endpoints"`
}

type listedView struct {
	ID               string `json:"id"`
	State            string `json:"state"`
	Status           string `json:"status"`
	Message          string `json:"message"`
	PrivateIPAddress string `json:"privateIpAddress"`
	Host             string `json:"host"`
	Port             int    `json:"port"`
	Cluster          string `json:"cluster"`
	NodeGroup        string `json:"nodeGroup"`
	ClusterName      string `json:"clusterName"`
	Reason           string `json:"reason"` // why the state is not Active
}

func (a *app) status() *cobra.Command {
	var n names
	var all, broken, wait, watch bool
	return a.command(verb{
		use: "status [ENDPOINT]", short: "List endpoints, or show the status of one", args: endpoints(0, 1),
		long: `Show the status of a private endpoint in Azure and TiDB Cloud, or list a cluster's endpoints.

Without ENDPOINT, the command lists the endpoints of the cluster's node group, like the Networking
page of the TiDB Cloud console.

An endpoint is shown as Active only if it works. Both clouds must report it as connected, and its
registered IP address must match its actual IP address. The cluster must not be paused. In JSON and
YAML output, "state" is the result of these checks, and "reason" explains any state other than
Active. The "status" field is the value that TiDB Cloud reports.

If an endpoint cannot be read in Azure, a warning is printed, and its state is Unknown instead of
Active. The exit code is 1 if none of the endpoints can be read.`,
		also: []string{"list", "ls", "get", "show", "describe"},
		examples: []string{
			"# List the endpoints of the cluster named prod", "status --cluster prod",
			"# Try it on the simulator, without an account", "status --simulator",
			"# Show one simulated endpoint", "status connected --simulator",
			"# List the endpoints of all simulated clusters", "status -A --simulator",
			"# List the simulated endpoints that do not work", "status --broken --simulator",
		},
		flags: func(flags *pflag.FlagSet) {
			n.flags(flags)
			flags.BoolVarP(&all, "all-clusters", "A", false, "List the endpoints of all clusters on Azure")
			flags.BoolVar(&broken, "broken", false, "List only the endpoints whose state is not Active")
			flags.BoolVar(&wait, "wait", false, "Wait until ENDPOINT is Active, which takes about 5 minutes after TiDB Cloud accepts the endpoint")
			flags.BoolVarP(&watch, "watch", "w", false, "Print the status whenever it changes, until you interrupt the command or an explicit --timeout expires")
		},
		check: func() error {
			if wait && watch {
				return errors.New("--wait and --watch cannot be used together")
			}
			return nil
		},
		endless: &watch,
		cluster: &n,
		listed:  n.endpointNames(&wish{}),
		named: func(d defaults, args []string) error {
			switch {
			case all:
				return nil
			case len(args) == 0:
				return n.groupNamed(d, nil)
			}
			return n.existingNamed(d, args)
		},
		run: func(ctx context.Context, s *session, args []string) (*document, error) {
			look := func() (*document, error) { return n.list(ctx, s, broken) }
			switch {
			case all && len(args) > 0:
				return nil, misused("--all-clusters cannot be used with an ENDPOINT argument")
			case broken && len(args) > 0:
				return nil, misused("--broken cannot be used with an ENDPOINT argument")
			case wait && len(args) == 0:
				return nil, misused("--wait requires an ENDPOINT argument")
			case all:
				look = func() (*document, error) {
					listed, err := s.everywhere(ctx)
					if err != nil {
						return nil, err
					}
					return s.listDocument(ctx, s.survey(ctx, listed), listing{allClusters: true, brokenOnly: broken})
				}
			case len(args) > 0:
				look = func() (*document, error) {
					ep, service, err := n.existing(ctx, s, args[0])
					if err != nil {
						return nil, err
					}
					if wait {
						err = ep.WaitUntilActive(ctx, nil)
					}
					d := endpointDocument(service, ep.Snapshot())
					if stateAt(service, ep.Snapshot()) == stateOtherService {
						d.warnings = []string{a.belongsElsewhere(ctx, s, service, ep.Snapshot())}
					}
					if reason := reasonAt(service, ep.Snapshot()); wait && err == nil && reason != "" {
						err = failure.Mark(endpoint.CodeNotReady, errors.New("the endpoint is accepted but does not work: "+reason))
					}
					return d, err
				}
			}
			if watch {
				return nil, a.watch(ctx, s, look)
			}
			return look()
		},
	})
}

// list returns what TiDB Cloud lists for a node group.
func (n names) list(ctx context.Context, s *session, brokenOnly bool) (*document, error) {
	group, err := n.group(s.defaults)
	if err != nil {
		return nil, err
	}
	service, err := s.client.Service(ctx, group, nil)
	if err != nil {
		return nil, err
	}
	all, err := connections(ctx, service)
	if err != nil {
		return nil, err
	}
	for i := range all {
		all[i].NodeGroup = service.Snapshot().NodeGroup // a response may omit it
	}
	d, err := s.listDocument(ctx, s.survey(ctx, all, service.Snapshot()), listing{brokenOnly: brokenOnly})
	if d.cluster = group.Cluster; len(all) == 0 {
		d.next = "The cluster has no endpoints. To create one, run '" + name + " connect NAME'.\n"
	}
	return d, err
}

// connections returns what TiDB Cloud lists for a service; beside an error, what came before it.
func connections(ctx context.Context, service *endpoint.EndpointService) ([]endpoint.Connection, error) {
	type page = endpoint.ListEndpointsResponse
	return relist.All(ctx,
		func() *runtime.Pager[page] { return service.NewListEndpointsPager(nil) },
		func(p page) []endpoint.Connection { return p.Connections },
		connectionKey)
}

func connectionKey(c endpoint.Connection) string {
	return c.NodeGroup.String() + " " + c.ID + " " + c.EndpointID
}
