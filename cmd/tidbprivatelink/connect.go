package main

import (
	"context"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

func (a *app) connect() *cobra.Command {
	var n names
	var w wish
	var dryRun bool
	return a.command(verb{
		use: "connect ENDPOINT", short: "Create a private endpoint and connect it to a cluster", args: endpoints(1, 1),
		long: `Create an Azure private endpoint and connect it to a TiDB Cloud Dedicated cluster.

The command waits for the cluster's endpoint service, creates the private endpoint in your subnet,
accepts it in TiDB Cloud, and waits until it is Active. This takes about 6 minutes. The subnet must
be in the same region as the cluster.

The command is idempotent. Run it again to resume after an interruption, or run it on an existing
private endpoint to register that endpoint with TiDB Cloud. The command fails if the existing
endpoint's subnet, IP address or network interface name differs from the value that you specify.
If the endpoint's tags differ from the tags that you specify, the command prints a warning. To
apply your tags instead, pass --update-tags.`,
		also: []string{"create", "add", "new", "apply"},
		examples: []string{
			"# Connect a subnet to the cluster named prod", `connect orders --cluster prod --subnet "$SUBNET_ID"`,
			"# Try it on the simulator, without an account", "connect orders --simulator",
			"# Preview the changes on the simulator", "connect orders --simulator --dry-run",
		},
		flags: func(flags *pflag.FlagSet) {
			n.flags(flags)
			w.allFlags(flags)
			flags.BoolVar(&dryRun, "dry-run", false, "Show planned changes without applying them (exit code 3 if there are any)")
		},
		cluster: &n,
		listed:  n.endpointNames(&w),
		named:   n.newNamed(&w),
		run: func(ctx context.Context, s *session, args []string) (*document, error) {
			spec, err := n.findOrNew(ctx, s, w, args[0])
			if err != nil {
				return nil, err
			}
			if dryRun {
				return s.planConnect(ctx, spec)
			}
			ep, err := s.connectInFleet(ctx, spec)
			if err != nil {
				a.resumeFlags = s.lostFlags
				return nil, err
			}
			service := s.connectedService(ctx, spec.NodeGroup, ep.Snapshot())
			d := endpointDocument(service, ep.Snapshot())
			if d.warnings = outageWarning(service, ep.Snapshot()); d.warnings == nil {
				d.next = a.opening(ctx, ep)
			}
			if warning := s.progress.otherTags; warning != "" {
				if !spec.UpdateTags {
					warning += "; to apply the tags, add --update-tags"
				}
				d.warnings = append(d.warnings, warning)
			}
			return d, nil
		},
	})
}

// opening returns the line that opens the database with the client that this machine has.
func (m machine) opening(ctx context.Context, ep *endpoint.Endpoint) string {
	format := endpoint.FormatMySQLCLI
	if m.mysqlClient(ctx) == clientMariaDB {
		format = endpoint.FormatMariaDBCLI
	}
	line, err := ep.ConnectionString(format, nil)
	if err != nil {
		return "" // somebody has just changed it
	}
	return "To open a SQL session, save the cluster's CA certificate as ca.pem and run:\n  " + line + "\n"
}
