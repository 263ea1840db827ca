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

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// reply returns a JSON response in a cloud's place.
func reply(r *http.Request, status int, body string) *http.Response {
	return &http.Response{StatusCode: status, Request: r, Header: http.Header{"Content-Type": {"application/json"}}, Body: io.NopCloser(strings.NewReader(body))}
}

func (w *world) wantLeft(t testing.TB, endpoints, registrations int) {
	t.Helper()
	if now := w.sim.Snapshot(); len(now.PrivateEndpoints) != endpoints || len(now.Connections) != registrations {
		t.Errorf("%d private endpoints and %d registrations are left, want %d and %d", len(now.PrivateEndpoints), len(now.Connections), endpoints, registrations)
	}
}

func TestReconcileDisconnectFromEverySituation(t *testing.T) {
	t.Parallel()
	for name, test := range some(situations()) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				m := newManaged(t, settings{})
				test.prepare(t, m.world)
				m.deleting = true
				m.mustSettle()
				m.wantLeft(t, 0, 0)
			})
		})
	}
}

func TestReconcileDisconnectAfterASpecChange(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*managed){
		"subnet":          func(m *managed) { m.spec.SubnetID.Name = "other" },
		"address":         func(m *managed) { m.spec.PrivateIPAddress = "10.0.0.99" },
		"name":            func(m *managed) { m.spec.EndpointID.Name = "renamed" },
		"cluster":         func(m *managed) { m.spec.NodeGroup.Cluster = m.sim.AddCluster(simulator.Cluster{}).ClusterID },
		"missing cluster": func(m *managed) { m.spec.NodeGroup.Cluster = "1" },
		"invalid":         func(m *managed) { m.spec = endpoint.Spec{} },
	} {
		for _, reconciled := range []string{"at once", "after Reconcile"} {
			t.Run(name+" "+reconciled, func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					m := newManaged(t, settings{})
					m.mustSettle()
					if change(m); reconciled != "at once" {
						_, _ = m.settle() // most of these specs are rejected
					}
					m.deleting = true
					m.mustSettle()
					m.wantLeft(t, 0, 0)
				})
			})
		}
	}
}

func TestReconcileDisconnectLeavesOtherEndpoints(t *testing.T) {
	t.Parallel()
	t.Run("the spec never described it", func(t *testing.T) {
		t.Parallel()
		synctest.Test(t, func(t *testing.T) {
			m := newManaged(t, settings{})
			m.connect(t)
			m.spec.SubnetID.Name = "other"
			for _, m.deleting = range []bool{false, true} {
				if _, err := m.settle(); !errors.Is(err, endpoint.ErrMismatch) {
					t.Errorf("error %v, want ErrMismatch", err)
				}
			}
			m.connected(t)
		})
	})
	t.Run("a former name was reused", func(t *testing.T) {
		t.Parallel()
		synctest.Test(t, func(t *testing.T) {
			m := newManaged(t, settings{})
			m.mustSettle()
			check(t, m.client.Disconnect(t.Context(), m.spec, nil))
			theirs := m.connect(t).Snapshot()
			m.spec.EndpointID.Name = "renamed"
			m.mustSettle()
			m.deleting = true
			m.mustSettle()
			if m.connected(t); m.sim.Snapshot().Connections[0].PrivateIPAddress != theirs.PrivateIPAddress {
				t.Error("the wrong endpoint is left")
			}
		})
	})
	t.Run("the name now targets another cluster", func(t *testing.T) {
		t.Parallel()
		synctest.Test(t, func(t *testing.T) {
			m := newManaged(t, settings{})
			m.mustSettle()
			m.deleteInAzure(t, true)
			mine := m.spec
			m.spec.NodeGroup.Cluster = m.sim.AddCluster(simulator.Cluster{}).ClusterID
			m.connect(t)
			m.spec, m.deleting = mine, true
			if _, err := m.settle(); !errors.Is(err, endpoint.ErrMismatch) {
				t.Errorf("error %v, want ErrMismatch", err)
			}
			m.connected(t) // the old registration is deleted
		})
	})
}

func TestRemovalWithoutAccessToTheResourceGroup(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"the group is deleted", "only the role is gone"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				denied, deleted := false, name == "the group is deleted"
				m := newManaged(t, settings{transport: func(sim *simulator.Simulator) policy.Transporter {
					return transporter(func(r *http.Request) (*http.Response, error) {
						if denied && r.URL.Host == azureHost {
							return reply(r, http.StatusForbidden, `{"error":{"code":"AuthorizationFailed","message":"No role."}}`), nil
						}
						return sim.Do(r)
					})
				}})
				registration := m.mustSettle().Endpoint.Connection.ID
				if deleted {
					m.deleteInAzure(t, true)
					time.Sleep(time.Hour)
				}
				denied, m.deleting = true, true
				wantNamed := func(err error) {
					t.Helper()
					if !errors.Is(err, endpoint.ErrPermission) || !strings.Contains(err.Error(), registration) {
						t.Errorf("error %v, want ErrPermission with registration %s", err, registration)
					}
				}
				wantNamed(m.client.Disconnect(t.Context(), m.spec, nil))
				result, err := m.settle()
				if !deleted {
					wantNamed(err)
					m.connected(t)
					return
				}
				if m.wantLeft(t, 0, 0); err != nil || !strings.Contains(result.Message, m.spec.EndpointID.String()) {
					t.Errorf("error %v and message %q, want a warning about the endpoint", err, result.Message)
				}
			})
		})
	}
}

func TestRepeatedDisconnectWithShortTimeouts(t *testing.T) {
	t.Parallel()
	for _, timeout := range []time.Duration{time.Second, 20 * time.Second, time.Minute} {
		for _, start := range []string{"ready", "nothing there", "replaced in Azure", "rejected"} {
			t.Run(start+" "+timeout.String(), func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					w := newWorld(t, settings{})
					situations()[start].prepare(t, w)
					for calls := 1; ; calls++ {
						ctx, cancel := context.WithTimeout(t.Context(), timeout)
						err := w.client.Disconnect(ctx, w.spec, nil)
						if cancel(); err == nil {
							break
						}
						if calls == 40 || !errors.Is(err, context.DeadlineExceeded) {
							t.Fatalf("call %d: %v", calls, err)
						}
						time.Sleep(15 * time.Second)
					}
					w.wantLeft(t, 0, 0)
				})
			})
		}
	}
}

// A new Connect starts its confirmation again, so repeating it with the same timeout cannot help.
func TestTimeoutDuringConfirmationAdvisesMoreTime(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, settings{})
		situations()["rejected"].prepare(t, w)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		_, err := w.client.Connect(ctx, w.spec, nil)
		var typed *endpoint.Error
		if !errors.As(err, &typed) || !strings.Contains(typed.Remedy, "more than 2m0s") || strings.Contains(typed.Remedy, "again") {
			t.Errorf("error %v", err)
		}
	})
}
