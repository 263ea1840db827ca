package loader

import (
	"encoding/json"
	"fmt"
	"maps"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// transition is a moment in a move, a removal or a canceled removal. It has either a fleet, or the
// spec and state of a controller.
type transition struct {
	Name      string
	Simulator json.RawMessage

	Fleet json.RawMessage `json:",omitempty"`
	Specs []endpoint.Spec // of the fleet's members

	Spec     endpoint.Spec
	State    string
	Deleting bool

	Outcome map[string]connection // when the release had finished the work
}

// recorder collects the moments of one transition.
type recorder struct {
	t       *testing.T
	clouds  *endpointtest.Clouds
	moments []transition
}

func (r *recorder) add(moment transition) {
	moment.Simulator = save(r.t, r.clouds.Simulator)
	r.moments = append(r.moments, moment)
}

func (r *recorder) addFleet(fleet *endpoint.Fleet) {
	r.add(transition{Fleet: encode(r.t, fleet), Specs: specsOf(fleet)})
}

func specsOf(fleet *endpoint.Fleet) (specs []endpoint.Spec) {
	for _, m := range fleet.Members() {
		specs = append(specs, m.Spec)
	}
	return specs
}

// call makes one call of a controller.
func call(t *testing.T, clouds *endpointtest.Clouds, object *transition) endpoint.Reconciliation {
	t.Helper()
	method := clouds.Client.Reconcile
	if object.Deleting {
		method = clouds.Client.ReconcileDisconnect
	}
	result, err := method(t.Context(), object.Spec, &endpoint.ReconcileOptions{State: object.State})
	check(t, err)
	object.State = result.State
	return result
}

// converge repeats the call until no action is left, and passes the object to each after every call.
func converge(t *testing.T, clouds *endpointtest.Clouds, object *transition, each func(transition)) {
	t.Helper()
	for range 300 {
		result := call(t, clouds, object)
		if each(*object); result.Action == endpoint.ActionNone {
			return
		}
		time.Sleep(result.After)
	}
	t.Fatal("the calls did not finish")
}

func ignore(transition) {}

func inAnotherCluster(r *recorder, s endpoint.Spec) endpoint.Spec {
	s.NodeGroup = endpoint.NodeGroupID{Cluster: r.clouds.Simulator.AddCluster(simulator.Cluster{}).ClusterID}
	return s
}

var fleetEdits = map[string]func(*recorder, *endpoint.Fleet, endpoint.Spec){
	"move to another cluster": func(r *recorder, fleet *endpoint.Fleet, s endpoint.Spec) {
		fleet.Remove(s.ID())
		check(r.t, fleet.Set(inAnotherCluster(r, s)))
	},
	"removal": func(_ *recorder, fleet *endpoint.Fleet, s endpoint.Spec) { fleet.Remove(s.ID()) },
	"removal after an edit": func(r *recorder, fleet *endpoint.Fleet, s endpoint.Spec) {
		s.PrivateIPAddress = newAddress
		check(r.t, fleet.Set(s))
		fleet.Remove(s.ID())
	},
	"removal canceled at once": func(r *recorder, fleet *endpoint.Fleet, s endpoint.Spec) {
		fleet.Remove(s.ID())
		check(r.t, fleet.Set(s))
	},
	"removal canceled after a restart": func(r *recorder, fleet *endpoint.Fleet, s endpoint.Spec) {
		fleet.Remove(s.ID())
		saved := encode(r.t, fleet)
		*fleet = endpoint.Fleet{}
		check(r.t, json.Unmarshal(saved, fleet))
		check(r.t, fleet.Set(s))
	},
	"removal canceled after a step": func(r *recorder, fleet *endpoint.Fleet, s endpoint.Spec) {
		fleet.Remove(s.ID())
		_, err := r.clouds.Client.StepFleet(r.t.Context(), fleet, nil)
		check(r.t, err)
		check(r.t, fleet.Set(s))
	},
}

var objectEdits = map[string]func(*recorder, *transition){
	"move to another cluster": func(r *recorder, object *transition) {
		object.Spec = inAnotherCluster(r, spec(r.clouds, "moved"))
	},
	"removal after a move": func(r *recorder, object *transition) {
		object.Spec = inAnotherCluster(r, spec(r.clouds, "moved"))
		converge(r.t, r.clouds, object, ignore)
		object.Deleting = true
	},
	"removal": func(_ *recorder, object *transition) { object.Deleting = true },
	"removal canceled after a call": func(r *recorder, object *transition) {
		object.Deleting = true
		time.Sleep(call(r.t, r.clouds, object).After)
		object.Deleting = false
	},
}

// TestWriteTransitions connects an endpoint, makes one edit, and saves the state after each step.
func TestWriteTransitions(t *testing.T) {
	dir := outputDir(t)
	var all []transition
	record := func(name string, run func(*recorder, endpoint.Spec)) {
		synctest.Test(t, func(t *testing.T) {
			r := &recorder{t: t, clouds: endpointtest.ForTest(t, &endpointtest.Options{Simulator: simulator.Options{Record: true, Seed: 48}})}
			s := spec(r.clouds, "orders")
			s.Tags, s.RequestMessage, s.PrivateIPAddress, s.MaxReplacements = map[string]string{"team": "orders"}, "hello", oldAddress, 1
			run(r, s)
			for i, moment := range r.moments {
				moment.Name, moment.Outcome = fmt.Sprint(name, "/", i), connections(t, r.clouds.Simulator)
				all = append(all, moment)
			}
			t.Log(name, len(r.moments), connections(t, r.clouds.Simulator))
		})
	}
	for name, edit := range fleetEdits {
		record("fleet/"+name, func(r *recorder, s endpoint.Spec) {
			var fleet endpoint.Fleet
			check(r.t, fleet.Set(s))
			finish(r.t, r.clouds, &fleet, func() {})
			edit(r, &fleet, s)
			r.addFleet(&fleet)
			finish(r.t, r.clouds, &fleet, func() { r.addFleet(&fleet) })
		})
	}
	for name, edit := range objectEdits {
		record("controller/"+name, func(r *recorder, s endpoint.Spec) {
			object := &transition{Spec: s}
			converge(r.t, r.clouds, object, ignore)
			edit(r, object)
			converge(r.t, r.clouds, object, r.add)
		})
	}
	write(t, dir, "transitions.json.gz", all)
}

func TestTransitionsContinue(t *testing.T) {
	forEachRecord(t, "transitions.json.gz", continueTransition)
}

func continueTransition(t *testing.T, _ int, saved transition) {
	t.Run(saved.Name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			clouds := load(t, saved.Simulator)
			before := connections(t, clouds.Simulator)
			var fleet endpoint.Fleet
			if saved.Fleet == nil {
				converge(t, clouds, &saved, ignore)
			} else {
				check(t, json.Unmarshal(saved.Fleet, &fleet))
				if got, want := string(encode(t, specsOf(&fleet))), string(encode(t, saved.Specs)); got != want {
					t.Errorf("loaded specs = %s, want %s", got, want)
				}
				finish(t, clouds, &fleet, func() {})
			}

			got := connections(t, clouds.Simulator)
			if !maps.EqualFunc(got, saved.Outcome, func(a, b connection) bool { return a.works() && a.IPAddress == b.IPAddress }) {
				t.Errorf("connections = %+v, want %+v", got, saved.Outcome)
			}
			for name, was := range before {
				if kept := saved.Outcome[name] == was; kept != (got[name] == was) {
					t.Errorf("%s went from %+v to %+v, want %+v", name, was, got[name], saved.Outcome[name])
				}
			}

			// A state that has lost its record of ownership leaves an endpoint behind.
			if saved.Fleet == nil {
				saved.Deleting = true
				converge(t, clouds, &saved, ignore)
			} else {
				for _, s := range specsOf(&fleet) {
					fleet.Remove(s.ID())
				}
				finish(t, clouds, &fleet, func() {})
			}
			if left := connections(t, clouds.Simulator); len(left) > 0 {
				t.Errorf("the removal left %+v", left)
			}
		})
	})
}
