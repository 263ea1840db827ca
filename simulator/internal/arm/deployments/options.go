package deployments

import (
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/deployments/expression"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// resourceOptions are the "@options" of a template resource, which Bicep compiles from the
// decorators with the same names (described in Bicep's source).
type resourceOptions struct {
	onlyIfNotExists bool // a deployment leaves an existing resource unchanged
	nullIfNotFound  bool // a reference returns null if the resource does not exist
	retryOn         bool // it waits out a concurrent write; any other failure ends the deployment
}

// takeOptions sets the resource's options, and returns the resource without them. A resource with
// an option that the simulator cannot apply is not simulated.
func (r *templateResource) takeOptions(sent sentResource) sentResource {
	v, found := sent.body.Get("@options")
	if !found {
		return sent
	}
	options, _ := v.(*expression.Object)
	for _, name := range options.Names() {
		switch kernel.Lower(name) {
		case "onlyifnotexists":
			r.options.onlyIfNotExists = true
		case "nullifnotfound":
			r.options.nullIfNotFound = true
		case "retryon":
			r.options.retryOn = true
		default:
			if r.simulated {
				r.simulated, r.why = false, errTemplate("a resource of type '"+r.Type+"' with the option '"+name+"'")
			}
		}
	}
	sent.body, sent.raw = sent.body.Without("@options"), nil
	return sent
}

// keeps reports whether a deployment leaves a resource unchanged because it already exists.
func (sc *scope) keeps(r *templateResource) bool {
	if !r.options.onlyIfNotExists {
		return false
	}
	_, reply, _ := sc.ask("GET", r.id(), r.APIVersion, nil)
	return reply.Status == 200
}
