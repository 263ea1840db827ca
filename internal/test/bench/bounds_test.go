package bench

import (
	"net/http"
	"runtime"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/alloctest"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/race"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// meter is a transport that counts the allocations of a simulator.
type meter struct {
	sim         *simulator.Simulator
	allocations uint64
}

func (m *meter) count(f func()) { m.allocations += alloctest.Objects(f) }

func (m *meter) Do(request *http.Request) (response *http.Response, err error) {
	m.count(func() { response, err = m.sim.Do(request) })
	return response, err
}

// TestPrivateEndpointBounds limits the simulator's allocations for one flow. It excludes the client's
// allocations, which differ by a third between Go versions.
func TestPrivateEndpointBounds(t *testing.T) {
	const most = 124
	const runs = 2000
	if race.Enabled {
		t.Skip("the race detector allocates, too")
	}
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // keeps other goroutines out of the count

	var m meter
	s := &subject{
		settle: func() { m.count(func() { m.sim.Advance(simulator.DefaultDurations().PrivateEndpoint) }) },
		renew: func(s *subject) {
			var subnet, service string
			m.count(func() { m.sim, subnet, service = world() })
			s.client = newClient(t, m.sim.Account().SubscriptionID, m.sim.Credential(), &m)
			s.body = endpointBody(subnet, service)
		},
	}
	s.renew(s)
	for run := range 1 + runs {
		if err := s.flow(t.Context()); err != nil {
			t.Fatal(err)
		}
		if run == 0 {
			m.allocations = 0 // the first flow fills caches
		}
	}
	got := m.allocations / runs
	t.Logf("figure: the simulator makes %d allocations per flow", got)
	if got == 0 || got > most {
		t.Errorf("got %d allocations per flow, want 1 to %d", got, most)
	}
}
