package chaos

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/wire"
)

// add merges the coverage of another run.
func (o *chaosOutcome) add(other chaosOutcome) {
	for cell, n := range other.reached {
		o.reached[cell] += n
	}
	o.requests, o.took = max(o.requests, other.requests), max(o.took, other.took)
}

// canMeet reports whether the fault can meet this kind of request.
func (k chaosKind) canMeet(request wire.Request) bool {
	if k.verb == "StepFleet" && request == wire.ListGroup {
		return false // a step lists a node group only to recover from another fault
	}
	meets := k.meets
	if k.lags != nil {
		meets = k.lags
	}
	return meets(request) && (k.verb == "" || sentBy(request, k.verb, true))
}

// missing returns the pairs of a fault and a request that never met.
func (o *chaosOutcome) missing() (cells []chaosCell) {
	for _, kind := range slices.Concat(chaosKinds()...) {
		for _, request := range chaosRequests() {
			if cell := (chaosCell{kind.name, request}); o.reached[cell] == 0 && kind.canMeet(request) {
				cells = append(cells, cell)
			}
		}
	}
	return cells
}

// canReach reports whether a fault of the plan can bring about one of the pairs.
func (p chaosPlan) canReach(cells []chaosCell) bool {
	return slices.ContainsFunc(p.faults, func(f chaosFault) bool {
		return slices.ContainsFunc(cells, func(c chaosCell) bool {
			return c.fault == f.kind.name && (c.request == f.request || f.kind.lags != nil)
		})
	})
}

// coverage returns a table of how often each fault met each request.
func (o *chaosOutcome) coverage() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%-32s", "")
	for _, request := range chaosRequests() {
		fmt.Fprintf(&b, " %*s", len(request), request)
	}
	for _, kind := range slices.Concat(chaosKinds()...) {
		fmt.Fprintf(&b, "\n%-32s", kind.name)
		for _, request := range chaosRequests() {
			met := "-"
			if kind.canMeet(request) {
				met = strconv.Itoa(o.reached[chaosCell{kind.name, request}])
			}
			fmt.Fprintf(&b, " %*s", len(request), met)
		}
	}
	return b.String()
}
