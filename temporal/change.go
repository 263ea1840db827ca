package temporal

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// change is one accepted Update: specs to set, then endpoints to remove.
type change struct {
	// Release are endpoints to let go, before anything else.
	Release []EndpointID    `json:",omitempty"`
	Set     []endpoint.Spec `json:",omitempty"`
	Remove  []EndpointID    `json:",omitempty"`
	// Anew are those of Set that an earlier change removes: what exists is not kept unless
	// it fits.
	Anew []EndpointID `json:",omitempty"`
	// Found are specs that earlier changes set, by which to find what is removed.
	Found []endpoint.Spec `json:",omitempty"`
	// Withdrawn are endpoints in Release that an earlier change sets. The fleet may never have
	// had them, but they are not reported as unknown.
	Withdrawn []EndpointID `json:",omitempty"`
	// Look are endpoints to look at again at once; LookAll means all.
	Look    []EndpointID `json:",omitempty"`
	LookAll bool         `json:",omitempty"`
}

// changes are accepted and not applied yet, in their order. Their JSON is compressed, as
// they share a payload with the fleet.
type changes []change

// key returns an endpoint ID in lower case.
func key(id EndpointID) string { return strings.ToLower(id.String()) }

// with returns the changes followed by another, which supersedes what they say of the same
// endpoints: so they do not grow beyond a few specs for each endpoint. The workflow's commands
// depend on their number, see [entity.sleep].
func (c changes) with(another change) changes {
	set, removed := another.about()
	released := idSet(another.Release)
	var all changes
	for _, one := range c {
		left := change{}
		another.LookAll = another.LookAll || one.LookAll
		another.Look = append(slices.Clone(one.Look), another.Look...)
		for _, spec := range one.Found {
			switch id := key(spec.EndpointID); {
			case released[id]:
				another.Withdrawn = append(another.Withdrawn, spec.EndpointID)
			case set[id] || removed[id]:
				another.Found = append(another.Found, spec)
			default:
				left.Found = append(left.Found, spec)
			}
		}
		for _, spec := range one.Set {
			switch id := key(spec.EndpointID); {
			case released[id]:
				another.Withdrawn = append(another.Withdrawn, spec.EndpointID)
			case removed[id]:
				spec.PrivateIPAddress = "" // another endpoint may have it by then
				another.Found = append(another.Found, spec)
			case !set[id]:
				left.Set = append(left.Set, spec)
			}
		}
		for _, id := range one.Withdrawn {
			if released[key(id)] {
				another.Withdrawn = append(another.Withdrawn, id)
			} else if !set[key(id)] {
				left.Withdrawn = append(left.Withdrawn, id)
			}
		}
		for _, id := range one.Release {
			if removed[key(id)] { // whoever has it by then keeps it
				another.Remove = slices.DeleteFunc(slices.Clone(another.Remove), id.Equal)
			}
			if !set[key(id)] && !released[key(id)] {
				left.Release = append(left.Release, id)
			}
		}
		for _, id := range one.Remove {
			switch {
			case released[key(id)]:
			case set[key(id)]:
				another.Anew = append(another.Anew, id)
			case !removed[key(id)]:
				left.Remove = append(left.Remove, id)
			}
		}
		for _, id := range one.Anew {
			switch {
			case released[key(id)]:
			case set[key(id)]:
				another.Anew = append(another.Anew, id)
			case !removed[key(id)]:
				left.Anew = append(left.Anew, id)
			}
		}
		if left.counts() > 0 {
			all = append(all, left)
		}
	}
	another.Found = lastOfEach(another.Found)
	if slices.SortFunc(another.Look, func(a, b EndpointID) int { return strings.Compare(key(a), key(b)) }); another.LookAll {
		another.Look = nil
	}
	another.Look = slices.CompactFunc(another.Look, EndpointID.Equal)
	return append(all, another)
}

// about returns the endpoints that a change sets and removes.
func (c change) about() (set, removed map[string]bool) {
	set = map[string]bool{}
	for _, spec := range c.Set {
		set[key(spec.EndpointID)] = true
	}
	return set, idSet(c.Remove)
}

func idSet(ids []EndpointID) map[string]bool {
	all := map[string]bool{}
	for _, id := range ids {
		all[key(id)] = true
	}
	return all
}

// counts returns the number of endpoints to set, to remove or to let go.
func (c change) counts() int { return len(c.Set) + len(c.Remove) + len(c.Release) }

// lastOfEach returns the last spec of each endpoint.
func lastOfEach(specs []endpoint.Spec) (last []endpoint.Spec) {
	known := map[string]bool{}
	for _, spec := range slices.Backward(specs) {
		if id := key(spec.EndpointID); !known[id] {
			known[id], last = true, append(last, spec)
		}
	}
	return last
}

