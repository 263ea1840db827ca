package reconcile_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// A program that calls Reconcile with a new client each time, and waits as long as the result says,
// reaches the same end by the same changes as Connect.
func TestReconcileGetsWhereConnectGets(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, test := range fixture.Situations() {
		cases.Add(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				test.Prepare(t, w)
				before := len(w.Sim.Journal())
				rest := test.Plan
				var step endpoint.Reconciliation
				for range 100 {
					client, err := endpoint.NewClient(w.Azure, w.TiDB, nil)
					if err != nil {
						t.Fatal(err)
					}
					start, sent := time.Now(), len(w.Sim.Journal())
					step, err = client.Reconcile(t.Context(), w.Spec, &endpoint.ReconcileOptions{Previous: throughJSON(t, step)})
					if err != nil {
						t.Fatal(err)
					}
					if waited := time.Since(start); waited != 0 {
						t.Errorf("%s: waited for %v", step.Action, waited)
					}
					if want := min(1, len(fixture.Changes([]endpoint.Action{step.Action}))); w.Writes(sent) != want {
						t.Errorf("%s: %d writes", step.Action, w.Writes(sent))
					}
					if step.Action == endpoint.ActionNone {
						if step.After != 0 || step.Endpoint.Connection.Status != endpoint.StatusActive || step.Service.Status != endpoint.ServiceStatusActive {
							t.Errorf("at the end %+v", step)
						}
						break
					}
					if step.Action == endpoint.ActionConfirm {
						if step.Message == "" || step.Looks == 0 || step.After <= 0 {
							t.Errorf("confirms without saying what or until when: %+v", step)
						}
						time.Sleep(step.After)
						continue
					}
					for len(rest) > 0 && rest[0] != step.Action && !rest[0].Changes() {
						rest = rest[1:] // a wait that was over when it was looked at
					}
					switch {
					case len(rest) > 0 && rest[0] == step.Action:
						if step.Action.Changes() {
							rest = rest[1:]
						}
					default:
						t.Fatalf("%s, planned was %v of %v", step.Action, rest, test.Plan)
					}
					if step.After < 10*time.Second || step.After > time.Minute {
						t.Errorf("%s: look again after %v", step.Action, step.After)
					}
					time.Sleep(step.After)
				}
				w.WantConnected(t)
				if diff := cmp.Diff(fixture.Changes(test.Plan), w.ChangesSince(before)); diff != "" {
					t.Errorf("changes (-planned +done):\n%s", diff)
				}
			})
		})
	}
	cases.Run()
}

// throughJSON encodes and decodes a result, as a workflow engine does.
func throughJSON(t *testing.T, step endpoint.Reconciliation) *endpoint.Reconciliation {
	t.Helper()
	data, err := json.Marshal(step)
	if err != nil {
		t.Fatal(err)
	}
	var read endpoint.Reconciliation
	if err := json.Unmarshal(data, &read); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(step, read, cmpopts.EquateEmpty()); diff != "" {
		t.Errorf("handed on as JSON (-before +after):\n%s", diff)
	}
	return &read
}

func TestReconcileAfter(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		client, err := endpoint.NewClient(w.Azure, w.TiDB, &endpoint.ClientOptions{PollFrequency: 7 * time.Second})
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for range 5 {
			step, err := client.Reconcile(t.Context(), w.Spec, nil)
			if err != nil {
				t.Fatal(err)
			}
			got = append(got, fmt.Sprint(string(step.Action), " ", step.After))
			time.Sleep(step.After)
		}
		// Azure's own 10 seconds come before the client's 7.
		want := []string{"CreateEndpoint 10s", "WaitForEndpoint 7s", "WaitForEndpoint 7s", "Accept 7s", "WaitUntilActive 7s"}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("steps (-want +got):\n%s", diff)
		}
	})
}

