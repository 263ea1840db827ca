package endpoint

import (
	"context"
	"errors"
	"time"
)

// toward refreshes the endpoint and runs until the goal is reached.
func (e *Endpoint) toward(ctx context.Context, goal goal) (*run, error) {
	hurried := e.service.client.hurried(ctx)
	if err := e.identifyService(ctx); err != nil {
		return nil, err
	}
	known, last, start := e.beginCall(), e.Snapshot(), time.Now()
	run, err := e.run(ctx, Spec{EndpointID: e.id, SubnetID: known.subnet}, known.restrict(goal))
	if goal.registrationOnly {
		run.recorded = known.registration
		run.Unproven = !hurried || known.registered || last.Connection.Status.registered() || last.alive()
		first := e.Snapshot()
		if time.Since(start) > run.client.confirmAfter() {
			first = last // the endpoint may have been replaced during that read
		} else if first.ProvisioningState == "" && first.Connection.ID == "" {
			first, first.Connection = last, Connection{} // that read may be older than the endpoint
		}
		run.goal = sparingLaterRegistrations(run.goal, first)
	}
	if err == nil {
		err = run.finish(ctx)
	}
	changed := run.Begun != tried{} || run.Deleted != tried{}
	if err == nil && !goal.keeps && !changed {
		err = run.requireNoOtherRegistration(ctx, known)
	}
	if err != nil {
		e.doubtIfDeleted(start)
	}
	if !goal.keeps {
		e.mu.Lock()
		defer e.mu.Unlock()
		e.known.registered = err != nil && (e.known.registered || run.Unproven)
		if changed {
			e.known.target = ""
		}
	}
	return run, err
}

// requireNoOtherRegistration returns an error if the caller's endpoint connected by an alias that this
// service never listed, and another service with the same name has its registration.
func (r *run) requireNoOtherRegistration(ctx context.Context, known identity) error {
	if !aliasOf(known.target, r.service.Snapshot()) {
		return nil
	}
	other, err := r.findUnderAlias(ctx, known.target)
	if err != nil || other.ID == "" {
		return err
	}
	return withNote(known.otherService(r.situation()), "the endpoint is registered with "+other.NodeGroup.String())
}

// identifyService reads the service again if it had no resource ID to compare the endpoint with.
func (e *Endpoint) identifyService(ctx context.Context) error {
	if e.service.Snapshot().identified() {
		return nil
	}
	if err := e.service.refresh(ctx); !errors.Is(err, ErrNotFound) {
		return err
	}
	return nil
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
