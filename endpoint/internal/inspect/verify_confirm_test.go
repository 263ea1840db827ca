package inspect_test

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

// Each of these prepares the clouds and returns the endpoint to verify.

func created(t *testing.T, w *fixture.Clouds) *endpoint.Endpoint { return w.Create(t) }

// hiddenInAzure has just been created, and the next reads of Azure do not find it.
func hiddenInAzure(reads int) func(*testing.T, *fixture.Clouds) *endpoint.Endpoint {
	return func(t *testing.T, w *fixture.Clouds) *endpoint.Endpoint {
		ep := w.Create(t)
		fixture.Check(t, w.Sim.InjectFault(simulator.Fault{Path: w.Spec.EndpointID.String(), Status: http.StatusNotFound, Code: "ResourceNotFound", Times: reads}))
		return ep
	}
}

// acceptedByOthers has a registration that TiDB Cloud does not list for another 50 seconds.
func acceptedByOthers(t *testing.T, w *fixture.Clouds) *endpoint.Endpoint {
	ep := w.Create(t)
	fixture.Check(t, w.Sim.SetReadLag(simulator.ReadLag{TiDBCloud: 50 * time.Second, Steady: true}))
	fixture.Check(t, w.Existing(t).Accept(t.Context(), nil))
	return ep
}

// recreatedByScript is newer than its registration, and the client has no proof of that.
func recreatedByScript(t *testing.T, w *fixture.Clouds) *endpoint.Endpoint {
	w.Connect(t)
	w.Recreate(t)
	w.Restart(t)
	return w.Existing(t)
}

func recreatedByStep2(t *testing.T, w *fixture.Clouds) *endpoint.Endpoint {
	w.Connect(t)
	w.DeleteInAzure(t, true)
	w.Restart(t)
	return w.Create(t)
}

func TestVerifyReadsAgainOnlyOnEvidence(t *testing.T) {
	t.Parallel()
	const s = time.Second
	cases := testsize.Table(t)
	for name, test := range map[string]struct {
		prepare   func(*testing.T, *fixture.Clouds) *endpoint.Endpoint
		address   string
		failFast  bool
		timeout   time.Duration
		took      time.Duration
		want      error
		temporary bool
	}{
		"healthy":                      {prepare: created},
		"mistyped address":             {prepare: created, address: "10.0.0.99", want: endpoint.ErrMismatch},
		"mistyped address, stale read": {prepare: acceptedByOthers, address: "10.0.0.99", want: endpoint.ErrMismatch},
		"denied by TiDB Cloud": {prepare: func(t *testing.T, w *fixture.Clouds) *endpoint.Endpoint {
			w.UseTransport(t, w.Sim, w.Sim.AddAPIKey(simulator.RoleProjectViewer), policy.RetryOptions{})
			return w.Create(t)
		}, want: endpoint.ErrPermission},
		"denied by Azure": {prepare: func(t *testing.T, w *fixture.Clouds) *endpoint.Endpoint {
			defer func() { fixture.Check(t, w.Sim.AssignRole(w.Sim.Account().SubscriptionID, "")) }()
			return w.Connect(t)
		}, took: 2 * s, want: endpoint.ErrPermission},
		"just rejected": {prepare: func(t *testing.T, w *fixture.Clouds) *endpoint.Endpoint {
			defer func() { fixture.Check(t, w.Sim.RejectConnection(w.Spec.EndpointID.String(), "no")) }()
			return w.Create(t)
		}, want: endpoint.ErrUnusable},
		"deleted in Azure long ago": {prepare: func(t *testing.T, w *fixture.Clouds) *endpoint.Endpoint {
			defer time.Sleep(time.Hour)
			defer w.DeleteInAzure(t, true)
			return w.Connect(t)
		}, want: endpoint.ErrUnusable},
		"just disconnected by this client": {prepare: func(t *testing.T, w *fixture.Clouds) *endpoint.Endpoint {
			defer func() { fixture.Check(t, w.Client.Disconnect(t.Context(), w.Spec, nil)) }()
			return w.Connect(t)
		}, want: endpoint.ErrNotFound},
		"registered, network interface denied":                {prepare: interfaceDenied},
		"registered, network interface denied, right address": {prepare: interfaceDenied, address: "10.0.0.4"},
		"registered, network interface denied, wrong address": {prepare: interfaceDenied, address: "10.0.0.99", want: endpoint.ErrMismatch},
		"leftover at another cluster": {prepare: func(t *testing.T, w *fixture.Clouds) *endpoint.Endpoint {
			w.Connect(t)
			w.DeleteInAzure(t, true)
			w.Spec.NodeGroup.Cluster = w.Sim.AddCluster(simulator.Cluster{}).ClusterID
			return w.Create(t)
		}},
		"still being provisioned": {prepare: beingProvisioned, want: endpoint.CodeNotReady, temporary: true},
		"read before it had an address": {prepare: func(t *testing.T, w *fixture.Clouds) *endpoint.Endpoint {
			defer time.Sleep(time.Hour)
			return beingProvisioned(t, w)
		}},

		"hidden in Azure":                    {prepare: hiddenInAzure(5), took: 115 * s},
		"missing in Azure for good":          {prepare: hiddenInAzure(-1), took: 120 * s, want: endpoint.ErrNotFound},
		"hidden in Azure, FailFast":          {prepare: hiddenInAzure(-1), failFast: true, took: 10 * s, want: endpoint.ErrNotFound, temporary: true},
		"hidden in Azure, short deadline":    {prepare: hiddenInAzure(-1), timeout: 20 * s, took: 15 * s, want: endpoint.ErrNotFound, temporary: true},
		"accepted by others":                 {prepare: acceptedByOthers, took: 60 * s},
		"accepted by others, short deadline": {prepare: acceptedByOthers, timeout: s, want: endpoint.CodeAlreadyExists, temporary: true},
		"accepted by others, then an outage": {prepare: func(t *testing.T, w *fixture.Clouds) *endpoint.Endpoint {
			defer func() {
				fixture.Check(t, w.Sim.InjectFault(simulator.Fault{Cloud: "azure", Status: http.StatusServiceUnavailable, Skip: 2, Times: 4}))
			}()
			return acceptedByOthers(t, w)
		}, took: 60 * s},

		"re-created by CreateEndpoint":           {prepare: recreatedByStep2, want: endpoint.ErrUnusable},
		"re-created by a script":                 {prepare: recreatedByScript, took: 120 * s, want: endpoint.ErrUnusable},
		"re-created by a script, FailFast":       {prepare: recreatedByScript, failFast: true, took: 10 * s, want: endpoint.ErrUnusable},
		"re-created by a script, short deadline": {prepare: recreatedByScript, timeout: s, want: endpoint.CodeNotReady, temporary: true},
		"re-created since it was read": {prepare: func(t *testing.T, w *fixture.Clouds) *endpoint.Endpoint {
			w.Connect(t)
			w.Restart(t)
			defer w.Recreate(t)
			return w.Existing(t)
		}, want: endpoint.ErrUnusable},
	} {
		cases.Add(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{FailFast: test.failFast, Record: true})
				ep, ctx := test.prepare(t, w), t.Context()
				if test.timeout > 0 {
					var cancel context.CancelFunc
					ctx, cancel = context.WithTimeout(ctx, test.timeout)
					defer cancel()
				}
				start, before := time.Now(), len(w.Sim.Journal())
				report, err := ep.Verify(ctx, &endpoint.VerifyOptions{PrivateIPAddress: test.address})
				fixture.Check(t, err)
				if took := time.Since(start).Round(s); took != test.took {
					t.Errorf("took %v, want %v", took, test.took)
				}
				err = report.Err()
				if !errors.Is(err, test.want) || errors.Is(err, endpoint.ErrTemporary) != test.temporary {
					t.Errorf("got %v, want %v (temporary: %t)", err, test.want, test.temporary)
				}
				if strings.HasPrefix(name, "accepted") && err != nil && strings.Contains(err.Error(), "delete") {
					t.Errorf("the remedy is to delete a healthy endpoint: %v", err)
				}
				if n := w.Writes(before); n != 0 {
					t.Errorf("Verify wrote %d times", n)
				}
			})
		})
	}
	cases.Run()
}

