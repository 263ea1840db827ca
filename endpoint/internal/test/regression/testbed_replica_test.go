package regression

import (
	"net/http"
	"sync"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
)

// rememberReady returns a replica that has stored the reads of the testbed's ready endpoint.
func (w testbed) rememberReady() *replica {
	return w.remember(func(client *endpoint.Client) {
		_, err := client.Connect(w.t.Context(), w.Spec, nil)
		check(w.t, err)
		fleet := fleetOf(w.t, w.Spec)
		finish(w.t, client, fleet)
		fleet.LookNow() // now that the fleet knows the project, its list has another URL
		finish(w.t, client, fleet)
	})
}

// replica repeats the responses to earlier reads, as a replica that lags does.
type replica struct {
	w      testbed
	bodies sync.Map // by URL
	lag    *fault
}

func (w testbed) newReplica() *replica {
	r := &replica{w: w}
	r.lag = r.serve().later()
	return r
}

// record returns a fault that stores the responses to successful reads.
func (r *replica) record() *fault {
	return r.w.on(gets).handle(func(request *http.Request, next wire) (*http.Response, error) {
		response, err := next(request)
		if err != nil || response.StatusCode != http.StatusOK {
			return response, err
		}
		return fixture.EditBody(response, func(body string) string {
			r.bodies.Store(request.URL.String(), body)
			return body
		})
	})
}

// serve returns a fault that repeats the stored responses to the matching reads.
func (r *replica) serve(conditions ...condition) *fault {
	stored := func(request *http.Request) bool {
		_, ok := r.bodies.Load(request.URL.String())
		return ok
	}
	return r.w.on(append(conditions, gets, stored)...).respond(func(request *http.Request) (*http.Response, error) {
		body, _ := r.bodies.Load(request.URL.String())
		return fixture.Respond(http.StatusOK, body.(string))(request)
	})
}

// process returns a new client that gets the stored responses after a call of lagFor.
func (r *replica) process() *endpoint.Client { return r.w.process(r.lag) }

func (r *replica) lagFor(d time.Duration) { r.lag.enableFor(d) }

// remember stores the responses to the reads that read sends.
func (w testbed) remember(read func(*endpoint.Client)) *replica {
	r := w.newReplica()
	read(w.process(r.record()))
	return r
}

// clientWithOneStaleReadAfter returns a client that reads the current endpoint and its network interface
// once more after a fault has fired.
func (w testbed) clientWithOneStaleReadAfter(trigger *fault) *endpoint.Client {
	old := w.rememberReady()
	last := old.serve(readsInterface, trigger.hasFired).once()
	return w.process(trigger, last, old.serve(trigger.hasFired, not(last.hasFired)))
}

// clientMissingTheEndpointAfterADeletion returns a client that reads from a replica without the
// endpoint, from its first deletion until end.
func (w testbed) clientMissingTheEndpointAfterADeletion(end time.Time) *endpoint.Client {
	deletion := w.on(deletes)
	return w.process(deletion, w.on(readsEndpoint(w.Spec), deletion.hasFired, until(end)).respond(azureNotFound))
}
