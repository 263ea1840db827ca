package large

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/fleetfile"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

const standby = 20

// failover returns specs for a cluster that does not respond, followed by the specs for a healthy one.
func (o *organization) failover(silent int) (specs []endpoint.Spec) {
	o.Simulator.AddCluster(simulator.Cluster{ID: "1100"})
	o.Simulator.AddCluster(simulator.Cluster{ID: "5500"})
	o.sicken("/clusters/1100", "silent")
	specs = (&fixture.Clouds{Spec: o.Spec}).Specs(silent + standby)
	for i := range specs {
		if specs[i].NodeGroup = (endpoint.NodeGroupID{Cluster: "5500"}); i < silent {
			specs[i].NodeGroup.Cluster = "1100"
		}
	}
	return specs
}

func TestSilentClusterDoesNotDelayABatch(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, test := range []struct{ silent, concurrency, projects int }{{20, 0, 5}, {20, 0, 60}, {20, 0, 300}, {200, 0, 5}, {20, 2, 5}} {
		add(cases, fmt.Sprintf("%+v", test), simulator.Options{}, func(t *testing.T, o *organization) {
			o.addProjects(test.projects - 1)
			specs, start := o.failover(test.silent), time.Now()
			var connected int
			var took time.Duration
			for result := range o.Client.ConnectAll(o.within(time.Hour), specs, &endpoint.ConnectAllOptions{Concurrency: test.concurrency}) {
				if healthy := result.Index >= test.silent; healthy != (result.Err == nil) {
					t.Fatalf("spec %d ended with %v", result.Index, result.Err)
				} else if healthy {
					connected, took = connected+1, time.Since(start)
				}
			}
			t.Logf("%.1f min until the healthy endpoints are ready, %.1f min in all", took.Minutes(), time.Since(start).Minutes())
			if connected != standby || took.Round(time.Minute) > 6*time.Minute {
				t.Errorf("connected %d endpoints in %v, want %d in 6 minutes", connected, took, standby)
			}
		})
	}
	cases.Run()
}

func TestSilentClusterDoesNotDelayASavedFleet(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	add(cases, "steps", simulator.Options{}, func(t *testing.T, o *organization) {
		fleet, start := new(endpoint.Fleet), time.Now()
		fixture.Check(t, fleet.Set(o.failover(20)...))
		for ctx := o.within(time.Hour); ; fleet = fixture.Reloaded(t, fleet) {
			step, err := o.Client.StepFleet(ctx, fleet, nil)
			if fixture.Check(t, err); step.Ready == standby {
				break
			}
			time.Sleep(time.Until(step.Next))
		}
		took := time.Since(start)
		if t.Logf("%.1f min", took.Minutes()); took.Round(time.Minute) > 6*time.Minute {
			t.Errorf("the healthy members were ready after %v, want 6 minutes", took)
		}
	})
	cases.Run()
}

func TestSilentClusterDoesNotStopAFleetFile(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, silent := range []int{20, 100} {
		add(cases, fmt.Sprint(silent), simulator.Options{}, func(t *testing.T, o *organization) {
			file := &fleetfile.File{Name: "shop"}
			for _, spec := range o.failover(silent) {
				file.Endpoints = append(file.Endpoints, fleetfile.Entry{Endpoint: spec.EndpointID.Name, Cluster: spec.NodeGroup.Cluster, Subnet: spec.SubnetID.String()})
			}
			ctx, cancel := context.WithTimeout(t.Context(), 30*time.Minute) // the CLI's default
			defer cancel()
			plan, err := fleetfile.NewPlan(ctx, o.Client, file, nil)
			fixture.Check(t, err)
			result, err := plan.Apply(ctx, nil)
			if err == nil {
				t.Error("got no error for the silent cluster")
			}
			for i, entry := range result.Entries {
				if healthy := i >= silent; healthy != (entry.Err == nil) {
					t.Fatalf("entry %d ended with %v", i, entry.Err)
				}
			}
		})
	}
	cases.Run()
}
