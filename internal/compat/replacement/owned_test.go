package replacement

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// 795fb88f let a spec without an owner replace the broken endpoint of a fleet file.
const ownedFile = "owned_replacements.json.gz"

// ownedMoment is a moment of such a replacement.
type ownedMoment struct {
	moment
	Name string
}

// step takes one step from the saved state, and saves the new state.
func (m *moment) step(t *testing.T, client *endpoint.Client, resumed bool) (pause time.Duration, done bool, err error) {
	t.Helper()
	if m.Fleet == nil {
		m.Result, err = client.Reconcile(t.Context(), m.Spec, &endpoint.ReconcileOptions{State: m.Result.State})
		return m.Result.After, err != nil || m.Result.Action == endpoint.ActionNone, err
	}
	var fleet endpoint.Fleet
	check(t, json.Unmarshal(m.Fleet, &fleet))
	step, err := client.StepFleet(t.Context(), &fleet, &endpoint.StepFleetOptions{Resumed: resumed})
	check(t, err)
	m.Fleet, err = json.Marshal(&fleet)
	check(t, err)
	return time.Until(step.Next), step.Working == 0, fleet.Members()[0].Err
}

// recordOwned returns the moments after each step. After a step that changes a cloud, it adds the moment in which
// that step's result is lost.
func recordOwned(t *testing.T, state simulator.EndpointState, driver string) (all []ownedMoment) {
	t.Helper()
	clouds := endpointtest.ForTest(t, &endpointtest.Options{Simulator: simulator.Options{Record: true, Seed: 49}})
	sim, m := clouds.Simulator, moment{Spec: clouds.Spec}
	tags := map[string]string{"tidbprivatelink-fleet": "shop", "tidbprivatelink-cluster": m.Spec.NodeGroup.Cluster, "team": "orders"}
	_, err := sim.AddEndpoint(simulator.Endpoint{Name: m.Spec.EndpointID.Name, SubnetID: m.Spec.SubnetID.String(), State: state, Tags: tags})
	check(t, err)
	if m.Spec.MaxReplacements = 1; driver == "fleet" {
		var fleet endpoint.Fleet
		check(t, fleet.Set(m.Spec))
		m.Fleet, err = json.Marshal(&fleet)
		check(t, err)
	}
	for i := 1; ; i++ {
		lost, before := m, sim.Snapshot()
		pause, done, err := m.step(t, clouds.Client, false)
		check(t, err)
		var saved bytes.Buffer
		check(t, sim.Save(&saved))
		m.State, lost.State = saved.Bytes(), saved.Bytes()
		name := fmt.Sprintf("%s/%s/step %d", driver, state, i)
		all = append(all, ownedMoment{m, name})
		if !reflect.DeepEqual(before, sim.Snapshot()) {
			all = append(all, ownedMoment{lost, name + " is lost"})
		}
		if done {
			return all
		}
		time.Sleep(pause)
	}
}

// TestWriteOwned has written the data with 795fb88f.
func TestWriteOwned(t *testing.T) {
	dir := os.Getenv("COMPAT_WRITE")
	if dir == "" {
		t.Skip("COMPAT_WRITE is not set")
	}
	var all []ownedMoment
	for _, driver := range []string{"fleet", "Reconcile"} {
		for _, state := range []simulator.EndpointState{
			simulator.EndpointStateRejected, simulator.EndpointStateDisconnected, simulator.EndpointStateFailed, simulator.EndpointStateWrongAddress,
		} {
			synctest.Test(t, func(t *testing.T) { all = append(all, recordOwned(t, state, driver)...) })
		}
	}
	var file bytes.Buffer
	zip := gzip.NewWriter(&file)
	check(t, errors.Join(json.NewEncoder(zip).Encode(all), zip.Close()))
	check(t, os.WriteFile(filepath.Join(dir, ownedFile), file.Bytes(), 0o644))
}

func TestReplacementOfAFilesEndpointFinishesAndKeepsTheOwner(t *testing.T) {
	for _, m := range read[ownedMoment](t, "../795fb88f/data/"+ownedFile) {
		t.Run(m.Name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				sim := load(t, m.State)
				clouds := endpointtest.ForTest(t, &endpointtest.Options{World: sim})
				pause, done, err := m.step(t, clouds.Client, true)
				for !done {
					time.Sleep(pause)
					pause, done, err = m.step(t, clouds.Client, false)
				}
				check(t, err)
				got, err := clouds.Client.Get(t.Context(), m.Spec, nil)
				check(t, err)
				if got.State != endpoint.StateActive || got.Tags["tidbprivatelink-fleet"] != "shop" || got.Tags["team"] != "orders" {
					t.Errorf("got the state %s and the tags %v, want an Active endpoint with its tags", got.State, got.Tags)
				}
			})
		})
	}
}
