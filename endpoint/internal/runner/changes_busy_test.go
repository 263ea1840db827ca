package runner_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// A request that nobody answers costs one try, also if all endpoints of a fleet wait for it.
func TestSilentRequestCostsOneTry(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, path := range []string{"clusters/*", "privateLinkService", "virtualNetworks/*", "privateEndpoints/*", "privateEndpointConnections"} {
		for _, method := range []string{"GET", "PUT", "POST"} {
			cases.Add(method+" "+path, func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					w := fixture.New(t, fixture.Options{})
					err := w.Sim.InjectFault(simulator.Fault{Method: method, Path: path, Kind: simulator.FaultKindDelayReply, Delay: -1, MayMiss: true})
					if err != nil {
						t.Fatal(err)
					}
					start := time.Now()
					for result := range w.Client.ConnectAll(t.Context(), w.Specs(5), nil) {
						if result.Err != nil {
							t.Error(result.Err)
						}
					}
					if took := time.Since(start); took > 15*time.Minute {
						t.Errorf("took %v", took)
					}
				})
			})
		}
	}
	cases.Run()
}

// An operation that ends because something else is busy is begun again, but not for ever.
func TestOperationThatIsBusyIsBegunAgain(t *testing.T) {
	t.Parallel()
	for _, code := range []string{"RetryableError", "ReferencedResourceNotProvisioned", "AnotherOperationInProgress"} {
		for verb, connect := range fixture.Connectors() {
			if verb == "Plan" || verb == "Reconcile" { // which does not see why an operation failed
				continue
			}
			for _, times := range []int{2, -1} {
				t.Run(fmt.Sprintf("%s/%s/%d times", code, verb, times), func(t *testing.T) {
					t.Parallel()
					synctest.Test(t, func(t *testing.T) {
						w := fixture.New(t, fixture.Options{})
						err := w.Sim.InjectFault(simulator.Fault{Method: "PUT", Path: "privateEndpoints/*", Times: times, Kind: simulator.FaultKindRefuse, Status: 409, Code: code, Later: true})
						if err != nil {
							t.Fatal(err)
						}
						ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
						defer cancel()
						err = connect(ctx, w)
						if times > 0 {
							if err != nil {
								t.Fatal(err)
							}
							w.WantConnected(t)
							return
						}
						if err == nil || !strings.Contains(err.Error(), code) || ctx.Err() != nil {
							t.Errorf("error %v, want one with %s in time", err, code)
						}
					})
				})
			}
		}
	}
}

// A 429 about something busy holds up one endpoint, not all of its subscription.
func TestBusyResourceHoldsUpOneEndpoint(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		specs := w.Specs(20)
		err := w.Sim.InjectFault(simulator.Fault{
			Method: "PUT", Path: "privateEndpoints/" + specs[0].EndpointID.Name, Times: 5,
			Kind: simulator.FaultKindRefuse, Status: 429, Code: "RetryableErrorDueToAnotherOperation", RetryAfter: 2 * time.Minute,
		})
		if err != nil {
			t.Fatal(err)
		}
		start := time.Now()
		for result := range w.Client.ConnectAll(t.Context(), specs, nil) {
			if result.Err != nil {
				t.Error(result.Err)
			}
			if took := time.Since(start); result.Index != 0 && took > 8*time.Minute {
				t.Errorf("%s took %v", result.Spec.EndpointID.Name, took)
			}
		}
	})
}

// A token that has expired is replaced, whatever the request.
func TestExpiredTokenIsReplaced(t *testing.T) {
	t.Parallel()
	for _, method := range []string{"GET", "PUT", "DELETE"} {
		t.Run(method, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				err := w.Sim.InjectFault(simulator.Fault{Method: method, Path: "privateEndpoints/*", Kind: simulator.FaultKindExpireCredentials})
				if err != nil {
					t.Fatal(err)
				}
				w.Connect(t)
				if err := w.Client.Disconnect(t.Context(), w.MinimalSpec(), nil); err != nil {
					t.Error(err)
				}
			})
		})
	}
}

// A spec that names what is not there is refused within seconds by every verb.
func TestTypoIsToldWithinSeconds(t *testing.T) {
	t.Parallel()
	for name, mistype := range map[string]func(*endpoint.Spec){
		"cluster": func(s *endpoint.Spec) { s.NodeGroup.Cluster = "12345" },
		"subnet":  func(s *endpoint.Spec) { s.SubnetID.Name = "defualt" },
		"network": func(s *endpoint.Spec) { s.SubnetID.VirtualNetworkName = "vent" },
	} {
		for verb, connect := range fixture.Connectors() {
			t.Run(name+"/"+verb, func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					w := fixture.New(t, fixture.Options{})
					mistype(&w.Spec)
					start := time.Now()
					if err := connect(t.Context(), w); !errors.Is(err, endpoint.ErrNotFound) {
						t.Errorf("error %v, want ErrNotFound", err)
					}
					if took := time.Since(start); took > 30*time.Second {
						t.Errorf("told after %v", took)
					}
				})
			})
		}
	}
}

// Every verb tells, with its age and a remedy, that a cloud takes too long: TiDB Cloud over an
// acceptance, Azure over a creation.
func TestLateCloudIsToldByEveryVerb(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		durations simulator.Durations
		want      string
	}{
		"TiDB Cloud": {simulator.Durations{Acceptance: 40 * time.Minute}, "support ticket"},
		"Azure":      {simulator.Durations{PrivateEndpoint: 40 * time.Minute}, "activity log"},
	} {
		for verb, connect := range fixture.Connectors() {
			if verb == "Plan" || verb == "Reconcile" { // which returns it, see TestReconcile
				continue
			}
			t.Run(name+"/"+verb, func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					w := fixture.New(t, fixture.Options{Durations: test.durations})
					if err := connect(t.Context(), w); err != nil {
						t.Fatal(err)
					}
					told := 0
					for _, e := range w.Events {
						if strings.Contains(e.Message, test.want) && strings.Contains(e.Message, "usually changes within") {
							told++
						}
					}
					if told != 1 {
						t.Errorf("told %d times in %+v", told, w.Events)
					}
				})
			})
		}
	}
}
