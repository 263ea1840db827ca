package endpoint_test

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
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// names returns the part of the world's spec that Disconnect needs.
func (w *world) names() endpoint.Spec {
	return endpoint.Spec{NodeGroup: w.spec.NodeGroup, EndpointID: w.spec.EndpointID}
}

// disconnected fails the test unless nothing is left in either cloud.
func (w *world) disconnected(t *testing.T) {
	t.Helper()
	if now := w.sim.Snapshot(); len(now.PrivateEndpoints) != 0 || len(now.Connections) != 0 {
		t.Errorf("left over: %+v, %+v", now.PrivateEndpoints, now.Connections)
	}
}

// Disconnect deletes whatever Connect may find, and does nothing the second time.
func TestDisconnectFromEverySituation(t *testing.T) {
	t.Parallel()
	for name, test := range situations() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t, settings{})
				test.prepare(t, w)
				if err := w.client.Disconnect(t.Context(), w.names(), nil); err != nil {
					t.Fatal(err)
				}
				w.disconnected(t)
				before := len(w.sim.Journal())
				if err := w.client.Disconnect(t.Context(), w.names(), nil); err != nil {
					t.Fatal(err)
				}
				if n := w.writes(before); n != 0 {
					t.Errorf("disconnecting again wrote %d times", n)
				}
			})
		})
	}
}

func TestDisconnectTakesAzureFirst(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, settings{})
		w.connect(t)
		before := len(w.sim.Journal())
		if err := w.client.Disconnect(t.Context(), w.names(), nil); err != nil {
			t.Fatal(err)
		}
		want := []endpoint.Action{endpoint.ActionDeleteEndpoint, endpoint.ActionUnregister}
		if diff := cmp.Diff(want, w.done(before)); diff != "" {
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
				w := newWorld(t, settings{})
				w.connect(t)
				ctx, cancel := context.WithTimeout(t.Context(), test.after)
				defer cancel()
				err := w.client.Disconnect(ctx, w.names(), nil)
				var typed *endpoint.Error
				if !errors.Is(err, context.DeadlineExceeded) || !errors.As(err, &typed) || typed.Origin != test.origin || !strings.Contains(typed.Found, test.found) || typed.Remedy == "" {
					t.Fatalf("error %v, want one of %s that says %q", err, test.origin, test.found)
				}
				if err := w.client.Disconnect(t.Context(), w.names(), nil); err != nil {
					t.Fatal(err)
				}
				w.disconnected(t)
			})
		})
	}
}

// A deleted cluster has no registrations. An endpoint that it left dead is deleted; one that is
// not dead may belong to somebody else.
func TestDisconnectWithoutACluster(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, settings{})
		w.connect(t)
		other := w.names()
		other.NodeGroup = endpoint.NodeGroupID{Cluster: "1"}
		before := w.now()
		if err := w.client.Disconnect(t.Context(), other, nil); !errors.Is(err, endpoint.ErrMismatch) || !strings.Contains(err.Error(), "cannot be confirmed") {
			t.Errorf("error %v, want ErrMismatch", err)
		}
		if diff := cmp.Diff(before, w.now()); diff != "" {
			t.Errorf("changed (-before +after):\n%s", diff)
		}
		poller, err := w.tidb.BeginDeleteCluster(t.Context(), w.cluster.ClusterID, nil)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := poller.PollUntilDone(t.Context(), nil); err != nil {
			t.Fatal(err)
		}
		if pes := w.sim.Snapshot().PrivateEndpoints; len(pes) != 1 || pes[0].ConnectionStatus != "Disconnected" {
			t.Fatalf("private endpoints %+v, want one that is Disconnected", pes)
		}
		for range 2 {
			if err := w.client.Disconnect(t.Context(), w.names(), nil); err != nil {
				t.Fatal(err)
			}
		}
		w.disconnected(t)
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
				w := newWorld(t, settings{transport: oddities()[name].transport(func() bool {
					first := armed && !met
					met = met || armed
					return first
				})})
				w.connect(t)
				if err := w.sim.RejectConnection(w.spec.EndpointID.String(), "no"); err != nil {
					t.Fatal(err)
				}
				w.spec.NodeGroup.Cluster = w.sim.AddCluster(simulator.Cluster{}).ClusterID
				before := w.now()
				armed = true
				if err := w.client.Disconnect(t.Context(), w.names(), nil); !errors.Is(err, endpoint.ErrMismatch) {
					t.Errorf("error %v, want ErrMismatch", err)
				}
				if diff := cmp.Diff(before, w.now()); diff != "" {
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
		change func(*testing.T, *world)
		is     error
		found  string
	}{
		"endpoint of another cluster": {func(_ *testing.T, w *world) {
			w.spec.NodeGroup.Cluster = w.sim.AddCluster(simulator.Cluster{}).ClusterID
		}, endpoint.ErrMismatch, "the target of the private endpoint is"},
		"cluster on another cloud": {func(_ *testing.T, w *world) {
			w.spec.NodeGroup.Cluster = w.sim.AddCluster(simulator.Cluster{RegionID: "aws-us-east-1"}).ClusterID
		}, endpoint.ErrMismatch, "use a cluster on Azure"},
		"no cluster":  {func(_ *testing.T, w *world) { w.spec.NodeGroup.Cluster = "" }, endpoint.ErrInvalidArgument, "the ID is empty"},
		"no endpoint": {func(_ *testing.T, w *world) { w.spec.EndpointID = privatelink.PrivateEndpointID{} }, endpoint.ErrInvalidArgument, "check endpoint ID"},
		"TiDB Cloud says no": {func(t *testing.T, w *world) {
			if err := w.sim.InjectFault(simulator.Fault{Path: "privateEndpointConnections", Kind: simulator.FaultKindRefuse, Status: 403, Times: -1}); err != nil {
				t.Fatal(err)
			}
		}, endpoint.ErrPermission, "tidbcloud"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t, settings{})
				w.connect(t)
				test.change(t, w)
				before := w.now()
				err := w.client.Disconnect(t.Context(), w.names(), nil)
				if !errors.Is(err, test.is) || !strings.Contains(err.Error(), test.found) {
					t.Errorf("error %v, want %v with %q", err, test.is, test.found)
				}
				if diff := cmp.Diff(before, w.now()); diff != "" {
					t.Errorf("changed (-before +after):\n%s", diff)
				}
			})
		})
	}
}

