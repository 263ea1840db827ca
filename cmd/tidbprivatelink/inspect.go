package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

func (a *app) inspect() *cobra.Command {
	var n names
	var w wish
	var since, ca string
	var sinceTime time.Time
	var authority []byte
	return a.command(verb{
		use: "inspect ENDPOINT", short: "Diagnose why a connection does not work", args: endpoints(1, 1),
		long: `Diagnose why this machine cannot connect to a cluster through a private endpoint.

The command compares the endpoint's state in Azure, TiDB Cloud and DNS. It then tests the TCP
connection and the TLS handshake, without logging in to the database. Each failed check comes with
a suggested fix. The command changes nothing.

Run it on the machine that needs the connection. The exit code is 3 if a check fails.`,
		also: []string{"check", "test", "diagnose", "ping"},
		examples: []string{
			"# Diagnose an endpoint of the cluster named prod", "inspect orders --cluster prod",
			"# Try it on the simulator, without an account", "inspect connected --simulator",
			"# See a failed check on the simulator", "inspect forgotten --simulator",
		},
		flags: func(flags *pflag.FlagSet) {
			n.flags(flags)
			w.flags(flags)
			flags.StringVar(&ca, "ca", "", "Verify the server's certificate against the CA certificate in this `file`")
			flags.StringVar(&since, "since", "", "`Time` when the endpoint was accepted or its deletion started, such as 2026-01-02T15:04:05Z. The command uses this time to detect a stuck operation.")
		},
		check: func() (err error) {
			if since != "" {
				if sinceTime, err = time.Parse(time.RFC3339, since); err != nil {
					return misused("invalid --since %q: use an RFC 3339 timestamp such as 2026-01-02T15:04:05Z", since)
				}
			}
			if ca != "" {
				if authority, err = os.ReadFile(ca); err != nil {
					return misused("--ca: %w", err)
				}
			}
			return nil
		},
		cluster: &n,
		listed:  n.endpointNames(&w),
		named:   n.existingNamed,
		run: func(ctx context.Context, s *session, args []string) (*document, error) {
			spec, err := n.find(ctx, s, w, args[0])
			if err != nil {
				return nil, err
			}
			options := s.inspect
			options.Since, options.Server = sinceTime, true
			if authority != nil {
				options.CA = authority
			}
			report, err := s.client.Inspect(ctx, spec, &options)
			if err == nil && report.Reachable() && !a.quiet {
				s.progress.stop()
				fmt.Fprint(a.log, a.clientNote(ctx))
			}
			return s.checked(ctx, report, err)
		},
	})
}

// checked returns what to print for a report.
func (s *session) checked(ctx context.Context, r *endpoint.Report, err error) (*document, error) {
	if err != nil {
		return nil, err
	}
	report := s.words.report(*r)
	d, err := reportDocument(&report)
	view := d.data.(reportView)
	view.Endpoint.State, view.Endpoint.Reason = s.reportedState(ctx, report)
	d.data = view
	d.names, d.cluster = []string{r.ResourceID}, r.Service.NodeGroup.Cluster
	for _, check := range report.Checks {
		d.cells = append(d.cells, []string{string(check.Name), string(check.Outcome), check.Found, check.Remedy})
	}
	return d, err
}

// reportedState returns the state of a report's endpoint, and the reason for it. A report shows an
// endpoint that could not be read like one that does not exist, and Verify does not read the cluster.
func (s *session) reportedState(ctx context.Context, r endpoint.Report) (state, reason string) {
	e := surveyed{service: r.Service, endpoint: r.Endpoint}
	if id, err := privatelink.ParsePrivateEndpointID(r.ResourceID); err == nil && r.Endpoint.ProvisioningState == "" {
		_, e.err = s.completed(ctx, id, privatelink.PrivateEndpoint{}, false)
	}
	if e.service.ClusterState == "" && e.state() == stateActive {
		e.service.ClusterState = s.cluster(ctx, r.Service.NodeGroup.Cluster).State
	}
	return e.state(), e.reason()
}
