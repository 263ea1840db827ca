package deployments

import (
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/deployments/expression"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// This file lets the function reference show a deployment's earlier writes at a linear cost. A virtual network
// lists all of its subnets, peerings and private endpoints, so reading it again after each would be quadratic.

// readings contains the latest result of each reference in a deployment and its modules.
type readings struct {
	latest map[readingKey]*reading
	writes int // how many requests may have changed a resource

	// These are the values of writes after the latest write that may have changed an outline.
	networkWrites  int            // to any virtual network or one of its parts
	settingsWrites map[string]int // to a virtual network itself, by its lowercase ID
}

type readingKey struct {
	id, version string
	full        bool
}

type reading struct {
	details [wholeValue + 1]any // outlines are built on first use
	writes  int                 // how many writes the value shows
}

// The levels of detail of a reading.
const (
	settingsOnly = iota // a virtual network without its parts
	withoutUsers        // a virtual network or one of its parts without the users of subnets
	wholeValue
)

// at returns the value with a level of detail.
func (r *reading) at(detail int) any {
	switch {
	case r.details[detail] != nil:
	case detail == settingsOnly:
		r.details[detail] = withoutParts(r.details[wholeValue])
	case detail == withoutUsers:
		r.details[detail] = withoutSubnetUsers(r.details[wholeValue])
	}
	return r.details[detail]
}

func (r *readings) forget() { clear(r.latest) }

// noteWrite counts a request that may change a resource.
func (sc *scope) noteWrite(id string) {
	if !sc.has(kernel.FreshReads) {
		return
	}
	sc.state.Revision++ // a deployment is one event, so nothing else discards the last rendered response
	sc.readings.writes++
	if isOfNetwork(id) {
		sc.readings.networkWrites = sc.readings.writes
	}
	if isNetwork(id) {
		sc.readings.settingsWrites[kernel.Lower(id)] = sc.readings.writes
	}
}

// awaitWrites makes later references show all writes so far.
func (sc *scope) awaitWrites() { sc.awaited = sc.readings.writes }

// recall is like properties, but reuses an earlier reading that shows all that the scope must see.
func (sc *scope) recall(id, version string, full bool) (any, error) {
	detail, needed := sc.detailOf(id)
	key := readingKey{id, version, full}
	r := sc.readings.latest[key]
	if r == nil || r.writes < needed {
		v, err := sc.properties(id, version, full)
		if err != nil {
			return nil, err
		}
		r = &reading{writes: sc.readings.writes}
		r.details[wholeValue], sc.readings.latest[key] = v, r
	}
	return r.at(detail), nil
}

// detailOf returns the lowest level of detail in which the current expression can use a resource, and how many
// writes a reading must show to be current at that level.
func (sc *scope) detailOf(id string) (detail, needed int) {
	switch {
	case isNetwork(id) && sc.UseOutline(settingsOnly):
		return settingsOnly, min(sc.awaited, sc.readings.settingsWrites[kernel.Lower(id)])
	case isOfNetwork(id) && sc.UseOutline(withoutUsers):
		return withoutUsers, min(sc.awaited, sc.readings.networkWrites)
	}
	return wholeValue, sc.awaited
}

const networksPath = "/providers/microsoft.network/virtualnetworks/"

// isOfNetwork reports whether a resource is a virtual network, or a child or an extension of one.
func isOfNetwork(id string) bool { return strings.Contains(kernel.Lower(id), networksPath) }

// isNetwork reports whether a resource is a virtual network.
func isNetwork(id string) bool {
	_, name, ok := strings.Cut(kernel.Lower(id), networksPath)
	return ok && !strings.Contains(name, "/")
}

// changedByParts are the only properties of a virtual network that a write to a subnet or a peering changes.
var changedByParts = []string{"provisioningState", "subnets", "virtualNetworkPeerings"}

// withoutParts returns the outline of a virtual network or its properties.
func withoutParts(v any) any {
	object, ok := v.(*expression.Object)
	if !ok {
		return v
	}
	properties, ok := object.Get("properties")
	if !ok {
		return object.Omitting(changedByParts...)
	}
	outline := object.Without()
	outline.Set("properties", withoutParts(properties))
	return outline
}

// subnetUsers are the only properties within a virtual network that a write to another resource changes.
var subnetUsers = []string{"ipConfigurations", "privateEndpoints", "purpose"}

// withoutSubnetUsers returns the outline of a virtual network, a subnet, or the properties of either.
func withoutSubnetUsers(v any) any {
	object, ok := v.(*expression.Object)
	if !ok {
		return v
	}
	outline := object.Without()
	if properties, ok := object.Get("properties"); ok {
		outline.Set("properties", withoutSubnetUsers(properties))
		return outline
	}
	listed, _ := object.Get("subnets")
	subnets, ok := listed.([]any)
	if !ok {
		return object.Omitting(subnetUsers...)
	}
	outlines := make([]any, len(subnets))
	for i, subnet := range subnets {
		outlines[i] = withoutSubnetUsers(subnet)
	}
	outline.Set("subnets", outlines)
	return outline
}