// join returns the changes followed by others.
func (c changes) join(others changes) changes {
	for _, one := range others {
		c = c.with(one)
	}
	return c
}

// drops reports whether there is anything to remove or to release.
func (c changes) drops() bool {
	return slices.ContainsFunc(c, func(one change) bool { return len(one.Remove)+len(one.Anew)+len(one.Release) > 0 })
}

// releases returns the endpoints to let go, as a change of their own.
func (c changes) releases() (all changes) {
	for _, one := range c {
		if len(one.Release) > 0 {
			all = append(all, change{Release: one.Release, Withdrawn: one.Withdrawn})
		}
	}
	return all
}

// pending counts the specs, removals and endpoints to let go.
func (c changes) pending() (n int) {
	for _, one := range c {
		n += one.counts()
	}
	return n
}

// withoutChanged returns the members that the changes are not about.
func (c changes) withoutChanged(members []Member) []Member {
	for _, one := range c {
		set, removed := one.about()
		released := idSet(one.Release)
		members = slices.DeleteFunc(slices.Clone(members), func(m Member) bool {
			id := key(m.EndpointID)
			return set[id] || removed[id] || released[id]
		})
	}
	return members
}

// apply makes the changes, as far as they are possible, and returns the members whose specs
// are not: Set's validator has checked them, but maybe that of another version. Specs are
// judged by what is wanted in the end, not by what was wanted in between. Unknown are the
// endpoints to remove or to release that the fleet does not have.
func (c changes) apply(fleet *endpoint.Fleet) (refused []Member, unknown []EndpointID) {
	var all change
	defer func() {
		if all.LookAll {
			fleet.LookNow()
		} else if len(all.Look) > 0 {
			fleet.LookNow(all.Look...)
		}
	}()
	for _, one := range c {
		all.Release, all.Withdrawn = append(all.Release, one.Release...), append(all.Withdrawn, one.Withdrawn...)
		all.Look, all.LookAll = append(all.Look, one.Look...), all.LookAll || one.LookAll
		all.Set, all.Found = append(all.Set, one.Set...), append(all.Found, one.Found...)
		all.Remove = append(append(all.Remove, one.Remove...), one.Anew...)
	}
	if c.drops() {
		known, removed := idSet(all.Withdrawn), idSet(all.Remove)
		for _, m := range fleet.Members() {
			known[key(m.Spec.EndpointID)] = true
		}
		fleet.Release(all.Release...)
		for _, spec := range all.Found {
			// Changes saved by earlier releases can contain a spec whose removal was superseded.
			if id := key(spec.EndpointID); removed[id] && !known[id] {
				known[id] = len(setPossible(fleet, []endpoint.Spec{spec})) == 0
			}
		}
		fleet.Remove(all.Remove...)
		unknown = slices.DeleteFunc(append(all.Remove, all.Release...), func(id EndpointID) bool { return known[key(id)] })
	}
	return setPossible(fleet, all.Set), unknown
}

// setPossible sets all specs that can be set, and returns the others with their errors.
func setPossible(fleet *endpoint.Fleet, specs []endpoint.Spec) (refused []Member) {
	if len(specs) == 0 {
		return nil
	}
	err := fleet.Set(specs...)
	if err == nil {
		return nil
	}
	if len(specs) == 1 {
		return []Member{refusedMember(specs[0], err)}
	}
	var possible []endpoint.Spec
	for _, spec := range specs {
		if err := new(endpoint.Fleet).Check(spec); err != nil {
			refused = append(refused, refusedMember(spec, err))
		} else {
			possible = append(possible, spec)
		}
	}
	if len(refused) > 0 {
		return append(refused, setPossible(fleet, possible)...)
	}
	half := len(specs) / 2
	return append(setPossible(fleet, specs[:half]), setPossible(fleet, specs[half:])...)
}

func refusedMember(spec endpoint.Spec, err error) Member {
	member := Member{EndpointID: spec.EndpointID, NodeGroup: spec.NodeGroup, Spec: spec}
	member.setError(err)
	return member
}

// MarshalJSON implements [json.Marshaler].
func (c changes) MarshalJSON() ([]byte, error) {
	p, err := pack([]change(c))
	if err != nil {
		return nil, err
	}
	return json.Marshal(p)
}

// UnmarshalJSON implements [json.Unmarshaler].
func (c *changes) UnmarshalJSON(data []byte) error {
	var p packed
	if err := json.Unmarshal(data, &p); err != nil {
		return err
	}
	if err := p.decode((*[]change)(c)); err != nil {
		return fmt.Errorf("decode the pending changes: %w", err)
	}
	return nil
}
