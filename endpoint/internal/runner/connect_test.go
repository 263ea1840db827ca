package runner_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

func TestFourSteps(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{Cluster: simulator.Cluster{JustCreated: true}})
		service := w.Service(t)
		if got := service.Snapshot(); got.Status != endpoint.ServiceStatusCreating || got.ResourceID != "" {
			t.Errorf("service %+v, want one that is Creating", got)
		}
		if _, err := service.CreateEndpoint(t.Context(), w.Spec, nil); err == nil || !strings.Contains(err.Error(), "WaitUntilActive") {
			t.Errorf("creating too early: %v", err)
		}
		if err := service.WaitUntilActive(t.Context(), nil); err != nil {
			t.Fatal(err)
		}
		want := endpoint.ServiceSnapshot{
			NodeGroup:  endpoint.NodeGroupID{Cluster: w.Cluster.ClusterID, ID: w.Cluster.NodeGroupID},
			ResourceID: w.Sim.Snapshot().Clusters[0].NodeGroups[0].ServiceID,
			Status:     endpoint.ServiceStatusActive, ClusterState: tidbcloud.ClusterStateActive, Region: "eastus2", RegionID: "azure-eastus2", DNSZone: service.Snapshot().DNSZone,
		}
		if diff := cmp.Diff(want, service.Snapshot()); diff != "" || want.DNSZone == "" {
			t.Errorf("service (-want +got):\n%s", diff)
		}

		ep, err := service.CreateEndpoint(t.Context(), w.Spec, nil)
		if err != nil {
			t.Fatal(err)
		}
		if got := ep.Snapshot(); got.PrivateIPAddress != "10.0.0.4" || got.ConnectionStatus != "Pending" || got.ServiceID != want.ResourceID {
			t.Errorf("endpoint %+v", got)
		}
		report, err := ep.Verify(t.Context(), nil)
		if err != nil || !report.OK() {
			t.Fatalf("%v\n%v", report, err)
		}
		if err := ep.Accept(t.Context(), nil); err != nil {
			t.Fatal(err)
		}
		if got := ep.Snapshot().Connection.Status; got != endpoint.StatusPending {
			t.Errorf("status %v after accepting, want Pending", got)
		}
		start := time.Now()
		if err := ep.WaitUntilActive(t.Context(), nil); err != nil {
			t.Fatal(err)
		}
		if took := time.Since(start); took != 5*time.Minute {
			t.Errorf("acceptance took %v, want 5m", took)
		}
		got := ep.Snapshot()
		if got.ConnectionStatus != "Approved" || got.Connection.PrivateIPAddress != "10.0.0.4" || !strings.HasSuffix(got.Connection.Host, want.DNSZone) {
			t.Errorf("endpoint %+v", got)
		}
		w.WantConnected(t)
	})
}

func TestConnectReturnsTheSameEndpoint(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{Cluster: simulator.Cluster{JustCreated: true}})
		first := w.Connect(t)
		w.WantConnected(t)
		before := len(w.Sim.Journal())
		w.Spec.EndpointID.Name = "TIDB" // Azure's IDs have no case
		second := w.Connect(t)
		if diff := cmp.Diff(first.Snapshot(), second.Snapshot()); diff != "" {
			t.Errorf("second endpoint (-first +second):\n%s", diff)
		}
		if n := w.Writes(before); n != 0 {
			t.Errorf("connecting again wrote %d times", n)
		}
	})
}

func TestConnectAdoptsWhatSomebodyElseBegan(t *testing.T) {
	t.Parallel()
	for name, begin := range fixture.PartlyConnected() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				begin(t, w)
				w.Connect(t)
				w.WantConnected(t)
			})
		})
	}
}

// An endpoint that cannot be repaired gives an error, and is replaced only if the spec allows
// it.
func TestConnectReplacesOnlyWhenTold(t *testing.T) {
	t.Parallel()
	for name, test := range fixture.Damages() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				test.Apply(t, w)
				_, err := w.Client.Connect(t.Context(), w.Spec, nil)
				var typed *endpoint.Error
				if !errors.Is(err, endpoint.ErrUnusable) || !errors.As(err, &typed) || typed.Origin != test.Origin || !strings.Contains(err.Error(), test.Found) {
					t.Fatalf("error %v, want ErrUnusable of %s with %q", err, test.Origin, test.Found)
				}
				if again, err := w.Client.Connect(t.Context(), w.Spec, nil); !errors.Is(err, endpoint.ErrUnusable) {
					t.Fatalf("second call: %v, %v", again, err)
				}
				w.Spec.MaxReplacements = 1
				w.Connect(t)
				w.WantConnected(t)
			})
		})
	}
}

func TestConnectReplacesOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		w.Spec.MaxReplacements = 1
		client, err := endpoint.NewClient(w.Azure, w.TiDB, &endpoint.ClientOptions{Progress: func(e endpoint.Event) {
			if e.Step == endpoint.StepCreate && e.State == "creating" {
				if err := w.Sim.FailNextAcceptance(w.Cluster.ClusterID, "always"); err != nil {
					t.Error(err)
				}
			}
			if e.Step == endpoint.StepAccept {
				w.Events = append(w.Events, e)
			}
		}})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := client.Connect(t.Context(), w.Spec, nil); !errors.Is(err, endpoint.ErrUnusable) {
			t.Errorf("error %v, want ErrUnusable", err)
		}
		if len(w.Events) != 2 {
			t.Errorf("accepted %d times, want 2", len(w.Events))
		}
	})
}

func TestProgress(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{Cluster: simulator.Cluster{JustCreated: true}})
		w.Connect(t)
		var got []string
		for _, e := range w.Events {
			if e.Resource == "" {
				t.Errorf("event %+v without a resource", e)
			}
			got = append(got, fmt.Sprintf("%s %s", e.Step, e.State))
		}
		want := []string{
			"service Creating", "service Active", "create creating", "create Updating", "create Succeeded",
			"accept Pending", "active Pending", "active Active",
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("events (-want +got):\n%s", diff)
		}
	})
}

// Concurrent calls with the same spec give the same endpoint, with a shared client or with
// several.
func TestConnectAtOnce(t *testing.T) {
	testsize.SkipIfShort(t)
	t.Parallel()
	const callers = 80 // so few that none meets the rate limit ten times in a row
	for name, processes := range map[string]int{"one process": 1, "two processes": 2} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{Cluster: simulator.Cluster{JustCreated: true}})
				clients := []*endpoint.Client{w.Client}
				for len(clients) < processes {
					w.UseTransport(t, w.Sim, w.Sim.Account().APIKey, policy.RetryOptions{})
					clients = append(clients, w.Client)
				}
				results, errs := make(chan endpoint.EndpointSnapshot, callers), make(chan error, callers)
				for i := range callers {
					go func() {
						ep, err := clients[i%processes].Connect(fixture.WithSenders(t.Context(), callers), w.Spec, nil)
						if err == nil {
							results <- ep.Snapshot()
						}
						errs <- err
					}()
				}
				for range callers {
					if err := <-errs; err != nil {
						t.Error(err)
					}
				}
				if t.Failed() {
					return
				}
				first := <-results
				for range callers - 1 {
					if diff := cmp.Diff(first, <-results); diff != "" {
						t.Fatalf("two endpoints (-one +other):\n%s", diff)
					}
				}
				w.WantConnected(t)
			})
		})
	}
}

// An endpoint that was created with an alias is recognized as the cluster's once TiDB Cloud
// has DISCOVERED it, half a minute later. Until then nothing is concluded.
func TestAliasIsWaitedFor(t *testing.T) {
	t.Parallel()
	acts := fixture.Connectors()
	delete(acts, "Plan")
	acts["Disconnect"] = func(ctx context.Context, w *fixture.Clouds) error {
		return w.Client.Disconnect(ctx, endpoint.Spec{NodeGroup: w.Spec.NodeGroup, EndpointID: w.Spec.EndpointID}, nil)
	}
	for verb, act := range acts {
		t.Run(verb, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				w.CreateByAlias(t)
				if err := act(t.Context(), w); err != nil {
					t.Fatal(err)
				}
				if verb == "Disconnect" {
					w.WantDisconnected(t)
				} else {
					w.WantConnected(t)
				}
			})
		})
	}
}
