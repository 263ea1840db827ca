package reconcile_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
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
)

// managed is an object of a controller that keeps nothing but the state string between calls.
type managed struct {
	*fixture.Clouds
	t        testing.TB
	state    string
	deleting bool
}

func newManaged(t testing.TB, s fixture.Options) *managed {
	return &managed{Clouds: fixture.New(t, s), t: t}
}

// withManaged runs a parallel test in a synctest bubble. The test may set a read lag.
func withManaged(t *testing.T, test func(*testing.T, *managed)) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) { test(t, newManaged(t, fixture.Options{Record: true})) })
}

// call makes one call with a new client, and fails the test if the call waits.
func (m *managed) call() (endpoint.Reconciliation, error) {
	m.t.Helper()
	client, err := endpoint.NewClient(m.Azure, m.TiDB, nil)
	if err != nil {
		m.t.Fatal(err)
	}
	reconcile, start := client.Reconcile, time.Now()
	if m.deleting {
		reconcile = client.ReconcileDisconnect
	}
	result, err := reconcile(m.t.Context(), m.Spec, &endpoint.ReconcileOptions{State: m.state})
	if waited := time.Since(start); waited != 0 {
		m.t.Errorf("the call waited for %v", waited)
	}
	m.state = result.State
	return result, err
}

// settle calls until the result is final. Like Kubernetes, it calls again at once whenever the state
// has changed, and fails the test if that does not stop.
func (m *managed) settle() (endpoint.Reconciliation, error) {
	m.t.Helper()
	immediate := 0
	for range 500 {
		before := m.state
		result, err := m.call()
		switch {
		case m.state != before && err == nil:
			if immediate++; immediate > 6 {
				m.t.Fatalf("the state keeps changing: %v, %s", result.Action, result.Message)
			}
		case err != nil || result.Action == endpoint.ActionNone:
			return result, err
		default:
			immediate = 0
			time.Sleep(result.After)
		}
	}
	m.t.Fatal("no final result")
	return endpoint.Reconciliation{}, nil
}

func (m *managed) mustSettle() endpoint.Reconciliation {
	m.t.Helper()
	result, err := m.settle()
	if err != nil {
		m.t.Fatal(err)
	}
	return result
}

// wantStable fails the test unless later calls return the same result and the wanted error.
func (m *managed) wantStable(first endpoint.Reconciliation, want error) {
	m.t.Helper()
	for _, pause := range []time.Duration{0, 2 * time.Second, 20 * time.Minute} {
		time.Sleep(pause)
		result, err := m.call()
		if diff := cmp.Diff(first, result); diff != "" || !errors.Is(err, want) {
			m.t.Fatalf("after %v: error %v, want %v; result (-first +later):\n%s", pause, err, want, diff)
		}
	}
}

// tidbRequests counts the requests that TiDB Cloud charges to the API key.
func tidbRequests(w *fixture.Clouds, from int) (n int) {
	for _, entry := range w.Sim.Journal()[from:] {
		if entry.Cloud == "tidbcloud" && entry.Method != "" && entry.Status != http.StatusUnauthorized {
			n++
		}
	}
	return n
}

func TestReconcileResultIsStable(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, test := range map[string]struct {
		prepare func(*testing.T, *managed)
		want    error
	}{
		"ready": {func(*testing.T, *managed) {}, nil},
		"other tags": {func(_ *testing.T, m *managed) {
			m.mustSettle()
			m.Spec.Tags = map[string]string{"team": "finance"}
		}, nil},
		"failed acceptance": {func(t *testing.T, m *managed) {
			fixture.Check(t, m.Sim.FailNextAcceptance(m.Cluster.ClusterID, "no quota"))
		}, endpoint.ErrUnusable},
		"other subnet":    {func(_ *testing.T, m *managed) { m.mustSettle(); m.Spec.SubnetID.Name = "other" }, endpoint.ErrMismatch},
		"missing cluster": {func(_ *testing.T, m *managed) { m.Spec.NodeGroup.Cluster = "1" }, endpoint.ErrNotFound},
		"invalid spec":    {func(_ *testing.T, m *managed) { m.mustSettle(); m.Spec.MaxReplacements = -1 }, endpoint.ErrInvalidArgument},
		"outage": {func(t *testing.T, m *managed) {
			m.mustSettle()
			fixture.Check(t, m.Sim.InjectFault(simulator.Fault{Cloud: "azure", Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable, Times: -1}))
		}, endpoint.ErrTemporary},
		"denied creation": {func(t *testing.T, m *managed) {
			fixture.Check(t, m.Sim.InjectFault(simulator.Fault{Method: http.MethodPut, Kind: simulator.FaultKindRefuse, Status: http.StatusForbidden, Times: -1}))
		}, endpoint.ErrPermission},
		"denied replacement": {func(t *testing.T, m *managed) {
			m.Spec.MaxReplacements = 1
			fixture.Check(t, m.Sim.FailNextAcceptance(m.Cluster.ClusterID, "no quota"))
			fixture.Check(t, m.Sim.InjectFault(simulator.Fault{Method: http.MethodDelete, Kind: simulator.FaultKindRefuse, Status: http.StatusForbidden, Times: -1}))
		}, endpoint.ErrPermission},
		"deleted": {func(_ *testing.T, m *managed) { m.mustSettle(); m.deleting = true }, nil},
		"locked": {func(t *testing.T, m *managed) {
			m.mustSettle()
			_, err := m.Sim.AddLock(m.Spec.EndpointID.String(), simulator.LockLevelCanNotDelete)
			fixture.Check(t, err)
			m.deleting = true
		}, endpoint.ErrLocked},
	} {
		cases.Add(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				m := newManaged(t, fixture.Options{})
				test.prepare(t, m)
				result, err := m.settle()
				if !errors.Is(err, test.want) {
					t.Fatalf("error %v, want %v", err, test.want)
				}
				m.wantStable(result, test.want)
				if !regexp.MustCompile(`^[\w.-]+$`).MatchString(m.state) || len(m.state) > 6000 {
					t.Errorf("the state has %d bytes: %s", len(m.state), m.state)
				}
			})
		})
	}
	cases.Run()
}

