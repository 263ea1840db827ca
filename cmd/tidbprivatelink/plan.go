package main

import (
	"context"
	"fmt"
	"io"
	"maps"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// planView is a plan as programs get it.
type planView struct {
	Actions  []actionView `json:"actions"`
	Warnings []string     `json:"warnings,omitempty"`
	Changes  bool         `json:"changes"`
	Service  serviceView  `json:"service"`
	Endpoint endpointView `json:"endpoint"`
}

type actionView struct {
	Action  string `json:"action"`
	Text    string `json:"text"`
	Changes bool   `json:"changes"`
}

func viewPlan(p endpoint.Plan) planView {
	view := planView{Actions: []actionView{}, Warnings: p.Warnings, Changes: p.Changes(), Service: viewService(p.Service), Endpoint: viewEndpointAt(p.Service, p.Endpoint)}
	for _, action := range p.Actions {
		view.Actions = append(view.Actions, actionView{string(action), action.String(), action.Changes()})
	}
	return view
}

// detailedPlanView is the plan for a single endpoint.
type detailedPlanView struct {
	planView
	Target targetView `json:"target"`
}

// planConnect returns what to print for the plan of connect.
func (s *session) planConnect(ctx context.Context, spec endpoint.Spec) (*document, error) {
	p, err := s.client.Plan(ctx, spec, nil)
	if err != nil {
		return nil, err
	}
	if len(p.Actions) == 0 {
		p.Warnings = append(p.Warnings, outageWarning(p.Service, p.Endpoint)...)
	}
	target := s.target(ctx, spec, p)
	d, err := planDocument(p, target)
	if !spec.UpdateTags && !maps.Equal(target.Tags, mergedTags(target.Tags, spec.Tags)) {
		d.next = "To apply the tags to the existing endpoint, add --update-tags.\n"
	}
	return d, err
}

// planDocument returns what to print for a plan, with errPending if it is not empty.
func planDocument(p endpoint.Plan, target targetView) (_ *document, err error) {
	if len(p.Actions) > 0 {
		err = errPending
	}
	d := &document{data: detailedPlanView{viewPlan(p), target}, table: func(w io.Writer) { fmt.Fprint(w, planText(p, target)) }, names: []string{p.Endpoint.ID.String()}}
	for _, action := range p.Actions {
		d.cells = append(d.cells, []string{p.Endpoint.ID.String(), action.String()})
	}
	return d, err
}

func (a *app) plan() *cobra.Command {
	var n names
	var w wish
	return a.command(verb{
		use: "plan ENDPOINT", short: "Show what connect would do", args: endpoints(1, 1),
		long: `Show the steps that "connect" would take for an endpoint, without changing anything. The plan
includes the endpoint's cluster, resource group, subnet, IP address and tags.

The exit code is 3 if there are steps to take, and 0 if the endpoint is already connected.`,
		examples: []string{
			"# Preview a new endpoint for the cluster named prod", `plan orders --cluster prod --subnet "$SUBNET_ID"`,
			"# Try it on the simulator, without an account", "plan orders --simulator",
			"# See the plan for a simulated endpoint that is already connected", "plan connected --simulator",
		},
		flags: func(flags *pflag.FlagSet) {
			n.flags(flags)
			w.allFlags(flags)
		},
		cluster: &n,
		listed:  n.endpointNames(&w),
		named:   n.newNamed(&w),
		run: func(ctx context.Context, s *session, args []string) (*document, error) {
			spec, err := n.findOrNew(ctx, s, w, args[0])
			if err != nil {
				return nil, err
			}
			return s.planConnect(ctx, spec)
		},
	})
}
