package clientext

// FleetExtension gives this module's packages a feature of endpoint.Fleet that is not part of the public API. The
// fleet embeds it. It cannot store a function, because a fleet's zero value must work.
type FleetExtension struct{ settingSuperseded bool }

func (e *FleetExtension) extension() *FleetExtension { return e } //nolint:unused // endpoint.Fleet gets it by embedding

// Fleet is implemented by *endpoint.Fleet, which this package cannot import.
type Fleet[Spec any] interface {
	extension() *FleetExtension
	Set(specs ...Spec) error
}

// SetSuperseded sets specs in a fleet, even if other members have their IP addresses. It ignores the specs that Set
// would reject for another reason. It is for replaying calls whose order across endpoints is unknown, so the caller
// replaces or removes each spec before the fleet's next step.
func SetSuperseded[Spec any](fleet Fleet[Spec], specs []Spec) {
	e := fleet.extension()
	e.settingSuperseded = true
	_ = fleet.Set(specs...) // it rejects nothing now
	e.settingSuperseded = false
}

// SettingSuperseded reports whether the fleet's Set method was called by [SetSuperseded].
func SettingSuperseded(e FleetExtension) bool { return e.settingSuperseded }
