package main

import (
	"context"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// offerTime is the timeout for shell completion.
const offerTime = 5 * time.Second

// offerStateTime limits the time spent on the states that are shown beside endpoint names.
const offerStateTime = 2 * time.Second

// offer returns a completion function that queries the clouds. It never prompts for a secret, and
// it returns no suggestions on an error.
func (a *app) offer(find func(ctx context.Context, s *session) []string) cobra.CompletionFunc {
	return func(c *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
		if len(args) > 0 || a.applyScenarioFlag(c.Flags()) != nil {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		a.asks, a.quiet, a.debug, a.log = false, true, false, io.Discard
		a.simulator.readOnly = true // a new state file would override a later --scenario
		ctx, cancel := context.WithTimeout(c.Context(), offerTime)
		defer cancel()
		s, err := a.open(ctx, func(defaults) error { return nil })
		if err != nil {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		defer s.close() //nolint:errcheck // nothing has changed
		return find(ctx, s), cobra.ShellCompDirectiveNoFileComp
	}
}

// offerNames registers completion for the command's --cluster and --subnet flags, if it has them.
func (a *app) offerNames(c *cobra.Command) {
	c.Flags().VisitAll(func(f *pflag.Flag) {
		switch f.Name {
		case "cluster":
			_ = c.RegisterFlagCompletionFunc(f.Name, a.offerClusters)
		case "subnet":
			_ = c.RegisterFlagCompletionFunc(f.Name, a.offerFlag(subnetNames))
		}
	})
}

// offerFlag is like offer for a flag's value, which does not depend on the positional arguments.
func (a *app) offerFlag(find func(ctx context.Context, s *session) []string) cobra.CompletionFunc {
	return func(c *cobra.Command, _ []string, typed string) ([]string, cobra.ShellCompDirective) {
		return a.offer(find)(c, nil, typed)
	}
}

// endpointNames returns a function that lists the endpoints in TiDB Cloud, in a form that commands
// accept. The subnet of w can select the resource group.
func (n *names) endpointNames(w *wish) func(context.Context, *session) []string {
	return func(ctx context.Context, s *session) (all []string) {
		if err := s.identify(ctx, n); err != nil {
			return nil
		}
		group, err := n.group(s.defaults)
		if err != nil {
			return nil
		}
		service, err := s.client.Service(ctx, group, nil)
		if err != nil {
			return nil
		}
		listed, _ := connections(ctx, service) // a partial list is still useful
		ctx, cancel := context.WithTimeout(ctx, offerStateTime)
		defer cancel()
		for _, e := range s.survey(ctx, listed, service.Snapshot()) {
			all = append(all, n.shortest(s.defaults, *w, listed, e.endpoint.Connection.EndpointID)+"\t"+e.state())
		}
		return all
	}
}

// offerClusters completes cluster names, and IDs once a digit has been typed. A name that several
// clusters share is offered as their IDs.
func (a *app) offerClusters(c *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
	return a.offerFlag(func(ctx context.Context, s *session) (all []string) {
		clusters, _ := s.allClusters(ctx) // a partial list is still useful
		for _, c := range clusters {
			if id, _ := s.clusterID(ctx, c.DisplayName); id != c.ClusterID || typed != "" && strings.HasPrefix(c.ClusterID, typed) {
				all = append(all, c.ClusterID+"\t"+c.DisplayName)
			} else {
				all = append(all, c.DisplayName+"\t"+c.ClusterID)
			}
		}
		return all
	})(c, args, typed)
}

// offerProfiles completes profile names.
func (a *app) offerProfiles(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	all, _ := readProfiles(a.profiles) // the command itself reports an invalid file
	return slices.Sorted(maps.Keys(all)), cobra.ShellCompDirectiveNoFileComp
}

// subnetNames returns the default subnet and the subnets that already have private endpoints.
func subnetNames(ctx context.Context, s *session) (all []string) {
	if s.defaults.subnet != "" {
		all = append(all, s.defaults.subnet)
	}
	endpoints, _ := s.privateEndpoints(ctx, s.defaults.subscription, "") // a partial list is still useful
	for _, e := range endpoints {
		id := e.SubnetID.String()
		if !slices.ContainsFunc(all, func(other string) bool { return strings.EqualFold(other, id) }) {
			all = append(all, id)
		}
	}
	return all
}
