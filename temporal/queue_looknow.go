package temporal

import (
	"maps"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// The states of a LookNow call for one endpoint. Histories store these letters.
const (
	lookPending = 'P'
	// lookLostFirst means that a lost step applied the call before any Set or Release of its endpoint.
	lookLostFirst = 'F'
	// lookLostLater means that a lost step applied the call after a Set or Release.
	lookLostLater = 'L'
)

// look is a LookNow call for one endpoint. It repeats a removal that failed with a mismatch, so a lost step
// that applied it may have deleted something. Further calls add nothing to the first one that was lost.
type look struct {
	id    EndpointID
	state byte
}

// looks contains the LookNow calls of a change, by endpoint key.
type looks map[string]look

func (c change) looks() looks {
	all := looks{}
	for i, id := range c.Look {
		one := look{id, lookPending}
		if len(c.LookStates) == len(c.Look) {
			one.state = c.LookStates[i]
		}
		all[key(id)] = one
	}
	return all
}

// then appends the LookNow calls of a later change. If that change checks all endpoints, it replaces the
// calls that no step has applied.
func (l looks) then(later change) looks {
	all := later.looks()
	for k, one := range l {
		if _, repeated := all[k]; one.state != lookPending || !repeated && !later.LookAll {
			all[k] = one
		}
	}
	return all
}

// lost marks the pending calls as applied, together with the sequences, by a step whose result is lost.
func (l looks) lost(sequences map[string]*sequence) looks {
	all := maps.Clone(l)
	for k, one := range l {
		switch s := sequences[k]; {
		case one.state != lookPending:
		case s != nil && strings.ContainsAny(s.calls, callSet+callRelease):
			all[k] = look{one.id, lookLostLater}
		default:
			all[k] = look{one.id, lookLostFirst}
		}
	}
	return all
}

// stored returns the calls as [change].Look and [change].LookStates.
func (l looks) stored() (ids []EndpointID, states string) {
	var letters []byte
	for _, k := range slices.Sorted(maps.Keys(l)) {
		ids, letters = append(ids, l[k].id), append(letters, l[k].state)
	}
	return ids, string(letters)
}

// repeatLost repeats the LookNow calls that lost steps applied before other calls, and reloads the fleet. Those
// calls then find a member whose work may have run, instead of one that is idle with its old error.
func (l looks) repeatLost(fleet *endpoint.Fleet) {
	var ids []EndpointID
	for _, one := range l {
		if one.state == lookLostFirst {
			ids = append(ids, one.id)
		}
	}
	if len(ids) > 0 {
		fleet.LookNow(ids...)
		reload(fleet)
	}
}
