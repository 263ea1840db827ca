package runner_test

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Disconnect deletes whatever Connect may find, and does nothing the second time.
func TestDisconnectFromEverySituation(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, test := range fixture.Situations() {
		cases.Add(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				test.Prepare(t, w)
				if err := w.Client.Disconnect(t.Context(), w.MinimalSpec(), nil); err != nil {
					t.Fatal(err)
				}
				w.WantDisconnected(t)
				before := len(w.Sim.Journal())
				if err := w.Client.Disconnect(t.Context(), w.MinimalSpec(), nil); err != nil {
					t.Fatal(err)
				}
				if n := w.Writes(before); n != 0 {
					t.Errorf("disconnecting again wrote %d times", n)
				}
			})
		})
	}
	cases.Run()
}

func TestDisconnectTakesAzureFirst(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		w.Connect(t)
		before := len(w.Sim.Journal())
		if err := w.Client.Disconnect(t.Context(), w.MinimalSpec(), nil); err != nil {
			t.Fatal(err)
		}
		want := []endpoint.Action{endpoint.ActionDeleteEndpoint, endpoint.ActionUnregister}
		if diff := cmp.Diff(want, w.ChangesSince(before)); diff != "" {
			t.Errorf("changes (-want +got):\n%s", diff)
		}
	})
}

// If the context ends while Disconnect waits for a cloud, the error says so, and another call
// goes on.
func TestDisconnectGoesOn(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		after  time.Duration
		found  string
		origin endpoint.Origin
	}{
		"while Azure deletes":      {5 * time.Second, "stopped waiting while the private endpoint was Deleting", endpoint.OriginAzure},
		"while TiDB Cloud deletes": {60 * time.Second, "stopped waiting while the endpoint was Deleting", endpoint.OriginTiDBCloud},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				w.Connect(t)
				ctx, cancel := context.WithTimeout(t.Context(), test.after)
				defer cancel()
				err := w.Client.Disconnect(ctx, w.MinimalSpec(), nil)
				var typed *endpoint.Error
				if !errors.Is(err, context.DeadlineExceeded) || !errors.As(err, &typed) || typed.Origin != test.origin || !strings.Contains(typed.Found, test.found) || typed.Remedy == "" {
					t.Fatalf("error %v, want one of %s that says %q", err, test.origin, test.found)
				}
				if err := w.Client.Disconnect(t.Context(), w.MinimalSpec(), nil); err != nil {
					t.Fatal(err)
				}
				w.WantDisconnected(t)
			})
		})
	}
}

// A deleted cluster has no registrations. An endpoint that it left dead is deleted; one that is
// not dead may belong to somebody else.
func TestDisconnectWithoutACluster(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		w.Connect(t)
		other := w.MinimalSpec()
		other.NodeGroup = endpoint.NodeGroupID{Cluster: "1"}
		before := w.State()
		if err := w.Client.Disconnect(t.Context(), other, nil); !errors.Is(err, endpoint.ErrMismatch) || !strings.Contains(err.Error(), "cannot be confirmed") {
			t.Errorf("error %v, want ErrMismatch", err)
		}
		if diff := cmp.Diff(before, w.State()); diff != "" {
			t.Errorf("changed (-before +after):\n%s", diff)
		}
		poller, err := w.TiDB.BeginDeleteCluster(t.Context(), w.Cluster.ClusterID, nil)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := poller.PollUntilDone(t.Context(), nil); err != nil {
			t.Fatal(err)
		}
		if pes := w.Sim.Snapshot().PrivateEndpoints; len(pes) != 1 || pes[0].ConnectionStatus != "Disconnected" {
			t.Fatalf("private endpoints %+v, want one that is Disconnected", pes)
		}
		for range 2 {
			if err := w.Client.Disconnect(t.Context(), w.MinimalSpec(), nil); err != nil {
				t.Fatal(err)
			}
		}
		w.WantDisconnected(t)
	})
}

// A dead endpoint of another cluster stays, also if one look does not find the spec's cluster or
// its service: a deletion that rests on a dead connection takes several looks.
func TestDisconnectDoubtsAMissingService(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"no cluster", "no service"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				armed, met := false, false
				w := fixture.New(t, fixture.Options{Transport: oddities()[name].transport(func() bool {
					first := armed && !met
					met = met || armed
					return first
				})})
				w.Connect(t)
				if err := w.Sim.RejectConnection(w.Spec.EndpointID.String(), "no"); err != nil {
					t.Fatal(err)
				}
				w.Spec.NodeGroup.Cluster = w.Sim.AddCluster(simulator.Cluster{}).ClusterID
				before := w.State()
				armed = true
				if err := w.Client.Disconnect(t.Context(), w.MinimalSpec(), nil); !errors.Is(err, endpoint.ErrMismatch) {
					t.Errorf("error %v, want ErrMismatch", err)
				}
				if diff := cmp.Diff(before, w.State()); diff != "" {
					t.Errorf("changed (-before +after):\n%s", diff)
				}
				if !met {
					t.Error("nobody met the oddity")
				}
			})
		})
	}
}

