package runner_test

import (
	"context"
	"errors"
	"net/http"
	"path"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// unusableResponses returns lasting faults that tell a read nothing.
func unusableResponses() map[string]simulator.Fault {
	return map[string]simulator.Fault{
		"unavailable": {Status: http.StatusServiceUnavailable, Times: -1},
		"throttled":   {Status: http.StatusTooManyRequests, RetryAfter: 9 * time.Minute, Times: -1},
		"reset":       {Kind: simulator.FaultKindResetBefore, Times: -1},
		"silent":      {Kind: simulator.FaultKindResetBefore, Delay: -1, Times: -1},
	}
}

func inject(t *testing.T, w *fixture.Clouds, fault simulator.Fault, method, pattern string) {
	t.Helper()
	fault.Method, fault.Path = method, pattern
	fixture.Check(t, w.Sim.InjectFault(fault))
}

func createEndpoint(ctx context.Context, w *fixture.Clouds) error {
	service, err := w.Client.Service(ctx, w.Spec.NodeGroup, nil)
	if err == nil {
		_, err = service.CreateEndpoint(ctx, w.Spec, nil)
	}
	return err
}

func blockingCreators() map[string]func(context.Context, *fixture.Clouds) error {
	return map[string]func(context.Context, *fixture.Clouds) error{"CreateEndpoint": createEndpoint, "Connect": fixture.Connectors()["Connect"]}
}

// hiddenNetwork returns clouds whose spec has a subnet that exists, but that reads do not show yet.
func hiddenNetwork(t *testing.T) *fixture.Clouds {
	t.Helper()
	w := fixture.New(t, fixture.Options{Lag: simulator.ReadLag{Azure: 100 * time.Second, Steady: true}})
	w.Spec.SubnetID.VirtualNetworkName, w.Spec.SubnetID.Name = "fresh", "db"
	w.PutInAzure(t, path.Dir(path.Dir(w.Spec.SubnetID.String())), `{"location":"eastus2","properties":{
		"addressSpace":{"addressPrefixes":["10.9.0.0/16"]},"subnets":[{"name":"db","properties":{"addressPrefix":"10.9.0.0/24"}}]}}`)
	if _, err := w.Azure.GetSubnet(t.Context(), w.Spec.SubnetID, nil); !errors.Is(err, endpoint.ErrNotFound) {
		t.Fatalf("got %v, want the subnet to be hidden", err)
	}
	return w
}

func TestCreationInANetworkThatReadsStillHide(t *testing.T) {
	t.Parallel()
	for name, call := range blockingCreators() {
		inBubble(t, name, func(t *testing.T) { fixture.Check(t, call(t.Context(), hiddenNetwork(t))) })
		for response, fault := range map[string]simulator.Fault{
			"unavailable": {Status: http.StatusServiceUnavailable},
			"throttled":   {Status: http.StatusTooManyRequests, RetryAfter: time.Second},
			"lost":        {Kind: simulator.FaultKindLoseReply},
			"busy":        {Status: http.StatusTooManyRequests, Code: "ReferencedResourceNotProvisioned", For: 20 * time.Second},
		} {
			inBubble(t, name+" "+response, func(t *testing.T) {
				w := hiddenNetwork(t)
				inject(t, w, fault, http.MethodPut, "")
				fixture.Check(t, call(t.Context(), w))
			})
		}
		inBubble(t, name+" always lost", func(t *testing.T) {
			w := hiddenNetwork(t)
			inject(t, w, simulator.Fault{Kind: simulator.FaultKindLoseReply, Times: -1}, http.MethodPut, "")
			if err := call(t.Context(), w); !errors.Is(err, endpoint.ErrNotFound) || !strings.Contains(err.Error(), "the private endpoint may exist") {
				t.Errorf("got %v, want NotFound with what may remain", err)
			}
		})
	}
}

func TestMistypedSubnetIsNotFoundWhateverTheCreationGets(t *testing.T) {
	t.Parallel()
	faults := unusableResponses()
	faults["denied"] = simulator.Fault{Status: http.StatusForbidden, Code: "AuthorizationFailed", Times: -1}
	faults["throttled briefly"] = simulator.Fault{Status: http.StatusTooManyRequests, RetryAfter: time.Second, Times: -1}
	for name, call := range blockingCreators() {
		for response, fault := range faults {
			inBubble(t, name+" "+response, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				w.Spec.SubnetID.Name = "typo"
				inject(t, w, fault, http.MethodPut, "")
				start := time.Now()
				err := call(t.Context(), w)
				if took := time.Since(start); endpoint.CodeOf(err) != endpoint.CodeNotFound || took > 30*time.Second {
					t.Errorf("got %v after %v, want NotFound within 30 seconds", err, took)
				}
			})
		}
	}
}

