package live

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

type registration = tidbcloud.PrivateEndpointConnection

// state is what both clouds show of one of the suite's endpoints. It is read without package endpoint, whose
// defenses against stale reads would hide what the clouds do.
type state struct {
	registration                              // zero if TiDB Cloud lists none
	connection   privatelink.ConnectionStatus // empty if Azure has no such endpoint
}

func (e state) listed() bool     { return e.EndpointID != "" }
func (e state) unlisted() bool   { return !e.listed() }
func (e state) discovered() bool { return e.EndpointState == tidbcloud.EndpointStateDiscovered }
func (e state) active() bool     { return e.EndpointState == tidbcloud.EndpointStateActive }
func (e state) failed() bool     { return e.EndpointState == tidbcloud.EndpointStateFailed }
func (e state) deleting() bool   { return e.EndpointState == tidbcloud.EndpointStateDeleting }
func (e state) approved() bool   { return e.connection == privatelink.ConnectionStatusApproved }
func (e state) working() bool    { return e.active() && e.approved() }
func (e state) pending() bool    { return e.connection == privatelink.ConnectionStatusPending }
func (e state) rejected() bool   { return e.connection == privatelink.ConnectionStatusRejected }

// unregistered reports whether TiDB Cloud shows no sign of an acceptance.
func (e state) unregistered() bool { return e.unlisted() || e.discovered() }

// unaccepted reports whether neither cloud shows a sign of an acceptance.
func (e state) unaccepted() bool { return e.unregistered() && !e.approved() }

// dropped reports whether TiDB Cloud has ended the connection. A failed acceptance may also leave it Rejected.
func (e state) dropped() bool {
	return e.connection == privatelink.ConnectionStatusDisconnected || e.rejected() && e.unregistered()
}

func (e state) String() string {
	return fmt.Sprintf("the endpoint is %s in TiDB Cloud and %s in Azure",
		cmp.Or(string(e.EndpointState), "not listed"), cmp.Or(string(e.connection), "missing"))
}

// readState reads an endpoint in both clouds. A failed read is inconclusive.
func (s *stage) readState(ctx context.Context, name string) (state, error) {
	var current state
	listed, err := s.registrationsOf(ctx, name)
	if err != nil {
		return state{}, err
	}
	for _, r := range listed {
		if current.unregistered() { // a Discovered entry must not hide an accepted one
			current.registration = r
		}
	}
	if current.connection, err = s.connectionStatus(ctx, name); err != nil {
		return state{}, err
	}
	return current, nil
}

// connectionStatus returns "" if Azure has no such endpoint. A failed read is inconclusive.
func (s *stage) connectionStatus(ctx context.Context, name string) (privatelink.ConnectionStatus, error) {
	e, err := s.azure.GetPrivateEndpoint(ctx, s.id(name), &privatelink.GetPrivateEndpointOptions{SkipPrivateIPAddress: true})
	if err != nil && !errors.Is(err, privatelink.ErrNotFound) {
		return "", inconclusiveError{err}
	}
	if len(e.Connections) == 0 {
		return "", nil
	}
	return e.Connections[0].Status, nil
}

// require returns the state of an endpoint. The check is inconclusive unless that state meets its precondition.
func (s *stage) require(ctx context.Context, name string, precondition func(state) bool) (state, error) {
	current, err := s.eventually(ctx, name, s.settings.confirmation(), precondition)
	if err != nil {
		return current, inconclusive("the endpoint is not ready for this check: %w", err)
	}
	return current, nil
}

// registrationsOf selects by resource ID, because the list also contains the endpoints of the cluster's owner.
func (s *stage) registrationsOf(ctx context.Context, name string) ([]registration, error) {
	all, err := s.registrations(ctx, s.service.Snapshot().NodeGroup, "")
	if err != nil {
		return nil, inconclusiveError{err}
	}
	return s.only(name, all), nil
}

func (s *stage) only(name string, all []registration) []registration {
	id := s.id(name).String()
	return slices.DeleteFunc(slices.Clone(all), func(r registration) bool { return !strings.EqualFold(r.EndpointID, id) })
}

// registrations lists a node group, or a project if both IDs are "-". After an error, it returns the pages so far.
func (a *accounts) registrations(ctx context.Context, group endpoint.NodeGroupID, project string) ([]registration, error) {
	var all []registration
	options := &tidbcloud.ListPrivateEndpointConnectionsOptions{ProjectID: project, PageSize: 100}
	for pager := a.tidb.NewListPrivateEndpointConnectionsPager(group.Cluster, group.ID, options); pager.More(); {
		page, err := pager.NextPage(ctx)
		if err != nil {
			return all, err
		}
		all = append(all, page.PrivateEndpointConnections...)
	}
	return all, nil
}
