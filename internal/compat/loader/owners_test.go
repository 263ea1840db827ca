package loader

import (
	"encoding/json"
	"fmt"
	"maps"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

const payments, billing = "portal/payments", "portal/billing"

// ownerChanges has the former and the new owner of each endpoint.
var ownerChanges = []struct{ name, from, to string }{
	{"kept", payments, payments},
	{"adopted", "", payments},
	{"transferred", billing, payments},
	{"released", payments, ""},
}

// ownerChange is a moment after a fleet or a controller was given specs that change owners.
type ownerChange struct {
	transition
	Finished bool
}

// owned returns a spec that takes an endpoint from one owner to another.
func owned(clouds *endpointtest.Clouds, name, from, to string) endpoint.Spec {
	s := spec(clouds, name)
	if s.Owner = to; from != to {
		s.Adopt, s.AdoptFrom = from == "", from
	}
	return s
}

// owners returns the owner of each endpoint, by name.
func owners(t *testing.T, clouds *endpointtest.Clouds) map[string]string {
	t.Helper()
	all := map[string]string{}
	for name := range connections(t, clouds.Simulator) {
		e, err := clouds.Client.Get(t.Context(), spec(clouds, name), nil)
		check(t, err)
		all[name] = e.Endpoint.Snapshot().Owner
	}
	return all
}

// TestWriteOwners saves a fleet and a controller's state before and after each step of their changes of owners.
func TestWriteOwners(t *testing.T) {
	dir := outputDir(t)
	var all []ownerChange
	record := func(name string, run func(*recorder)) {
		synctest.Test(t, func(t *testing.T) {
			r := &recorder{t: t, clouds: endpointtest.ForTest(t, &endpointtest.Options{Simulator: simulator.Options{Record: true, Seed: 50}})}
			run(r)
			for i, moment := range r.moments {
				moment.Name = fmt.Sprint(name, "/", i)
				all = append(all, ownerChange{moment, i == len(r.moments)-1})
			}
			t.Log(name, len(r.moments), owners(t, r.clouds))
		})
	}
	record("fleet", func(r *recorder) {
		var fleet endpoint.Fleet
		for _, c := range ownerChanges {
			check(r.t, fleet.Set(owned(r.clouds, c.name, c.from, c.from)))
		}
		finish(r.t, r.clouds, &fleet, func() {})
		for _, c := range ownerChanges {
			check(r.t, fleet.Set(owned(r.clouds, c.name, c.from, c.to)))
		}
		r.addFleet(&fleet)
		finish(r.t, r.clouds, &fleet, func() { r.addFleet(&fleet) })
	})
	for _, c := range ownerChanges {
		record("controller/"+c.name, func(r *recorder) {
			object := &transition{Spec: owned(r.clouds, c.name, c.from, c.from)}
			converge(r.t, r.clouds, object, ignore)
			object.Spec = owned(r.clouds, c.name, c.from, c.to)
			r.add(*object)
			converge(r.t, r.clouds, object, r.add)
		})
	}
	write(t, dir, "owners.json.gz", all)
}

func TestOwnerChangesContinue(t *testing.T) {
	forEachRecord(t, "owners.json.gz", func(t *testing.T, _ int, saved ownerChange) {
		t.Run(saved.Name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { continueOwnerChange(t, saved) })
		})
	})
}

func continueOwnerChange(t *testing.T, saved ownerChange) {
	clouds := load(t, saved.Simulator)
	before, want := connections(t, clouds.Simulator), map[string]string{}
	for _, c := range ownerChanges {
		if before[c.name].works() {
			want[c.name] = c.to
		}
	}
	if _, ok := want["released"]; ok && saved.Finished {
		// A state that has lost its record of the release would release the endpoint again.
		_, err := clouds.Client.Connect(t.Context(), owned(clouds, "released", "", payments), nil)
		check(t, err)
		want["released"] = payments
	}

	if saved.Fleet == nil {
		converge(t, clouds, &saved.transition, ignore)
	} else {
		var fleet endpoint.Fleet
		check(t, json.Unmarshal(saved.Fleet, &fleet))
		if got, want := string(encode(t, specsOf(&fleet))), string(encode(t, saved.Specs)); got != want {
			t.Errorf("loaded specs = %s, want %s", got, want)
		}
		finish(t, clouds, &fleet, func() {})
		if got := owners(t, clouds); !maps.Equal(got, want) {
			t.Errorf("before Set, owners = %v, want %v", got, want)
		}
		check(t, fleet.Set(append(saved.Specs, owned(clouds, "new", billing, billing))...))
		fleet.LookNow(spec(clouds, "released").ID())
		finish(t, clouds, &fleet, func() {})
		want["new"] = billing
	}

	if got := owners(t, clouds); len(got) == 0 || !maps.Equal(got, want) {
		t.Errorf("owners = %v, want %v", got, want)
	}
	for name, got := range connections(t, clouds.Simulator) {
		if was, existed := before[name]; !got.works() || existed && got != was {
			t.Errorf("%s went from %+v to %+v", name, was, got)
		}
	}
}
