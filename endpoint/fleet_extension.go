package endpoint

import "github.com/tidb-azure/tidbprivatelink/internal/clientext"

// fleetExtension is an alias, so that the field that embeds it is unexported.
type fleetExtension = clientext.FleetExtension[fleetFeatures]

// fleetFeatures implements the functions of package clientext that take a fleet.
type fleetFeatures struct{}

// SetSuperseded implements [clientext.SetSuperseded].
func (fleetFeatures) SetSuperseded(f *Fleet, specs []Spec) {
	f.members.SetSuperseded(each(specs, Spec.in)...)
}
