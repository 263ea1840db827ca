package differential

import (
	"context"
	"encoding/json"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// A slot is a name of an endpoint, with what the program has ordered for it and what it was told.
type slot struct {
	name   int
	want   *want  // to be connected
	old    *want  // to be removed before that
	had    *want  // the last spec that has described the program's endpoint
	hadID  string // the registration of that endpoint
	maker  string // of the private endpoint that Azure has now
	listed bool   // TiDB Cloud has listed the private endpoint since the program began to work
	tagged bool   // the endpoint had a tag of somebody else when the program began to work
	cut    bool   // the removal has deleted something
	// loose means that drivers may differ from now on, unfinished that the program was stopped in the last round.
	loose, unfinished bool

	owner atomic.Int32 // of the private endpoint that Azure has now
	asked ownership    // by the spec of the last round
	shown time.Time    // when all reads show the private endpoint that others have created

	kept    *endpoint.Endpoint // by the steps driver, from an earlier round
	keptFor want

	err  error
	host string // if the program was told that the endpoint is ready
}

// A driver is one way to use the package. Its work gives each slot a result, unless the context ends.
type driver interface {
	order(e event) error
	work(ctx context.Context)
}

var drivers = []string{"memory", "reloaded", "calls", "steps", "reconcile", "finalizer"}

func newDriver(w *testbed) driver {
	if w.driver == "memory" || w.driver == "reloaded" {
		return &fleetDriver{testbed: w, fleet: new(endpoint.Fleet), clients: map[bool]*endpoint.Client{}}
	}
	return &singleDriver{testbed: w, states: make([]string, len(w.slots))}
}

func throughJSON[T any](value *T) *T {
	decoded := new(T)
	return must(decoded, json.Unmarshal(must(json.Marshal(value)), decoded))
}

// sleep reports whether the context has lasted.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}

// fleetDriver keeps a fleet and its client in memory, or gives each step to a new process.
type fleetDriver struct {
	*testbed
	fleet   *endpoint.Fleet
	clients map[bool]*endpoint.Client
	lost    bool
}

func (d *fleetDriver) order(e event) error {
	if e.Kind == "remove" {
		d.fleet.Remove(d.id(e.Name))
		return nil
	}
	return d.fleet.Set(d.spec(e.Name, e.Want))
}

func (d *fleetDriver) work(ctx context.Context) {
	reader := d.round.has("reader")
	if !d.lost {
		for _, m := range d.fleet.Members() {
			d.fleet.LookNow(m.Spec.EndpointID) // the other drivers also repeat a removal that found a mismatch
		}
	}
	for {
		fleet := d.fleet
		if d.driver == "reloaded" {
			fleet, d.clients[reader] = throughJSON(fleet), nil
		}
		if d.clients[reader] == nil {
			d.clients[reader] = d.process()
		}
		step, err := d.clients[reader].StepFleet(ctx, fleet, &endpoint.StepFleetOptions{Concurrency: d.Concurrency, Reserve: d.Reserve, MaxDuration: d.MaxDuration, Resumed: d.lost})
		if errors.Is(err, endpoint.ErrInvalidArgument) && d.Reserve > 0 {
			d.Reserve = 0 // rejecting the option is acceptable
			continue
		}
		if d.lost = d.driver == "reloaded" && errors.Is(ctx.Err(), context.Canceled); d.lost {
			return
		}
		if d.fleet = fleet; step.Next.IsZero() || !sleep(ctx, max(time.Until(step.Next), 100*time.Millisecond)) {
			break
		}
	}
	removing := map[*slot]bool{}
	for _, m := range d.fleet.Members() {
		s := d.slotOf(m.Spec.EndpointID.Name)
		if s.err, removing[s] = m.Err, m.Removing; m.Ready && m.Err == nil {
			s.host = m.Endpoint.Connection.Host
		}
	}
	for _, s := range d.slots {
		if !removing[s] && ctx.Err() == nil {
			s.old = nil
		}
	}
}

// singleDriver makes each call, blocking or reconciling, in a new process. It is a careful caller: it
// disconnects with the spec that the endpoint was connected with. Only the finalizer passes the last
// spec, as a controller does, and relies on the state of Reconcile.
type singleDriver struct {
	*testbed
	states []string
}

func (*singleDriver) order(event) error { return nil }

func (d *singleDriver) work(ctx context.Context) {
	var all sync.WaitGroup
	for _, s := range d.slots {
		all.Go(func() {
			if old := s.old; old != nil {
				spec, now := d.spec(s.name, *old), d.truth(s.name)
				if s.had != nil && !now.fits(old) {
					old = s.had
				}
				if d.driver != "finalizer" {
					spec = d.spec(s.name, *old)
				}
				d.locked(func() {
					// If the name now belongs to somebody else, ReconcileDisconnect skips that endpoint and
					// still deletes its own registration. The other drivers report a mismatch instead.
					replaced := now.exists() && s.maker != "program" && !now.fits(s.old)
					s.had, s.loose = old, s.loose || d.driver == "finalizer" && replaced
				})
				if s.err = d.disconnect(ctx, spec, &d.states[s.name]); s.err != nil {
					return
				}
				d.locked(func() { s.old, d.states[s.name] = nil, "" })
			}
			switch {
			case s.want == nil:
			case d.driver == "steps":
				s.host, s.err = d.takeSteps(ctx, s)
			default:
				s.host, s.err = d.connect(ctx, d.spec(s.name, *s.want), &d.states[s.name])
			}
		})
	}
	all.Wait()
}

func (d *singleDriver) connect(ctx context.Context, spec endpoint.Spec, state *string) (host string, err error) {
	if !d.blocking() {
		return d.reconcile(ctx, (*endpoint.Client).Reconcile, spec, state)
	}
	ep, err := d.process().Connect(ctx, spec, nil)
	if err != nil {
		return "", err
	}
	return ep.Snapshot().Connection.Host, nil
}

func (d *singleDriver) disconnect(ctx context.Context, spec endpoint.Spec, state *string) error {
	if d.driver == "finalizer" {
		_, err := d.reconcile(ctx, (*endpoint.Client).ReconcileDisconnect, spec, state)
		return err
	}
	return d.process().Disconnect(ctx, spec, nil)
}

// blocking reports whether the driver connects without a saved state.
func (w *testbed) blocking() bool { return w.driver == "calls" || w.driver == "steps" }

// reconcileMethod is Reconcile or ReconcileDisconnect.
type reconcileMethod func(*endpoint.Client, context.Context, endpoint.Spec, *endpoint.ReconcileOptions) (endpoint.Reconciliation, error)

// reconcile calls a method until it has a result, and keeps only the state between the calls.
func (d *singleDriver) reconcile(ctx context.Context, method reconcileMethod, spec endpoint.Spec, state *string) (host string, err error) {
	for {
		result, err := method(d.process(), ctx, spec, &endpoint.ReconcileOptions{State: *state})
		if ctx.Err() != nil {
			return "", ctx.Err() // the result is lost
		}
		if *state = result.State; err != nil {
			return "", err
		}
		if result.Action == endpoint.ActionNone {
			return result.Endpoint.Connection.Host, nil
		}
		sleep(ctx, result.After)
	}
}
