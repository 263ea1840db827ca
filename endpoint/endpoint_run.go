package endpoint

import (
	"context"
	"errors"
)

// toward refreshes the endpoint and runs until the goal is reached.
func (e *Endpoint) toward(ctx context.Context, goal goal) (*run, error) {
	if !e.service.Snapshot().identified() { // it was read before it had a resource ID to compare with
		if err := e.service.refresh(ctx); err != nil && !errors.Is(err, ErrNotFound) {
			return nil, err
		}
	}
	known, registered := e.beginCall(), e.Snapshot().Connection.Status.registered()
	run, err := e.run(ctx, Spec{EndpointID: e.id, SubnetID: known.subnet}, known.restrict(goal))
	if err != nil {
		return nil, err
	}
	if goal.registrationOnly {
		run.recorded, run.Unproven = known.registration, registered || known.registered
	}
	switch err = run.finish(ctx); {
	case err != nil:
	case goal.keeps:
		e.identify(false)
	default:
		e.mu.Lock()
		defer e.mu.Unlock()
		e.known.registered = false
	}
	return run, err
}

// run refreshes the endpoint and returns a run that continues from there.
func (e *Endpoint) run(ctx context.Context, spec Spec, goal goal) (*run, error) {
	client := e.service.client
	run := &run{client: client, source: client, spec: spec, goal: goal, service: e.service, endpoint: e, located: true, memory: memory{Started: true}}
	if goal.removes {
		return run, run.heed(ctx, run.look) // the cluster may have been deleted
	}
	return run, run.heed(ctx, run.refresh)
}
