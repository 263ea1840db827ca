package runner_test

import (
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
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// ban forbids the deletion of the world's private endpoint for good, and returns what lifts it.
type ban struct {
	impose func(*testing.T, *fixture.Clouds) (lift func() error)
	found  string // what the error says
}

func bans() map[string]ban {
	lock := func(scope func(*fixture.Clouds) string) func(*testing.T, *fixture.Clouds) func() error {
		return func(t *testing.T, w *fixture.Clouds) func() error {
			id, err := w.Sim.AddLock(scope(w), simulator.LockLevelCanNotDelete)
			if err != nil {
				t.Fatal(err)
			}
			return func() error { return w.Sim.RemoveLock(id) }
		}
	}
	group := func(w *fixture.Clouds) string {
		id := w.Spec.EndpointID
		return "/subscriptions/" + id.SubscriptionID + "/resourceGroups/" + id.ResourceGroupName
	}
	return map[string]ban{
		"a lock on the endpoint":     {lock(func(w *fixture.Clouds) string { return w.Spec.EndpointID.String() }), "ScopeLocked"},
		"a lock on the group":        {lock(group), "ScopeLocked"},
		"a lock on the subscription": {lock(func(w *fixture.Clouds) string { return "/subscriptions/" + w.Spec.EndpointID.SubscriptionID }), "ScopeLocked"},
		"a lock on the service": {lock(func(w *fixture.Clouds) string {
			return w.Sim.Snapshot().Clusters[0].NodeGroups[0].ServiceID
		}), "ScopeLocked"},
		"a role": {func(t *testing.T, w *fixture.Clouds) func() error {
			subscription := w.Spec.EndpointID.SubscriptionID
			if err := w.Sim.AssignRole(subscription, simulator.AzureRolePrivateEndpointDeployer); err != nil {
				t.Fatal(err)
			}
			return func() error { return w.Sim.AssignRole(subscription, simulator.AzureRoleNetworkContributor) }
		}, "Microsoft.Network/privateEndpoints/delete"},
		"a policy": {func(t *testing.T, w *fixture.Clouds) func() error {
			err := w.Sim.InjectFault(simulator.Fault{Method: "DELETE", Path: "privateEndpoints/*", Times: -1, Kind: simulator.FaultKindRefuse, Status: 403, Code: "RequestDisallowedByPolicy"})
			if err != nil {
				t.Fatal(err)
			}
			return func() error { w.Sim.ClearFaults(); return nil }
		}, "RequestDisallowedByPolicy"},
	}
}

// What forbids the deletion in Azure leaves a working connection as it is. The error says so, and
// once the ban is lifted, both sides go.
func TestForbiddenDeletionCutsNothing(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, ban := range bans() {
		for verb, remove := range fixture.Removers() {
			cases.Add(name+"/"+verb, func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					w := fixture.New(t, fixture.Options{})
					w.Connect(t)
					lift := ban.impose(t, w)
					start := time.Now()
					err := remove(t.Context(), w)
					var typed *endpoint.Error
					if !errors.As(err, &typed) || typed.Origin != endpoint.OriginAzure || typed.Remedy == "" || !strings.Contains(err.Error(), ban.found) || !strings.Contains(err.Error(), "nothing was deleted, and the connection still works") {
						t.Errorf("error %v, want one with %s that says what is left", err, ban.found)
					}
					if took := time.Since(start); took > 30*time.Second && (verb != "StepFleet" || !errors.Is(err, endpoint.ErrTemporary)) { // a fleet repeats an operation that fails
						t.Errorf("told after %v", took)
					}
					w.WantConnected(t)
					if err := lift(); err != nil {
						t.Fatal(err)
					}
					if err := remove(t.Context(), w); err != nil {
						t.Error(err)
					}
					w.WantDisconnected(t)
				})
			})
		}
	}
	cases.Run()
}

// A replacement that Azure forbids changes nothing in TiDB Cloud either.
func TestForbiddenReplacementLeavesNoHalf(t *testing.T) {
	t.Parallel()
	cases := testsize.Matrix(t, 3)
	for name, ban := range bans() {
		for verb, connect := range fixture.Connectors() {
			if verb == "Plan" {
				continue
			}
			cases.Add(name+"/"+verb, func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					w := fixture.New(t, fixture.Options{})
					w.Spec.PrivateIPAddress = "10.0.0.4" // so that the role passes the preflight
					if err := w.Sim.FailNextAcceptance(w.Cluster.ClusterID, "no quota left"); err != nil {
						t.Fatal(err)
					}
					if _, err := w.Client.Connect(t.Context(), w.Spec, nil); !errors.Is(err, endpoint.ErrUnusable) {
						t.Fatal(err)
					}
					lift := ban.impose(t, w)
					w.Spec.MaxReplacements = 1
					found := ban.found
					if verb == "Reconcile" && name == "a lock on the service" {
						found = "Failed after the request to delete it" // another call has begun the operation
					}
					if err := connect(t.Context(), w); err == nil || !strings.Contains(err.Error(), found) || !strings.Contains(err.Error(), "nothing was deleted") {
						t.Errorf("error %v, want one with %s", err, found)
					}
					if now := w.Sim.Snapshot(); len(now.PrivateEndpoints) != 1 || len(now.Connections) != 1 {
						t.Errorf("left: %+v, %+v", now.PrivateEndpoints, now.Connections)
					}
					if err := lift(); err != nil {
						t.Fatal(err)
					}
					if err := connect(t.Context(), w); err != nil {
						t.Error(err)
					}
					w.WantConnected(t)
				})
			})
		}
	}
	cases.Run()
}

