package endpointcmd

import (
	"context"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/base"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/output"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/selection"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/session"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/locate"
)

func Verify(a *base.App) *cobra.Command {
	var n locate.Names
	var ip string
	return a.NewCommand(base.Command{
		Use: "verify ENDPOINT", Short: "Check that TiDB Cloud can accept an endpoint", Args: base.EndpointArgs(1, 1),
		Long: `Check that TiDB Cloud can accept an existing private endpoint, without changing anything.

This is the equivalent of Verify Endpoint in the TiDB Cloud console. The exit code is 3 if a check
fails.`,
		Examples: []string{
			"# Check an endpoint that you created with another tool", `verify orders --cluster prod --resource-group network --subscription "$SUBSCRIPTION_ID"`,
			"# Try it on the simulator, without an account", "verify forgotten --simulator",
			"# See a failed check on the simulator", "verify forgotten --simulator --ip 10.0.0.99",
		},
		Flags: func(flags *pflag.FlagSet) {
			base.NameFlags(&n, flags)
			flags.StringVar(&ip, "ip", "", "Private IPv4 `address` to verify (default: the endpoint's address)")
		},
		Cluster:     &n,
		Completions: base.EndpointNames(&n, &locate.Properties{}),
		CheckArgs:   n.CheckExisting,
		Run: func(ctx context.Context, s *session.Session, args []string) (*output.Document, error) {
			report, err := verifyEndpoint(ctx, s, n, args[0], ip)
			return checked(s, report, err)
		},
	})
}

func verifyEndpoint(ctx context.Context, s *session.Session, n locate.Names, text, ip string) (*endpoint.Report, error) {
	if ip == "" {
		e, err := selection.Existing(ctx, s, n, text)
		if err != nil {
			return nil, err
		}
		return e.Endpoint.Verify(ctx, nil)
	}
	spec, err := selection.Find(ctx, s, n, locate.Properties{}, text)
	if err != nil {
		return nil, err
	}
	service, err := s.Client.Service(ctx, spec.NodeGroup, nil)
	if err != nil {
		return nil, err
	}
	return service.Verify(ctx, spec.EndpointID.String(), ip, nil)
}
