package main

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// hideTwice makes the next two reads of a private endpoint report that it does not exist.
func (f *fixture) hideTwice(name string) {
	f.t.Helper()
	f.check(f.sim.InjectFault(simulator.Fault{
		Method: http.MethodGet, Path: "privateEndpoints/" + name, Kind: simulator.FaultKindRefuse, Status: http.StatusNotFound, Code: "ResourceNotFound", Times: 2,
	}))
}

// replaceAndPrune lets user replace the endpoint b of fleet shop, with one retry, and then prunes b. Either
// b must be deleted, or a command must have warned.
func (f *fixture) replaceAndPrune(user *fixture) {
	f.t.Helper()
	spec, err := names{}.newSpec(f.s.defaults, wish{maxReplacements: 1}, "b")
	f.check(err)
	var warnings []string
	user.s.warn = func(text string) { warnings = append(warnings, text) }
	if _, err := user.s.connectInFleet(f.t.Context(), spec); err != nil {
		f.t.Logf("the first attempt failed: %v", err)
		time.Sleep(time.Hour)
		_, err = f.another().s.connectInFleet(f.t.Context(), spec)
		f.check(err)
	}
	time.Sleep(time.Hour)

	d, err := f.another().planFleet(shop("a")).apply(f.t.Context())
	f.check(err)
	if len(f.inAzure("b")) > 0 && len(warnings)+len(d.warnings) == 0 {
		f.t.Errorf("no command warned, but pruning left the endpoint and its registration %q", f.registrationsOf("b"))
	}
}

// The replacement of a rejected endpoint deletes the registration first. Azure then briefly reports the
// endpoint as missing. The endpoint must stay in its fleet.
func TestReplacementKeepsTheOwnerIfTheEndpointIsBrieflyNotFoundHalfway(t *testing.T) {
	withFixture(t, func(_ *testing.T, f *fixture) {
		f.applyFleet(shop("a", "b"))
		f.check(f.sim.RejectConnection(f.onlyID("b").String(), "by mistake"))
		time.Sleep(time.Hour)
		hidden := false
		f.replaceAndPrune(f.through(func(req *http.Request) {
			if !hidden && !f.hasRegistration("b") && strings.HasSuffix(req.URL.Path, "/privateEndpoints/b") {
				hidden = true
				f.hideTwice("b")
			}
		}))
	})
}

// Fleet shop lists an endpoint of fleet billing, whose registration was deleted in the console. Azure briefly
// finds neither the resource group nor the endpoint. Fleet shop must not become the owner and prune it.
func TestFleetDoesNotTakeOverAnEndpointThatIsBrieflyNotFound(t *testing.T) {
	withFixture(t, func(t *testing.T, f *fixture) {
		f.applyFleet("name: billing\nendpoints: [{endpoint: b}]")
		spec, err := names{}.newSpec(f.s.defaults, wish{}, "b")
		f.check(err)
		f.unregister(spec)
		f.check(f.sim.InjectFault(simulator.Fault{
			Method: http.MethodGet, Path: "privateEndpoints", Kind: simulator.FaultKindRefuse, Status: http.StatusNotFound, Code: "ResourceGroupNotFound",
		}))
		f.hideTwice("b")
		warnings := f.another().applyWithoutPruning(shop("a", "b\n  maxReplacements: 1"))
		time.Sleep(time.Hour)

		f.another().applyFleet(shop("a"))
		if len(f.inAzure("b")) == 0 {
			t.Errorf("fleet shop pruned the working endpoint of fleet billing; warnings: %q", warnings)
		}
	})
}
