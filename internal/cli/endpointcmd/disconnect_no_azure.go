package endpointcmd

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/base"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/output"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/selection"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/session"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/views"
	"github.com/tidb-azure/tidbprivatelink/internal/effects"
	"github.com/tidb-azure/tidbprivatelink/internal/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
)

const unregisterEffect = "Deleting the registration drops every connection that uses the endpoint. " +
	"The private endpoint remains in Azure until its owner deletes it."

// unregister implements disconnect --no-azure, which deletes only the registration.
func (o disconnectOptions) unregister(ctx context.Context, a *base.App, s *session.Session) (*output.Document, error) {
	found, err := findRegistration(ctx, s, o.endpoint, !o.dryRun && !o.mustExist, func() (endpoint.Listed, error) {
		return selection.FindUnregistration(ctx, s, o.names, o.endpoint)
	})
	if err != nil {
		return nil, err
	}
	if found.Endpoint.Status() == endpoint.StatusNotRegistered {
		o.warnOfOtherClusters(ctx, s, found)
		return o.nothingRegistered(found)
	}
	review := registrationReview{found: found, question: "Delete its registration?", effect: unregisterEffect}
	if o.dryRun {
		return review.preview(ctx, s)
	}
	if o.yes {
		a.Note(unregisterEffect)
	} else if err := review.ask(ctx, a, s); err != nil {
		return nil, err
	}
	id := found.Endpoint.Snapshot().ID
	ctx, record := effects.NewContext(ctx)
	if err := found.Endpoint.Unregister(ctx, nil); err != nil {
		return nil, err
	}
	did := record.Of(id)
	return disconnectDocument(disconnectView{ID: id.String(), Disconnected: true, Deleted: did.MayHaveDeleted()}, id.String(), did.SawDeletion), nil
}

// warnOfOtherClusters names the registrations that the user may have meant, because they keep their access.
func (o disconnectOptions) warnOfOtherClusters(ctx context.Context, s *session.Session, found endpoint.Listed) {
	listed, err := s.Everywhere(ctx)
	if err != nil {
		s.Warn(fmt.Sprintf("other clusters could not be searched (error code %s); if the endpoint is registered with one, pass its --cluster", problem.Code(err)))
	}
	text := failure.Pasted(o.endpoint)
	id := found.Endpoint.Snapshot().ID.String()
	for _, c := range listed {
		matches := strings.EqualFold(c.EndpointID, id) || strings.EqualFold(failure.LastSegment(c.EndpointID), text)
		if matches && c.NodeGroup.Cluster != found.Service.NodeGroup.Cluster {
			s.Warn(fmt.Sprintf("%s is %s at another cluster; if you meant that registration, pass --cluster %s --node-group %s",
				c.EndpointID, c.Status, c.NodeGroup.Cluster, c.NodeGroup.ID))
		}
	}
}

// nothingRegistered returns the result for an endpoint that TiDB Cloud does not list.
func (o disconnectOptions) nothingRegistered(found endpoint.Listed) (*output.Document, error) {
	e := found.Endpoint.Snapshot()
	subject := cmp.Or(e.ID.String(), o.endpoint)
	if o.mustExist {
		return nil, nothingMatches(subject, "registration", "status --no-azure")
	}
	d := disconnectDocument(disconnectView{ID: e.ID.String(), Disconnected: true}, subject, false)
	if d.Names = nil; o.dryRun {
		d.Data, d.Cells = views.NewPlan(endpoint.Plan{Service: found.Service, Endpoint: e}), nil
	}
	return d, nil
}
