package temporal

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// storedMoment is what a run of 4f40f9d1 would have handed over after one step of a replacement, and the simulator
// state at that time. The rejected endpoint has the tag policy=kept, which its spec omits.
type storedMoment struct {
	State     State
	Simulator json.RawMessage
}

func TestStoredRunsResumeInTheMiddleOfAReplacement(t *testing.T) {
	t.Parallel()
	data, err := os.ReadFile("testdata/replacement-4f40f9d1.json.gz")
	var moments []storedMoment
	if err != nil || packed(data).decode(&moments) != nil || len(moments) == 0 {
		t.Fatalf("got %d moments, and the error %v", len(moments), err)
	}
	for i, moment := range moments {
		t.Run(fmt.Sprint("after step ", i), func(t *testing.T) {
			bothWays(t, "lost", func(t *testing.T, lost bool) {
				d := &drivenFleet{entity: newEntity(Input{State: &moment.State}), t: t}
				var sim *simulator.Simulator
				for range 2 { // the first load only shows the time to which the fake clock must move
					sim, err = simulator.Load(bytes.NewReader(moment.Simulator), nil)
					d.must(err)
					time.Sleep(time.Until(sim.Now()))
				}
				d.clouds = endpointtest.ForTest(t, &endpointtest.Options{World: sim})
				d.worker, d.Lost = d.clouds.Client, lost
				before := sim.Snapshot().PrivateEndpoints
				inherits := len(before) == 1 && before[0].ProvisioningState != "Deleting" && d.tagsOf(before[0].ID)["policy"] == "kept"

				d.settle()
				after := sim.Snapshot()
				if len(after.PrivateEndpoints) != 1 || len(after.Connections) != 1 || d.Last.Step.Ready != 1 {
					t.Fatalf("got %+v, want one ready endpoint", d.Last.Step)
				}
				if e := after.PrivateEndpoints[0]; e.ConnectionStatus != "Approved" || inherits && d.tagsOf(e.ID)["policy"] != "kept" {
					t.Errorf("got %+v, want an approved endpoint with the tags that it still had", e)
				}
			})
		})
	}
}
