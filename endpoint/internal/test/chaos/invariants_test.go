package chaos

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/wire"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// truth is the state of an endpoint in both clouds.
type truth struct {
	endpoint    *simulator.PrivateEndpointSnapshot
	connections []simulator.ConnectionSnapshot
}

func (w *chaosWorld) truth(id string) (now truth) {
	all := w.sim.Snapshot()
	for i, pe := range all.PrivateEndpoints {
		if strings.EqualFold(pe.ID, id) {
			now.endpoint = &all.PrivateEndpoints[i]
		}
	}
	for _, connection := range all.Connections {
		if strings.EqualFold(connection.EndpointID, id) {
			now.connections = append(now.connections, connection)
		}
	}
	return now
}

// healthy reports whether programs can connect through the endpoint.
func (t truth) healthy() bool {
	if t.endpoint == nil || t.endpoint.ConnectionStatus != "Approved" || t.endpoint.ProvisioningState == "Deleting" {
		return false
	}
	for _, connection := range t.connections {
		if connection.State == "ACTIVE" && connection.PrivateIPAddress == t.endpoint.PrivateIPAddress {
			return true
		}
	}
	return false
}

// judged passes a request on and checks it if it changes something.
func (w *chaosWorld) judged(r *http.Request, who string, kind wire.Request) (*http.Response, error) {
	id, again := "", false
	switch kind {
	case wire.PutEndpoint, wire.DeleteEndpoint:
		id = r.URL.Path
	case wire.Unregister:
		for _, connection := range w.sim.Snapshot().Connections {
			if connection.ID == path.Base(r.URL.Path) {
				id, again = connection.EndpointID, connection.State == "DELETING"
			}
		}
		if id == "" {
			return w.sim.Do(r) // there is no such connection
		}
	case wire.Register:
		body, err := io.ReadAll(r.Body)
		if err != nil {
			return nil, err
		}
		r.Body = io.NopCloser(bytes.NewReader(body))
		if !w.owns(func(spec endpoint.Spec) bool { return bytes.Contains(body, []byte(`"`+spec.EndpointID.String()+`"`)) }) {
			w.fail("%s registers what is not a spec's: %s", who, body)
		}
		return w.sim.Do(r)
	default:
		return w.sim.Do(r)
	}
	if !w.owns(func(spec endpoint.Spec) bool { return strings.EqualFold(spec.EndpointID.String(), id) }) {
		w.fail("%s touches what is not a spec's: %s %s", who, r.Method, r.URL.Path)
	}
	healthy := w.truth(id).healthy()
	if kind != wire.PutEndpoint {
		if healthy && (w.plan.verb != "Disconnect" || who != "client") && !w.curing.Load() {
			w.fail("%s interrupts a healthy connection: %s %s", who, r.Method, r.URL.Path)
		}
		resp, err := w.sim.Do(r)
		// A deletion whose reply was lost is sent again, and replaces nothing more.
		if err == nil && resp.StatusCode < 300 && !again && who == "client" && w.plan.verb != "Disconnect" && !w.curing.Load() {
			w.replaces(kind, id)
		}
		return resp, err
	}
	tagged := w.other.tagged(id)
	resp, err := w.sim.Do(r)
	if tagged && !w.other.tagged(id) {
		w.fail("%s takes a tag of somebody else's from %s", who, id)
	}
	if healthy && !w.truth(id).healthy() {
		w.fail("%s interrupts a healthy connection: %s %s", who, r.Method, r.URL.Path)
	}
	return resp, err
}

// replaces counts the deletions of a call, which the spec limits. Each call of Reconcile may
// begin one replacement.
func (w *chaosWorld) replaces(kind wire.Request, id string) {
	w.mu.Lock()
	key := strings.ToLower(id) + " " + string(kind)
	w.deleted[key]++
	n := w.deleted[key]
	w.mu.Unlock()
	w.kept(func(_ int, spec endpoint.Spec) {
		most := spec.MaxReplacements
		for _, f := range w.plan.faults {
			if most > 0 && f.kind.name == "operation is to be begun again" {
				most += min(f.times, 3) // the same replacement
			}
		}
		if strings.EqualFold(spec.EndpointID.String(), id) && n > most && (most == 0 || w.plan.verb != "Reconcile") {
			w.fail("one call of %s sends %s %d times, MaxReplacements is %d: %s", w.plan.verb, kind, n, most, id)
		}
	})
}