func TestMistypedSubnetKeepsAFailedRegistration(t *testing.T) {
	t.Parallel()
	inBubble(t, "Connect", func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		fixture.Damages()["failed"].Apply(t, w)
		if _, err := w.Client.Connect(t.Context(), w.Spec, nil); !errors.Is(err, endpoint.ErrUnusable) {
			t.Fatalf("got %v, want a failed registration", err)
		}
		w.DeleteInAzure(t, true)
		w.Spec.SubnetID.Name, w.Spec.MaxReplacements = "typo", 1
		before := len(w.Sim.Journal())
		_, err := w.Client.Connect(t.Context(), w.Spec, nil)
		if changes := w.ChangesSince(before); !errors.Is(err, endpoint.ErrNotFound) || len(changes) > 0 {
			t.Errorf("got %v after the changes %v, want NotFound and no change", err, changes)
		}
	})
}

func TestUnansweredChecksDoNotStopACreation(t *testing.T) {
	t.Parallel()
	for response, fault := range unusableResponses() {
		for name, call := range blockingCreators() {
			inBubble(t, name+" "+response, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{Durations: simulator.NoDurations()})
				inject(t, w, fault, http.MethodGet, "virtualNetworks/*")
				inject(t, w, fault, http.MethodGet, "networkInterfaces/none")
				if name == "Connect" && fault.RetryAfter == 0 { // TiDB Cloud has one rate limit for all requests
					validation := fault
					validation.Operation = simulator.OperationValidation
					inject(t, w, validation, "", "")
				}
				start := time.Now()
				fixture.Check(t, call(endingIn(t, 10*time.Second), w))
				if took := time.Since(start); took > 0 && response != "silent" {
					t.Errorf("took %v, want no wait", took)
				}
			})
		}
	}
}

func TestRejectedCreationRepeatsAnUnansweredCheck(t *testing.T) {
	t.Parallel()
	for want, mistake := range map[endpoint.Code]func(*fixture.Clouds){
		endpoint.CodeNotFound:        func(w *fixture.Clouds) { w.Spec.SubnetID.Name = "typo" },
		endpoint.CodeInvalidArgument: func(w *fixture.Clouds) { w.Spec.PrivateIPAddress = "192.168.0.9" },
		endpoint.CodeMismatch: func(w *fixture.Clouds) {
			w.Sim.AddVirtualNetwork(simulator.VirtualNetwork{Name: "far", Location: "westus2"})
			w.Spec.SubnetID.VirtualNetworkName = "far"
		},
	} {
		inBubble(t, string(want), func(t *testing.T) {
			w := fixture.New(t, fixture.Options{})
			mistake(w)
			inject(t, w, simulator.Fault{Status: http.StatusServiceUnavailable}, http.MethodGet, "virtualNetworks/*")
			start := time.Now()
			err := createEndpoint(t.Context(), w)
			if took := time.Since(start); endpoint.CodeOf(err) != want || took > 10*time.Second {
				t.Errorf("got %v after %v, want %s within 10 seconds", err, took, want)
			}
		})
	}
}

func TestCreateEndpointReturnsWhatItCannotConfirm(t *testing.T) {
	t.Parallel()
	for response, fault := range unusableResponses() {
		inBubble(t, response, func(t *testing.T) {
			w := fixture.New(t, fixture.Options{})
			fixture.Damages()["rejected"].Apply(t, w)
			service, start := w.Service(t), time.Now()
			fault.Skip = 1
			inject(t, w, fault, http.MethodGet, "privateEndpoints/*")
			ep, err := service.CreateEndpoint(endingIn(t, 5*time.Minute), w.Spec, nil)
			fixture.Check(t, err)
			if took := time.Since(start); ep.Snapshot().ConnectionStatus != privatelink.ConnectionStatusRejected || took > 150*time.Second {
				t.Errorf("got %v after %v, want the rejected endpoint within half of the deadline", ep, took)
			}
		})
	}
	inBubble(t, "a proxy's 404", func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		fixture.Damages()["rejected"].Apply(t, w)
		inject(t, w, simulator.Fault{Status: http.StatusNotFound, Body: "404 page not found", Times: -1}, http.MethodGet, "privateEndpointConnections/*")
		fixture.Check(t, createEndpoint(t.Context(), w))
	})
	inBubble(t, "endless deletion", func(t *testing.T) {
		w := fixture.New(t, fixture.Options{Durations: simulator.Durations{ConnectionDeletion: time.Hour}})
		fixture.Damages()["being deleted"].Apply(t, w)
		ep, err := w.Service(t).CreateEndpoint(endingIn(t, 5*time.Minute), w.Spec, nil)
		fixture.Check(t, err)
		if status := ep.Snapshot().Connection.Status; status != endpoint.StatusDeleting {
			t.Errorf("got %v, want Deleting", status)
		}
	})
	inBubble(t, "canceled", func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		fixture.Damages()["rejected"].Apply(t, w)
		ctx, cancel := context.WithCancel(t.Context())
		time.AfterFunc(time.Minute, cancel)
		if err := createEndpoint(ctx, w); !errors.Is(err, context.Canceled) {
			t.Errorf("got %v, want a cancellation", err)
		}
	})
}

