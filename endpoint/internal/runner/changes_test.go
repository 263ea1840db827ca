package runner_test

import (
	"bytes"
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
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// A few requests in a row that are refused or lost, more than azcore sends again, do not end a
// Connect.
func TestPassingRefusalsAreWaitedOut(t *testing.T) {
	t.Parallel()
	const times = 5
	cases := testsize.Matrix(t, 3)
	for name, fault := range map[string]simulator.Fault{
		"503":                     {Kind: simulator.FaultKindRefuse, Status: 503},
		"500":                     {Kind: simulator.FaultKindRefuse, Status: 500},
		"409":                     {Kind: simulator.FaultKindRefuse, Status: 409},
		"412":                     {Kind: simulator.FaultKindRefuse, Status: 412},
		"429":                     {Kind: simulator.FaultKindRefuse, Status: 429},
		"429 with Retry-After":    {Kind: simulator.FaultKindRefuse, Status: 429, RetryAfter: 20 * time.Second},
		"reset":                   {Kind: simulator.FaultKindResetBefore},
		"lost reply":              {Kind: simulator.FaultKindLoseReply},
		"cut reply":               {Kind: simulator.FaultKindTruncate},
		"page in place of a body": {Kind: simulator.FaultKindGarble},
	} {
		for request, at := range map[string]simulator.Fault{
			"create":   {Method: http.MethodPut, Path: "privateEndpoints/*"},
			"register": {Method: http.MethodPost, Path: "privateEndpointConnections", Skip: 1}, // behind the validation
			"poll":     {Method: http.MethodGet, Path: "operations/*"},
			"look":     {Method: http.MethodGet, Path: "privateEndpointConnections/*", Skip: 1},
		} {
			for verb, act := range fixture.Connectors() {
				if verb == "Plan" || verb == "Reconcile" {
					continue // whose caller is the one to call again
				}
				cases.Add(name+"/"+request+"/"+verb, func(t *testing.T) {
					t.Parallel()
					synctest.Test(t, func(t *testing.T) {
						w := fixture.New(t, fixture.Options{})
						at := at
						at.Kind, at.Status, at.RetryAfter, at.Times = fault.Kind, fault.Status, fault.RetryAfter, times
						if request == "look" && verb == "ConnectAll" {
							at.Path, at.Skip = "privateEndpointConnections", 5
						}
						if err := w.Sim.InjectFault(at); err != nil {
							t.Fatal(err)
						}
						if err := act(t.Context(), w); err != nil {
							t.Fatal(err)
						}
						w.WantConnected(t)
					})
				})
			}
		}
	}
	cases.Run()
}

// An operation whose reply cannot be read holds up nothing: the endpoint itself counts.
func TestUnreadableOperation(t *testing.T) {
	t.Parallel()
	for name, kind := range map[string]simulator.FaultKind{"500": simulator.FaultKindRefuse, "page in place of a body": simulator.FaultKindGarble} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				if err := w.Sim.InjectFault(simulator.Fault{Method: http.MethodGet, Path: "operations/*", Kind: kind, Status: 500, Times: -1}); err != nil {
					t.Fatal(err)
				}
				w.Connect(t)
				w.WantConnected(t)
				if err := w.Client.Disconnect(t.Context(), w.MinimalSpec(), nil); err != nil {
					t.Fatal(err)
				}
				w.WantDisconnected(t)
				w.Sim.ClearFaults()
			})
		})
	}
}

// A refusal that lasts ends in an error with the cloud's message.
func TestLastingRefusalsAreTold(t *testing.T) {
	t.Parallel()
	for name, fault := range map[string]simulator.Fault{
		"register, 503": {Method: http.MethodPost, Path: "privateEndpointConnections", Skip: 1, Kind: simulator.FaultKindRefuse, Status: 503},
		"register, 400": {Method: http.MethodPost, Path: "privateEndpointConnections", Skip: 1, Kind: simulator.FaultKindRefuse, Status: 400},
		"create, 409":   {Method: http.MethodPut, Path: "privateEndpoints/*", Kind: simulator.FaultKindRefuse, Status: 409},
		"create, reset": {Method: http.MethodPut, Path: "privateEndpoints/*", Kind: simulator.FaultKindResetBefore},
		"look, 500":     {Method: http.MethodGet, Path: "privateEndpointConnections/*", Kind: simulator.FaultKindRefuse, Status: 500},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				fault.Times = -1
				if err := w.Sim.InjectFault(fault); err != nil {
					t.Fatal(err)
				}
				start := time.Now()
				_, err := w.Client.Connect(t.Context(), w.Spec, nil)
				if err == nil || !strings.Contains(err.Error(), "injected fault") {
					t.Errorf("error %v, want the cloud's words", err)
				}
				if took := time.Since(start); took < time.Minute || took > 15*time.Minute {
					t.Errorf("told after %v", took)
				}
				w.Sim.ClearFaults()
				w.Connect(t)
				w.WantConnected(t)
			})
		})
	}
}

