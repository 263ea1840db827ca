package prune

import (
	"cmp"
	"context"
	"errors"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/clouds/inventory"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// services caches the endpoint services that a plan has read.
type services map[endpoint.NodeGroupID]endpoint.ServiceSnapshot

func (s services) get(ctx context.Context, client *endpoint.Client, group endpoint.NodeGroupID) (endpoint.ServiceSnapshot, error) {
	if _, ok := s[group]; !ok {
		service, err := client.Service(ctx, group, nil)
		if err != nil {
			return endpoint.ServiceSnapshot{}, err
		}
		s[group] = service.Snapshot()
	}
	return s[group], nil
}

// sameNodeGroup reports whether two IDs refer to the same node group. Either may leave out the ID of
// the default node group.
func (f Fleet) sameNodeGroup(ctx context.Context, a, b endpoint.NodeGroupID, known services) (bool, error) {
	if oneOmitsID := (a.ID == "") != (b.ID == ""); a.Cluster != b.Cluster || !oneOmitsID {
		return a == b, nil
	}
	service, err := known.get(ctx, f.Client, endpoint.NodeGroupID{Cluster: a.Cluster})
	return err == nil && service.NodeGroup.ID == cmp.Or(a.ID, b.ID), err
}

// errNoService means that TiDB Cloud lists a registration but does not find its endpoint service. Either
// the cluster is being deleted, which also deletes the registration, or the response is wrong.
var errNoService = errors.New("the endpoint service of the registration was not found")

// orphaned reports whether a registration has lost its private endpoint. A list can lag behind, or
// omit what a narrow role may read, so it reads an endpoint that is not in found, and adds it. shared means
// that the endpoint's ID has several registrations, and searched that its subscription could be listed.
func (f Fleet) orphaned(ctx context.Context, r registration, shared, searched bool, found endpoints, known services) (bool, error) {
	if _, ok := found[inventory.Key(r.id)]; !ok {
		switch err := found.add(ctx, f.Client.Azure(), r.id); {
		case errors.Is(err, privatelink.ErrNotFound):
			return lasting(r.EndpointState), nil
		case searched && errors.Is(err, privatelink.ErrAuthentication):
			return false, err // the credential works in this tenant, so the failure proves nothing
		case inaccessible(err):
			// Deleting a resource group also deletes its role assignments, so only TiDB Cloud's message can tell.
			return r.Message != "" && lasting(r.EndpointState), nil
		case err != nil:
			return false, err
		}
	}
	e, group := found[inventory.Key(r.id)].PrivateEndpoint, r.nodeGroup()
	// Reading a service costs requests, so it takes a sign that the name was reused. TiDB Cloud sets a
	// message when the registered endpoint is gone (assumed).
	moved := nodeGroupOf(e).Cluster != "" && !tagAllows(e, r)
	mayBeReused := moved || shared || r.Message != ""
	if !mayBeReused || !lasting(r.EndpointState) || len(e.Connections) == 0 {
		return false, nil
	}
	service, err := rereadIfNotFound(func() (endpoint.ServiceSnapshot, error) { return known.get(ctx, f.Client, group) })
	if errors.Is(err, endpoint.ErrNotFound) {
		return false, errNoService
	} else if err != nil {
		return false, err
	}
	return !endpoint.Judge(endpoint.Spec{}, service, endpoint.EndpointSnapshot{
		ProvisioningState: e.ProvisioningState, ServiceID: e.Connections[0].ServiceID, ConnectionStatus: e.Connections[0].Status,
		Connection: endpoint.Connection{ID: r.PrivateEndpointConnectionID},
	}).Described, nil
}

// lasting reports whether a registration in this state stays until somebody deletes it.
func lasting(state tidbcloud.EndpointState) bool {
	return endpoint.Status(state) != endpoint.StatusDiscovered && endpoint.Status(state) != endpoint.StatusDeleting
}

// missing returns the endpoints of the specs that are neither orphans nor in Azure. It reads those
// that the lists omitted, and adds them to found if they exist.
func (f Fleet) missing(ctx context.Context, specs []endpoint.Spec, found endpoints, readings []reading) (ids []privatelink.PrivateEndpointID, _ error) {
	reported := map[string]bool{}
	for _, r := range readings {
		if r.orphaned {
			reported[inventory.Key(r.id)] = true
		}
	}
	var omitted []privatelink.PrivateEndpointID
	for _, spec := range specs {
		if _, ok := found[inventory.Key(spec.ID())]; !ok && !reported[inventory.Key(spec.ID())] {
			omitted = append(omitted, spec.ID())
		}
	}
	for i, read := range inventory.Read(ctx, f.Client.Azure(), omitted, inventory.WithoutAddresses) {
		switch {
		case inaccessible(read.Err):
			ids = append(ids, omitted[i])
		case read.Err != nil:
			return nil, read.Err
		default:
			found[inventory.Key(omitted[i])] = read.Instance
		}
	}
	return ids, nil
}