func TestReconcileCountsReplacements(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := newManaged(t, fixture.Options{})
		deletions := func() int {
			return len(slices.DeleteFunc(m.ChangesSince(0), func(a endpoint.Action) bool { return a != endpoint.ActionDeleteEndpoint }))
		}
		for limit := range 3 {
			m.Spec.MaxReplacements = limit
			fixture.Check(t, m.Sim.FailNextAcceptance(m.Cluster.ClusterID, "no quota"))
			result, err := m.settle()
			if m.wantStable(result, endpoint.ErrUnusable); deletions() != limit {
				t.Fatalf("limit %d: %d replacements, error %v", limit, deletions(), err)
			}
		}
		m.Spec.MaxReplacements = 3
		m.mustSettle()
		fixture.Check(t, m.Sim.RejectConnection(m.Spec.EndpointID.String(), "no"))
		if m.mustSettle(); deletions() != 4 {
			t.Errorf("%d replacements, want the count to start again once the endpoint was ready", deletions())
		}
		m.WantConnected(t)
	})
}

// A replacement that a lock prevents does not count.
func TestReconcileReplacesAfterALockIsRemoved(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := newManaged(t, fixture.Options{})
		m.Spec.MaxReplacements = 1
		fixture.Check(t, m.Sim.FailNextAcceptance(m.Cluster.ClusterID, "no quota"))
		fixture.Check(t, m.Sim.InjectFault(simulator.Fault{Cloud: "azure", Method: http.MethodDelete, Kind: simulator.FaultKindRefuse, Status: http.StatusConflict, Code: "ScopeLocked"}))
		if _, err := m.settle(); !errors.Is(err, endpoint.ErrLocked) {
			t.Fatalf("error %v, want ErrLocked", err)
		}
		m.mustSettle()
		m.WantConnected(t)
	})
}

func TestReconcileReturnsPauses(t *testing.T) {
	t.Parallel()
	for _, method := range []string{http.MethodGet, http.MethodPut, http.MethodDelete} {
		t.Run("Azure throttles "+method, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				m := newManaged(t, fixture.Options{})
				if method == http.MethodDelete {
					m.mustSettle()
					m.deleting = true
				}
				fixture.Check(t, m.Sim.InjectFault(simulator.Fault{
					Cloud: "azure", Method: method, For: 20 * time.Minute, Kind: simulator.FaultKindRefuse,
					Status: http.StatusTooManyRequests, Code: "SubscriptionRequestsThrottled", RetryAfter: 45 * time.Second,
				}))
				if result, err := m.call(); err != nil || result.Action != endpoint.ActionConfirm || result.After != 45*time.Second {
					t.Errorf("%v after %v, error %v; want a pause of 45s", result.Action, result.After, err)
				}
				m.mustSettle()
			})
		})
	}
	t.Run("the API key's limit", func(t *testing.T) {
		t.Parallel()
		synctest.Test(t, func(t *testing.T) {
			m := newManaged(t, fixture.Options{})
			ready := m.mustSettle()
			result := ready
			for n := 0; result.Action == endpoint.ActionNone && n < 100; n++ {
				time.Sleep(time.Millisecond) // the fixture rejects a loop without a pause
				var err error
				result, err = m.call()
				fixture.Check(t, err)
			}
			if result.Action != endpoint.ActionConfirm || result.After <= 0 || result.After > time.Minute || result.Endpoint != ready.Endpoint {
				t.Errorf("%+v, want a pause until the limit resets", result)
			}
			m.mustSettle()
		})
	})
}

