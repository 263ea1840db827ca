package endpointcmd

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/base"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/output"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/selection"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/session"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/suggest"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/views"
	"github.com/tidb-azure/tidbprivatelink/internal/clouds/inventory"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/locate"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// verifyOptions are the flags that verify and accept share.
type verifyOptions struct {
	names locate.Names
	ip    string
}

func (o *verifyOptions) register(a *base.App, flags *pflag.FlagSet) {
	base.NameFlags(&o.names, flags)
	a.NoAzureFlag(flags)
	base.PastedVar(flags, &o.ip, "ip", "Private IPv4 `address` that the endpoint must have (required with --no-azure)")
}

// checkIP validates --ip and removes what pasting has added.
func (o *verifyOptions) checkIP(required bool) error {
	o.ip = failure.PastedAddress(o.ip)
	switch ip, _ := netip.ParseAddr(o.ip); { // an invalid address is not IPv4
	case o.ip == "" && required:
		return errors.New("--no-azure requires --ip; ask the endpoint's owner for its private IP address")
	case o.ip != "" && (!ip.Is4() || !ip.IsGlobalUnicast()):
		return fmt.Errorf("invalid --ip %q: use the endpoint's private IPv4 address, such as 10.0.0.4", o.ip)
	}
	return nil
}

// Verify returns the verify command.
func Verify(a *base.App) *cobra.Command {
	var o verifyOptions
	return a.NewCommand(base.Command{
		Use: "verify ENDPOINT", Short: "Check that TiDB Cloud can accept an endpoint", Args: base.EndpointArgs(1, 1),
		Long: `Check that TiDB Cloud can accept an existing private endpoint, without changing anything.

This is the equivalent of Verify Endpoint in the TiDB Cloud console. The exit code is 3 if a check
fails. With --no-azure, the checks that need Azure are skipped.`,
		Examples: []string{
			"# Check an endpoint that you created with another tool", `verify orders --cluster prod --resource-group network --subscription "$SUBSCRIPTION_ID"`,
			"# Try it on the simulator, without an account", "verify forgotten --simulator",
			"# See a failed check on the simulator", "verify forgotten --simulator --ip 10.0.0.99",
		},
		Flags: func(flags *pflag.FlagSet) { o.register(a, flags) },
		Check: func() error {
			if !a.NoAzure {
				return nil // an invalid IP address fails a check
			}
			return o.checkIP(true)
		},
		Cluster:     &o.names,
		Completions: base.EndpointNames(&o.names, &locate.Properties{}),
		CheckArgs:   o.names.CheckExisting,
		Run: func(ctx context.Context, s *session.Session, args []string) (*output.Document, error) {
			return o.run(ctx, a, s, args[0])
		},
	})
}

func (o verifyOptions) run(ctx context.Context, a *base.App, s *session.Session, text string) (*output.Document, error) {
	report, err := o.verify(ctx, s, text)
	if err != nil {
		return nil, err
	}
	status := report.Endpoint.Connection.Status
	next := suggest.New(a, s)
	next.NameDeletions(report.Service, report.Endpoint)
	a.Suggestion.Hint = next.HintAfterChecks(report.Service, report.Endpoint)
	if report.OK() && status.Acceptable() {
		a.Suggestion = suggestAccept(next, report, o.ip)
	}
	if s.NoAzure {
		warnOfSharedAddress(ctx, s, report, o.ip)
	}
	d, err := checked(a, s, report)
	d.Warnings = views.NoAddressWarning(report.Endpoint.Connection)
	if views.AwaitsDecision(status) {
		views.ShowRequest(d, report.Endpoint, requestMessage(ctx, s, report.Endpoint))
	}
	return d, err
}

// requestMessage reads the request message of an endpoint that was found in Azure. A report does not contain it.
func requestMessage(ctx context.Context, s *session.Session, e endpoint.EndpointSnapshot) string {
	if e.ProvisioningState == "" {
		return ""
	}
	azure, err := inventory.Get(ctx, s.Azure, e.ID)
	if err != nil {
		s.Warn(fmt.Sprintf("the request message could not be read (error code %s); to see it, run the command again", problem.Code(err)))
	}
	for _, c := range azure.Connections {
		if strings.EqualFold(c.ServiceID, e.ServiceID) {
			return c.RequestMessage
		}
	}
	return ""
}

func (o verifyOptions) verify(ctx context.Context, s *session.Session, text string) (*endpoint.Report, error) {
	if o.ip == "" {
		e, err := selection.Existing(ctx, s, o.names, text)
		if err != nil {
			return nil, err
		}
		return e.Endpoint.Verify(ctx, nil)
	}
	spec, err := selection.Find(ctx, s, o.names, locate.Properties{}, text)
	if err != nil {
		return nil, err
	}
	service, err := s.Client.Service(ctx, spec.NodeGroup, nil)
	if err != nil {
		return nil, err
	}
	report, err := service.Verify(ctx, spec.EndpointID.String(), o.ip, nil)
	if err == nil {
		selection.ExplainMissing(ctx, s, spec, report)
	}
	return report, err
}

// suggestAccept returns the command that accepts the endpoint of a report.
func suggestAccept(next suggest.Suggester, report *endpoint.Report, ip string) base.Suggestion {
	var flags []string
	if ip != "" {
		flags = []string{"--ip", failure.PastedAddress(ip)}
	}
	return base.Suggestion{Purpose: "To accept the endpoint", Command: next.Command("accept", report.Endpoint.ID, report.Service.NodeGroup, flags...)}
}
