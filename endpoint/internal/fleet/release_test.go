package fleet_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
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
		w := fixture.New(t, fixture.Options{})
		specs, from, to := w.SpecsOnClusters(t, 2, 6), new(endpoint.Fleet), new(endpoint.Fleet)
		fixture.Check(t, from.Set(specs...))
		from, _ = w.Steps(t, from, w.Sim, endpoint.StepFleetOptions{})
		before := len(w.Sim.Journal())
		var moving []endpoint.Spec
		for _, m := range from.Members()[:3] {
			moving = append(moving, m.Spec)
		}
		fixture.Check(t, to.Set(moving...))
		stranger := specs[0].EndpointID
		stranger.Name = "stranger"
		if n := from.Release(append(ids(moving), stranger)...); n != 3 || from.Len() != 3 {
			t.Errorf("%d are released, %d are left", n, from.Len())
		}
		options := endpoint.StepFleetOptions{LookAgainAfter: time.Hour}
		from, _ = w.Steps(t, fixture.Reloaded(t, from), w.Sim, options)
		to, _ = w.Steps(t, to, w.Sim, options)
		if len(addresses(from)) != 3 || len(addresses(to)) != 3 || len(w.ChangesSince(before)) > 0 {
			t.Errorf("%v and %v, done %v", addresses(from), addresses(to), w.ChangesSince(before))
		}
	})
}

// What is under way is let go, except for a deletion that has begun.
func TestReleaseFinishesADeletion(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		specs, fleet := w.SpecsOnClusters(t, 1, 3), new(endpoint.Fleet)
		fixture.Check(t, fleet.Set(specs[:2]...))
		fleet, _ = w.Steps(t, fleet, w.Sim, endpoint.StepFleetOptions{})
		fleet.Remove(specs[0].EndpointID)
		for before := len(w.Sim.Journal()); len(w.ChangesSince(before)) == 0; {
			step, err := w.Client.StepFleet(t.Context(), fleet, nil)
			fixture.Check(t, err)
			time.Sleep(time.Until(step.Next))
		}
		fixture.Check(t, fleet.Set(specs[2]))
		fleet.Remove(specs[1].EndpointID)
		if n := fixture.Reloaded(t, fleet).Release(ids(specs)...); n != 2 {
			t.Errorf("%d are released", n)
		}
		fleet.Release(ids(specs)...)
		if fleet, _ = w.Steps(t, fleet, w.Sim, endpoint.StepFleetOptions{}); fleet.Len() != 0 || w.Active(t) != 1 {
			t.Errorf("%d members, %d endpoints", fleet.Len(), w.Active(t))
		}
	})
}

// An endpoint that another fleet removes soon after it was set in this one is missed soon.
func TestFleetMissesWhatAnotherRemoves(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		w.Connect(t)
		fleet, options := new(endpoint.Fleet), endpoint.StepFleetOptions{LookAgainAfter: time.Hour}
		fixture.Check(t, fleet.Set(w.Spec))
		fleet, _ = w.Steps(t, fleet, w.Sim, options)
		fixture.Check(t, w.Client.Disconnect(t.Context(), w.Spec, nil))
		start := time.Now()
		for fleet.Members()[0].Ready {
			step, err := w.Client.StepFleet(t.Context(), fleet, &options)
			fixture.Check(t, err)
			fleet = fixture.Reloaded(t, fleet)
			time.Sleep(time.Until(step.Next))
		}
		if m := fleet.Members()[0]; time.Since(start) > 10*time.Minute || !strings.Contains(m.Message, "deleted or changed externally") {
			t.Errorf("after %v: %+v", time.Since(start), m)
		}
		if fleet, _ = w.Steps(t, fleet, w.Sim, options); len(addresses(fleet)) != 1 || fleet.Members()[0].Message != "" {
			t.Errorf("%+v", fleet.Members())
		}
		// It looks more and more seldom: in the end once an hour.
		looks := 0
		for start := time.Now(); time.Since(start) < 12*time.Hour; looks++ {
			step, err := w.Client.StepFleet(t.Context(), fleet, &options)
			fixture.Check(t, err)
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
		w := fixture.New(t, fixture.Options{})
		fleet, options := new(endpoint.Fleet), endpoint.StepFleetOptions{LookAgainAfter: time.Hour}
		w.Spec.Tags = map[string]string{"team": "one"}
		fixture.Check(t, fleet.Set(w.Spec))
		fleet, _ = w.Steps(t, fleet, w.Sim, options)
		if m := fleet.Members()[0]; m.Message != "" {
			t.Errorf("%+v", m)
		}
		w.Spec.Tags = map[string]string{"Team": "one", "cost": "2"}
		fixture.Check(t, fleet.Set(w.Spec))
		if m := fleet.Members()[0]; !m.Ready {
			t.Errorf("a member whose spec has changed is not ready: %+v", m)
		}
		fleet, _ = w.Steps(t, fleet, w.Sim, options)
		if m := fleet.Members()[0]; !strings.HasSuffix(m.Message, ": cost is missing") || !m.Ready {
			t.Errorf("%+v", m)
		}
		service, err := privatelink.ParsePrivateLinkServiceID(fleet.Members()[0].Endpoint.ServiceID)
		fixture.Check(t, err)
		poller, err := w.Azure.BeginRepairPrivateEndpoint(t.Context(), w.Spec.EndpointID, privatelink.PrivateEndpointParameters{
			Location: fleet.Members()[0].Endpoint.Region, SubnetID: w.Spec.SubnetID, Service: service, Tags: w.Spec.Tags,
		}, nil)
		fixture.Check(t, err)
		_, err = poller.PollUntilDone(t.Context(), nil)
		fixture.Check(t, err)
		fleet.LookNow()
		if fleet, _ = w.Steps(t, fleet, w.Sim, options); fleet.Members()[0].Message != "" {
			t.Errorf("%+v", fleet.Members()[0])
		}
	})
}
