package session

import (
	"context"
	"errors"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/registration"
)

// Get is like [endpoint.Client.Get]. With --no-azure, TiDB Cloud's view is a complete result, and an endpoint
// that TiDB Cloud does not list gives [endpoint.ErrNotFound].
func (s *Session) Get(ctx context.Context, spec endpoint.Spec) (endpoint.Listed, error) {
	e, err := s.Client.Get(ctx, spec, nil)
	switch {
	case !errors.Is(e.Err, failure.AzureSkipped):
		return e, err
	case e.Endpoint.Status() != endpoint.StatusNotRegistered:
		return e, nil
	}
	return e, &endpoint.Error{
		Op: "read endpoint", Origin: endpoint.OriginTiDBCloud, Resource: spec.EndpointID.String(), Err: endpoint.ErrNotFound,
		Found:  "TiDB Cloud does not list the endpoint, and Azure was not checked",
		Remedy: "check the resource ID and the cluster. If the private endpoint is new, wait until TiDB Cloud has discovered it",
	}
}

// Registration returns a client for an endpoint's registration at a service. It does not use Azure.
func (s *Session) Registration(service endpoint.ServiceSnapshot, e endpoint.EndpointSnapshot) registration.Client {
	return registration.Client{TiDB: s.TiDB, NodeGroup: service.NodeGroup, EndpointID: e.ID.String(), ConfirmAfter: s.Real(ConfirmAfter), Progress: s.Progress.Event}
}