func TestDisconnectRefuses(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		change func(*testing.T, *fixture.Clouds)
		is     error
		found  string
	}{
		"endpoint of another cluster": {func(_ *testing.T, w *fixture.Clouds) {
			w.Spec.NodeGroup.Cluster = w.Sim.AddCluster(simulator.Cluster{}).ClusterID
		}, endpoint.ErrMismatch, "the target of the private endpoint is"},
		"cluster on another cloud": {func(_ *testing.T, w *fixture.Clouds) {
			w.Spec.NodeGroup.Cluster = w.Sim.AddCluster(simulator.Cluster{RegionID: "aws-us-east-1"}).ClusterID
		}, endpoint.ErrMismatch, "use a cluster on Azure"},
		"no cluster":  {func(_ *testing.T, w *fixture.Clouds) { w.Spec.NodeGroup.Cluster = "" }, endpoint.ErrInvalidArgument, "the ID is empty"},
		"no endpoint": {func(_ *testing.T, w *fixture.Clouds) { w.Spec.EndpointID = privatelink.PrivateEndpointID{} }, endpoint.ErrInvalidArgument, "check endpoint ID"},
		"TiDB Cloud says no": {func(t *testing.T, w *fixture.Clouds) {
			if err := w.Sim.InjectFault(simulator.Fault{Path: "privateEndpointConnections", Kind: simulator.FaultKindRefuse, Status: 403, Times: -1}); err != nil {
				t.Fatal(err)
			}
		}, endpoint.ErrPermission, "tidbcloud"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				w.Connect(t)
				test.change(t, w)
				before := w.State()
				err := w.Client.Disconnect(t.Context(), w.MinimalSpec(), nil)
				if !errors.Is(err, test.is) || !strings.Contains(err.Error(), test.found) {
					t.Errorf("error %v, want %v with %q", err, test.is, test.found)
				}
				if diff := cmp.Diff(before, w.State()); diff != "" {
					t.Errorf("changed (-before +after):\n%s", diff)
				}
			})
		})
	}
}

func TestDelete(t *testing.T) {
	t.Parallel()
	for name, prepare := range map[string]func(*testing.T, *fixture.Clouds) *endpoint.Endpoint{
		"active":  func(t *testing.T, w *fixture.Clouds) *endpoint.Endpoint { return w.Connect(t) },
		"created": func(t *testing.T, w *fixture.Clouds) *endpoint.Endpoint { return w.Create(t) },
		"discovered": func(t *testing.T, w *fixture.Clouds) *endpoint.Endpoint {
			ep := w.Create(t)
			time.Sleep(time.Minute)
			return ep
		},
		"disconnected": func(t *testing.T, w *fixture.Clouds) *endpoint.Endpoint {
			ep := w.Connect(t)
			if err := ep.Unregister(t.Context(), nil); err != nil {
				t.Fatal(err)
			}
			if got := ep.Snapshot(); got.Connection.Status != "" || got.ConnectionStatus != "Disconnected" {
				t.Fatalf("endpoint %+v, want one that only Azure has", got)
			}
			return ep
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				ep := prepare(t, w)
				for range 2 {
					if err := ep.Delete(t.Context(), nil); err != nil {
						t.Fatal(err)
					}
				}
				if now := w.Sim.Snapshot(); len(now.PrivateEndpoints) != 0 || len(now.Connections) != 0 {
					t.Errorf("left over: %+v", now)
				}
				if diff := cmp.Diff(endpoint.EndpointSnapshot{ID: w.Spec.EndpointID}, ep.Snapshot()); diff != "" {
					t.Errorf("snapshot (-want +got):\n%s", diff)
				}
				if _, err := w.Service(t).Endpoint(t.Context(), w.Spec.EndpointID.String(), nil); !errors.Is(err, endpoint.ErrNotFound) {
					t.Errorf("adopting what is gone: %v, want ErrNotFound", err)
				}
			})
		})
	}
}

// Somebody else may delete either side at the same moment.
func TestDeleteOfWhatHasJustGone(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{Transport: func(sim *simulator.Simulator) policy.Transporter {
			return fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
				resp, err := sim.Do(r)
				if err == nil && r.Method == http.MethodDelete && resp.StatusCode != http.StatusUnauthorized {
					time.Sleep(time.Hour)
					resp, err = sim.Do(r.Clone(context.WithoutCancel(r.Context()))) // by now it is gone
					resp.StatusCode = http.StatusNotFound
				}
				return resp, err
			})
		}})
		if err := w.Connect(t).Delete(t.Context(), nil); err != nil {
			t.Error(err)
		}
		if now := w.Sim.Snapshot(); len(now.PrivateEndpoints) != 0 || len(now.Connections) != 0 {
			t.Errorf("left over: %+v", now)
		}
	})
}

// A cloud that once does not find what is to be deleted, and then shows it, is asked again.
func TestDisconnectAsksAgainAfterAnOdd404(t *testing.T) {
	t.Parallel()
	for host, body := range map[string]string{
		fixture.TiDBHost:  `{"code":5,"message":"not found"}`,
		fixture.AzureHost: `{"error":{"code":"ResourceNotFound","message":"not found"}}`,
	} {
		t.Run(host, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				met := 0
				w := fixture.New(t, fixture.Options{Transport: func(sim *simulator.Simulator) policy.Transporter {
					return fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
						if met > 0 || r.Method != http.MethodDelete || !strings.Contains(r.URL.Host, host) || r.Header.Get("Authorization") == "" {
							return sim.Do(r)
						}
						met++
						return &http.Response{StatusCode: http.StatusNotFound, Request: r, Header: http.Header{}, Body: io.NopCloser(strings.NewReader(body))}, nil
					})
				}})
				w.Connect(t)
				if err := w.Client.Disconnect(t.Context(), w.Spec, nil); err != nil {
					t.Error(err)
				}
				if now := w.Sim.Snapshot(); met != 1 || len(now.PrivateEndpoints) != 0 || len(now.Connections) != 0 {
					t.Errorf("%d refusals, left over: %+v", met, now)
				}
			})
		})
	}
}