// An API key that may not delete the registration is found out before Azure's side is deleted.
func TestAPIKeyThatMayNotUnregisterCutsNothing(t *testing.T) {
	t.Parallel()
	for verb, remove := range fixture.Removers() {
		t.Run(verb, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				w.Connect(t)
				w.UseTransport(t, w.Sim, w.Sim.AddAPIKey(simulator.RoleProjectViewer), policy.RetryOptions{})
				err := remove(t.Context(), w)
				if !errors.Is(err, endpoint.ErrPermission) || !strings.Contains(err.Error(), "the connection still works") {
					t.Errorf("error %v, want ErrPermission that says what is left", err)
				}
				w.WantConnected(t)
			})
		})
	}
}

// If TiDB Cloud refuses the second half all the same, the error says what is left and why that
// matters, and the remedy works.
func TestRegistrationThatIsLeftIsTold(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		host := w.Connect(t).Snapshot().Connection.Host
		if err := w.Sim.InjectFault(simulator.Fault{Method: "DELETE", Path: "privateEndpointConnections/*", Times: -1, Kind: simulator.FaultKindRefuse, Status: 403}); err != nil {
			t.Fatal(err)
		}
		err := w.Client.Disconnect(t.Context(), w.MinimalSpec(), nil)
		for _, want := range []string{"TiDB Cloud still has its registration", host, "delete the endpoint again with Client.Disconnect"} {
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("error %v, want %q in it", err, want)
			}
		}
		w.Sim.ClearFaults()
		if err := w.Client.Disconnect(t.Context(), w.MinimalSpec(), nil); err != nil {
			t.Error(err)
		}
		w.WantDisconnected(t)
	})
}

// A deletion whose reply is lost may have been carried out. If Azure cannot be read afterwards, the
// error says that, and what TiDB Cloud still has.
func TestLostDeletionIsTold(t *testing.T) {
	t.Parallel()
	for verb, remove := range fixture.Removers() {
		t.Run(verb, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				w.Connect(t)
				closed := false
				w.UseTransport(t, fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
					if closed && strings.Contains(r.URL.Host, fixture.AzureHost) {
						return nil, errReset
					}
					resp, err := w.Sim.Do(r)
					if closed = closed || r.Method == http.MethodDelete; closed {
						return nil, errReset
					}
					return resp, err
				}), w.Sim.Account().APIKey, policy.RetryOptions{})
				if err := remove(t.Context(), w); err == nil || !strings.Contains(err.Error(), "TiDB Cloud still has its registration "+w.Sim.Snapshot().Connections[0].ID) {
					t.Errorf("error %v", err)
				}
			})
		})
	}
}

// If the operation of a deletion fails and the endpoint shows no trace of it, one of the two may be
// wrong: looks tell which.
func TestFailedDeletionIsConfirmed(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		lag   time.Duration
		moved bool   // a fleet removes it, and changes its process after the failure
		want  string // in the error; "" for none
	}{
		"the endpoint goes":  {time.Minute, false, ""},
		"a member goes":      {time.Minute, true, ""},
		"the endpoint stays": {time.Hour, false, "no luck"},
		"a member stays":     {time.Hour, true, "no luck"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				w.Connect(t)
				before, until := w.SendToAzure(t, http.MethodGet, ""), time.Now().Add(test.lag)
				odd := fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
					body := before
					switch {
					case strings.Contains(r.URL.Path, "/operations/"):
						body = []byte(`{"status":"Failed","error":{"code":"Odd","message":"no luck"}}`)
					case r.Method != http.MethodGet || r.URL.Path != w.Spec.EndpointID.String() || time.Now().After(until):
						return w.Sim.Do(r)
					}
					return fixture.Respond(http.StatusOK, string(body))(r)
				})
				w.UseTransport(t, odd, w.Sim.Account().APIKey, policy.RetryOptions{})
				var err error
				if test.moved {
					err = removeElsewhere(t, w, odd)
				} else if err = w.Client.Disconnect(t.Context(), w.Spec, nil); err != nil && !errors.Is(err, privatelink.ErrFailed) {
					t.Errorf("%v does not match privatelink.ErrFailed", err)
				}
				if (err == nil) != (test.want == "") || err != nil && !strings.Contains(err.Error(), test.want) {
					t.Fatalf("error %v, want %q", err, test.want)
				}
				if err == nil {
					w.WantDisconnected(t)
				}
			})
		})
	}
}

// removeElsewhere removes the endpoint with a fleet that changes its process at each step, once Azure's
// operation has ended.
func removeElsewhere(t *testing.T, w *fixture.Clouds, transport policy.Transporter) error {
	t.Helper()
	fleet := new(endpoint.Fleet)
	if err := fleet.Set(w.Spec); err != nil {
		t.Fatal(err)
	}
	fleet.Remove(w.Spec.EndpointID)
	for end := time.Now().Add(30 * time.Second); time.Now().Before(end); {
		step, err := w.Client.StepFleet(t.Context(), fleet, nil)
		if err != nil || step.Working == 0 {
			t.Fatalf("%+v, %v", step, err)
		}
		time.Sleep(time.Until(step.Next))
	}
	fleet, _ = w.Steps(t, fixture.Reloaded(t, fleet), transport, endpoint.StepFleetOptions{})
	for _, m := range fleet.Members() {
		return m.Err
	}
	return nil
}
