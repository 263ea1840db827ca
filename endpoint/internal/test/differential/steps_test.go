package differential

import (
	"context"
	"errors"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
)

// takeSteps connects an endpoint with the four steps. It calls Connect only for what they do not offer:
// replacing the endpoint, updating its tags, and adopting an endpoint whose owner SetOwner cannot change.
func (d *singleDriver) takeSteps(ctx context.Context, s *slot) (host string, err error) {
	spec, before, reader := d.spec(s.name, *s.want), d.truth(s.name), d.round.has("reader")
	if before.adoptable(s.want) && spec.UpdateTags && d.round.has("busy") {
		return d.connect(ctx, spec, nil) // a failed operation would block a second update of the tags
	}
	if before.exists() && (spec.Adopt || spec.AdoptFrom != "") {
		if err := d.setOwner(ctx, s, spec); err != nil && before.adoptable(s.want) {
			return d.connect(ctx, spec, nil)
		}
		spec.Adopt, spec.AdoptFrom, before = false, "", d.truth(s.name)
	}
	ep, err := d.activate(ctx, s, spec, before)
	if s.kept, s.keptFor = ep, *s.want; reader || ctx.Err() != nil {
		s.kept = nil // its client has the wrong API key, or its process has ended
	}
	if err == nil && spec.UpdateTags || errors.Is(err, endpoint.ErrUnusable) && spec.MaxReplacements > 0 {
		host, err = d.connect(ctx, spec, nil)
	} else if err == nil {
		host = ep.Snapshot().Connection.Host
	}
	// Unlike Connect, CreateEndpoint creates an endpoint that this caller cannot accept.
	if err != nil && !before.exists() && (reader || before.registered(s.want.Target)) {
		d.locked(func() { s.loose = true })
	}
	return host, err
}

// activate first tries the endpoint from an earlier round, whatever has happened to it since. In every
// second round, it reads an existing endpoint instead of calling CreateEndpoint.
func (d *singleDriver) activate(ctx context.Context, s *slot, spec endpoint.Spec, now truth) (*endpoint.Endpoint, error) {
	usable := s.kept != nil && s.keptFor.sameEndpoint(s.want) && now.owner == s.want.Ownership.Owner && !d.round.has("reader")
	if usable && fixture.Activate(ctx, s.kept) == nil {
		return s.kept, nil
	}
	if d.at%2 == 1 && now.fits(s.want) && now.ProvisioningState == "Succeeded" {
		return fixture.AcceptExisting(ctx, d.process(), spec)
	}
	return fixture.TakeSteps(ctx, d.process(), spec)
}

// sameCause reports whether the steps have failed for the cause that Connect reports. A report of Verify
// can have several causes, and a paused cluster may be reported instead of another cause.
func sameCause(connect, steps error) bool {
	if connect == nil || steps == nil {
		return false
	}
	return errors.Is(steps, endpoint.CodeOf(connect)) || errors.Is(steps, endpoint.CodeClusterPaused) || errors.Is(connect, endpoint.CodeClusterPaused)
}
