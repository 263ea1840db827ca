package endpoint

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// Fleet holds the specs of many endpoints that share an API key of TiDB Cloud, and their
// states. [Client.StepFleet] takes it further. It encodes as JSON, and another process
// that decodes it, even years later, goes on with it.
//
// The zero value is a fleet without members, ready to use. A Fleet is not safe for
// concurrent use. It holds no credential.
type Fleet struct {
	engine *fleet
}

// FleetMember is one endpoint of a [Fleet] after the last step. It can be encoded as JSON and decoded
// again. A decoded Err is an [*Error] with the same text, code and sentinels.
type FleetMember struct {
	Spec Spec
	// Removing means that the endpoint is being disconnected. When it is gone, the
	// member leaves the fleet, unless Next is set. Removing is also set while a member deletes its
	// registration in a former node group. Spec is then the former spec.
	Removing bool
	// Next is the spec of the endpoint that is created once this one is removed; nil for none.
	Next *Spec
	// Action is the next action: ActionNone at rest, "" before the first look.
	Action Action
	// Ready means that the endpoint was ready to use when it was last seen, at ReadyAsOf. It stays
	// true until looks have shown otherwise, also while a cloud does not answer.
	Ready bool
	// ReadyAsOf is zero if the endpoint is not Ready.
	ReadyAsOf time.Time
	// Since is when the member began to wait for Action; zero if it does not wait.
	Since time.Time
	// Due is when the member takes its next step; zero means with the fleet's next step
	// or listing.
	Due time.Time
	// Message is the conclusion that further looks have to confirm, the remedy of a wait that
	// takes too long, that somebody has deleted or changed the endpoint, or which of the spec's tags
	// Azure does not have; "" if there is none of them.
	Message string
	// Err is the error that ended the work on the member, nil if there is none: the one
	// that Connect would return, or, in a decoded fleet, an [*Error] with its text and
	// sentinels. The member is looked at again after [StepFleetOptions].LookAgainAfter.
	// An error that matches [ErrUnusable] needs a spec with MaxReplacements, which allows
	// the replacement.
	Err error
	// Looked is when a look last led to a result.
	Looked time.Time
	// Endpoint is the endpoint as it was last seen.
	Endpoint EndpointSnapshot
}

// Set adds specs, or changes those of members with the same EndpointID; a member whose
// spec is the same goes on. If anything is wrong, the error names all problems of all
// specs and matches [ErrInvalidArgument], and nothing is changed. No existing endpoint is
// altered to fit a changed spec: that is an error of the member, see [ErrMismatch]. Changed tags
// are reported in its Message, or applied if the spec sets UpdateTags. If a spec specifies another node group and the member's endpoint is
// gone, the member first deletes its old registration. A fleet has at most 50,000 members, including
// those that are being removed.
//
// Unless a spec has a complete EndpointID, a subnet in another resource group changes the ID, and so
// adds another member.
func (f *Fleet) Set(specs ...Spec) error {
	if err := f.Check(specs...); err != nil {
		return err
	}
	for _, spec := range complete(specs...) {
		f.init().set(spec)
	}
	f.init().sweep()
	return nil
}

// Check returns the error that [Fleet.Set] would return, and changes nothing.
func (f *Fleet) Check(specs ...Spec) error {
	var problems []error
	specs = complete(specs...)
	changed := map[string]bool{}
	for _, spec := range specs {
		changed[spec.key()] = true
	}
	all, size := slices.Clone(specs), len(changed)
	if f.engine != nil {
		for _, m := range f.engine.members {
			if spec, ok := m.wanted(); !changed[spec.key()] {
				if size++; ok {
					all = append(all, spec)
				}
			}
		}
	}
	conflicts := conflicts(all)
	if len(all) > maxSpecs {
		return conflicts[0]
	}
	if size > maxSpecs {
		return invalidArgument("specs", strconv.Itoa(size), "a fleet has at most "+strconv.Itoa(maxSpecs)+" members, including those that are being removed", "wait until the removals have finished, or use another fleet")
	}
	for i, spec := range specs {
		problems = append(problems, joinProblems(opCheckSpec, spec.EndpointID.String(), spec.NodeGroup.validate(), spec.validate(), conflicts[i]))
	}
	return joinProblems("check specs", "", problems...)
}

