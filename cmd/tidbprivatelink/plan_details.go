package main

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// targetView is what a person approves with a plan: the endpoint as connect would leave it, or as
// disconnect finds it.
type targetView struct {
	Cluster          string            `json:"cluster"`
	ClusterName      string            `json:"clusterName"`
	NodeGroup        string            `json:"nodeGroup"`
	ResourceGroup    string            `json:"resourceGroup"`
	SubnetID         string            `json:"subnetId"`
	PrivateIPAddress string            `json:"privateIpAddress"` // "" if Azure will choose it
	Tags             map[string]string `json:"tags"`
}

// target combines a spec with what exists.
func (s *session) target(ctx context.Context, spec endpoint.Spec, p endpoint.Plan) targetView {
	e, group := p.Endpoint, cmp.Or(p.Service.NodeGroup, spec.NodeGroup)
	view := targetView{
		Cluster: group.Cluster, ClusterName: s.clusterName(ctx, group.Cluster), NodeGroup: group.ID, ResourceGroup: spec.EndpointID.ResourceGroupName,
		SubnetID: cmp.Or(spec.SubnetID, e.SubnetID).String(), PrivateIPAddress: spec.PrivateIPAddress, Tags: map[string]string{},
	}
	if slices.Contains(p.Actions, endpoint.ActionCreateEndpoint) {
		if slices.Contains(p.Actions, endpoint.ActionDeleteEndpoint) { // a replacement keeps its owner
			inherited, _ := s.inheritedTags(ctx, spec)
			maps.Copy(view.Tags, inherited)
		}
		maps.Copy(view.Tags, spec.Tags)
		return view
	}
	view.PrivateIPAddress = cmp.Or(e.PrivateIPAddress, e.Connection.PrivateIPAddress)
	if e.ProvisioningState != "" {
		// The plan has just read the endpoint, and is still correct without these details.
		azure, _ := s.completed(ctx, spec.EndpointID, privatelink.PrivateEndpoint{}, e.PrivateIPAddress == "")
		view.PrivateIPAddress = cmp.Or(azure.PrivateIPAddress, view.PrivateIPAddress)
		maps.Copy(view.Tags, azure.Tags)
	}
	if slices.Contains(p.Actions, endpoint.ActionUpdateTags) {
		view.Tags = mergedTags(view.Tags, spec.Tags)
	}
	return view
}

// mergedTags returns the tags after an update. Azure ignores the letter case of tag names.
func mergedTags(existing, wanted map[string]string) map[string]string {
	merged := maps.Clone(existing)
	for key, value := range wanted {
		for other := range existing {
			if strings.EqualFold(key, other) {
				key = other
			}
		}
		merged[key] = value
	}
	return merged
}

// planText returns the endpoint's ID, the details of the target, and the steps of the plan.
func planText(p endpoint.Plan, t targetView) string {
	var tags []string
	for _, key := range slices.Sorted(maps.Keys(t.Tags)) {
		tags = append(tags, key+"="+t.Tags[key])
	}
	if slices.Contains(p.Actions, endpoint.ActionCreateEndpoint) {
		t.PrivateIPAddress = cmp.Or(t.PrivateIPAddress, "chosen by Azure")
	}
	id, steps, _ := strings.Cut(p.String(), "\n")
	text := id + "\n"
	for _, row := range [][2]string{
		{"cluster", labelOf(t.ClusterName, t.Cluster)}, {"node group", t.NodeGroup}, {"resource group", t.ResourceGroup},
		{"subnet", t.SubnetID}, {"address", t.PrivateIPAddress}, {"tags", strings.Join(tags, ", ")},
	} {
		text += fmt.Sprintf("  %-14s  %s\n", row[0], cmp.Or(failure.Plain(row[1]), "-"))
	}
	return text + "\n" + steps
}