func TestVerifyNeedsNoListOfOtherClusters(t *testing.T) {
	t.Parallel()
	faults := unusableResponses()
	faults["invalid"] = simulator.Fault{Status: http.StatusBadRequest, Times: -1}
	delete(faults, "throttled") // TiDB Cloud has one rate limit for all requests
	for response, fault := range faults {
		inBubble(t, response, func(t *testing.T) {
			w := fixture.New(t, fixture.Options{})
			ep := w.Create(t)
			inject(t, w, fault, http.MethodGet, "tidbNodeGroups/-/privateEndpointConnections")
			report, err := ep.Verify(endingIn(t, 5*time.Second), nil)
			fixture.Check(t, err)
			if rest := fixture.NotPassed(report); len(rest) != 1 || rest[endpoint.CheckNameElsewhere] != endpoint.OutcomeSkipped {
				t.Errorf("got %v, want only Elsewhere to be skipped", rest)
			}
		})
	}
}

func TestCreateEndpointReturnsNoSuccessorDuringAnOutage(t *testing.T) {
	t.Parallel()
	inBubble(t, "another network", func(t *testing.T) {
		w := fixture.New(t, fixture.Options{Durations: simulator.NoDurations()})
		fixture.Damages()["rejected"].Apply(t, w)
		w.Sim.AddVirtualNetwork(simulator.VirtualNetwork{Name: "other", Location: "eastus2"})
		service, successor := w.Service(t), (&fixture.Site{Clouds: w}).Parameters(t)
		successor.SubnetID.VirtualNetworkName = "other"
		ctx, done := endingIn(t, 10*time.Minute), make(chan error, 1)
		go func() {
			_, err := service.CreateEndpoint(ctx, w.Spec, nil)
			done <- err
		}()
		synctest.Wait()
		inject(t, w, unusableResponses()["unavailable"], http.MethodGet, "privateLinkService")
		w.DeleteInAzure(t, false)
		_, err := w.Azure.BeginCreatePrivateEndpoint(ctx, w.Spec.EndpointID, successor, nil)
		fixture.Check(t, err)
		if err := <-done; endpoint.CodeOf(err) != endpoint.CodeUnavailable {
			t.Errorf("got %v, want the outage", err)
		}
	})
}

func TestHintsDoNotUseUpTheDeadline(t *testing.T) {
	t.Parallel()
	for response, fault := range unusableResponses() {
		inBubble(t, "Accept "+response, func(t *testing.T) {
			w := fixture.New(t, fixture.Options{})
			ep := w.Create(t)
			inject(t, w, simulator.Fault{Status: http.StatusBadRequest}, http.MethodPost, "")
			inject(t, w, fault, http.MethodGet, "clusters/*")
			fixture.Check(t, ep.Accept(endingIn(t, time.Minute), nil))
		})
		inBubble(t, "Plan "+response, func(t *testing.T) {
			w := fixture.New(t, fixture.Options{})
			inject(t, w, fault, http.MethodGet, "locks")
			start := time.Now()
			_, err := w.Client.Plan(endingIn(t, 20*time.Second), w.Spec, nil)
			if took := time.Since(start); err != nil || took > 5*time.Second {
				t.Errorf("got %v after %v, want a plan within a quarter of the deadline", err, took)
			}
		})
	}
}

func TestTimeoutMatchesThePauseOfAnOptionalRead(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		subnet    string
		pause     time.Duration
		code      endpoint.Code
		throttled bool
	}{
		"during the pause": {"default", 5 * time.Minute, endpoint.CodeTimeout, true},
		"after the pause":  {"default", 30 * time.Second, endpoint.CodeTimeout, false},
		"permanent error":  {"typo", 5 * time.Minute, endpoint.CodeNotFound, false},
	} {
		inBubble(t, name, func(t *testing.T) {
			w := fixture.New(t, fixture.Options{})
			w.Spec.SubnetID.Name = test.subnet
			inject(t, w, simulator.Fault{Status: http.StatusTooManyRequests, RetryAfter: test.pause}, http.MethodGet, "virtualNetworks/*")
			_, err := w.Client.Connect(endingIn(t, time.Minute), w.Spec, nil)
			limited, temporary := errors.Is(err, endpoint.ErrRateLimited), errors.Is(err, endpoint.ErrTemporary)
			if endpoint.CodeOf(err) != test.code || limited != test.throttled || temporary != test.throttled {
				t.Errorf("got %v, want %s, and throttled to be %v", err, test.code, test.throttled)
			}
		})
	}
}
