package session

import (
	"context"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// Get is like [endpoint.Client.Get]. With --no-azure, an endpoint that TiDB Cloud does not list gives
// [endpoint.ErrNotFound]. A missing cluster always gives an error and no result, because its ID may be mistyped.
func (s *Session) Get(ctx context.Context, spec endpoint.Spec) (endpoint.Listed, error) {
	e, err := s.Client.Get(ctx, spec, nil)
	if clusterMissing := e.Endpoint != nil && e.Service.Status == ""; clusterMissing {
		if _, err := s.Client.Service(ctx, spec.NodeGroup, nil); err != nil {
			return endpoint.Listed{}, err
		}
	}
	if err != nil || !s.NoAzure || e.Endpoint.Status() != endpoint.StatusNotRegistered {
		return e, err
	}
	return e, &endpoint.Error{
		Op: "read endpoint", Origin: endpoint.OriginTiDBCloud, Resource: spec.EndpointID.String(), Err: endpoint.ErrNotFound,
		Found:  "TiDB Cloud does not list the endpoint",
		Remedy: "check the resource ID, the cluster and the node group, and ask the endpoint's owner whether it is still being created or was rejected",
	}
}
