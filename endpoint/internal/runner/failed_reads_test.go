package runner_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/wire"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// meeting returns a transport that calls a function before each request with its kind and n, the
// number of requests of that kind so far. If the function returns nil, nil, the request is
// sent.
func meeting(f func(sim *simulator.Simulator, r *http.Request, kind wire.Request, n int) (*http.Response, error)) func(*simulator.Simulator) policy.Transporter {
	return func(sim *simulator.Simulator) policy.Transporter {
		met := map[wire.Request]int{}
		return fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
			kind := wire.RequestOf(r)
			met[kind]++
			if resp, err := f(sim, r, kind, met[kind]); resp != nil || err != nil {
				return resp, err
			}
			return sim.Do(r)
		})
	}
}

// The owner disconnects the endpoint between its creation and its registration, which TiDB Cloud
// refuses as a bad request. The error has the remedy for what both clouds show.
func TestRefusedRegistrationOfWhatIsDead(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{Transport: meeting(func(sim *simulator.Simulator, r *http.Request, kind wire.Request, n int) (*http.Response, error) {
			if kind == wire.Register && n == 1 {
				return nil, sim.DisconnectConnection(sim.Snapshot().PrivateEndpoints[0].ID)
			}
			return nil, nil
		})})
		_, err := w.Client.Connect(t.Context(), w.Spec, nil)
		if !errors.Is(err, endpoint.ErrUnusable) || errors.Is(err, endpoint.ErrInvalidArgument) {
			t.Errorf("error %v, want ErrUnusable", err)
		}
		w.Spec.MaxReplacements = 1
		w.Connect(t)
		w.WantConnected(t)
	})
}

// If a look failed, nothing counts as missing.
func TestFailedLookDoesNotMakeWhatIsMissing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{Transport: meeting(func(_ *simulator.Simulator, r *http.Request, kind wire.Request, n int) (*http.Response, error) {
			switch {
			case kind == wire.GetCluster && n == 1:
				return wire.Refusal(r, 404), nil
			case kind == wire.GetNetwork && n <= 2: // a 401 is sent again once
				return wire.Refusal(r, 401), nil
			}
			return nil, nil
		})})
		_, err := w.Client.Connect(t.Context(), w.Spec, nil)
		if err == nil || errors.Is(err, endpoint.ErrNotFound) {
			t.Errorf("error %v, want that of the network alone", err)
		}
	})
}

// The error of a look that failed also says what is wrong with the spec.
func TestFailedLookKeepsWhatIsWrong(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := errorForm{403, `{"code":49900003,"message":"m"}`}.respondTo(t, isRoleCheck)
		w.Spec.PrivateIPAddress = "10.9.9.9"
		_, err := w.Client.Connect(t.Context(), w.Spec, nil)
		if !errors.Is(err, endpoint.ErrPermission) || !errors.Is(err, endpoint.ErrInvalidArgument) {
			t.Errorf("error %v, want both the permission and the address", err)
		}
	})
}

// After a look that fails half-way, the run looks again before it decides anything.
func TestNothingIsDecidedAboutHalfALook(t *testing.T) {
	t.Parallel()
	for verb, act := range fixture.Connectors() {
		if verb != "Connect" && verb != "ConnectAll" {
			continue // the others end with a look that fails
		}
		t.Run(verb, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{Transport: meeting(func(_ *simulator.Simulator, r *http.Request, kind wire.Request, n int) (*http.Response, error) {
					switch {
					case kind == wire.GetCluster && n == 1:
						return wire.Refusal(r, 404), nil
					case kind == wire.GetService && n == 1:
						return wire.Refusal(r, 403), nil
					}
					return nil, nil
				})})
				if err := act(t.Context(), w); err != nil {
					t.Error(err)
				}
				w.WantConnected(t)
			})
		})
	}
}

