package fleet_test

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/decide"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/wire"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// A step continues as long as any member has a request to send, and it keeps its shared reads until it ends. With
// slow responses and one request at a time, a step lasts longer than a member retries.
const (
	longStepMembers = 20
	longStepLatency = 4 * time.Second
)

// longSteps is a fleet whose requests are slow. Each request is sent once, so that every failure reaches the fleet.
type longSteps struct {
	*fixture.Clouds
	fleet endpoint.Fleet

	mu   sync.Mutex
	sent map[wire.Request]int
}

// newLongSteps returns a fleet that is about to create or remove its endpoints. fails reports whether the n-th
// request of a kind gets a 503 response, counting from 1.
func newLongSteps(t *testing.T, removes bool, fails func(kind wire.Request, n int) bool) *longSteps {
	t.Helper()
	s := &longSteps{Clouds: fixture.New(t, fixture.Options{}), sent: map[wire.Request]int{}}
	for _, spec := range s.Specs(longStepMembers) {
		fixture.Check(t, s.fleet.Set(spec))
		if removes {
			_, err := s.Sim.AddEndpoint(simulator.Endpoint{Name: spec.EndpointID.Name, SubnetID: spec.SubnetID.String()})
			fixture.Check(t, err)
			s.fleet.Remove(spec.EndpointID)
		}
	}
	s.UseTransport(t, fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
		time.Sleep(longStepLatency)
		kind := wire.RequestOf(r)
		s.mu.Lock()
		s.sent[kind]++
		n := s.sent[kind]
		s.mu.Unlock()
		if fails(kind, n) {
			return wire.Refusal(r, http.StatusServiceUnavailable), nil
		}
		return s.Sim.Do(r)
	}), s.Sim.Account().APIKey, policy.RetryOptions{MaxRetries: -1})
	return s
}

// finish takes steps until every member has its result. It returns the members' errors and the longest step.
func (s *longSteps) finish(t *testing.T) (failures []error, longest time.Duration) {
	t.Helper()
	for range 1000 {
		start := time.Now()
		step, err := s.Client.StepFleet(t.Context(), &s.fleet, &endpoint.StepFleetOptions{Concurrency: 1})
		fixture.Check(t, err)
		longest = max(longest, time.Since(start))
		if step.Working > 0 {
			time.Sleep(time.Until(step.Next))
			continue
		}
		for _, m := range s.fleet.Members() {
			if m.Err != nil {
				failures = append(failures, m.Err)
			}
		}
		return failures, longest
	}
	t.Fatal("the fleet does not finish")
	return nil, 0
}

func TestLongStepOutlastsOneFailedRequest(t *testing.T) {
	t.Parallel()
	for name, removes := range map[string]bool{"creation": false, "removal": true} {
		var kinds []wire.Request
		synctest.Test(t, func(t *testing.T) {
			s := newLongSteps(t, removes, func(wire.Request, int) bool { return false })
			s.finish(t)
			kinds = slices.Sorted(maps.Keys(s.sent))
		})
		if !slices.Contains(kinds, wire.Validate) {
			t.Fatalf("the %s sends %q, but no role check", name, kinds)
		}
		for _, failing := range kinds {
			t.Run(fmt.Sprint(name, ", ", failing), func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					s := newLongSteps(t, removes, func(kind wire.Request, n int) bool { return kind == failing && n == 1 })
					failures, longest := s.finish(t)
					if len(failures) > 0 {
						t.Fatalf("%d of %d members have failed: %v", len(failures), longStepMembers, failures[0])
					}
					if s.sent[failing] == 0 || longest <= decide.DefaultConfirmAfter {
						t.Errorf("got %d such requests and steps of up to %v, want a failure and a step that outlasts the retries", s.sent[failing], longest)
					}
					if removes {
						s.WantDisconnected(t)
					} else if got := s.Active(t); got != longStepMembers {
						t.Errorf("%d of %d endpoints are Active", got, longStepMembers)
					}
				})
			})
		}
	}
}

func TestMembersShareARoleCheckThatKeepsFailing(t *testing.T) {
	t.Parallel()
	for _, delay := range []time.Duration{0, 45 * time.Second} {
		t.Run(fmt.Sprint("after ", delay), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newLongSteps(t, true, func(kind wire.Request, _ int) bool {
					if kind == wire.Validate {
						time.Sleep(delay)
					}
					return kind == wire.Validate
				})
				failures, _ := s.finish(t)
				if len(failures) != longStepMembers || endpoint.CodeOf(failures[0]) != endpoint.CodeUnavailable {
					t.Errorf("got the failures %v, want Unavailable for every member", failures)
				}
				if got := s.sent[wire.Validate]; got != decide.ConfirmReads {
					t.Errorf("got %d role checks, want one for each of the %d attempts", got, decide.ConfirmReads)
				}
				if got := s.Active(t); got != longStepMembers {
					t.Errorf("%d of %d endpoints are left, want no deletion without a role check", got, longStepMembers)
				}
			})
		})
	}
}
