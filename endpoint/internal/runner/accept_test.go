package runner_test

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestAcceptPortalMadeEndpoint(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		w.Create(t)
		time.Sleep(time.Minute)
		service := w.Service(t)
		page, err := service.NewListEndpointsPager(nil).NextPage(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if len(page.Connections) != 1 || page.Connections[0].Status != endpoint.StatusDiscovered {
			t.Fatalf("listed %+v, want one that is Discovered", page.Connections)
		}
		ep, err := service.Endpoint(t.Context(), strings.ToLower(page.Connections[0].EndpointID), nil)
		if err != nil {
			t.Fatal(err)
		}
		if err := ep.WaitUntilActive(t.Context(), nil); err == nil || !strings.Contains(err.Error(), "accept the endpoint with Endpoint.Accept") {
			t.Errorf("waiting for what nobody accepted: %v", err)
		}
		for range 2 {
			if err := ep.Accept(t.Context(), nil); err != nil {
				t.Fatal(err)
			}
			if err := ep.WaitUntilActive(t.Context(), nil); err != nil {
				t.Fatal(err)
			}
		}
		w.WantConnected(t)
	})
}

// If the reply to the registration is lost, TiDB Cloud's list decides.
func TestAcceptSurvivesALostReply(t *testing.T) {
	t.Parallel()
	for name, deliver := range map[string]bool{"carried out": true, "not carried out": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				lost := errors.New("connection reset by peer")
				w := fixture.New(t, fixture.Options{Transport: func(sim *simulator.Simulator) policy.Transporter {
					return fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
						if r.Method != http.MethodPost || r.Header.Get("Authorization") == "" || r.URL.RawQuery != "" {
							return sim.Do(r)
						}
						if deliver {
							if resp, err := sim.Do(r); err == nil {
								resp.Body.Close()
							}
						}
						return nil, lost
					})
				}})
				err := w.Create(t).Accept(t.Context(), nil)
				if deliver && err != nil || !deliver && !errors.Is(err, lost) {
					t.Errorf("error %v", err)
				}
				accepted := 0
				for _, connection := range w.Sim.Snapshot().Connections {
					if connection.State == "PENDING" {
						accepted++
					}
				}
				if (accepted == 1) != deliver {
					t.Errorf("%d accepted", accepted)
				}
			})
		})
	}
}

func TestAcceptNeedsARole(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{Key: func(sim *simulator.Simulator) simulator.APIKey {
			return sim.AddAPIKey(simulator.RoleProjectViewer, sim.Account().ProjectID)
		}})
		err := w.Create(t).Accept(t.Context(), nil)
		var typed *endpoint.Error
		if !errors.Is(err, endpoint.ErrPermission) || !errors.As(err, &typed) || typed.Origin != endpoint.OriginTiDBCloud {
			t.Fatalf("error %v, want ErrPermission of TiDB Cloud", err)
		}
		if !strings.Contains(typed.Remedy, "Organization Owner") || !strings.Contains(typed.Remedy, "Project Owner") {
			t.Errorf("remedy %q names no role", typed.Remedy)
		}
	})
}

