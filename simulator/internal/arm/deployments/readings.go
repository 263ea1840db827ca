package deployments

import (
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/deployments/expression"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// This file lets the function reference show a deployment's earlier writes at a linear cost. A virtual network
// lists all of its private endpoints, so reading it again for each new endpoint would be quadratic.

// readings contains the latest result of each reference in a deployment and its modules.
type readings struct {
	latest        map[readingKey]*reading
	writes        int // how many requests may have changed a resource
	networkWrites int // the value of writes after the latest write to a virtual network or one of its parts
}

type readingKey struct {
	id, version string
	full        bool
}

type reading struct {
	value   any
	outline any // of a virtual network or one of its parts
	writes  int // how many writes the value shows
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
}

// awaitWrites makes later references show all writes so far.
func (sc *scope) awaitWrites() { sc.awaited = sc.readings.writes }

// recall is like properties, but reuses an earlier reading that shows all that the scope must see.
func (sc *scope) recall(id, version string, full bool) (any, error) {
	outlined, needed := isOfNetwork(id) && sc.UseOutline(), sc.awaited
	if outlined {
		needed = min(needed, sc.readings.networkWrites)
	}
	key := readingKey{id, version, full}
	r := sc.readings.latest[key]
	if r == nil || r.writes < needed {
		v, err := sc.properties(id, version, full)
		if err != nil {
			return nil, err
		}
		r = &reading{value: v, writes: sc.readings.writes}
		sc.readings.latest[key] = r
	}
	if !outlined {
		return r.value, nil
	}
	if r.outline == nil {
		r.outline = withoutSubnetUsers(r.value)
	}
	return r.outline, nil
}

// isOfNetwork reports whether a resource is a virtual network, or a child or an extension of one.
func isOfNetwork(id string) bool {
	return strings.Contains(kernel.Lower(id), "/providers/microsoft.network/virtualnetworks/")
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
