package large

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// sizes are numbers of projects. A search of them takes a small part of one minute's rate limit, most of it, and more.
var sizes = []int{5, 60, 300}

// organization is both clouds with responses that take 200 ms. It counts the requests of Client.
type organization struct {
	*endpointtest.Clouds
	t           *testing.T
	tidb, azure atomic.Int64
	// sick selects the requests that get the symptom instead of reaching the simulator. It may be nil.
	sick    func(*http.Request) bool
	symptom fixture.TransportFunc
	// longestStep is the duration of the slowest call that must not wait for the rate limit.
	longestStep time.Duration
	mu          sync.Mutex // guards longestStep
}

// add adds a case that runs with a new organization in virtual time.
func add(cases *testsize.Cases, name string, options simulator.Options, test func(*testing.T, *organization)) {
	cases.Add(name, func(t *testing.T) {
		t.Parallel()
		synctest.Test(t, func(t *testing.T) {
			options.Latency, options.JournalLimit = 200*time.Millisecond, -1
			o := &organization{Clouds: endpointtest.ForTest(t, &endpointtest.Options{Simulator: options}), t: t}
			o.Client = o.newClient()
			test(t, o)
		})
	})
}

func (o *organization) newClient() *endpoint.Client {
	options := &endpoint.ClientOptions{Transport: o}
	client, err := endpoint.NewClientWithCredentials(o.AzureCredential, o.TiDBCredential, options)
	fixture.Check(o.t, err)
	return client
}

func (o *organization) Do(r *http.Request) (*http.Response, error) {
	if err := r.Context().Err(); err != nil {
		return nil, err
	}
	sick := o.sick != nil && o.sick(r)
	switch {
	case strings.HasPrefix(r.URL.Path, "/subscriptions/"):
		o.azure.Add(1)
	case strings.HasSuffix(r.URL.Host, "tidbapi.com") && (sick || r.Header.Get("Authorization") != ""): // not a Digest challenge
		o.tidb.Add(1)
	}
	if sick {
		return o.symptom(r)
	}
	return o.Simulator.Do(r)
}

// symptoms are the ways in which a part of the organization is sick.
var symptoms = map[string]fixture.TransportFunc{
	"silent": func(r *http.Request) (*http.Response, error) {
		<-r.Context().Done()
		return nil, r.Context().Err()
	},
	"unavailable": fixture.Respond(http.StatusServiceUnavailable, ""),
}

// sicken gives a symptom to the requests whose URL contains a text.
func (o *organization) sicken(text, symptom string) {
	o.sick, o.symptom = func(r *http.Request) bool { return strings.Contains(r.URL.String(), text) }, symptoms[symptom]
}

func (o *organization) within(timeout time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(o.t.Context(), timeout)
	o.t.Cleanup(cancel)
	return ctx
}

// addProjects adds empty projects.
func (o *organization) addProjects(n int) {
	for i := range n {
		o.Simulator.AddProject(fmt.Sprint("team", i))
	}
}

// addEndpoints adds Active endpoints to the first cluster.
func (o *organization) addEndpoints(n int) (specs []endpoint.Spec) {
	for i := range n {
		spec, err := o.AddEndpoint(fmt.Sprint("orders", i), simulator.EndpointStateActive)
		fixture.Check(o.t, err)
		specs = append(specs, spec)
	}
	return specs
}

func (o *organization) wantEndpoints(want int) {
	o.t.Helper()
	if got := len(o.Simulator.Snapshot().PrivateEndpoints); got != want {
		o.t.Errorf("got %d private endpoints, want %d", got, want)
	}
}

func (o *organization) noteStep(start time.Time) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.longestStep = max(o.longestStep, time.Since(start))
}

// A manager keeps endpoints with state that it saves after every call. Its methods return when every endpoint has
// reached its goal or has failed.
type manager interface {
	connect(ctx context.Context) error
	remove(ctx context.Context) error
}

// managers contains the constructors of the managers. A manager makes each call that long after it is due.
var managers = map[string]func(o *organization, specs []endpoint.Spec, late time.Duration) manager{
	"fleet": func(o *organization, specs []endpoint.Spec, late time.Duration) manager {
		fleet := new(endpoint.Fleet)
		fixture.Check(o.t, fleet.Set(specs...))
		return &savedFleet{o, specs, late, fleet}
	},
	"workers": func(o *organization, specs []endpoint.Spec, late time.Duration) manager {
		return &workers{o, specs, late, make([]string, len(specs))}
	},
}

type savedFleet struct {
	*organization
	specs []endpoint.Spec
	late  time.Duration
	fleet *endpoint.Fleet
}

func (f *savedFleet) remove(ctx context.Context) error {
	for _, spec := range f.specs {
		f.fleet.Remove(spec.EndpointID)
		f.fleet.LookNow(spec.EndpointID)
	}
	return f.connect(ctx)
}

func (f *savedFleet) connect(ctx context.Context) error {
	for {
		start := time.Now()
		step, err := f.Client.StepFleet(ctx, f.fleet, nil)
		if f.noteStep(start); err != nil {
			return err
		}
		if step.Working == 0 {
			var failures []error
			for _, m := range f.fleet.Members() {
				failures = append(failures, m.Err)
			}
			return errors.Join(failures...)
		}
		f.fleet = fixture.Reloaded(f.t, f.fleet)
		time.Sleep(max(time.Until(step.Next), 0) + f.late)
	}
}

// workers reconciles each spec in a separate goroutine.
type workers struct {
	*organization
	specs  []endpoint.Spec
	late   time.Duration
	states []string
}

func (w *workers) connect(ctx context.Context) error { return w.repeat(ctx, w.Client.Reconcile) }
func (w *workers) remove(ctx context.Context) error {
	return w.repeat(ctx, w.Client.ReconcileDisconnect)
}

func (w *workers) repeat(ctx context.Context, call func(context.Context, endpoint.Spec, *endpoint.ReconcileOptions) (endpoint.Reconciliation, error)) error {
	var all sync.WaitGroup
	failures := make([]error, len(w.specs))
	for i, spec := range w.specs {
		time.Sleep(31 * time.Millisecond) // real workers do not start at the same instant
		all.Go(func() {
			for {
				start := time.Now()
				result, err := call(ctx, spec, &endpoint.ReconcileOptions{State: w.states[i]})
				w.noteStep(start)
				if w.states[i], failures[i] = result.State, err; err != nil || result.Action == endpoint.ActionNone {
					return
				}
				time.Sleep(result.After + w.late)
			}
		})
	}
	all.Wait()
	return errors.Join(failures...)
}

// eachError returns the errors of a manager's endpoints.
func eachError(err error) []error {
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		return joined.Unwrap()
	}
	return nil
}