// The cluster is deleted between Disconnect's look and its unregistration.
func TestDisconnectWhileTheClusterGoes(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var w *fixture.Clouds
		w = fixture.New(t, fixture.Options{Transport: meeting(func(sim *simulator.Simulator, r *http.Request, kind wire.Request, n int) (*http.Response, error) {
			if kind != wire.Unregister || n > 1 {
				return nil, nil
			}
			other := &fixture.Clouds{Sim: sim}
			other.UseTransport(t, sim, sim.Account().APIKey, policy.RetryOptions{})
			poller, err := other.TiDB.BeginDeleteCluster(context.WithoutCancel(r.Context()), w.Cluster.ClusterID, nil)
			if err == nil {
				_, err = poller.PollUntilDone(r.Context(), nil)
			}
			return nil, err
		})})
		w.Connect(t)
		if err := w.Client.Disconnect(t.Context(), w.Spec, nil); err != nil {
			t.Error(err)
		}
		if now := w.Sim.Snapshot(); len(now.PrivateEndpoints)+len(now.Connections) != 0 {
			t.Errorf("left: %+v %+v", now.PrivateEndpoints, now.Connections)
		}
	})
}

// A gateway refuses a creation that Azure has begun, and somebody tags the endpoint
// before the request is sent again.
func TestLostCreationKeepsWhatOthersAdd(t *testing.T) {
	t.Parallel()
	for _, status := range []int{429, 503} {
		t.Run(fmt.Sprint(status), func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				var w *fixture.Clouds
				w = fixture.New(t, fixture.Options{Transport: meeting(func(sim *simulator.Simulator, r *http.Request, kind wire.Request, n int) (*http.Response, error) {
					if kind != wire.PutEndpoint || n > 1 {
						return nil, nil
					}
					resp, err := sim.Do(r)
					if err != nil {
						return nil, err
					}
					resp.Body.Close()
					go func() {
						time.Sleep(25 * time.Second) // while it is Updating nobody may
						text := strings.Replace(string(w.SendToAzure(t, http.MethodGet, "")), "{", `{"tags":{"added-by":"another"},`, 1)
						w.SendToAzure(t, http.MethodPut, text)
					}()
					return wire.Refusal(r, status, "Retry-After", "30"), nil
				})})
				w.Connect(t)
				w.WantConnected(t)
				if tags := w.Tags(t); tags["added-by"] != "another" {
					t.Errorf("tags are %v, want the one that was added", tags)
				}
			})
		})
	}
}

// A creation is sent again only after the time that the refusal asks for.
func TestRefusedCreationWaitsAsAsked(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var refused, again time.Time
		w := fixture.New(t, fixture.Options{Transport: meeting(func(_ *simulator.Simulator, r *http.Request, kind wire.Request, n int) (*http.Response, error) {
			switch {
			case kind == wire.PutEndpoint && n == 1:
				refused = time.Now()
				return wire.Refusal(r, 503, "Retry-After", "47"), nil
			case kind == wire.PutEndpoint:
				again = time.Now()
			}
			return nil, nil
		})})
		w.Connect(t)
		if waited := again.Sub(refused); waited < 47*time.Second || waited > time.Minute {
			t.Errorf("sent again after %v, want 47s", waited)
		}
	})
}

// If the reply to a deletion is lost, the client looks before it sends another, which might
// delete what somebody has created since.
func TestLostDeletionIsLookedFor(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sent := 0
		w := fixture.New(t, fixture.Options{Transport: meeting(func(sim *simulator.Simulator, r *http.Request, kind wire.Request, _ int) (*http.Response, error) {
			if kind != wire.DeleteEndpoint {
				return nil, nil
			}
			if sent++; sent > 1 {
				return nil, nil
			}
			if resp, err := sim.Do(r); err == nil {
				resp.Body.Close()
			}
			return nil, errReset
		})})
		w.Connect(t)
		if err := w.Client.Disconnect(t.Context(), w.MinimalSpec(), nil); err != nil {
			t.Fatal(err)
		}
		if w.WantDisconnected(t); sent != 1 {
			t.Errorf("sent %d deletions, want 1", sent)
		}
	})
}