// One failed request, wherever it falls, ends neither Reconcile nor a Connect that has started.
func TestOneFailedRequestIsRetried(t *testing.T) {
	testsize.SkipIfShort(t)
	t.Parallel()
	const firstRead = 8 // requests before anything has started
	for _, status := range []int{http.StatusUnauthorized, http.StatusServiceUnavailable} {
		for _, verb := range []string{"Connect", "Reconcile"} {
			t.Run(fmt.Sprint(verb, " ", status), func(t *testing.T) {
				t.Parallel()
				for failing, more := firstRead, true; more; failing++ {
					synctest.Test(t, func(t *testing.T) {
						sent := 0
						m := newManaged(t, fixture.Options{Transport: func(sim *simulator.Simulator) policy.Transporter {
							return fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
								if sent++; sent == failing+1 {
									return fixture.Respond(status, `{"error":{"code":"InvalidAuthenticationToken"}}`)(r)
								}
								return sim.Do(r)
							})
						}})
						if err := fixture.Connectors()[verb](t.Context(), m.Clouds); err != nil {
							t.Fatalf("request %d fails: %v", failing+1, err)
						}
						m.WantConnected(t)
						more = sent > failing
					})
				}
			})
		}
	}
}

func TestReconcileAcceptsStoredForms(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := newManaged(t, fixture.Options{})
		ready := m.mustSettle()
		whole, err := json.Marshal(ready)
		fixture.Check(t, err)
		for _, state := range []string{string(whole), " " + ready.State + "\n"} {
			m.state = state
			m.wantStable(ready, nil)
		}
		for _, damaged := range []string{ready.State[:len(ready.State)/2], "v3.e30", "v2.bnVsbA", "null", strings.Repeat("{", 2<<20)} {
			m.state = damaged
			if result, err := m.call(); err != nil || result.Action != endpoint.ActionNone || result.Endpoint != ready.Endpoint {
				t.Errorf("state %.20q: %v, error %v", damaged, result.Action, err)
			}
		}
	})
}

// requestsPerObject returns the TiDB Cloud requests of a controller that calls when After has passed.
func requestsPerObject(t testing.TB) (connect, check, disconnect int) {
	m := newManaged(t, fixture.Options{})
	count := func() int {
		from := len(m.Sim.Journal())
		for {
			result, err := m.call()
			if err != nil {
				t.Fatal(err)
			}
			if result.Action == endpoint.ActionNone {
				return tidbRequests(m.Clouds, from)
			}
			time.Sleep(result.After)
		}
	}
	connect, check = count(), count()
	m.deleting = true
	return connect, check, count()
}

func TestReconcileRequestsPerObject(t *testing.T) {
	testsize.SkipIfShort(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		connect, check, disconnect := requestsPerObject(t)
		t.Logf("TiDB Cloud requests: %d to connect, %d for a check at rest, %d to disconnect", connect, check, disconnect)
		if connect > 10 || check > 2 || disconnect > 10 {
			t.Error("want at most 10, 2 and 10")
		}
	})
}

// A policy that overrides a value must not cause an update in every call.
func TestUpdateTagsThatAPolicyOverrides(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := newManaged(t, fixture.Options{Transport: fixture.Rewrite(fixture.AzureHost, `"finance"`, `"sales"`)})
		m.Retag(t)
		m.Spec.UpdateTags = true
		from := len(m.Sim.Journal())
		result := m.mustSettle()
		if m.wantStable(result, nil); m.Writes(from) != 1 || !strings.Contains(result.Message, "Azure Policy") {
			t.Errorf("%d writes, message %q", m.Writes(from), result.Message)
		}
	})
}

func TestTemporaryErrorOfAChangeHasAPause(t *testing.T) {
	withManaged(t, func(t *testing.T, m *managed) {
		fixture.Check(t, m.Sim.InjectFault(simulator.Fault{Method: http.MethodPut, Status: http.StatusServiceUnavailable, Times: -1}))
		if result, err := m.settle(); !errors.Is(err, endpoint.ErrTemporary) || result.After <= 0 {
			t.Errorf("got the pause %s and the error %v, want a pause and a temporary error", result.After, err)
		}
		m.WantDisconnected(t)
	})
}

// A lock stops a confirmed replacement. Somebody then re-creates the endpoint with the same interface name.
func TestFailedDeletionConfirmsNothingAboutASuccessor(t *testing.T) {
	withManaged(t, func(t *testing.T, m *managed) {
		m.Spec.CustomNetworkInterfaceName, m.Spec.MaxReplacements = "tidb-nic", 1
		m.addUnlisted("")
		fixture.Check(t, m.Sim.InjectFault(simulator.Fault{Method: http.MethodDelete, Status: http.StatusConflict, Code: "ScopeLocked", Times: -1}))
		if _, err := m.settle(); err == nil || !strings.Contains(err.Error(), "ScopeLocked") {
			t.Fatalf("got the error %v, want ScopeLocked", err)
		}
		m.Sim.ClearFaults()
		m.DeleteInAzure(t, true)
		_, err := m.Sim.AddEndpoint(simulator.Endpoint{Name: "takes-the-address", SubnetID: m.Spec.SubnetID.String()})
		fixture.Check(t, err)
		m.addUnlisted("")

		from := len(m.Sim.Journal())
		if result, err := m.call(); err != nil || result.Action != endpoint.ActionConfirm || m.ChangesSince(from) != nil {
			t.Errorf("got %q, the error %v and the changes %v, want only a confirmation", result.Action, err, m.ChangesSince(from))
		}
	})
}
