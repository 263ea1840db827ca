package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/ownertag"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// missingOwnerTags returns the names of the ownership tags that the user has not passed.
func missingOwnerTags(spec endpoint.Spec) []string {
	missing := []string{ownertag.Fleet, ownertag.Cluster}
	for passed := range spec.Tags {
		missing = slices.DeleteFunc(missing, func(name string) bool { return strings.EqualFold(name, passed) })
	}
	return missing
}

// inheritedTags returns the ownership tags that a replacement takes from the existing endpoint.
func (s *session) inheritedTags(ctx context.Context, spec endpoint.Spec) (map[string]string, error) {
	azure, err := s.completed(ctx, spec.ID(), privatelink.PrivateEndpoint{}, false)
	tags := map[string]string{}
	for _, name := range missingOwnerTags(spec) {
		if value := ownertag.Value(azure.Tags, name); value != "" && azure.ProvisioningState != privatelink.ProvisioningStateDeleting {
			tags[name] = value
		}
	}
	return tags, err
}

// connectInFleet connects an endpoint without taking it out of the fleet that owns it. An ownership
// tag in the spec overrides only the tag with the same name.
func (s *session) connectInFleet(ctx context.Context, spec endpoint.Spec) (*endpoint.Endpoint, error) {
	switch missing := missingOwnerTags(spec); {
	case len(missing) > 1:
		return s.connectKeepingOwner(ctx, spec)
	case len(missing) == 1 && spec.MaxReplacements > 0:
		return s.connectCompletingOwner(ctx, spec)
	}
	return s.client.Connect(ctx, spec, nil)
}

// connectKeepingOwner connects a spec without ownership tags. Package endpoint copies both tags.
func (s *session) connectKeepingOwner(ctx context.Context, spec endpoint.Spec) (*endpoint.Endpoint, error) {
	ctx, replaced := ownertag.WithReplaced(ownertag.NewContext(ctx, ""))
	ep, err := s.client.Connect(ctx, spec, nil)
	if err != nil {
		s.warnOfLostOwner(spec, replaced.Owner(spec.ID().String()))
	}
	return ep, err
}

// connectCompletingOwner connects a spec with one ownership tag. Package endpoint copies either both
// tags or none, so the other tag must be in the spec. The first attempt replaces nothing. It fails only
// after it has ruled out stale reads, so the tag that is then read includes a recent handover.
func (s *session) connectCompletingOwner(ctx context.Context, spec endpoint.Spec) (*endpoint.Endpoint, error) {
	first := spec
	first.MaxReplacements = 0
	if ep, err := s.client.Connect(ctx, first, nil); !errors.Is(err, endpoint.ErrUnusable) {
		return ep, err
	}
	inherited, err := s.inheritedTags(ctx, spec)
	if err != nil {
		return nil, err
	}
	spec.Tags = maps.Clone(spec.Tags)
	maps.Copy(spec.Tags, inherited)
	ep, err := s.client.Connect(ctx, spec, nil)
	if err != nil && len(inherited) > 0 && s.progress.sawDeletion {
		s.warnOfLostOwner(spec, ownertag.Owner{Fleet: ownertag.Value(spec.Tags, ownertag.Fleet), Cluster: ownertag.Value(spec.Tags, ownertag.Cluster)})
	}
	return ep, err
}

// warnOfLostOwner prints the owner, if any, of an endpoint whose replacement stopped halfway. The tags
// disappear with the private endpoint, so another run cannot read them.
func (s *session) warnOfLostOwner(spec endpoint.Spec, owner ownertag.Owner) {
	if owner.Fleet != "" {
		s.warn(fmt.Sprintf("fleet %q owns %s, but the ownership tags may have been deleted with the old endpoint; when you run the command again, add --tag %s --tag %s",
			owner.Fleet, spec.EndpointID.Name, quoted(ownertag.Fleet+"="+owner.Fleet), quoted(ownertag.Cluster+"="+owner.Cluster)))
	}
}
