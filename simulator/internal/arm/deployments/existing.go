package deployments

import (
	"errors"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// Azure reads each existing resource on which another resource depends, even if no expression needs
// it (described in Azure/bicep pull request 15447).

// canTellIfMissing reports whether the simulator knows all resources of an existing resource's type.
// It lacks most built-in role definitions.
func (r *templateResource) canTellIfMissing() bool {
	return r.simulated && !strings.EqualFold(r.Type, "Microsoft.Authorization/roleDefinitions")
}

// readDependencies returns an error if an existing resource on which r depends is missing, or if
// the caller may not read it.
func (sc *scope) readDependencies(r *templateResource) error {
	if !sc.has(kernel.ReportedMistakesRejected) {
		return nil
	}
	for _, d := range r.needs {
		if err := sc.readExisting(d); err != nil {
			return err
		}
	}
	return nil
}

// readExisting reads the existing resources of a dependency for the first resource that has it.
func (sc *scope) readExisting(d *dependency) error {
	if d.checked {
		return nil
	}
	d.checked = true
	for _, other := range d.existing {
		if !other.canTellIfMissing() {
			continue
		}
		_, err := sc.refer(other, other.id(), "", false)
		if failure, ok := errors.AsType[*readError](err); ok && (failure.notFound || failure.denied) {
			return err
		}
	}
	return nil
}
