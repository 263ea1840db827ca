package tolerance

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// jobs are the main uses of the client.
var jobs = []struct {
	name string
	run  func(*world) error
}{
	{"connect", connectThenDisconnect},
	{"repair", deleteThenReplace},
	{"steps", fourSteps},
	{"cancel", cancelSetup},
	{"key", approveThenWithdraw},
	{"reconcile", reconcileThenFinalize},
	{"fleet", setThenRemove},
}

func connectionString(e *endpoint.Endpoint) error {
	_, err := e.ConnectionString(endpoint.FormatMySQLCLI, nil)
	return err
}

func (w *world) disconnect() error {
	time.Sleep(10 * time.Minute)
	err := w.call("Disconnect", func(ctx context.Context) error { return w.Client.Disconnect(ctx, w.Spec, nil) })
	if err == nil {
		w.require(truth.gone, "Disconnect", w.Spec)
	}
	return err
}

// create takes steps 1 and 2.
func (w *world) create() (e *endpoint.Endpoint, err error) {
	err = w.call("CreateEndpoint", func(ctx context.Context) error {
		service, err := w.Client.Service(ctx, w.Spec.NodeGroup, nil)
		if err == nil {
			e, err = service.CreateEndpoint(ctx, w.Spec, nil)
		}
		return err
	})
	return e, err
}

// find gets the endpoint from a client.
func (w *world) find(client *endpoint.Client) (e *endpoint.Endpoint, err error) {
	err = w.call("Endpoint", func(ctx context.Context) error {
		service, err := client.Service(ctx, w.Spec.NodeGroup, nil)
		if err == nil {
			e, err = service.Endpoint(ctx, w.Spec.ID().String(), nil)
		}
		return err
	})
	return e, err
}

func (w *world) verify(e *endpoint.Endpoint, address string) error {
	return w.call("Verify", func(ctx context.Context) error {
		report, err := e.Verify(ctx, &endpoint.VerifyOptions{PrivateIPAddress: address})
		if err != nil {
			return err
		}
		return report.Err()
	})
}

// accept takes steps 3 and 4.
func (w *world) accept(e *endpoint.Endpoint, address string) error {
	if err := w.verify(e, address); err != nil {
		return err
	}
	if err := w.call("Accept", func(ctx context.Context) error {
		return e.Accept(ctx, &endpoint.AcceptOptions{PrivateIPAddress: address})
	}); err != nil {
		return err
	}
	if err := w.call("WaitUntilActive", func(ctx context.Context) error { return e.WaitUntilActive(ctx, nil) }); err != nil {
		return err
	}
	if keyOnly := address != ""; keyOnly && w.earlyWait {
		w.require(truth.awaitsApproval, "WaitUntilActive", w.Spec)
	} else {
		w.require(truth.works, "WaitUntilActive", w.Spec)
	}
	return connectionString(e)
}

func (w *world) connect() error {
	return w.call("Connect", func(ctx context.Context) error {
		e, err := w.Client.Connect(ctx, w.Spec, nil)
		if err != nil {
			return err
		}
		w.require(truth.works, "Connect", w.Spec)
		return connectionString(e)
	})
}

func connectThenDisconnect(w *world) error { return errors.Join(w.connect(), w.disconnect()) }

// deleteThenReplace repairs a connection whose private endpoint somebody has deleted in Azure.
func deleteThenReplace(w *world) error {
	_, err := w.AddEndpoint(w.Spec.EndpointID.Name, simulator.EndpointStateActive)
	check(w.t, err)
	_, err = w.Azure.BeginDeletePrivateEndpoint(w.t.Context(), w.Spec.ID(), nil)
	check(w.t, err)
	time.Sleep(3 * time.Minute)
	w.Spec.MaxReplacements = 1
	return w.connect()
}

func fourSteps(w *world) error {
	e, err := w.create()
	if err == nil {
		err = w.accept(e, "")
	}
	return errors.Join(err, w.disconnect())
}

