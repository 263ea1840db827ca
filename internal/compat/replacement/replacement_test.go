// Package replacement resumes the fleets and reconciliations that earlier releases saved during a replacement.
// 4f40f9d1 saved no settings, so the new endpoint must get them from Azure. 795fb88f replaced the endpoints of any owner.
// Package loader cannot test this, because the rollback check runs it with an earlier release.
package replacement

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"os"
	"path"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// moment has either a fleet, or a spec and a result of Reconcile.
type moment struct {
	State  json.RawMessage // of the simulator
	Fleet  json.RawMessage `json:",omitempty"`
	Spec   endpoint.Spec
	Result endpoint.Reconciliation
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func read[T any](t *testing.T, file string) (records []T) {
	t.Helper()
	data, err := os.ReadFile(file)
	check(t, err)
	zip, err := gzip.NewReader(bytes.NewReader(data))
	check(t, err)
	check(t, json.NewDecoder(zip).Decode(&records))
	if len(records) == 0 {
		t.Fatalf("%s has no records", file)
	}
	return records
}

// load moves the clock of the synctest bubble to the time of a saved simulator, and then loads it.
func load(t *testing.T, state json.RawMessage) *simulator.Simulator {
	t.Helper()
	sim, err := simulator.Load(bytes.NewReader(state), nil)
	check(t, err)
	time.Sleep(time.Until(sim.Now()))
	sim, err = simulator.Load(bytes.NewReader(state), nil)
	check(t, err)
	return sim
}

func (m moment) finish(t *testing.T, client *endpoint.Client) {
	var fleet endpoint.Fleet
	if m.Fleet != nil {
		check(t, json.Unmarshal(m.Fleet, &fleet))
	}
	for i := range 300 {
		if m.Fleet == nil {
			result, err := client.Reconcile(t.Context(), m.Spec, &endpoint.ReconcileOptions{State: m.Result.State})
			if check(t, err); result.Action == endpoint.ActionNone {
				return
			}
			m.Result = result
			time.Sleep(result.After)
			continue
		}
		step, err := client.StepFleet(t.Context(), &fleet, &endpoint.StepFleetOptions{Resumed: i == 0})
		if check(t, err); step.Ready == fleet.Len() {
			return
		}
		time.Sleep(time.Until(step.Next))
	}
	t.Fatal("the work does not end")
}

// rejected returns the rejected endpoint that the release has not deleted yet, if there is one.
func rejected(t *testing.T, sim *simulator.Simulator) (privatelink.PrivateEndpointID, bool) {
	for _, e := range sim.Snapshot().PrivateEndpoints {
		taggable := e.ConnectionStatus == "Rejected" // Azure does not update a disconnected endpoint
		if name := path.Base(e.ID); taggable && e.ProvisioningState == "Succeeded" && (name == "rejected" || name == "orders") {
			id, err := privatelink.ParsePrivateEndpointID(e.ID)
			check(t, err)
			return id, true
		}
	}
	return privatelink.PrivateEndpointID{}, false
}

func TestReplacementResumesAndKeepsTags(t *testing.T) {
	for _, name := range []string{"fleets", "reconciliations"} {
		tested := 0
		for i, m := range read[moment](t, "../4f40f9d1/data/"+name+".json.gz") {
			t.Run(fmt.Sprint(name, " after step ", i), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					sim := load(t, m.State)
					id, ok := rejected(t, sim)
					if !ok {
						t.Skip("no endpoint awaits its deletion")
					}
					tested++
					sim.ClearFaults() // the saved failure of an acceptance could meet any member
					clouds := endpointtest.ForTest(t, &endpointtest.Options{World: sim})
					_, err := clouds.Azure.BeginUpdatePrivateEndpointTags(t.Context(), id, map[string]string{"policy": "kept"}, nil)
					check(t, err)
					time.Sleep(time.Minute)

					m.finish(t, clouds.Client)
					e, err := clouds.Azure.GetPrivateEndpoint(t.Context(), id, nil)
					if check(t, err); e.Connections[0].Status != privatelink.ConnectionStatusApproved || e.Tags["policy"] != "kept" {
						t.Errorf("got %+v, want an approved endpoint with the tag", e)
					}
				})
			})
		}
		if tested == 0 {
			t.Errorf("no record of %s is in the middle of a replacement", name)
		}
	}
}
