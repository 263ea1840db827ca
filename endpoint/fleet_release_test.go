package endpoint_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

func ids(specs []endpoint.Spec) (all []privatelink.PrivateEndpointID) {
	for _, spec := range specs {
		all = append(all, spec.EndpointID)
	}
	return all
}

// Endpoints move from one fleet to another, and nothing is written to either cloud.
func TestEndpointsMoveBetweenFleets(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, settings{})
		specs, from, to := w.fleet(t, 2, 6), new(endpoint.Fleet), new(endpoint.Fleet)
		check(t, from.Set(specs...))
		from, _ = w.steps(t, from, w.sim, endpoint.StepFleetOptions{})
		before := len(w.sim.Journal())
		var moving []endpoint.Spec
		for _, m := range from.Members()[:3] {
			moving = append(moving, m.Spec)
		}
		check(t, to.Set(moving...))
		stranger := specs[0].EndpointID
		stranger.Name = "stranger"
		if n := from.Release(append(ids(moving), stranger)...); n != 3 || from.Len() != 3 {
			t.Errorf("%d are released, %d are left", n, from.Len())
		}
		options := endpoint.StepFleetOptions{LookAgainAfter: time.Hour}
		from, _ = w.steps(t, moved(t, from), w.sim, options)
		to, _ = w.steps(t, to, w.sim, options)
		if len(addresses(from)) != 3 || len(addresses(to)) != 3 || len(w.done(before)) > 0 {
			t.Errorf("%v and %v, done %v", addresses(from), addresses(to), w.done(before))
		}
	})
}

// What is under way is let go, except for a deletion that has begun.
func TestReleaseFinishesADeletion(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, settings{})
		specs, fleet := w.fleet(t, 1, 3), new(endpoint.Fleet)
		check(t, fleet.Set(specs[:2]...))
		fleet, _ = w.steps(t, fleet, w.sim, endpoint.StepFleetOptions{})
		fleet.Remove(specs[0].EndpointID)
		for before := len(w.sim.Journal()); len(w.done(before)) == 0; {
			step, err := w.client.StepFleet(t.Context(), fleet, nil)
			check(t, err)
			time.Sleep(time.Until(step.Next))
		}
		check(t, fleet.Set(specs[2]))
		fleet.Remove(specs[1].EndpointID)
		if n := moved(t, fleet).Release(ids(specs)...); n != 2 {
			t.Errorf("%d are released", n)
		}
		fleet.Release(ids(specs)...)
		if fleet, _ = w.steps(t, fleet, w.sim, endpoint.StepFleetOptions{}); fleet.Len() != 0 || w.active(t) != 1 {
			t.Errorf("%d members, %d endpoints", fleet.Len(), w.active(t))
		}
	})
}

// An endpoint that another fleet removes soon after it was set in this one is missed soon.
func TestFleetMissesWhatAnotherRemoves(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, settings{})
		w.connect(t)
		fleet, options := new(endpoint.Fleet), endpoint.StepFleetOptions{LookAgainAfter: time.Hour}
		check(t, fleet.Set(w.spec))
		fleet, _ = w.steps(t, fleet, w.sim, options)
		check(t, w.client.Disconnect(t.Context(), w.spec, nil))
		start := time.Now()
		for fleet.Members()[0].Ready {
			step, err := w.client.StepFleet(t.Context(), fleet, &options)
			check(t, err)
			fleet = moved(t, fleet)
			time.Sleep(time.Until(step.Next))
		}
		if m := fleet.Members()[0]; time.Since(start) > 10*time.Minute || !strings.Contains(m.Message, "deleted or changed externally") {
			t.Errorf("after %v: %+v", time.Since(start), m)
		}
		if fleet, _ = w.steps(t, fleet, w.sim, options); len(addresses(fleet)) != 1 || fleet.Members()[0].Message != "" {
			t.Errorf("%+v", fleet.Members())
		}
		// It looks more and more seldom: in the end once an hour.
		looks := 0
		for start := time.Now(); time.Since(start) < 12*time.Hour; looks++ {
			step, err := w.client.StepFleet(t.Context(), fleet, &options)
			check(t, err)
			time.Sleep(time.Until(step.Next))
		}
		if looks > 20 {
			t.Errorf("%d looks in 12 hours", looks)
		}
	})
}

// Tags that Azure does not have as they are wanted are told, until somebody has changed them there.
func TestChangedTagsAreTold(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, settings{})
		fleet, options := new(endpoint.Fleet), endpoint.StepFleetOptions{LookAgainAfter: time.Hour}
		w.spec.Tags = map[string]string{"team": "one"}
		check(t, fleet.Set(w.spec))
		fleet, _ = w.steps(t, fleet, w.sim, options)
		if m := fleet.Members()[0]; m.Message != "" {
			t.Errorf("%+v", m)
		}
		w.spec.Tags = map[string]string{"Team": "one", "cost": "2"}
		check(t, fleet.Set(w.spec))
		if m := fleet.Members()[0]; !m.Ready {
			t.Errorf("a member whose spec has changed is not ready: %+v", m)
		}
		fleet, _ = w.steps(t, fleet, w.sim, options)
		if m := fleet.Members()[0]; !strings.HasSuffix(m.Message, ": cost is missing") || !m.Ready {
			t.Errorf("%+v", m)
		}
		service, err := privatelink.ParsePrivateLinkServiceID(fleet.Members()[0].Endpoint.ServiceID)
		check(t, err)
		poller, err := w.azure.BeginRepairPrivateEndpoint(t.Context(), w.spec.EndpointID, privatelink.PrivateEndpointParameters{
			Location: fleet.Members()[0].Endpoint.Region, SubnetID: w.spec.SubnetID, Service: service, Tags: w.spec.Tags,
		}, nil)
		check(t, err)
		_, err = poller.PollUntilDone(t.Context(), nil)
		check(t, err)
		fleet.LookNow()
		if fleet, _ = w.steps(t, fleet, w.sim, options); fleet.Members()[0].Message != "" {
			t.Errorf("%+v", fleet.Members()[0])
		}
	})
}
