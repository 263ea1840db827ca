package runner_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// lags returns how much reads of both clouds lag behind writes.
func lags() map[string]simulator.ReadLag {
	result := map[string]simulator.ReadLag{}
	for _, lag := range []time.Duration{5 * time.Second, 20 * time.Second, 45 * time.Second, 75 * time.Second} {
		for _, steady := range []bool{false, true} {
			result[fmt.Sprintf("%v, steady %t", lag, steady)] = simulator.ReadLag{Azure: lag, Operations: lag, TiDBCloud: lag, Steady: steady}
		}
	}
	result["Azure only"] = simulator.ReadLag{Azure: 30 * time.Second}
	result["TiDB Cloud only"] = simulator.ReadLag{TiDBCloud: 30 * time.Second}
	result["operations only"] = simulator.ReadLag{Operations: 30 * time.Second}
	return result
}

// With reads that lag behind writes, every verb and the next process reach the same end by the same
// changes as without.
func TestReadLagIsWaitedOut(t *testing.T) {
	t.Parallel()
	cases := testsize.Matrix(t, 3)
	for name, lag := range lags() {
		for verb, act := range fixture.Connectors() {
			if verb == "Plan" {
				continue // it changes nothing that could be read late
			}
			cases.Add(name+"/"+verb, func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					w := fixture.New(t, fixture.Options{Cluster: simulator.Cluster{JustCreated: true}, Lag: lag})
					w.Spec.MaxReplacements = 1
					for i := range 3 {
						before := len(w.Sim.Journal())
						if err := act(t.Context(), w); err != nil {
							t.Fatalf("call %d: %v", i+1, err)
						}
						w.WantConnected(t)
						want := 0
						if i == 0 {
							want = 2 // created and accepted
						}
						if w.Writes(before) != want {
							t.Errorf("call %d wrote %d times: %v", i+1, w.Writes(before), w.ChangesSince(before))
						}
						w.Restart(t)
					}
					if err := w.Client.Disconnect(t.Context(), w.MinimalSpec(), nil); err != nil {
						t.Fatalf("disconnect: %v", err)
					}
					w.WantDisconnected(t)
					w.Restart(t)
					if err := w.Client.Disconnect(t.Context(), w.MinimalSpec(), nil); err != nil {
						t.Fatalf("disconnect again: %v", err)
					}
				})
			})
		}
	}
	cases.Run()
}

// A replacement succeeds as well, and happens once.
func TestReadLagInAReplacement(t *testing.T) {
	t.Parallel()
	cases := testsize.Matrix(t, 4)
	for name, lag := range lags() {
		for situation, spoiling := range fixture.Damages() {
			cases.Add(name+"/"+situation, func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					w := fixture.New(t, fixture.Options{Lag: simulator.ReadLag{Azure: time.Nanosecond}})
					spoiling.Apply(t, w)
					if err := w.Sim.SetReadLag(lag); err != nil {
						t.Fatal(err)
					}
					w.Restart(t)
					w.Spec.MaxReplacements = 1
					w.Connect(t)
					w.WantConnected(t)
					if err := w.Sim.SetReadLag(simulator.ReadLag{}); err != nil {
						t.Fatal(err)
					}
					w.Restart(t)
					before := len(w.Sim.Journal())
					if w.Connect(t); w.Writes(before) != 0 {
						t.Errorf("afterwards it wrote %d times", w.Writes(before))
					}
				})
			})
		}
	}
	cases.Run()
}

// Disconnect finds what another process has just connected, although no replica shows it yet.
func TestDisconnectOfWhatIsNotSeenYet(t *testing.T) {
	t.Parallel()
	for name, lag := range lags() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{Lag: lag})
				service, err := w.Client.Service(t.Context(), w.Spec.NodeGroup, nil)
				if err != nil {
					t.Fatal(err)
				}
				ep, err := service.CreateEndpoint(t.Context(), w.Spec, nil)
				if err != nil {
					t.Fatal(err)
				}
				if err := ep.Accept(t.Context(), nil); err != nil {
					t.Fatal(err)
				}
				w.Restart(t)
				if err := w.Client.Disconnect(t.Context(), endpoint.Spec{NodeGroup: w.Spec.NodeGroup, EndpointID: w.Spec.EndpointID}, nil); err != nil {
					t.Fatal(err)
				}
				w.WantDisconnected(t)
			})
		})
	}
}