// Connect finds that an API key may not register endpoints before it creates anything.
func TestNothingIsCreatedThatCouldNotBeRegistered(t *testing.T) {
	t.Parallel()
	type test struct {
		key    func(*simulator.Simulator) simulator.APIKey
		is     error
		remedy string
	}
	tests := map[string]test{}
	for _, role := range []simulator.Role{simulator.RoleProjectViewer, simulator.RoleOrganizationMember} {
		tests[string(role)] = test{key: func(sim *simulator.Simulator) simulator.APIKey {
			return sim.AddAPIKey(role, sim.Account().ProjectID)
		}, is: endpoint.ErrPermission, remedy: "Project Owner"}
	}
	for name, test := range tests {
		for verb, act := range fixture.Connectors() {
			t.Run(name+"/"+verb, func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					w := fixture.New(t, fixture.Options{Key: test.key})
					err := act(t.Context(), w)
					if !errors.Is(err, test.is) || !strings.Contains(err.Error(), test.remedy) {
						t.Errorf("error %v, want %v with %q", err, test.is, test.remedy)
					}
					if n := len(w.Sim.Snapshot().PrivateEndpoints); n != 0 {
						t.Errorf("%d private endpoints are left behind", n)
					}
				})
			})
		}
	}
}

// Events hold what a cloud says about a failure.
func TestEventsCarryMessages(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		fail func(*fixture.Clouds) error
		step endpoint.Step
	}{
		"acceptance": {func(w *fixture.Clouds) error { return w.Sim.FailNextAcceptance(w.Cluster.ClusterID, "no ip") }, endpoint.StepActive},
		"operation":  {func(w *fixture.Clouds) error { return w.Sim.FailNextOperation(w.Spec.EndpointID.String(), "no ip") }, endpoint.StepCreate},
	} {
		for verb, act := range fixture.Connectors() {
			if verb == "Plan" || verb == "Reconcile" {
				continue
			}
			t.Run(name+"/"+verb, func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					w := fixture.New(t, fixture.Options{})
					if err := test.fail(w); err != nil {
						t.Fatal(err)
					}
					err := act(t.Context(), w)
					var typed *endpoint.Error
					if !errors.As(err, &typed) || !strings.Contains(typed.Found, "no ip") || typed.Remedy == "" {
						t.Errorf("error %v, want one that tells %q and a remedy", err, "no ip")
					}
					for _, e := range w.Events {
						if e.Step == test.step && e.State == "Failed" && strings.Contains(e.Message, "no ip") {
							return
						}
					}
					t.Errorf("no event of %s with the message in %+v", test.step, w.Events)
				})
			})
		}
	}
}

// A repair keeps what others have added to the endpoint.
func TestRepairKeepsWhatOthersAdded(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		w.Spec.Tags = map[string]string{"team": "data"}
		w.UseTransport(t, adding(w.Sim, `"tags":{`, `"tags":{"policy":"audited",`), w.Sim.Account().APIKey, policy.RetryOptions{})
		if err := w.Sim.FailNextOperation(w.Spec.EndpointID.String(), "no capacity"); err != nil {
			t.Fatal(err)
		}
		if _, err := w.Client.Connect(t.Context(), w.Spec, nil); err == nil {
			t.Fatal("no error")
		}
		w.Restart(t)
		w.Connect(t)
		w.WantConnected(t)
		want := map[string]string{"team": "data", "policy": "audited"}
		if diff := cmp.Diff(want, w.Tags(t)); diff != "" {
			t.Errorf("tags (-want +got):\n%s", diff)
		}
	})
}

// adding changes the bodies of PUTs on their way to Azure, as Azure Policy does.
func adding(sim *simulator.Simulator, old, new string) policy.Transporter {
	return fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
		if r.Method != http.MethodPut {
			return sim.Do(r)
		}
		body, err := io.ReadAll(r.Body)
		if err != nil {
			return nil, err
		}
		body = bytes.Replace(body, []byte(old), []byte(new), 1)
		changed := r.Clone(r.Context())
		changed.Body, changed.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
		return sim.Do(changed)
	})
}

