package audit

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/internal/clouds/inventory"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// withdrawChanged reads everything that is marked as safe to delete once more, in bulk, and withdraws the
// verdict on what has changed. The second reads are sequential, so an endpoint may have been accepted or
// replaced while the others were read.
func (a *auditing) withdrawChanged(ctx context.Context) {
	var safe []int
	var ids []privatelink.PrivateEndpointID
	for i, f := range a.findings {
		if id, err := privatelink.ParsePrivateEndpointID(f.EndpointID); err == nil && len(f.SafeToDelete) > 0 {
			safe, ids = append(safe, i), append(ids, id)
		}
	}
	clear(a.relisted)
	for n, azure := range inventory.Read(ctx, a.client.Azure, ids, inventory.WithoutAddresses) {
		before, f := a.found[safe[n]], &a.findings[safe[n]]
		if errors.Is(azure.Err, failure.ErrNotFound) {
			azure.Err = nil
		}
		var list connectionList
		if group := before.service.NodeGroup; group != (model.NodeGroupID{}) {
			list = a.recentList(ctx, group)
		}
		now := pairUp(azure.PrivateEndpoint, before.service, model.CurrentConnection(list.connections[strings.ToLower(before.id)]))
		if err := cmp.Or(azure.Err, list.err); err != nil {
			f.State = model.UncheckedState(f.Connection.Status)
			f.SafeToDelete, f.Advice = nil, "run the audit again, because the last read of the endpoint failed: "+failure.Text(failure.Plainly(err))
		} else if !before.same(now) {
			f.State = a.stateOf(now)
			f.SafeToDelete, f.Advice = nil, "run the audit again, because the endpoint is now "+failure.Text(string(f.State))
		}
	}
}

// stateOf returns the state that a list shows for an endpoint. Unlike a finding, it depends on whether the
// cluster is running.
func (a *auditing) stateOf(found audited) model.State {
	if found.reusedFor != "" {
		return model.StateOtherService
	}
	found.service.ClusterState = a.clusterStates[found.service.NodeGroup.Cluster]
	return model.StateOf(found.service, found.endpoint)
}