func interfaceDenied(t *testing.T, w *fixture.Clouds) *endpoint.Endpoint {
	path := w.Connect(t).Snapshot().NetworkInterfaceID
	fixture.Check(t, w.Sim.InjectFault(simulator.Fault{Path: path, Status: http.StatusForbidden, Code: "AuthorizationFailed", Times: -1}))
	return w.Create(t)
}

func beingProvisioned(t *testing.T, w *fixture.Clouds) *endpoint.Endpoint {
	fixture.PartlyConnected()["being created"](t, w)
	return w.Existing(t)
}

func TestVerifyIsCanceledWhileItReadsAgain(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ep := recreatedByScript(t, fixture.New(t, fixture.Options{}))
		ctx, cancel := context.WithCancel(t.Context())
		time.AfterFunc(7*time.Second, cancel)
		if report, err := ep.Verify(ctx, nil); report != nil || !errors.Is(err, context.Canceled) || !errors.Is(err, endpoint.ErrInterrupted) {
			t.Errorf("got %v and %v, want an interruption", report, err)
		}
	})
}

func TestRemedyForRecreatedEndpointWorks(t *testing.T) {
	t.Parallel()
	for _, prepare := range []func(*testing.T, *fixture.Clouds) *endpoint.Endpoint{recreatedByStep2, recreatedByScript} {
		for _, delay := range []time.Duration{0, 110 * time.Second} {
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{Lag: simulator.ReadLag{Azure: delay, TiDBCloud: delay}})
				time.Sleep(delay) // until the cluster is visible
				ep := prepare(t, w)
				err := fixture.Activate(t.Context(), ep)
				if !errors.Is(err, endpoint.ErrUnusable) || !strings.Contains(err.Error(), reregisterIt) {
					t.Fatalf("got %v, want ErrUnusable with the remedy", err)
				}
				fixture.Check(t, ep.Unregister(t.Context(), nil))
				fixture.Check(t, fixture.Activate(t.Context(), ep))
				w.WantConnected(t)
			})
		}
	}
}
