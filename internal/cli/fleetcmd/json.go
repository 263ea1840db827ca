package fleetcmd

import (
	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/views"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/fleetrun"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
)

// resultView is the JSON and YAML output of the fleet command.
type resultView struct {
	Endpoints []entryView    `json:"endpoints"`
	Deletions []deletionView `json:"deletions,omitzero"` // only with --prune or --delete
	Warnings  []string       `json:"warnings,omitempty"`
}

type entryView struct {
	views.Endpoint
	Change fleetrun.Change `json:"change"`
	Owner  string          `json:"owner"`
	problem.View
}

// planView is the output with --dry-run.
type planView struct {
	Summary   fleetrun.Summary `json:"summary"`
	Plans     []entryPlanView  `json:"plans"`
	Deletions []deletionView   `json:"deletions,omitzero"` // only with --prune or --delete
	Warnings  []string         `json:"warnings,omitempty"`
}

type entryPlanView struct {
	views.Plan
	Change     fleetrun.Change      `json:"change"`
	TagChanges []fleetrun.TagChange `json:"tagChanges,omitempty"`
	Owner      string               `json:"owner"`
	problem.View
}

type deletionView struct {
	ID               string          `json:"id"`
	Cluster          string          `json:"cluster"`
	SubnetID         string          `json:"subnetId"`
	PrivateIPAddress string          `json:"privateIpAddress"`
	Change           fleetrun.Change `json:"change"`
	Deleted          bool            `json:"deleted"` // always false with --dry-run
	Warnings         []string        `json:"warnings,omitempty"`
	problem.View
}

func (c *command) viewResult(entries, deletions []fleetrun.Item) resultView {
	view := resultView{Endpoints: []entryView{}, Deletions: c.viewDeletions(deletions), Warnings: c.warnings()}
	for _, item := range entries {
		view.Endpoints = append(view.Endpoints, entryView{viewEndpoint(item), item.Change(), item.Owner, c.viewError(item)})
	}
	return view
}

func (c *command) viewPlan(summary fleetrun.Summary, entries, deletions []fleetrun.Item) planView {
	view := planView{Summary: summary, Plans: []entryPlanView{}, Deletions: c.viewDeletions(deletions), Warnings: c.warnings()}
	for _, item := range entries {
		plan := views.NewPlan(item.Plan)
		plan.Endpoint = viewEndpoint(item)
		view.Plans = append(view.Plans, entryPlanView{plan, item.Change(), item.TagChanges, item.Owner, c.viewError(item)})
	}
	return view
}

func (c *command) viewDeletions(items []fleetrun.Item) []deletionView {
	if !c.Deletes() {
		return nil
	}
	all := []deletionView{}
	for _, item := range items {
		all = append(all, deletionView{
			ID: item.Spec.EndpointID.String(), Cluster: item.Spec.NodeGroup.Cluster, SubnetID: item.Spec.SubnetID.String(), PrivateIPAddress: item.Endpoint.PrivateIPAddress,
			Change: item.Change(), Deleted: !c.dryRun && item.Err == nil, Warnings: item.Warnings, View: c.session.Words.Failure(item.Err),
		})
	}
	return all
}

func (c *command) viewError(item fleetrun.Item) problem.View {
	return c.session.Words.Failure(item.Location.Wrap(item.Err))
}

func viewEndpoint(item fleetrun.Item) views.Endpoint {
	view := views.NewEndpoint(item.Service, item.Endpoint)
	if view.State = string(item.State); item.State == endpoint.StateUnknown {
		view.Reason = "the endpoint could not be checked"
	}
	return view
}