func cancelSetup(w *world) error {
	_, err := w.create()
	return errors.Join(err, w.disconnect())
}

// approveThenWithdraw has only the API key. The network's owner has created the endpoint six minutes earlier.
func approveThenWithdraw(w *world) error {
	created, err := w.create()
	if err != nil {
		return err
	}
	time.Sleep(6 * time.Minute)
	e, err := w.find(w.ClientWithoutAzure)
	if err == nil {
		err = w.accept(e, created.Snapshot().PrivateIPAddress)
	}
	if err != nil {
		return err
	}
	time.Sleep(10 * time.Minute)
	if err := w.call("Unregister", func(ctx context.Context) error { return e.Unregister(ctx, nil) }); err != nil {
		return err
	}
	w.require(truth.withdrawn, "Unregister", w.Spec)
	w.require(func(t truth) bool { return t.azure != "" }, "Unregister", w.Spec)
	return w.disconnect() // the owner cleans up
}

// repeat calls Reconcile or ReconcileDisconnect until it has finished or has a permanent error.
func (w *world) repeat(name string, step reconcileFunc, spec endpoint.Spec, state *string) error {
	return w.call(name, func(ctx context.Context) error {
		for {
			result, err := step(ctx, spec, &endpoint.ReconcileOptions{State: *state})
			*state = result.State
			switch {
			case err == nil && result.Action == endpoint.ActionNone:
				return nil
			case ctx.Err() != nil, err != nil && !errors.Is(err, endpoint.ErrTemporary):
				return errors.Join(err, ctx.Err())
			}
			time.Sleep(max(result.After, time.Second))
		}
	})
}

type reconcileFunc func(context.Context, endpoint.Spec, *endpoint.ReconcileOptions) (endpoint.Reconciliation, error)

func reconcileThenFinalize(w *world) error {
	var state string
	repeat := func(name string, step reconcileFunc, claim func(truth) bool) error {
		err := w.repeat(name, step, w.Spec, &state)
		if err == nil {
			w.require(claim, name, w.Spec)
		}
		return err
	}
	err := repeat("Reconcile", w.Client.Reconcile, truth.works)
	time.Sleep(10 * time.Minute)
	return errors.Join(err, repeat("ReconcileDisconnect", w.Client.ReconcileDisconnect, truth.gone))
}

// settle takes steps until every member has a result.
func (w *world) settle(ctx context.Context, fleet *endpoint.Fleet) error {
	for {
		step, err := w.Client.StepFleet(ctx, fleet, nil)
		if err != nil || step.Next.IsZero() {
			return err
		}
		time.Sleep(time.Until(step.Next))
	}
}

func setThenRemove(w *world) error {
	var fleet endpoint.Fleet
	specs := []endpoint.Spec{w.Spec, w.Spec, w.Spec}
	specs[1].EndpointID.Name, specs[2].EndpointID.Name = "second", "third"
	check(w.t, fleet.Set(specs...))
	errSet := w.call("StepFleet after Set", func(ctx context.Context) error {
		err := w.settle(ctx, &fleet)
		for _, m := range fleet.Members() {
			if m.Ready {
				w.require(truth.works, "a member", m.Spec)
			} else if err == nil {
				err = fmt.Errorf("%s is not ready: %w", m.Spec.EndpointID.Name, m.Err)
			}
		}
		return err
	})
	time.Sleep(10 * time.Minute)
	return errors.Join(errSet, w.call("StepFleet after Remove", func(ctx context.Context) error {
		fleet.Remove(specs[0].ID(), specs[1].ID(), specs[2].ID())
		err := w.settle(ctx, &fleet)
		for _, spec := range specs {
			if m, remains := fleet.Member(spec.ID()); !remains {
				w.require(truth.gone, "a removal", spec)
			} else if err == nil {
				err = fmt.Errorf("%s remains: %w", spec.EndpointID.Name, m.Err)
			}
		}
		return err
	}))
}
