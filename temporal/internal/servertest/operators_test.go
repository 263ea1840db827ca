package servertest

import (
	"context"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	enumspb "go.temporal.io/api/enums/v1"
	"go.temporal.io/api/serviceerror"
	"go.temporal.io/sdk/converter"
	"go.temporal.io/sdk/worker"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/temporal"
)

// These tests run procedures from docs/fleets/temporal-operations.md.

// must stops the test on an error.
func (w *world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

// terminate ends the workflow of a key, as an operator does.
func (w *world) terminate(ctx context.Context, key string) {
	w.t.Helper()
	w.run(ctx, strings.Fields("temporal workflow terminate --reason moved --workflow-id "+temporal.WorkflowID(key)))
}

// restartAndResume restarts a closed workflow whose fleet may be paused.
func (w *world) restartAndResume(ctx context.Context, key string) error {
	if err := w.fleets.Restart(ctx, key); err != nil {
		return err
	}
	return w.fleets.Resume(ctx, key)
}

// explains repeats a call with a timeout of two seconds until its error contains want. A busy
// server can take several calls to report the cause.
func (w *world) explains(ctx context.Context, want string, call func(context.Context) error) {
	w.t.Helper()
	for {
		short, cancel := context.WithTimeout(ctx, 2*time.Second)
		err := call(short)
		<-short.Done()
		cancel()
		switch {
		case err == nil || ctx.Err() != nil:
			w.t.Fatalf("error %v does not say %q", err, want)
		case strings.Contains(err.Error(), want):
			return
		}
	}
}

// leaveWaiting repeats a Set that no worker serves until the workflow is running. On a busy machine, a Set
// can time out before it starts the workflow, and its error then contains the same cause.
func (w *world) leaveWaiting(ctx context.Context, cause string, specs ...endpoint.Spec) {
	w.t.Helper()
	for {
		w.explains(ctx, cause, func(ctx context.Context) error { return w.fleets.Set(ctx, key, specs...) })
		run, err := w.temporal.DescribeWorkflow(ctx, temporal.WorkflowID(key), "")
		if err == nil && run.Status == enumspb.WORKFLOW_EXECUTION_STATUS_RUNNING {
			return
		}
	}
}

// writes counts the requests that have changed something in either cloud.
func (w *world) writes() (n int) {
	for _, entry := range w.sim.Journal().Requests() {
		if entry.Method != http.MethodGet && entry.Cloud != "entra" && entry.Query != "validateOnly=true" && entry.Status < http.StatusBadRequest {
			n++
		}
	}
	return n
}

// A fleet moves to another task queue without a worker on the old one, and nothing is written to
// either cloud.
func TestChangeTaskQueue(t *testing.T) {
	t.Parallel()
	w := newWorld(t, quick())
	ctx, cancel := context.WithTimeout(t.Context(), 4*time.Minute)
	defer cancel()
	stop := w.hereOn(queue, worker.DeploymentOptions{})
	w.must(w.fleets.Set(ctx, key, w.specs(1, 2)...))
	steps := w.until(ctx, ready(2)).Steps
	before := w.writes()
	w.must(w.fleets.Pause(ctx, key))
	w.terminate(ctx, key)
	stop()
	w.hereOn("new", worker.DeploymentOptions{})
	w.fleets = temporal.NewClient(w.temporal, "new", nil)
	w.must(w.restartAndResume(ctx, key))
	status := w.until(ctx, func(s temporal.Status) bool { return ready(2)(s) && s.Steps > steps })
	if w.writes() != before || status.Config.Pace != quick().Pace {
		t.Errorf("%d writes, %+v", w.writes()-before, status)
	}
}

// A first Set without a worker does not block its key, and each error reports what is missing.
func TestNoKeyIsBlocked(t *testing.T) {
	t.Parallel()
	w := newWorld(t, quick())
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	specs := w.specs(1, 1)
	fails := func(fleets *temporal.Client, want string) {
		t.Helper()
		w.explains(ctx, want, func(ctx context.Context) error { return fleets.Set(ctx, key, specs...) })
		w.explains(ctx, want, func(ctx context.Context) error {
			_, err := fleets.Status(ctx, key)
			if missing := (*serviceerror.NotFound)(nil); errors.As(err, &missing) {
				_ = fleets.Set(ctx, key, specs...) // the last one ended before it started the workflow
			}
			return err
		})
	}
	typo := temporal.NewClient(w.temporal, "fleet", nil)
	fails(typo, `no worker is polling the task queue "fleet"`)
	w.here()
	fails(w.fleets, `on the task queue "fleet", which no worker is polling, but the client uses "fleets"`)
	w.terminate(ctx, key)
	if status, err := w.fleets.Status(ctx, key); err != nil || status.Ended != "Terminated" {
		t.Errorf("%+v, %v", status, err)
	}
	w.must(w.fleets.Restart(ctx, key))
	w.must(w.fleets.Set(ctx, key, specs...))
	w.until(ctx, ready(1))
}

// After Temporal's database is restored, a new fleet takes over without a change in either cloud.
// Audit finds an endpoint that the operator leaves out.
func TestRestore(t *testing.T) {
	t.Parallel()
	w := newWorld(t, quick())
	ctx, cancel := context.WithTimeout(t.Context(), 4*time.Minute)
	defer cancel()
	specs := w.specs(1, 3)
	stop := w.hereOn(queue, worker.DeploymentOptions{})
	if err := w.fleets.Set(ctx, key, specs[:2]...); err != nil {
		t.Fatal(err)
	}
	w.until(ctx, ready(2))
	stop()
	w.server.stop()
	backup, err := os.ReadFile(w.file)
	if err != nil {
		t.Fatal(err)
	}
	w.server = startServer(t, w.file, w.server.address)
	stop = w.hereOn(queue, worker.DeploymentOptions{})
	if err := errors.Join(w.fleets.Set(ctx, key, specs[2]), w.fleets.Remove(ctx, key, specs[0].EndpointID)); err != nil {
		t.Fatal(err)
	}
	w.until(ctx, ready(2))
	w.check(2)
	stop()
	w.server.stop()
	w.file = filepath.Join(t.TempDir(), "restored.db")
	if err := os.WriteFile(w.file, backup, 0o600); err != nil {
		t.Fatal(err)
	}
	w.server = startServer(t, w.file, w.server.address)
	before := w.writes()
	w.terminate(ctx, key)
	w.here()
	w.has(ctx, key, "tidb-0", "tidb-1")
	w.must(w.fleets.Set(ctx, "restored", specs[1]))
	w.untilOf(ctx, "restored", ready(1))
	if w.check(2); w.writes() != before {
		t.Errorf("the restore caused %d writes", w.writes()-before)
	}
	members, err := w.fleets.Members(ctx, "restored", nil)
	if err != nil {
		t.Fatal(err)
	}
	kept := map[string]bool{}
	for _, m := range members {
		kept[strings.ToLower(m.EndpointID.String())] = true
	}
	clouds, err := endpointtest.New(&endpointtest.Options{World: w.sim})
	if err != nil {
		t.Fatal(err)
	}
	audit, err := clouds.Client.Audit(ctx, endpoint.AuditScope{
		SubscriptionIDs: []string{specs[0].EndpointID.SubscriptionID}, ClusterIDs: []string{specs[0].NodeGroup.Cluster},
	}, &endpoint.AuditOptions{Interval: -1})
	if err != nil {
		t.Fatal(err)
	}
	left := ""
	for _, finding := range audit.Findings {
		if !kept[strings.ToLower(finding.EndpointID)] {
			left += string(finding.Kind) + " " + finding.EndpointID
		}
	}
	if want := "Duplicate " + specs[2].EndpointID.String(); !strings.EqualFold(left, want) {
		t.Errorf("in no fleet: %q, want %q; %v", left, want, audit)
	}
}

// With Worker Versioning, Set reports that no version is current. After a version is made current,
// the history records each Set with its time and the identity of the client.
func TestFirstDeployment(t *testing.T) {
	t.Parallel()
	w := newWorld(t, quick())
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	specs := w.specs(1, 1)
	w.hereOn(queue, worker.DeploymentOptions{
		UseVersioning: true, Version: worker.WorkerDeploymentVersion{DeploymentName: "fleets", BuildID: "1"},
	})
	w.explains(ctx, "set-current-version", func(ctx context.Context) error { return w.fleets.Set(ctx, key, specs...) })
	start := time.Now() // from now on the workflow may accept the first Set, too
	w.makeCurrent(ctx, "1")
	if err := w.fleets.Set(ctx, key, specs...); err != nil {
		t.Fatal(err)
	}
	w.until(ctx, ready(1))
	updates, steps := 0, 0
	for _, event := range w.events(ctx, key, "") {
		if request := event.GetWorkflowExecutionUpdateAcceptedEventAttributes().GetAcceptedRequest(); request != nil {
			var wanted []endpoint.Spec
			err := converter.GetDefaultDataConverter().FromPayload(request.GetInput().GetArgs().GetPayloads()[0], &wanted)
			if err != nil || len(wanted) != 1 || wanted[0].EndpointID != specs[0].EndpointID || request.GetMeta().GetIdentity() != "starter" || event.GetEventTime().AsTime().Before(start) {
				t.Errorf("%v, %v", err, event)
			}
			updates++
		}
		if event.GetActivityTaskCompletedEventAttributes().GetIdentity() == "worker" {
			steps++
		}
	}
	if updates == 0 || steps == 0 {
		t.Errorf("the history tells of %d updates and %d steps", updates, steps)
	}
}

// While Azure throttles, the status, the memo and the health check report it, and the endpoints stay presumed ready.
func TestThrottledFleet(t *testing.T) {
	t.Parallel()
	w := newWorld(t, quick())
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	w.here()
	if err := w.fleets.Set(ctx, key, w.specs(1, 3)...); err != nil {
		t.Fatal(err)
	}
	w.until(ctx, ready(3))
	if err := w.sim.InjectFault(simulator.Fault{
		Path: "/subscriptions/**", Times: -1, Kind: simulator.FaultKindRefuse, Status: http.StatusTooManyRequests, RetryAfter: time.Minute,
	}); err != nil {
		t.Fatal(err)
	}
	if err := w.fleets.LookNow(ctx, key); err != nil {
		t.Fatal(err)
	}
	status := w.until(ctx, func(s temporal.Status) bool { return s.Azure.Members == 3 })
	if status.PresumedReady != 3 || status.ReadyAsOf.IsZero() || status.Azure.Since.IsZero() || !status.Azure.Until.After(status.Azure.Since) || status.TiDBCloud.Members > 0 || status.Message == "" {
		t.Errorf("%+v", status)
	}
	w.found(ctx, "WorkflowType = '"+temporal.WorkflowName+"'", "Azure requests failing since")
	w.alerts(ctx, key, "Azure requests")
	w.sim.ClearFaults()
	if status := w.until(ctx, ready(3)); status.Azure != (endpoint.FleetSetback{}) {
		t.Errorf("%+v", status)
	}
	w.alerts(ctx, key, "")
}
