package deployments

import (
	"errors"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// Azure reads each existing resource on which another resource depends, even if no expression needs
// it (described in Azure/bicep pull request 15447).

// pointerSize is the number of bytes that such a dependency is charged.
const pointerSize = 8

// readsFirst notes that r depends on an existing resource, if the simulator can tell whether that
// resource is missing. It lacks most built-in role definitions.
func (r *templateResource) readsFirst(sc *scope, existing *templateResource) {
	knowsAll := existing.simulated && !strings.EqualFold(existing.Type, "Microsoft.Authorization/roleDefinitions")
	if knowsAll && sc.has(kernel.ReportedMistakesRejected) {
		r.reads = append(r.reads, existing)
	}
}

// readDependencies returns an error if an existing resource on which r depends is missing, or if
// the caller may not read it.
func (sc *scope) readDependencies(r *templateResource) error {
	for _, other := range r.reads {
		if other.wasRead {
			continue
		}
		other.wasRead = true
		_, err := sc.refer(other, other.id(), "", false)
		if failure, ok := errors.AsType[*readError](err); ok && (failure.notFound || failure.denied) {
			return err
		}
	}
	return nil
}