func (w *chaosWorld) owns(is func(endpoint.Spec) bool) (owned bool) {
	w.kept(func(_ int, spec endpoint.Spec) { owned = owned || is(spec) })
	return owned
}

// judgeReturn checks what a verb returned for a spec.
func (w *chaosWorld) judgeReturn(spec endpoint.Spec, err error) {
	id := spec.EndpointID.String()
	now := w.truth(id)
	var typed *endpoint.Error
	var reply *azcore.ResponseError // a cloud's 400 may be about a state that has just changed
	switch {
	case w.working.Err() == nil && w.plan.verb == "Disconnect" && w.halved(id, now) && (err == nil || !strings.Contains(err.Error(), "TiDB Cloud still has its registration") && !errors.Is(err, context.DeadlineExceeded)):
		w.fail("one side is gone, the other is left, and the error does not say so: %+v, %v", now, err)
	case err == nil && w.plan.verb == "Disconnect":
		return // others may have connected it in the meantime; judgeEnd tells
	case err == nil:
		if !now.healthy() && !w.brokenLately(id) {
			w.fail("%s returned no error, but %s is %+v", w.plan.verb, id, now)
		}
	case w.working.Err() != nil:
		return // it died
	case !errors.As(err, &typed):
		w.fail("%s returned an error of another type: %T %v", w.plan.verb, err, err)
	case errors.Is(err, endpoint.ErrNotFound) && removesOwner(spec) && w.wasBroken(id):
		// A blocking call that removes an owner does not re-create a deleted endpoint.
	case errors.Is(err, endpoint.ErrMismatch), errors.Is(err, endpoint.ErrNotFound), errors.Is(err, endpoint.ErrInvalidArgument) && !errors.As(err, &reply):
		w.fail("%s returned an error that is not true: %v", w.plan.verb, err)
	case errors.Is(err, endpoint.ErrUnusable):
		if !w.wasBroken(id) {
			w.fail("%s condemns what nobody broke: %v", w.plan.verb, err)
		}
	case typed.Remedy == "" && typed.Err == nil:
		w.fail("%s returned an error without remedy and cause: %v", w.plan.verb, err)
	}
}

// halved reports whether only one side is left of an endpoint that worked when the call began and
// that nobody else has broken.
func (w *chaosWorld) halved(id string, now truth) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	_, broken := w.brokenAt[strings.ToLower(id)]
	again := slices.ContainsFunc(now.connections, func(c simulator.ConnectionSnapshot) bool { return c.State == "PENDING" }) // another process connects it
	cut := now.endpoint != nil && now.endpoint.ConnectionStatus != "Approved" && !again
	left := slices.ContainsFunc(now.connections, func(c simulator.ConnectionSnapshot) bool { return c.State != "DELETING" }) // which goes by itself
	return w.sound[strings.ToLower(id)] && !broken && (cut || now.endpoint == nil && left)
}

// brokenLately reports whether an endpoint was broken so recently that a read that lags may
// not show it.
func (w *chaosWorld) brokenLately(id string) bool {
	const lag, listing = time.Minute, time.Minute
	w.mu.Lock()
	defer w.mu.Unlock()
	at, ok := w.brokenAt[strings.ToLower(id)]
	return ok && time.Since(at) <= lag+listing
}

// judgeEnd checks the state of both clouds at the end.
func (w *chaosWorld) judgeEnd() {
	w.kept(func(_ int, spec endpoint.Spec) {
		id := spec.EndpointID.String()
		now := w.truth(id)
		switch {
		case w.plan.verb == "Disconnect" && (now.endpoint != nil || len(now.connections) != 0):
			w.fail("left after Disconnect: %+v %+v", now.endpoint, now.connections)
		case w.plan.verb != "Disconnect" && (!now.healthy() || len(now.connections) != 1):
			w.fail("in the end %s is %+v with %d connections: %+v", id, now.endpoint, len(now.connections), now.connections)
		}
		if owner := w.other.ownerOf(id); now.endpoint != nil && owner != spec.Owner {
			w.fail("in the end the owner of %s is %q, want %q", id, owner, spec.Owner)
		}
		if neighbour := w.truth(neighbourOf(id)); w.neighbours[neighbourOf(id)] && neighbour.endpoint == nil {
			w.fail("somebody else's endpoint beside %s is gone", id)
		}
	})
}
