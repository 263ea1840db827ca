package servertest

import (
	"context"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	enumspb "go.temporal.io/api/enums/v1"

	"github.com/tidb-azure/tidbprivatelink/temporal"
)

// size returns the number of endpoints, 120 or TEMPORALTEST_ENDPOINTS, and of clusters.
func size(t *testing.T) (endpoints, clusters int) {
	t.Helper()
	endpoints = 120
	if text := os.Getenv("TEMPORALTEST_ENDPOINTS"); text != "" {
		var err error
		if endpoints, err = strconv.Atoi(text); err != nil {
			t.Fatal(err)
		}
	}
	return endpoints, max(endpoints/20, 2)
}

func quick() temporal.Config {
	return temporal.Config{Pace: 250 * time.Millisecond, HeartbeatTimeout: time.Second, MaxStep: 2 * time.Second, LookAgainAfter: time.Hour}
}

// Of two workers, the one that runs the activity is killed in each activity in turn, each
// time after another number of requests: all endpoints get ready, within the limit of the
// API key, none twice and none forgotten.
func TestWorkersAreKilled(t *testing.T) {
	t.Parallel()
	endpoints, clusters := size(t)
	w := newWorld(t, quick())
	ctx, cancel := context.WithTimeout(t.Context(), 4*time.Minute+time.Duration(endpoints)*time.Second/2)
	defer cancel()
	specs := w.specs(clusters, endpoints)
	for range 2 {
		w.work()
	}
	h := hunter{world: w}
	w.before(func(*http.Request) { h.hunt(ctx) })
	if err := w.fleets.Set(ctx, key, specs...); err != nil {
		t.Fatal(err)
	}
	status := w.until(ctx, ready(endpoints))
	w.before(nil)
	w.check(endpoints)
	t.Logf("%d steps, %d of %d activities killed", status.Steps, h.kills, len(h.seen))
	w.checkRequests(ctx, status)
	// 10,000 endpoints must fit into a payload of 2 MB.
	if largest := w.largest(ctx); largest > 10_000+200*endpoints {
		t.Errorf("an event of an activity has %d bytes", largest)
	} else {
		t.Logf("the largest event of an activity has %d bytes", largest)
	}
	if h.kills < 3 {
		t.Errorf("in %d of %d activities the worker was killed", h.kills, len(h.seen))
	}
}

// hunter kills the worker of each activity at its first attempt, after some requests.
type hunter struct {
	*world
	seen  []string // IDs of activities
	kills int
	left  int  // requests until it asks the server what runs
	aims  bool // at the last of seen
}

// patience holds, in turn, the number of requests before a worker dies.
var patience = []int{4, 12, 2, 40, 7, 90, 1}

// hunt is called before each request is answered, so that the kills do not depend on how busy the
// machine is.
func (h *hunter) hunt(ctx context.Context) {
	if h.left--; h.left > 0 {
		return
	}
	h.left = 10 // the server's answer holds the whole fleet
	switch id, pid, ok := h.activity(ctx); {
	case ok && !slices.Contains(h.seen, id):
		h.seen, h.left, h.aims = append(h.seen, id), patience[len(h.seen)%len(patience)], true
	case ok && h.aims:
		h.kill(pid)
		h.kills, h.aims = h.kills+1, false
		h.work()
	}
}

// activity returns the activity that runs, and the process that runs it.
func (h *hunter) activity(ctx context.Context) (id string, pid int, ok bool) {
	described, err := h.temporal.DescribeWorkflowExecution(ctx, temporal.WorkflowID(key), "")
	if err != nil {
		return "", 0, false
	}
	for _, a := range described.GetPendingActivities() {
		if a.GetState() != enumspb.PENDING_ACTIVITY_STATE_STARTED || a.GetAttempt() != 1 {
			continue
		}
		text, _, _ := strings.Cut(a.GetLastWorkerIdentity(), "@")
		if pid, err = strconv.Atoi(text); err == nil {
			run := described.GetWorkflowExecutionInfo().GetExecution().GetRunId()
			return run + "/" + a.GetActivityId(), pid, true
		}
	}
	return "", 0, false
}

// The Temporal server stops when half of the endpoints are registered, and starts again on its
// file: the fleet goes on.
func TestServerRestarts(t *testing.T) {
	t.Parallel()
	endpoints, clusters := size(t)
	w := newWorld(t, quick())
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute+time.Duration(endpoints)*time.Second/4)
	defer cancel()
	specs := w.specs(clusters, endpoints)
	for range 2 {
		w.work()
	}
	var registrations atomic.Int64
	first := w.server
	w.before(func(r *http.Request) {
		if r.Method == http.MethodPost && strings.HasSuffix(r.RequestURI, "/privateEndpointConnections") && registrations.Add(1) == int64(endpoints/2) {
			first.interrupt()
		}
	})
	if err := w.fleets.Set(ctx, key, specs...); err != nil {
		t.Fatal(err)
	}
	select {
	case <-first.ended:
	case <-ctx.Done():
		t.Fatalf("the server still runs after %d registrations", registrations.Load())
	}
	w.server = startServer(t, w.file, w.server.address)
	status := w.until(ctx, ready(endpoints))
	w.check(endpoints)
	w.checkRequests(ctx, status)
}
