package endpoint_test

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// object is a Kubernetes object. Its status holds the state of the last call.
type object struct {
	Spec     endpoint.Spec
	State    string
	Deleting bool
}

// controller is a reconciler in the style of controller-runtime. See examples/controller for a
// complete program.
type controller struct {
	client *endpoint.Client
	save   func(context.Context, *object) error
}

// Reconcile performs one step and never waits. It returns when it wants to be called again.
func (c *controller) Reconcile(ctx context.Context, o *object) (requeueAfter time.Duration, err error) {
	step := c.client.Reconcile
	if o.Deleting {
		step = c.client.ReconcileDisconnect
	}
	result, stepErr := step(ctx, o.Spec, &endpoint.ReconcileOptions{State: o.State})
	o.State = result.State // save it even if the step failed
	if err := c.save(ctx, o); err != nil {
		return 0, err
	}
	switch {
	case errors.Is(stepErr, endpoint.ErrUnusable):
		return time.Hour, nil // report it in a condition, because a person must decide
	case stepErr != nil:
		return 0, stepErr // the work queue retries with backoff
	case result.Action != endpoint.ActionNone:
		return result.After, nil
	case o.Deleting:
		return 0, nil // remove the finalizer
	}
	return time.Hour, nil // ready; check for drift later
}

// A controller calls Reconcile for each object, and ReconcileDisconnect when the object is deleted.
func ExampleClient_Reconcile_controller() {
	_ = (&controller{}).Reconcile
}

// fleetLoop is a program that keeps a fleet in a file or a database of its own.
func fleetLoop(ctx context.Context, client *endpoint.Client, specs []endpoint.Spec, load func() ([]byte, error), save func([]byte) error) error {
	fleet := new(endpoint.Fleet)
	if state, err := load(); err != nil {
		return err
	} else if state != nil {
		if err := json.Unmarshal(state, fleet); err != nil {
			return err
		}
	}
	if err := fleet.Set(specs...); err != nil {
		return err
	}
	for {
		step, err := client.StepFleet(ctx, fleet, &endpoint.StepFleetOptions{LookAgainAfter: time.Hour})
		if err != nil {
			return err
		}
		state, err := json.Marshal(fleet)
		if err != nil {
			return err
		}
		if err := save(state); err != nil {
			return err
		}
		time.Sleep(time.Until(step.Next))
	}
}

// A fleet is encoded after each step, so that any process may take the next.
func ExampleClient_StepFleet() {
	_ = fleetLoop // it needs two clouds, or the simulator
}