// A wait that takes longer than usual asks for a support ticket.
func TestLateWaitsNameSupport(t *testing.T) {
	t.Parallel()
	const hour = time.Hour
	for name, test := range map[string]struct {
		durations simulator.Durations
		want      string
		step      endpoint.Step
	}{
		"service":    {simulator.Durations{ServiceCreation: hour}, "the status has been Creating for ", endpoint.StepService},
		"acceptance": {simulator.Durations{Approval: hour, Acceptance: hour}, "the status has been Pending for ", endpoint.StepActive},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{Cluster: simulator.Cluster{JustCreated: true}, Durations: test.durations})
				ctx, cancel := context.WithTimeout(t.Context(), 30*time.Minute)
				defer cancel()
				if _, err := w.Client.Connect(ctx, w.Spec, nil); !errors.Is(err, context.DeadlineExceeded) {
					t.Fatalf("error %v", err)
				}
				told := 0
				for _, e := range w.Events {
					if e.Step == test.step && strings.Contains(e.Message, test.want) && strings.Contains(e.Message, "support ticket") {
						told++
					}
				}
				if told != 1 {
					t.Errorf("told %d times in %+v", told, w.Events)
				}
				w.Restart(t)
				var step endpoint.Reconciliation
				for range 30 {
					var err error
					if step, err = w.Client.Reconcile(t.Context(), w.Spec, &endpoint.ReconcileOptions{Previous: &step}); err != nil {
						t.Fatal(err)
					}
					time.Sleep(step.After)
				}
				if !strings.Contains(step.Message, test.want) || !strings.Contains(step.Message, "support ticket") {
					t.Errorf("Reconcile says %q", step.Message)
				}
			})
		})
	}
}

// One event reports what is confirmed, with the cloud's message.
func TestDoubtIsTold(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		w.Spec.NodeGroup.Cluster = "1"
		if _, err := w.Client.Connect(t.Context(), w.Spec, nil); !errors.Is(err, endpoint.ErrNotFound) {
			t.Fatalf("error %v, want ErrNotFound", err)
		}
		if len(w.Events) != 1 || w.Events[0].Step != endpoint.StepConfirm || !strings.Contains(w.Events[0].Message, "clusters/1") {
			t.Errorf("events %+v, want one that names the cluster", w.Events)
		}
	})
}

// Azure may keep the name of a deleted private endpoint for a while. Whoever replaces one waits
// that out, says so, and asks at most once a minute.
func TestNameOfADeletedEndpointIsWaitedFor(t *testing.T) {
	t.Parallel()
	const held = 25 * time.Minute
	all := fixture.Connectors()
	delete(all, "Plan")
	all["StepFleet"] = func(ctx context.Context, w *fixture.Clouds) error {
		return fixture.StepAll(ctx, w, false, endpoint.StepFleetOptions{})
	}
	cases := testsize.Table(t)
	for verb, connect := range all {
		cases.Add(verb, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				w.Connect(t)
				fixture.Check(t, w.Sim.RejectConnection(w.Spec.EndpointID.String(), "by mistake"))
				w.Sim.HoldEndpointNames(held)
				w.Spec.MaxReplacements = 1
				before, start := len(w.Sim.Journal()), time.Now()
				ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
				defer cancel()
				if err := connect(ctx, w); err == nil || strings.HasPrefix(verb, "Connect") && !strings.Contains(err.Error(), "may keep the name") {
					t.Errorf("after 10 minutes the error is %v", err)
				}
				fixture.Check(t, connect(t.Context(), w))
				w.WantConnected(t)
				refused := 0
				for _, entry := range w.Sim.Journal()[before:] {
					if entry.Method == http.MethodPut && entry.Status == http.StatusConflict {
						refused++
					}
				}
				if took := time.Since(start); took > held+15*time.Minute || refused < 5 || refused > int(held/time.Minute)+2 {
					t.Errorf("connected after %v, with %d requests refused", took, refused)
				}
			})
		})
	}
	cases.Run()
}

// A name that stays taken is the name of something else: the error says so after half an hour.
func TestNameThatStaysTaken(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		w.Connect(t)
		w.Sim.HoldEndpointNames(24 * time.Hour)
		fixture.Check(t, w.Client.Disconnect(t.Context(), w.Spec, nil))
		start := time.Now()
		_, err := w.Client.Connect(t.Context(), w.Spec, nil)
		if took := time.Since(start); !errors.Is(err, endpoint.ErrTemporary) || !strings.Contains(err.Error(), "another name") || took < 30*time.Minute || took > 35*time.Minute {
			t.Errorf("after %v the error is %v", took, err)
		}
	})
}
