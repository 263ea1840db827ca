package pruning

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/remote"
	"github.com/tidb-azure/tidbprivatelink/internal/clouds/inventory"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// readWanted returns the IDs in the caller's records. It fails for a spec that would not keep the endpoint
// that it may mean. owned contains the owner's listed endpoints.
func (r Request) readWanted(ctx context.Context, owned []*remote.Endpoint) (idSet, error) {
	const op = "read wanted endpoints of"
	if err := ctx.Err(); err != nil {
		return nil, errs.AsError(opPrune, r.Scope.Owner, err)
	}
	specs, err := r.Wanted(ctx)
	if err != nil {
		return nil, &failure.Error{Op: op, Resource: r.Scope.Owner, Found: err.Error(), Err: err}
	}
	wanted := make(idSet, len(specs))
	for i, spec := range specs {
		id := spec.ID()
		if err := id.Validate(); err != nil {
			return nil, &failure.Error{
				Op: op, Resource: r.Scope.Owner, Err: failure.ErrInvalidArgument,
				Found:  fmt.Sprintf("the spec at index %d, named %q, has no valid resource ID: %s", i, id.Name, errs.Found(err)),
				Remedy: "give each wanted spec a full EndpointID. For an endpoint in its subnet's resource group, a name and a SubnetID are enough",
			}
		}
		wanted.add(id)
	}
	unmatched := unmatchedNames(specs, owned)
	for _, e := range owned {
		if !wanted.has(e.ID) && unmatched[nameInSubnet(e.Snapshot().SubnetID, e.ID.Name)] {
			return nil, failure.Advise(&failure.Error{
				Op: op, Resource: r.Scope.Owner, Err: failure.ErrInvalidArgument,
				Found: fmt.Sprintf("a spec has the name and subnet of %s, but selects the subnet's resource group, where no such endpoint was listed", e.ID),
			}, "to keep the endpoint, return a spec with its full EndpointID. If nobody needs it, delete it[ with {Client.Disconnect}]")
		}
	}
	return wanted, nil
}

// unmatchedNames returns the [nameInSubnet] of each spec that selects its subnet's resource group, but no listed
// endpoint. That group may be only a default, even if it is set, because ParseSpec fills it in.
func unmatchedNames(specs []model.Spec, owned []*remote.Endpoint) map[string]bool {
	listed := make(idSet, len(owned))
	for _, e := range owned {
		listed.add(e.ID)
	}
	names := map[string]bool{}
	for _, spec := range specs {
		id := spec.ID()
		inSubnetsGroup := strings.EqualFold(id.ResourceGroupName, spec.SubnetID.ResourceGroupName)
		if inSubnetsGroup && !listed.has(id) {
			names[nameInSubnet(spec.SubnetID, id.Name)] = true
		}
	}
	return names
}

// nameInSubnet returns a key that ignores letter case, as Azure does.
func nameInSubnet(subnet privatelink.SubnetID, name string) string {
	return strings.ToLower(subnet.String() + "/" + name)
}

// idSet contains endpoint IDs, and ignores their letter case.
type idSet map[string]bool

func (s idSet) add(id privatelink.PrivateEndpointID) { s[inventory.Key(id)] = true }

func (s idSet) has(id privatelink.PrivateEndpointID) bool { return s[inventory.Key(id)] }

// removeFrom deletes the endpoints of the set from a slice, like [slices.DeleteFunc].
func (s idSet) removeFrom(endpoints []*remote.Endpoint) []*remote.Endpoint {
	return slices.DeleteFunc(endpoints, func(e *remote.Endpoint) bool { return s.has(e.ID) })
}
