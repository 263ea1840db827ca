package runner

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/decide"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
)

// continueEarlier gives a blocking run that has made its first read the progress of the call that it repeats.
// See [decide.State.Continue].
func (r *Run) continueEarlier(ctx context.Context, hurried bool) {
	r.continues = true
	earlier, ok := r.client.unfinished.Load().find(r.Resource(), r.call())
	if !ok {
		return
	}
	deadline, _ := ctx.Deadline()
	read := decide.Observation{Situation: r.Situation(), Outcome: r.outcome, At: time.Now()}
	r.state.Continue(earlier, decide.Repetition{Observation: read, Goal: r.goal, Spec: r.spec, Deadline: deadline, Hurried: hurried}, r.client.Timing())
	r.subnet.earlier = r.state.Doubt
}

// leaveUnfinished stores the progress of a blocking run that was interrupted. A run that has reached a result discards
// the stored progress, so that a stale read cannot repeat an error whose cause the caller has fixed.
func (r *Run) leaveUnfinished(interrupted bool) {
	store := r.client.unfinished.Load()
	if interrupted {
		if r.operation != nil {
			r.dropOperation()
		}
		if progress, ok := r.state.Leave(r.goal, r.client.Timing(), r.endpoint.Snapshot(), time.Now(), r.pause); ok {
			store.keep(r.Resource(), unfinishedCall{r.call(), progress})
			return
		}
	}
	store.drop(r.Resource(), r.call())
}

// call returns the arguments of a blocking run.
func (r *Run) call() call {
	spec := r.spec
	spec.NodeGroup = cmp.Or(spec.NodeGroup, r.service.Group) // the spec of a method of Endpoint may have none
	return call{r.goal.Request(), spec}
}

// call is what the caller of a blocking method has asked for.
type call struct {
	request decide.Request
	spec    model.Spec
}

type unfinishedCall struct {
	call
	progress decide.Unfinished
}

func (c call) repeats(earlier unfinishedCall) bool {
	return c.request == earlier.request && model.SameSpec(c.spec, earlier.spec)
}

// unfinishedCalls stores the progress of a client's interrupted calls. It is safe for concurrent use.
type unfinishedCalls struct {
	mu    sync.Mutex
	calls map[string][]unfinishedCall // by [Run.Resource] in lower case, oldest first
}

// These limits bound the memory of a client whose callers never repeat their calls.
const (
	maxResources        = 10_000
	maxCallsPerResource = 8
)

// find returns the progress of the call that c repeats. The progress stays stored, or else overlapping calls
// would keep restarting each other.
func (u *unfinishedCalls) find(resource string, c call) (decide.Unfinished, bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	calls := u.calls[strings.ToLower(resource)]
	if i := slices.IndexFunc(calls, c.repeats); i >= 0 {
		return calls[i].progress, true
	}
	return decide.Unfinished{}, false
}

// keep stores a call in place of the call that it repeats.
func (u *unfinishedCalls) keep(resource string, c unfinishedCall) {
	u.mu.Lock()
	defer u.mu.Unlock()
	key := strings.ToLower(resource)
	calls := append(slices.DeleteFunc(u.calls[key], c.repeats), c)
	if u.calls == nil || len(u.calls) >= maxResources {
		u.calls = map[string][]unfinishedCall{}
	}
	u.calls[key] = slices.Delete(calls, 0, max(0, len(calls)-maxCallsPerResource))
}

// drop discards the progress of the call that c repeats.
func (u *unfinishedCalls) drop(resource string, c call) {
	u.mu.Lock()
	defer u.mu.Unlock()
	key := strings.ToLower(resource)
	if calls := slices.DeleteFunc(u.calls[key], c.repeats); len(calls) > 0 {
		u.calls[key] = calls
	} else {
		delete(u.calls, key)
	}
}

// forget discards the progress of every call for a resource.
func (u *unfinishedCalls) forget(resource string) {
	u.mu.Lock()
	defer u.mu.Unlock()
	delete(u.calls, strings.ToLower(resource))
}