func TestAcceptRefuses(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		prepare func(*testing.T, *fixture.Clouds, *endpoint.Endpoint)
		want    string
		is      error
	}{
		"deleting": {func(t *testing.T, w *fixture.Clouds, ep *endpoint.Endpoint) {
			connection := w.Connect(t).Snapshot().Connection
			if _, err := w.TiDB.BeginDeletePrivateEndpointConnection(t.Context(), connection.NodeGroup.Cluster, connection.NodeGroup.ID, connection.ID, nil); err != nil {
				t.Fatal(err)
			}
		}, "connection is Disconnected", endpoint.ErrUnusable}, // by the time it is sure
		"deleted": {func(t *testing.T, w *fixture.Clouds, ep *endpoint.Endpoint) {
			if err := ep.Delete(t.Context(), nil); err != nil {
				t.Fatal(err)
			}
		}, "create the private endpoint with Client.Connect", endpoint.ErrNotFound},
		"gone behind TiDB Cloud's back": {func(t *testing.T, w *fixture.Clouds, ep *endpoint.Endpoint) {
			w.Connect(t)
			poller, err := w.Azure.BeginDeletePrivateEndpoint(t.Context(), w.Spec.EndpointID, nil)
			if err != nil {
				t.Fatal(err)
			}
			if _, err := poller.PollUntilDone(t.Context(), nil); err != nil {
				t.Fatal(err)
			}
		}, "as Active, but there is no such private endpoint", endpoint.ErrUnusable},
		"failed": {func(t *testing.T, w *fixture.Clouds, ep *endpoint.Endpoint) {
			if err := errors.Join(w.Sim.FailNextAcceptance(w.Cluster.ClusterID, "no quota left"), ep.Accept(t.Context(), nil)); err != nil {
				t.Fatal(err)
			}
			if err := ep.WaitUntilActive(t.Context(), nil); !errors.Is(err, endpoint.ErrUnusable) || !strings.Contains(err.Error(), "no quota left") {
				t.Fatalf("waiting: %v", err)
			}
		}, "no quota left", endpoint.ErrUnusable},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				ep := w.Create(t)
				test.prepare(t, w, ep)
				before := len(w.Sim.Journal())
				err := ep.Accept(t.Context(), nil)
				if err == nil || !strings.Contains(err.Error(), test.want) || test.is != nil && !errors.Is(err, test.is) {
					t.Errorf("error %v, want %v with %q", err, test.is, test.want)
				}
				if n := w.Writes(before); n != 0 {
					t.Errorf("%d writes", n)
				}
			})
		})
	}
}

// An endpoint that Azure is deleting is neither registered nor taken for ready.
func TestNothingIsReadyWhileAzureDeletes(t *testing.T) {
	t.Parallel()
	for name, use := range map[string]func(*testing.T, *endpoint.Endpoint) error{
		"Accept":          func(t *testing.T, ep *endpoint.Endpoint) error { return ep.Accept(t.Context(), nil) },
		"WaitUntilActive": func(t *testing.T, ep *endpoint.Endpoint) error { return ep.WaitUntilActive(t.Context(), nil) },
		"ConnectionString": func(t *testing.T, ep *endpoint.Endpoint) error {
			fixture.Check(t, ep.Refresh(t.Context(), nil))
			_, err := ep.ConnectionString(endpoint.FormatGoDriver, nil)
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{Durations: simulator.Durations{Delete: time.Hour}})
				ep := w.Create(t)
				if name != "Accept" {
					ep = w.Connect(t)
				}
				w.DeleteInAzure(t, false)
				before := len(w.Sim.Journal())
				if err := use(t, ep); err == nil || !strings.Contains(err.Error(), "Azure is deleting the private endpoint") || w.Writes(before) != 0 {
					t.Errorf("error %v, %d writes", err, w.Writes(before))
				}
			})
		})
	}
}

// An unknown status is neither success nor failure.
func TestUnknownStatusIsWaitedOut(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{Transport: fixture.Rewrite(fixture.TiDBHost, `"ACTIVE","message"`, `"FROZEN","message"`)})
		ep := w.Create(t)
		if err := ep.Accept(t.Context(), nil); err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		err := ep.WaitUntilActive(ctx, nil)
		if !errors.Is(err, context.DeadlineExceeded) || !strings.Contains(err.Error(), "while the endpoint was FROZEN") {
			t.Errorf("error %v, want DeadlineExceeded that names the state", err)
		}
		if _, err := ep.ConnectionString(endpoint.FormatJDBC, nil); err == nil {
			t.Error("a connection string for an endpoint that is not ACTIVE")
		}
	})
}

// The message may be set while the endpoint is ACTIVE.
func TestMessageIsNotJudged(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{Transport: fixture.Rewrite(fixture.TiDBHost, `"message":""`, `"message":"The VPC Endpoint Id does not exist"`)})
		if got := w.Connect(t).Snapshot().Connection; got.Message == "" || got.Status != endpoint.StatusActive {
			t.Errorf("connection %+v, want an Active one with a message", got)
		}
	})
}
