package fleet_test

import (
	"context"
	"net/http"
	"path"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/fleetfile"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// batches work on specs until the context ends. The tests check the clouds instead of the results.
var batches = map[string]func(context.Context, *testing.T, *endpoint.Client, []endpoint.Spec){
	"ConnectAll": func(ctx context.Context, _ *testing.T, client *endpoint.Client, specs []endpoint.Spec) {
		for range client.ConnectAll(ctx, specs, nil) {
		}
	},
	"StepFleet": func(ctx context.Context, t *testing.T, client *endpoint.Client, specs []endpoint.Spec) {
		fleet := new(endpoint.Fleet)
		fixture.Check(t, fleet.Set(specs...))
		for {
			step, err := client.StepFleet(ctx, fleet, nil)
			if ctx.Err() != nil || step.Working == 0 {
				return
			}
			fixture.Check(t, err)
			fleet = fixture.Reloaded(t, fleet) // as in a Temporal workflow
			synctest.Sleep(time.Until(step.Next))
		}
	},
	"fleet file": func(ctx context.Context, t *testing.T, client *endpoint.Client, specs []endpoint.Spec) {
		file := &fleetfile.File{Name: "shop"}
		for _, s := range specs {
			file.Endpoints = append(file.Endpoints, fleetfile.Entry{Endpoint: s.ID().String(), Cluster: s.NodeGroup.Cluster, Subnet: s.SubnetID.String(), IP: s.PrivateIPAddress})
		}
		plan, err := fleetfile.NewPlan(ctx, client, file, nil)
		fixture.Check(t, err)
		_, _ = plan.Apply(ctx, nil)
	},
}

// oneSubnet returns n specs, of which only the last has a static IP address.
func oneSubnet(_ *testing.T, c *endpointtest.Clouds, n int) []endpoint.Spec {
	specs := make([]endpoint.Spec, n)
	for i := range specs {
		specs[i] = c.Spec
		specs[i].EndpointID.Name = "app" + strconv.Itoa(i)
	}
	specs[n-1].EndpointID.Name, specs[n-1].PrivateIPAddress = "db", firstAddress
	return specs
}

// pairedSubnets returns n specs. Each subnet has a dynamic member, and a static member at another cluster.
func pairedSubnets(t *testing.T, c *endpointtest.Clouds, n int) (specs []endpoint.Spec) {
	other := c.Simulator.AddCluster(simulator.Cluster{}).ClusterID
	for i := range n / 2 {
		suffix := strconv.Itoa(i)
		app, err := endpoint.ParseSpec(c.Spec.NodeGroup.Cluster, c.Simulator.AddVirtualNetwork(simulator.VirtualNetwork{Name: "tenant" + suffix}), "app"+suffix)
		fixture.Check(t, err)
		db := app
		db.NodeGroup.Cluster, db.EndpointID.Name, db.PrivateIPAddress = other, "db"+suffix, firstAddress
		specs = append(specs, app, db)
	}
	return specs
}

func TestDelayedMemberKeepsItsStaticAddress(t *testing.T) {
	t.Parallel()
	shapes := map[string]func(*testing.T, *endpointtest.Clouds, int) []endpoint.Spec{"one subnet": oneSubnet, "paired subnets": pairedSubnets}
	for delay, test := range map[string]struct {
		members         int
		latency, outage time.Duration
	}{
		"long queue":   {members: 120, latency: time.Second},
		"brief outage": {members: 40, latency: 100 * time.Millisecond, outage: 15 * time.Second},
	} {
		for name, connect := range batches {
			if test.outage > 0 && name == "fleet file" {
				continue // its plan would get the outage
			}
			for shape, specsOf := range shapes {
				t.Run(delay+"/"+name+"/"+shape, func(t *testing.T) {
					t.Parallel()
					synctest.Test(t, func(t *testing.T) {
						c := endpointtest.ForTest(t, &endpointtest.Options{Simulator: simulator.Options{Latency: test.latency}})
						specs := specsOf(t, c, test.members)
						if test.outage > 0 {
							fixture.Check(t, c.Simulator.InjectFault(simulator.Fault{Cloud: "azure", Status: http.StatusServiceUnavailable, For: test.outage}))
						}
						ctx, cancel := context.WithTimeout(t.Context(), 4*time.Minute)
						defer cancel()
						connect(ctx, t, c.Client, specs)
						created := c.Simulator.Snapshot().PrivateEndpoints
						for _, e := range created {
							if name := path.Base(e.ID); (e.PrivateIPAddress == firstAddress) != strings.HasPrefix(name, "db") {
								t.Errorf("%s has the IP address %s", name, e.PrivateIPAddress)
							}
						}
						if len(created) != test.members {
							t.Errorf("%d of %d endpoints exist", len(created), test.members)
						}
					})
				})
			}
		}
	}
}

// The static members come last and are in other subnets, so they must not get the workers first.
func TestSilentStaticMembersDoNotDelayOtherSubnets(t *testing.T) {
	t.Parallel()
	for name, limit := range map[string]time.Duration{"ConnectAll": 10 * time.Minute, "StepFleet": 3 * time.Minute} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				const healthy = 40
				c := endpointtest.ForTest(t, &endpointtest.Options{Simulator: simulator.Options{Latency: 300 * time.Millisecond}})
				c.Simulator.AddResourceGroup("silent", "eastus2")
				fixture.Check(t, c.Simulator.InjectFault(simulator.Fault{Path: "/subscriptions/*/resourceGroups/silent/**", Kind: simulator.FaultKindResetBefore, Delay: -1, Times: -1}))
				var specs []endpoint.Spec
				var cluster string
				for i := range 2 * healthy {
					if i%20 == 0 {
						cluster = c.Simulator.AddCluster(simulator.Cluster{}).ClusterID
					}
					spec, err := endpoint.ParseSpec(cluster, c.Simulator.AddVirtualNetwork(simulator.VirtualNetwork{Name: "tenant" + strconv.Itoa(i)}), "app"+strconv.Itoa(i))
					fixture.Check(t, err)
					if i >= healthy {
						spec.EndpointID.ResourceGroupName, spec.PrivateIPAddress = "silent", firstAddress
					}
					specs = append(specs, spec)
				}
				ctx, cancel := context.WithTimeout(t.Context(), limit)
				defer cancel()
				batches[name](ctx, t, c.Client, specs)
				if created := len(c.Simulator.Snapshot().PrivateEndpoints); created != healthy {
					t.Errorf("%d of %d healthy endpoints exist after %v", created, healthy, limit)
				}
			})
		})
	}
}
