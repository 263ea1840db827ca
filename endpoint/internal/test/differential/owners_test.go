package differential

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/ownertag"
)

// owners lists nobody, the program's two owners and a stranger.
var owners = []string{"", "portal/a", "portal/b", "fleetfile/shop"}

// An ownership is the owner and the handover of a spec, as indexes of owners.
type ownership struct {
	Owner, From int
	Adopt       bool
}

// addOwners gives every spec of the program an owner, which changes only in a handover. Others create
// endpoints for nobody, for a stranger, or for the program's owner.
func (s *script) addOwners(r *rand.Rand) {
	const stranger = 3
	current := [2]int{1, 1}
	for _, round := range s.Rounds {
		for i, e := range round.Events {
			owner := current[e.Name]
			drawn := ownership{Owner: pick(r, 0, 0, stranger, owner)}
			if e.Kind == "set" {
				drawn = pick(r, ownership{Owner: owner}, ownership{Owner: owner, Adopt: true},
					ownership{Owner: owner, From: stranger}, ownership{Owner: 3 - owner, From: owner})
				current[e.Name] = drawn.Owner
			}
			round.Events[i].Want.Ownership = drawn
		}
	}
}

// sameEndpoint reports whether two specs describe the same endpoint.
func (w *want) sameEndpoint(other *want) bool {
	return w.Target == other.Target && w.Subnet == other.Subnet && w.Ownership.Owner == other.Ownership.Owner
}

// adoptable reports whether a spec's handover applies to the private endpoint.
func (t truth) adoptable(w *want) bool {
	if w == nil {
		return false
	}
	before := *w
	before.Ownership.Owner = w.Ownership.From
	return (w.Ownership.Adopt || w.Ownership.From != 0) && t.fits(&before)
}

// actsFor reports whether one of the program's specs allows a change of an endpoint with this owner.
func (s *slot) actsFor(t truth) bool {
	return t.adoptable(s.want) || slices.ContainsFunc([]*want{s.want, s.old, s.had}, func(w *want) bool {
		return w != nil && w.Ownership.Owner == t.owner
	})
}

// setOwner makes the change of owner that a spec asks for with SetOwner, whether or not the spec describes the endpoint.
func (d *singleDriver) setOwner(ctx context.Context, s *slot, spec endpoint.Spec) error {
	from, to := spec.AdoptFrom, spec.Owner
	spec.Owner, spec.Adopt, spec.AdoptFrom = "", false, ""
	found, err := d.process().Get(ctx, spec, nil)
	if err == nil {
		err = found.Endpoint.SetOwner(ctx, from, to, nil)
	}
	d.locked(func() {
		if now := d.truth(s.name); err == nil && !s.loose && !now.fits(s.want) {
			d.fail("ownership: SetOwner succeeds without the new owner", "pe%d: %v", s.name, now)
		}
	})
	return err
}

// listOwned checks that each owner's list has exactly that owner's private endpoints.
func (w *testbed) listOwned() {
	for owner := 1; owner < len(owners); owner++ {
		if !slices.ContainsFunc(w.slots[:2], func(s *slot) bool { return int(s.owner.Load()) == owner }) {
			continue // this saves time
		}
		listed, err := w.process().List(context.Background(), &endpoint.ListOptions{SubscriptionID: w.Spec.EndpointID.SubscriptionID, Owner: owners[owner]})
		for _, s := range w.slots[:2] {
			t := w.truth(s.name)
			i := slices.IndexFunc(listed, func(l endpoint.Listed) bool { return l.Endpoint.Snapshot().ID.Equal(w.id(s.name)) })
			switch owned := t.exists() && t.owner == owner; {
			case i < 0 && owned && err == nil:
				w.fail("report: List misses an owner's endpoint", "pe%d: %v", s.name, t)
			case i >= 0 && (!owned || listed[i].Service.NodeGroup.Cluster != w.targets[t.target].cluster):
				w.fail("report: List has an endpoint of another owner or cluster", "pe%d: %v; listed at %v", s.name, t, listed[i].Service.NodeGroup)
			}
		}
	}
}

// ownerIn returns the owner that a request writes.
func ownerIn(r *http.Request) int {
	if r.Method != http.MethodPut {
		return 0
	}
	body := must(io.ReadAll(r.Body))
	r.Body = io.NopCloser(bytes.NewReader(body))
	var resource struct{ Tags map[string]string }
	must(0, json.Unmarshal(body, &resource))
	return slices.Index(owners, strings.ToLower(ownertag.In(resource.Tags)))
}