func TestDelete(t *testing.T) {
	t.Parallel()
	for name, prepare := range map[string]func(*testing.T, *world) *endpoint.Endpoint{
		"active":  func(t *testing.T, w *world) *endpoint.Endpoint { return w.connect(t) },
		"created": func(t *testing.T, w *world) *endpoint.Endpoint { return w.create(t) },
		"discovered": func(t *testing.T, w *world) *endpoint.Endpoint {
			ep := w.create(t)
			time.Sleep(time.Minute)
			return ep
		},
		"disconnected": func(t *testing.T, w *world) *endpoint.Endpoint {
			ep := w.connect(t)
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
				w := newWorld(t, settings{})
				ep := prepare(t, w)
				for range 2 {
					if err := ep.Delete(t.Context(), nil); err != nil {
						t.Fatal(err)
					}
				}
				if now := w.sim.Snapshot(); len(now.PrivateEndpoints) != 0 || len(now.Connections) != 0 {
					t.Errorf("left over: %+v", now)
				}
				if diff := cmp.Diff(endpoint.EndpointSnapshot{ID: w.spec.EndpointID}, ep.Snapshot()); diff != "" {
					t.Errorf("snapshot (-want +got):\n%s", diff)
				}
				if _, err := w.service(t).Endpoint(t.Context(), w.spec.EndpointID.String(), nil); !errors.Is(err, endpoint.ErrNotFound) {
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
		w := newWorld(t, settings{transport: func(sim *simulator.Simulator) policy.Transporter {
			return transporter(func(r *http.Request) (*http.Response, error) {
				resp, err := sim.Do(r)
				if err == nil && r.Method == http.MethodDelete && resp.StatusCode != http.StatusUnauthorized {
					time.Sleep(time.Hour)
					resp, err = sim.Do(r.Clone(context.WithoutCancel(r.Context()))) // by now it is gone
					resp.StatusCode = http.StatusNotFound
				}
				return resp, err
			})
		}})
		if err := w.connect(t).Delete(t.Context(), nil); err != nil {
			t.Error(err)
		}
		if now := w.sim.Snapshot(); len(now.PrivateEndpoints) != 0 || len(now.Connections) != 0 {
			t.Errorf("left over: %+v", now)
		}
	})
}

// A cloud that once does not find what is to be deleted, and then shows it, is asked again.
func TestDisconnectAsksAgainAfterAnOdd404(t *testing.T) {
	t.Parallel()
	for host, body := range map[string]string{
		tidbHost:  `{"code":5,"message":"not found"}`,
		azureHost: `{"error":{"code":"ResourceNotFound","message":"not found"}}`,
	} {
		t.Run(host, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				met := 0
				w := newWorld(t, settings{transport: func(sim *simulator.Simulator) policy.Transporter {
					return transporter(func(r *http.Request) (*http.Response, error) {
						if met > 0 || r.Method != http.MethodDelete || !strings.Contains(r.URL.Host, host) || r.Header.Get("Authorization") == "" {
							return sim.Do(r)
						}
						met++
						return &http.Response{StatusCode: http.StatusNotFound, Request: r, Header: http.Header{}, Body: io.NopCloser(strings.NewReader(body))}, nil
					})
				}})
				w.connect(t)
				if err := w.client.Disconnect(t.Context(), w.spec, nil); err != nil {
					t.Error(err)
				}
				if now := w.sim.Snapshot(); met != 1 || len(now.PrivateEndpoints) != 0 || len(now.Connections) != 0 {
					t.Errorf("%d refusals, left over: %+v", met, now)
				}
			})
		})
	}
}
