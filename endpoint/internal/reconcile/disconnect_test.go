package reconcile_test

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
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func wantLeft(t testing.TB, w *fixture.Clouds, endpoints, registrations int) {
	t.Helper()
	if now := w.Sim.Snapshot(); len(now.PrivateEndpoints) != endpoints || len(now.Connections) != registrations {
		t.Errorf("%d private endpoints and %d registrations are left, want %d and %d", len(now.PrivateEndpoints), len(now.Connections), endpoints, registrations)
	}
}

func TestReconcileDisconnectFromEverySituation(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, test := range fixture.Situations() {
		cases.Add(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				m := newManaged(t, fixture.Options{})
				test.Prepare(t, m.Clouds)
				m.deleting = true
				m.mustSettle()
				wantLeft(t, m.Clouds, 0, 0)
			})
		})
	}
	cases.Run()
}

func TestReconcileDisconnectAfterASpecChange(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, change := range map[string]func(*managed){
		"subnet":          func(m *managed) { m.Spec.SubnetID.Name = "other" },
		"address":         func(m *managed) { m.Spec.PrivateIPAddress = "10.0.0.99" },
		"name":            func(m *managed) { m.Spec.EndpointID.Name = "renamed" },
		"cluster":         func(m *managed) { m.Spec.NodeGroup.Cluster = m.Sim.AddCluster(simulator.Cluster{}).ClusterID },
		"missing cluster": func(m *managed) { m.Spec.NodeGroup.Cluster = "1" },
		"invalid":         func(m *managed) { m.Spec = endpoint.Spec{} },
	} {
		for _, reconciled := range []string{"at once", "after Reconcile"} {
			cases.Add(name+" "+reconciled, func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					m := newManaged(t, fixture.Options{})
					m.mustSettle()
					if change(m); reconciled != "at once" {
						_, _ = m.settle() // most of these specs are rejected
					}
					m.deleting = true
					m.mustSettle()
					wantLeft(t, m.Clouds, 0, 0)
				})
			})
		}
	}
	cases.Run()
}

func TestReconcileDisconnectLeavesOtherEndpoints(t *testing.T) {
	t.Parallel()
	t.Run("the spec never described it", func(t *testing.T) {
		t.Parallel()
		synctest.Test(t, func(t *testing.T) {
			m := newManaged(t, fixture.Options{})
			m.Connect(t)
			m.Spec.SubnetID.Name = "other"
			for _, m.deleting = range []bool{false, true} {
				if _, err := m.settle(); !errors.Is(err, endpoint.ErrMismatch) {
					t.Errorf("error %v, want ErrMismatch", err)
				}
			}
			m.WantConnected(t)
		})
	})
	t.Run("a former name was reused", func(t *testing.T) {
		t.Parallel()
		synctest.Test(t, func(t *testing.T) {
			m := newManaged(t, fixture.Options{})
			m.mustSettle()
			fixture.Check(t, m.Client.Disconnect(t.Context(), m.Spec, nil))
			theirs := m.Connect(t).Snapshot()
			m.Spec.EndpointID.Name = "renamed"
			m.mustSettle()
			m.deleting = true
			m.mustSettle()
			if m.WantConnected(t); m.Sim.Snapshot().Connections[0].PrivateIPAddress != theirs.PrivateIPAddress {
				t.Error("the wrong endpoint is left")
			}
		})
	})
	t.Run("the name now targets another cluster", func(t *testing.T) {
		t.Parallel()
		synctest.Test(t, func(t *testing.T) {
			m := newManaged(t, fixture.Options{})
			m.mustSettle()
			m.DeleteInAzure(t, true)
			mine := m.Spec
			m.Spec.NodeGroup.Cluster = m.Sim.AddCluster(simulator.Cluster{}).ClusterID
			m.Connect(t)
			m.Spec, m.deleting = mine, true
			if _, err := m.settle(); !errors.Is(err, endpoint.ErrMismatch) {
				t.Errorf("error %v, want ErrMismatch", err)
			}
			m.WantConnected(t) // the old registration is deleted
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
				m := newManaged(t, fixture.Options{Transport: func(sim *simulator.Simulator) policy.Transporter {
					return fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
						if denied && r.URL.Host == fixture.AzureHost {
							return fixture.Respond(http.StatusForbidden, `{"error":{"code":"AuthorizationFailed","message":"No role."}}`)(r)
						}
						return sim.Do(r)
					})
				}})
				registration := m.mustSettle().Endpoint.Connection.ID
				if deleted {
					m.DeleteInAzure(t, true)
					time.Sleep(time.Hour)
				}
				denied, m.deleting = true, true
				wantNamed := func(err error) {
					t.Helper()
					if !errors.Is(err, endpoint.ErrPermission) || !strings.Contains(err.Error(), registration) {
						t.Errorf("error %v, want ErrPermission with registration %s", err, registration)
					}
				}
				wantNamed(m.Client.Disconnect(t.Context(), m.Spec, nil))
				result, err := m.settle()
				if !deleted {
					wantNamed(err)
					m.WantConnected(t)
					return
				}
				if wantLeft(t, m.Clouds, 0, 0); err != nil || !strings.Contains(result.Message, m.Spec.EndpointID.String()) {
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
					w := fixture.New(t, fixture.Options{})
					fixture.Situations()[start].Prepare(t, w)
					for calls := 1; ; calls++ {
						ctx, cancel := context.WithTimeout(t.Context(), timeout)
						err := w.Client.Disconnect(ctx, w.Spec, nil)
						if cancel(); err == nil {
							break
						}
						if calls == 40 || !errors.Is(err, context.DeadlineExceeded) {
							t.Fatalf("call %d: %v", calls, err)
						}
						time.Sleep(15 * time.Second)
					}
					wantLeft(t, w, 0, 0)
				})
			})
		}
	}
}

// A new Connect starts its confirmation again, so repeating it with the same timeout cannot help.
func TestTimeoutDuringConfirmationAdvisesMoreTime(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		fixture.Situations()["rejected"].Prepare(t, w)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		_, err := w.Client.Connect(ctx, w.Spec, nil)
		var typed *endpoint.Error
		if !errors.As(err, &typed) || !strings.Contains(typed.Remedy, "more than 2m0s") || strings.Contains(typed.Remedy, "again") {
			t.Errorf("error %v", err)
		}
	})
}
