package main

import (
	"context"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

func (a *app) verify() *cobra.Command {
	var n names
	var ip string
	return a.command(verb{
		use: "verify ENDPOINT", short: "Check that TiDB Cloud can accept an endpoint", args: endpoints(1, 1),
		long: `Check that TiDB Cloud can accept an existing private endpoint, without changing anything.

This is the equivalent of Verify Endpoint in the TiDB Cloud console. The exit code is 3 if a check
fails.`,
		examples: []string{
			"# Check an endpoint that you created with another tool", `verify orders --cluster prod --resource-group network --subscription "$SUBSCRIPTION_ID"`,
			"# Try it on the simulator, without an account", "verify forgotten --simulator",
			"# See a failed check on the simulator", "verify forgotten --simulator --ip 10.0.0.99",
		},
		flags: func(flags *pflag.FlagSet) {
			n.flags(flags)
			flags.StringVar(&ip, "ip", "", "Private IPv4 `address` to verify (default: the endpoint's address)")
		},
		cluster: &n,
		listed:  n.endpointNames(&wish{}),
		named:   n.existingNamed,
		run: func(ctx context.Context, s *session, args []string) (*document, error) {
			report, err := n.verify(ctx, s, args[0], ip)
			return s.checked(ctx, report, err)
		},
	})
}

func (n names) verify(ctx context.Context, s *session, text, ip string) (*endpoint.Report, error) {
	if ip == "" {
		ep, _, err := n.existing(ctx, s, text)
		if err != nil {
			return nil, err
		}
		return ep.Verify(ctx, nil)
	}
	spec, err := n.find(ctx, s, wish{}, text)
	if err != nil {
		return nil, err
	}
	service, err := s.client.Service(ctx, spec.NodeGroup, nil)
	if err != nil {
		return nil, err
	}
	return service.Verify(ctx, spec.EndpointID.String(), ip, nil)
}
