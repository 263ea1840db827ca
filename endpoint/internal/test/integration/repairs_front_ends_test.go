package integration

import (
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/fleetfile"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
)

// frontEnd manages the fixture's spec. It uses a new client for each call, so it knows only what it saves.
type frontEnd interface {
	// apply works on the current spec until the endpoint is connected or has an error.
	apply(t *testing.T, w *fixture.Clouds) error
	// remove deletes the endpoint, and waits for the result.
	remove(t *testing.T, w *fixture.Clouds)
}

type savedFleet struct{ *endpoint.Fleet }

func newSavedFleet() *savedFleet { return &savedFleet{new(endpoint.Fleet)} }

func (f *savedFleet) apply(t *testing.T, w *fixture.Clouds) error {
	check(t, f.Set(w.Spec))
	f.LookNow()
	f.settle(t, w)
	return f.Members()[0].Err
}

func (f *savedFleet) remove(t *testing.T, w *fixture.Clouds) {
	f.Remove(w.Spec.ID())
	f.settle(t, w)
}

func (f *savedFleet) settle(t *testing.T, w *fixture.Clouds) {
	f.Fleet, _ = w.Steps(t, f.Fleet, w.Sim, endpoint.StepFleetOptions{})
}

type controller struct{ state string }

func (c *controller) apply(t *testing.T, w *fixture.Clouds) error { return c.settle(t, w, false) }

func (c *controller) remove(t *testing.T, w *fixture.Clouds) {
	check(t, c.settle(t, w, true))
	c.state = ""
}

func (c *controller) settle(t *testing.T, w *fixture.Clouds, deleted bool) error {
	for range 200 {
		w.Restart(t)
		reconcile := w.Client.Reconcile
		if deleted {
			reconcile = w.Client.ReconcileDisconnect
		}
		result, err := reconcile(t.Context(), w.Spec, &endpoint.ReconcileOptions{State: c.state})
		c.state = result.State
		if err != nil || result.Action == endpoint.ActionNone {
			return err
		}
		time.Sleep(result.After)
	}
	t.Fatal("the reconciliation does not end")
	return nil
}

type fleetFile struct{}

func (f fleetFile) apply(t *testing.T, w *fixture.Clouds) error {
	result, _ := f.plan(t, w, w.Spec.NodeGroup.Cluster, nil).Apply(t.Context(), nil)
	return result.Entries[0].Err
}

func (f fleetFile) remove(t *testing.T, w *fixture.Clouds) {
	_, err := f.plan(t, w, w.Cluster.ClusterID, &fleetfile.PlanOptions{Delete: true}).Apply(t.Context(), nil)
	check(t, err)
}

func (fleetFile) plan(t *testing.T, w *fixture.Clouds, cluster string, options *fleetfile.PlanOptions) *fleetfile.Plan {
	w.Restart(t)
	entry := fleetfile.Entry{
		Endpoint: w.Spec.ID().String(), Cluster: cluster, Subnet: w.Spec.SubnetID.String(),
		NIC: w.Spec.CustomNetworkInterfaceName, MaxReplacements: w.Spec.MaxReplacements,
	}
	plan, err := fleetfile.NewPlan(t.Context(), w.Client, &fleetfile.File{Name: "shop", Endpoints: []fleetfile.Entry{entry}}, options)
	check(t, err)
	return plan
}
