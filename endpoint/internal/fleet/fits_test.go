package fleet_test

import (
	"encoding/json"
	"maps"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Each broken endpoint has 3 KiB of tags, which its member must save before it replaces the endpoint.
func TestFitsPostponesReplacements(t *testing.T) {
	t.Parallel()
	const endpoints, mark = 10, "saved-setting"
	tags := map[string]string{mark: "1"}
	for name := range strings.SplitSeq("abcdefghijkl", "") {
		tags[name] = strings.Repeat("x", 250)
	}
	for name, test := range map[string]struct {
		fits   func() bool
		atOnce int
	}{
		"no limit":    {nil, endpoints},
		"enough room": {func() bool { return true }, endpoints},
		"no room":     {func() bool { return false }, 2},
	} {
		synctest.Test(t, func(t *testing.T) {
			w := fixture.New(t, fixture.Options{})
			w.Spec.MaxReplacements = 1
			var fleet endpoint.Fleet
			for _, spec := range w.Specs(endpoints) {
				_, err := w.Sim.AddEndpoint(simulator.Endpoint{Name: spec.EndpointID.Name, SubnetID: spec.SubnetID.String(), State: simulator.EndpointStateDisconnected, Tags: tags})
				fixture.Check(t, err)
				fixture.Check(t, fleet.Set(spec))
			}
			most := 0
			for end := time.Now().Add(3 * time.Hour); time.Now().Before(end); {
				step, err := w.Client.StepFleet(t.Context(), &fleet, &endpoint.StepFleetOptions{Fits: test.fits})
				fixture.Check(t, err)
				saved, err := json.Marshal(&fleet)
				fixture.Check(t, err)
				most = max(most, strings.Count(string(saved), mark))
				if step.Working == 0 {
					break
				}
				time.Sleep(time.Until(step.Next))
			}
			if active := w.Active(t); most != test.atOnce || active != endpoints {
				t.Errorf("%s: saved %d replacements at once and repaired %d endpoints, want %d and %d", name, most, active, test.atOnce, endpoints)
			}
			for _, w.Spec = range w.Specs(endpoints) {
				if !maps.Equal(w.Tags(t), tags) {
					t.Errorf("%s: the replacement %s has lost tags", name, w.Spec.EndpointID.Name)
				}
			}
		})
	}
}
