package runner_test

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestCreateEndpointMakesTheChecksOfConnect(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		mistake func(*testing.T, *fixture.Clouds)
		want    endpoint.Code
	}{
		"missing subnet":             {func(_ *testing.T, w *fixture.Clouds) { w.Spec.SubnetID.Name = "typo" }, endpoint.CodeNotFound},
		"missing virtual network":    {func(_ *testing.T, w *fixture.Clouds) { w.Spec.SubnetID.VirtualNetworkName = "typo" }, endpoint.CodeNotFound},
		"address outside the subnet": {func(_ *testing.T, w *fixture.Clouds) { w.Spec.PrivateIPAddress = "10.200.0.4" }, endpoint.CodeInvalidArgument},
		"reserved address":           {func(_ *testing.T, w *fixture.Clouds) { w.Spec.PrivateIPAddress = "10.0.0.1" }, endpoint.CodeInvalidArgument},
		"another region": {func(t *testing.T, w *fixture.Clouds) {
			var err error
			w.Spec.SubnetID, err = privatelink.ParseSubnetID(w.Sim.AddVirtualNetwork(simulator.VirtualNetwork{Name: "far", Location: "japaneast"}))
			fixture.Check(t, err)
		}, endpoint.CodeMismatch},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				test.mistake(t, w)
				_, connectErr := w.Client.Connect(t.Context(), w.Spec, nil)
				_, err := w.Service(t).CreateEndpoint(t.Context(), w.Spec, nil)
				if endpoint.CodeOf(err) != test.want || endpoint.CodeOf(connectErr) != test.want || w.Writes(0) != 0 {
					t.Errorf("got %v from CreateEndpoint and %v from Connect after %d changes, want %s after none", err, connectErr, w.Writes(0), test.want)
				}
			})
		})
	}
}

func TestOneTeamCreatesAndAnotherAccepts(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		w.UseTransport(t, w.Sim, w.Sim.AddAPIKey(simulator.RoleProjectViewer), policy.RetryOptions{})
		if got := w.Create(t).Snapshot().PrivateIPAddress; got != "10.0.0.4" {
			t.Errorf("got IP address %q, want 10.0.0.4", got)
		}
		w.Restart(t)
		_, err := fixture.AcceptExisting(t.Context(), w.Client, w.Spec)
		fixture.Check(t, err)
		w.WantConnected(t)
	})
}

func TestStepsAdoptTheEndpointOfAPausedCluster(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		w.Connect(t)
		_, err := w.TiDB.BeginPauseCluster(t.Context(), w.Cluster.ClusterID, nil)
		fixture.Check(t, err)
		time.Sleep(time.Hour)
		start := time.Now()
		if _, err := fixture.TakeSteps(t.Context(), w.Client, w.Spec); err != nil || time.Since(start) != 0 {
			t.Errorf("got %v after %v, want success at once", err, time.Since(start))
		}
	})
}

func TestCreateEndpointConfirmsABrokenEndpointIfThereIsTime(t *testing.T) {
	t.Parallel()
	for timeout, want := range map[time.Duration]time.Duration{time.Minute: 0, time.Hour: 2 * time.Minute} {
		synctest.Test(t, func(t *testing.T) {
			w := fixture.New(t, fixture.Options{})
			fixture.Damages()["rejected"].Apply(t, w)
			ctx, cancel := context.WithTimeout(t.Context(), timeout)
			defer cancel()
			start := time.Now()
			if _, err := w.Service(t).CreateEndpoint(ctx, w.Spec, nil); err != nil || time.Since(start) != want {
				t.Errorf("got %v after %v, want success after %v", err, time.Since(start), want)
			}
		})
	}
}

func TestCreateEndpointWaitsForADeletedRegistrationOnlyIfThereIsTime(t *testing.T) {
	t.Parallel()
	for timeout, want := range map[time.Duration]endpoint.Status{30 * time.Second: endpoint.StatusDeleting, time.Hour: endpoint.StatusNotRegistered} {
		synctest.Test(t, func(t *testing.T) {
			clouds := fixture.ForTest(t, &endpointtest.Options{EndpointState: simulator.EndpointStateDeleting})
			ctx, cancel := context.WithTimeout(t.Context(), timeout)
			defer cancel()
			service, err := clouds.Client.Service(ctx, clouds.Spec.NodeGroup, nil)
			fixture.Check(t, err)
			ep, err := service.CreateEndpoint(ctx, clouds.Spec, nil)
			if err != nil {
				t.Fatalf("with a timeout of %v: %v", timeout, err)
			}
			if ep.Status() != want {
				t.Errorf("with a timeout of %v: got %s, want %s", timeout, ep.Status(), want)
			}
		})
	}
}

// With stale reads and a second caller as the only faults, the first attempt must succeed.
func TestStepsOutlastStaleReads(t *testing.T) {
	t.Parallel()
	starts := []simulator.EndpointState{"", simulator.EndpointStateCreating, simulator.EndpointStateDiscovered, simulator.EndpointStatePending}
	for _, seed := range fixture.Seeds(t, 120) {
		synctest.Test(t, func(t *testing.T) {
			clouds := fixture.ForTest(t, &endpointtest.Options{EndpointState: starts[seed/12%len(starts)], Simulator: simulator.Options{Seed: uint64(seed), Record: true}})
			fixture.Check(t, clouds.Simulator.SetReadLag(simulator.ReadLag{Azure: 110 * time.Second, TiDBCloud: 110 * time.Second}))
			var callers sync.WaitGroup
			for i := range 2 {
				client, err := clouds.NewClient()
				fixture.Check(t, err)
				callers.Go(func() {
					time.Sleep(time.Duration(i*seed) * time.Second)
					if ep, err := fixture.TakeSteps(t.Context(), client, clouds.Spec); err != nil {
						t.Errorf("seed %d: %v (temporary: %t)", seed, err, errors.Is(err, endpoint.ErrTemporary))
					} else if ep.Status() != endpoint.StatusActive {
						t.Errorf("seed %d: got %s, want Active", seed, ep.Status())
					}
				})
			}
			callers.Wait()
		})
	}
}

func TestCostOfTheSteps(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		start := time.Now()
		_, err := fixture.TakeSteps(t.Context(), w.Client, w.Spec)
		fixture.Check(t, err)
		requests := 0
		for _, entry := range w.Sim.Journal() {
			if entry.Method != "" {
				requests++
			}
		}
		if took := time.Since(start); took != 320*time.Second || requests != 41 {
			t.Errorf("the steps took %v and %d requests, want 5m20s and 41", took, requests)
		}
	})
}

// The address matters only to a registration, and the old registration prevents a new one.
func TestCreateEndpointUnderAnOldRegistrationNeedsNoInterface(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		clouds := fixture.ForTest(t, &endpointtest.Options{EndpointState: simulator.EndpointStateGone})
		fixture.Check(t, clouds.Simulator.DefineAzureRole("narrow", []string{"*"}, []string{"Microsoft.Network/networkInterfaces/read"}))
		fixture.Check(t, clouds.Simulator.AssignRole(clouds.Spec.SubnetID.SubscriptionID, "narrow"))
		service, err := clouds.Client.Service(t.Context(), clouds.Spec.NodeGroup, nil)
		fixture.Check(t, err)
		ep, err := service.CreateEndpoint(t.Context(), clouds.Spec, nil)
		fixture.Check(t, err)
		if got := ep.Snapshot().ProvisioningState; got != "Succeeded" {
			t.Errorf("got the provisioning state %q, want Succeeded", got)
		}
	})
}