// With an error the result holds what was seen and the action that failed.
func TestReconcileTellsWhatFailed(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		w.Create(t)
		if err := w.Sim.InjectFault(simulator.Fault{Method: "POST", Path: "privateEndpointConnections", Kind: simulator.FaultKindRefuse, Status: 403}); err != nil {
			t.Fatal(err)
		}
		step, err := w.Client.Reconcile(t.Context(), w.Spec, nil)
		if !errors.Is(err, endpoint.ErrPermission) || step.Action != endpoint.ActionAccept || step.Endpoint.PrivateIPAddress == "" {
			t.Errorf("%+v, %v", step, err)
		}
		w.Spec.SubnetID.Name = "other"
		step, err = w.Reconcile(t.Context())
		if !errors.Is(err, endpoint.ErrMismatch) || step.Action != endpoint.ActionNone || step.After != 0 {
			t.Errorf("%+v, %v", step, err)
		}
	})
}

// A test moves the clock by After, and gets to the end in a few dozen steps.
func TestReconcileOnAManualClock(t *testing.T) {
	t.Parallel()
	w := &fixture.Clouds{Sim: simulator.ForTest(t, &simulator.Options{Clock: simulator.Manual()})}
	w.UseTransport(t, w.Sim, w.Sim.Account().APIKey, policy.RetryOptions{})
	subnet, err := privatelink.ParseSubnetID(w.Sim.AddVirtualNetwork(simulator.VirtualNetwork{}))
	if err != nil {
		t.Fatal(err)
	}
	spec := endpoint.Spec{
		NodeGroup: endpoint.NodeGroupID{Cluster: w.Sim.AddCluster(simulator.Cluster{}).ClusterID}, SubnetID: subnet,
		EndpointID: privatelink.PrivateEndpointID{SubscriptionID: w.Sim.Account().SubscriptionID, ResourceGroupName: "network", Name: "tidb"},
	}
	steps := 0
	for last := (endpoint.Reconciliation{After: 1}); last.After > 0; steps++ {
		w.Sim.Advance(last.After)
		if last, err = w.Client.Reconcile(t.Context(), spec, &endpoint.ReconcileOptions{Previous: &last}); err != nil {
			t.Fatal(err)
		}
	}
	if steps > 30 {
		t.Errorf("%d steps", steps)
	}
}

// A refusal of what took several looks to confirm ends Reconcile as it ends Connect.
func TestReconcileTellsRefusalsOfWhatItConfirmed(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		w.Connect(t)
		fixture.Check(t, w.Sim.RejectConnection(w.Spec.EndpointID.String(), "no"))
		fixture.Check(t, w.Sim.InjectFault(simulator.Fault{Kind: simulator.FaultKindRefuse, Status: http.StatusConflict, Method: http.MethodDelete, Times: -1}))
		w.Spec.MaxReplacements = 1
		start := time.Now()
		var step endpoint.Reconciliation
		for time.Since(start) < time.Hour {
			var err error
			if step, err = w.Client.Reconcile(t.Context(), w.Spec, &endpoint.ReconcileOptions{Previous: &step}); err != nil {
				return
			}
			time.Sleep(step.After)
		}
		t.Errorf("after an hour it still returns %v: %s", step.Action, step.Message)
	})
}

// What the call for another endpoint returned counts for nothing: neither what it has begun nor
// what it has confirmed.
func TestReconcileAfterAnotherEndpoint(t *testing.T) {
	t.Parallel()
	for name, previous := range map[string]endpoint.Reconciliation{
		"begun":     {Action: endpoint.ActionWaitForUnregistration, Begun: []endpoint.Action{endpoint.ActionAccept, endpoint.ActionUnregister}},
		"confirmed": {Action: endpoint.ActionConfirm, Message: endpoint.ActionUnregister.String(), Looks: 100, Since: time.Unix(0, 0)},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				w.Connect(t)
				fixture.Check(t, w.Sim.RejectConnection(w.Spec.EndpointID.String(), "no"))
				w.Spec.MaxReplacements = 1
				previous.Service.NodeGroup, previous.Endpoint.ID = w.Spec.NodeGroup, w.Spec.EndpointID
				previous.Endpoint.ID.Name = "other"
				step, err := w.Client.Reconcile(t.Context(), w.Spec, &endpoint.ReconcileOptions{Previous: &previous})
				if err != nil || step.Action != endpoint.ActionConfirm || step.Looks != 1 || len(step.Begun) > 0 {
					t.Errorf("%+v, %v; want the first look of a new confirmation", step, err)
				}
			})
		})
	}
}
