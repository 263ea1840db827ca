package recipes

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/alloctest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// This file checks the recipe of TestSharedSimulator. It is not part of the recipe.

func TestSharedSimulatorIsLinear(t *testing.T) {
	alloctest.Linear(t, 15, func(n int) uint64 {
		clouds := newSharedClouds(t)
		return alloctest.Bytes(func() {
			for i := range n {
				name := "pe-" + strconv.Itoa(i)
				t.Run(name, func(t *testing.T) { testOnSharedClouds(t, clouds, name) })
			}
		})
	})
}

// failures is a test that collects its failures.
type failures struct {
	testing.TB
	messages []string
}

func (f *failures) Errorf(format string, args ...any) {
	f.messages = append(f.messages, fmt.Sprintf(format, args...))
}

// addEntries adds n entries to the journal, one for each request.
func addEntries(t *testing.T, sim *simulator.Simulator, n int) {
	t.Helper()
	for range n {
		resp, err := sim.Do(httptest.NewRequestWithContext(t.Context(), http.MethodGet, "https://management.azure.com/subscriptions", nil))
		if err != nil {
			t.Fatal(err)
		}
		_ = resp.Body.Close()
	}
}

func TestJournalFromNow(t *testing.T) {
	t.Parallel()
	const limit = 4
	for name, test := range map[string]struct {
		before, after int // the numbers of entries
		dropped       bool
	}{
		"empty journal": {before: 0, after: 2},
		"nothing added": {before: 2 * limit, after: 0},
		"full journal":  {before: 2 * limit, after: 2},
		"overflow":      {before: 2, after: 2 * limit, dropped: true},
	} {
		sim := simulator.New(&simulator.Options{JournalLimit: limit})
		addEntries(t, sim, test.before)
		added := journalFromNow(sim)
		addEntries(t, sim, test.after)
		if got, want := len(added()), min(test.after, limit); got != want {
			t.Errorf("%s: got %d entries, want %d", name, got, want)
		}
		reported := &failures{TB: t}
		added().AssertWrites(reported)
		if text := strings.Join(reported.messages, "\n"); strings.Contains(text, "entries were dropped") != test.dropped {
			t.Errorf("%s: AssertWrites reports %q, want a report of dropped entries: %t", name, text, test.dropped)
		}
	}
}