// Remove disconnects endpoints as [Client.Disconnect] does, in the next steps. It ignores
// endpoints that are not members, and returns the number of those that are. The IDs are whole
// ones, as [Spec.ID] returns them.
//
// A member is removed with the last spec that described its endpoint, even if another spec was set
// since. If there is no such spec, its current spec is used. An endpoint that this spec does not describe is
// left alone, and the member stays with an error that matches [ErrMismatch] until [Fleet.Release] drops it.
//
// A later Set keeps the endpoint if its deletion has not begun and the spec describes it as the fleet
// last read it. Otherwise the removal finishes first, and then the endpoint is created again.
func (f *Fleet) Remove(ids ...privatelink.PrivateEndpointID) (removed int) {
	for _, id := range ids {
		if m, ok := f.init().members[strings.ToLower(id.String())]; ok {
			removed++
			f.engine.remove(m)
		}
	}
	f.init().sweep()
	return removed
}

// Release stops managing members and changes nothing in either cloud. To move endpoints, set them in
// another fleet and release them here. Release ignores endpoints that are not members, and members
// whose deletion is under way, also as part of a replacement or of a move to another node group. A member whose removal has failed can be
// released, so check its Err for what remains. Release returns the number of released members.
//
// After a crash, take a step with Resumed before you release a member that is being removed or
// replaced. The saved fleet does not know whether the lost step began the deletion.
func (f *Fleet) Release(ids ...privatelink.PrivateEndpointID) (released int) {
	for _, id := range ids {
		key := strings.ToLower(id.String())
		if m, ok := f.init().members[key]; ok && !m.leaving() {
			delete(f.engine.members, key)
			f.engine.replaced[m] = true
			released++
		}
	}
	f.init().sweep()
	return released
}

// Len returns the number of members, those that are being removed included.
func (f *Fleet) Len() int {
	if f.engine == nil {
		return 0
	}
	return len(f.engine.members)
}

// Members returns all members, ordered by cluster, node group and endpoint.
func (f *Fleet) Members() []FleetMember {
	if f.engine == nil {
		return nil
	}
	members := make([]FleetMember, 0, len(f.engine.members))
	for _, m := range f.engine.ordered() {
		members = append(members, m.tell())
	}
	return members
}

// Member returns the member with an endpoint ID, and reports whether the fleet has one. The ID must be
// complete, as [Spec.ID] returns it. Letter case is ignored.
func (f *Fleet) Member(id privatelink.PrivateEndpointID) (FleetMember, bool) {
	if f.engine == nil {
		return FleetMember{}, false
	}
	m, ok := f.engine.members[strings.ToLower(id.String())]
	if !ok {
		return FleetMember{}, false
	}
	return m.tell(), true
}

// MarshalJSON implements [json.Marshaler]. Later versions of the package decode the
// encoding.
func (f Fleet) MarshalJSON() ([]byte, error) { return json.Marshal(f.init().save()) }

// UnmarshalJSON implements [json.Unmarshaler].
func (f *Fleet) UnmarshalJSON(data []byte) error {
	var saved savedFleet
	if err := json.Unmarshal(data, &saved); err != nil {
		return err
	}
	if err := saved.check(); err != nil {
		return err
	}
	f.engine = loadFleet(saved, time.Now())
	return nil
}

func (f *Fleet) init() *fleet {
	if f.engine == nil {
		f.engine = newFleet()
	}
	return f.engine
}

// key returns the endpoint ID in lower case.
func (s Spec) key() string { return strings.ToLower(s.EndpointID.String()) }
