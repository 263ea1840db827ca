package main

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/ownertag"
)

// setsOwner reports whether the user has passed an ownership tag.
func setsOwner(spec endpoint.Spec) bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(spec.Tags)), ownertag.Reserved)
}

// connectInFleet connects an endpoint without taking it out of the fleet that owns it.
func (s *session) connectInFleet(ctx context.Context, spec endpoint.Spec) (*endpoint.Endpoint, error) {
	if !setsOwner(spec) {
		ctx = ownertag.NewContext(ctx, "")
	}
	ctx, replaced := ownertag.WithReplaced(ctx)
	ep, err := s.client.Connect(ctx, spec, nil)
	if owner := replaced.Owner(spec.ID().String()); err != nil && owner.Fleet != "" {
		// The tags disappear with the private endpoint, so another run cannot read them.
		s.warn(fmt.Sprintf("fleet %q owns %s, but the ownership tags may have been deleted with the old endpoint; when you run the command again, add --tag %s --tag %s",
			owner.Fleet, spec.EndpointID.Name, quoted(ownertag.Fleet+"="+owner.Fleet), quoted(ownertag.Cluster+"="+owner.Cluster)))
	}
	return ep, err
}
