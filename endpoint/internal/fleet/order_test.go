package fleet_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
)

// addresses are those of the fleet's ready endpoints, by name.
func addresses(fleet *endpoint.Fleet) map[string]string {
	all := map[string]string{}
	for _, m := range fleet.Members() {
		if m.Ready {
			all[m.Spec.EndpointID.Name] = m.Endpoint.PrivateIPAddress
		}
	}
	return all
}

// An address changes hands in the order of the calls: its first owner is removed, and comes
// back with another one.
func TestFleetAddressChangesHands(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		fleet := new(endpoint.Fleet)
		first, second := w.Spec, w.Spec
		first.PrivateIPAddress = "10.0.0.5"
		fixture.Check(t, fleet.Set(first))
		fleet, _ = w.Steps(t, fleet, w.Sim, endpoint.StepFleetOptions{})
		fleet.Remove(first.EndpointID)
		second.EndpointID.Name, second.PrivateIPAddress = "second", "10.0.0.5"
		fixture.Check(t, fleet.Set(second))
		first.PrivateIPAddress = "10.0.0.6"
		fixture.Check(t, fleet.Set(first))
		start := time.Now()
		fleet, _ = w.Steps(t, fixture.Reloaded(t, fleet), w.Sim, endpoint.StepFleetOptions{LookAgainAfter: time.Hour})
		got := addresses(fleet)
		if got["tidb"] != "10.0.0.6" || got["second"] != "10.0.0.5" || fleet.Len() != 2 {
			t.Errorf("%v, problems %v", got, problems(fleet))
		}
		if took := time.Since(start); took > 30*time.Minute {
			t.Errorf("it took %v", took)
		}
	})
}

// An address that Azure chose is free once its endpoint is gone: who wants it waits, while the
// removals of that endpoint and of others are under way.
func TestFleetWaitsForAnAddressThatAzureChose(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		fleet, taken := new(endpoint.Fleet), ""
		for i := range 12 {
			w.Spec.EndpointID.Name = fmt.Sprint("old-", i)
			fixture.Check(t, fleet.Set(w.Spec))
		}
		fleet, _ = w.Steps(t, fleet, w.Sim, endpoint.StepFleetOptions{})
		for _, m := range fleet.Members() {
			taken = m.Endpoint.PrivateIPAddress
			fleet.Remove(m.Spec.EndpointID)
		}
		w.Spec.EndpointID.Name, w.Spec.PrivateIPAddress = "new", taken
		fixture.Check(t, fleet.Set(w.Spec))
		fleet, _ = w.Steps(t, fixture.Reloaded(t, fleet), w.Sim, endpoint.StepFleetOptions{})
		if got := addresses(fleet); taken == "" || got["new"] != taken || fleet.Len() != 1 {
			t.Errorf("%v, want %s; problems %v", got, taken, problems(fleet))
		}
	})
}

// A removal is taken back by a spec that the endpoint fits.
func TestFleetTakesBackARemoval(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		fleet := new(endpoint.Fleet)
		fixture.Check(t, fleet.Set(w.Spec))
		fleet, _ = w.Steps(t, fleet, w.Sim, endpoint.StepFleetOptions{})
		before := len(w.Sim.Journal())
		fleet.Remove(w.Spec.EndpointID)
		w.Spec.MaxReplacements = 1
		fixture.Check(t, fleet.Set(w.Spec))
		fleet, _ = w.Steps(t, fleet, w.Sim, endpoint.StepFleetOptions{})
		if done := w.ChangesSince(before); len(done) > 0 || len(addresses(fleet)) != 1 {
			t.Errorf("did %v, problems %v", done, problems(fleet))
		}
	})
}