// One wrong reading of a service or a cluster, together with one 404 for the network, is no reason
// to refuse a new endpoint.
func TestOddFirstLook(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"service FAILED", "service DELETING", "cluster PAUSED", "cluster DELETED", "no cluster", "no service"} {
		for verb, act := range fixture.Connectors() {
			if verb == "Plan" {
				continue // it connects nothing
			}
			t.Run(name+"/"+verb, func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					network, met := oddity{segment: "virtualNetworks", status: 404}, map[string]bool{}
					once := func(what string) func() bool {
						return func() bool {
							first := !met[what]
							met[what] = true
							return first
						}
					}
					w := fixture.New(t, fixture.Options{Transport: func(sim *simulator.Simulator) policy.Transporter {
						inner := network.transport(once("network"))(sim)
						outer := oddities()[name].transport(once("oddity"))(sim)
						return fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
							if network.meets(r) {
								return inner.Do(r)
							}
							return outer.Do(r)
						})
					}})
					if err := act(t.Context(), w); err != nil {
						t.Fatal(err)
					}
					w.WantConnected(t)
					if !met["oddity"] {
						t.Error("nobody met the oddity")
					}
				})
			})
		}
	}
}

// unreadable makes Azure refuse reads of private endpoints.
var unreadable = simulator.Fault{
	Method: "GET", Path: "privateEndpoints/tidb", Kind: simulator.FaultKindRefuse, Status: 403, Times: -1,
	Body: `{"error":{"code":"AuthorizationFailed","message":"not today"}}`,
}

// An endpoint that cannot be read is neither deleted nor accepted.
func TestNothingIsDoneUnseen(t *testing.T) {
	t.Parallel()
	for name, act := range map[string]func(*testing.T, *endpoint.Endpoint) error{
		"Delete": func(t *testing.T, ep *endpoint.Endpoint) error { return ep.Delete(t.Context(), nil) },
		"Accept": func(t *testing.T, ep *endpoint.Endpoint) error { return ep.Accept(t.Context(), nil) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				ep := w.Create(t)
				if err := w.Sim.InjectFault(unreadable); err != nil {
					t.Fatal(err)
				}
				from := len(w.Sim.Journal())
				if err := act(t, ep); err == nil || !strings.Contains(err.Error(), "not today") {
					t.Errorf("error %v, want what the look gave", err)
				}
				if n := w.Writes(from); n != 0 {
					t.Errorf("%d writes", n)
				}
			})
		})
	}
}

// Azure may have forgotten an operation, and a role may not be allowed to read it. The private
// endpoint shows all that counts.
func TestOperationsThatCannotBeRead(t *testing.T) {
	t.Parallel()
	for name, reply := range map[string]struct {
		status int
		body   string
	}{
		"forgotten":  {404, `{"error":{"code":"OperationNotFound","message":"m"}}`},
		"not found":  {404, ``},
		"gone":       {410, ``},
		"not for us": {403, `{"error":{"code":"AuthorizationFailed","message":"no Microsoft.Network/locations/operations/read"}}`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{Transport: func(sim *simulator.Simulator) policy.Transporter {
					return fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
						if !strings.Contains(r.URL.Path, "/operations/") && !strings.Contains(r.URL.Path, "/operationResults/") {
							return sim.Do(r)
						}
						return &http.Response{StatusCode: reply.status, Request: r, Header: http.Header{}, Body: io.NopCloser(strings.NewReader(reply.body))}, nil
					})
				}})
				w.Connect(t)
				w.WantConnected(t)
				if err := w.Client.Disconnect(t.Context(), w.Spec, nil); err != nil {
					t.Error(err)
				}
			})
		})
	}
}

// For a minute a proxy refuses writes with a page. No cloud has refused anything, so Connect
// tries again.
func TestPageOfAProxy(t *testing.T) {
	t.Parallel()
	for _, method := range []string{http.MethodPut, http.MethodPost} {
		t.Run(method, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				var first time.Time
				w := fixture.New(t, fixture.Options{Transport: func(sim *simulator.Simulator) policy.Transporter {
					return fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
						if r.Method != method || !strings.Contains(strings.ToLower(r.URL.Path), "privateendpoint") {
							return sim.Do(r)
						}
						if first.IsZero() {
							first = time.Now()
						}
						if time.Since(first) > time.Minute {
							return sim.Do(r)
						}
						return &http.Response{StatusCode: http.StatusForbidden, Request: r, Header: http.Header{}, Body: io.NopCloser(strings.NewReader("<title>Access denied</title>"))}, nil
					})
				}})
				w.Connect(t)
				w.WantConnected(t)
				if first.IsZero() {
					t.Error("nobody met the proxy")
				}
			})
		})
	}
}
