package servertest

import (
	"context"
	"errors"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	enumspb "go.temporal.io/api/enums/v1"
	"go.temporal.io/sdk/client"

	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/temporal"
)

// Members that failed during an outage recover automatically, long before the hourly drift check.
func TestOutage(t *testing.T) {
	t.Parallel()
	w := newWorld(t, quick())
	ctx, cancel := context.WithTimeout(t.Context(), 8*time.Minute)
	defer cancel()
	specs := w.specs(1, 3)
	w.here()
	outage := simulator.Fault{Path: "/subscriptions/**", Times: -1, Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable, RetryAfter: time.Second}
	if err := errors.Join(w.sim.InjectFault(outage), w.fleets.Set(ctx, key, specs...)); err != nil {
		t.Fatal(err)
	}
	w.until(ctx, func(s temporal.Status) bool { return s.Failed == 3 && s.Azure.Members == 3 })
	w.sim.ClearFaults()
	w.until(ctx, ready(3))
	w.check(3)
}

// An Update sent without the Client is applied or rejected, and cancels the timer that it interrupts.
func TestUpdatesByHand(t *testing.T) {
	t.Parallel()
	w := newWorld(t, quick())
	ctx, cancel := context.WithTimeout(t.Context(), 4*time.Minute)
	defer cancel()
	specs, id := w.specs(1, 2), temporal.WorkflowID(key)
	w.here()
	if err := w.fleets.Set(ctx, key, specs...); err != nil {
		t.Fatal(err)
	}
	w.until(ctx, ready(2))

	w.run(ctx, append(strings.Fields("temporal workflow update execute --name Release --workflow-id "+id), "--input", "["+strconv.Quote(specs[1].EndpointID.String())+"]"))
	w.until(ctx, ready(1))
	w.check(2)

	specs[0].Tags = map[string]string{"team": "orders"}
	if err := w.fleets.Set(ctx, key, specs[0]); err != nil {
		t.Fatal(err)
	}
	w.until(ctx, func(s temporal.Status) bool { return strings.Contains(s.Message, "tags in Azure differ") })

	if err := w.fleets.Pause(ctx, key); err != nil {
		t.Fatal(err)
	}
	handle, err := w.temporal.UpdateWorkflow(ctx, client.UpdateWorkflowOptions{WorkflowID: id, UpdateName: temporal.UpdatePause, WaitForStage: client.WorkflowUpdateStageCompleted})
	if err == nil {
		err = handle.Get(ctx, nil)
	}
	if err == nil || !strings.Contains(err.Error(), "has no argument") {
		t.Errorf("Pause without its argument: %v", err)
	}
	w.until(ctx, func(s temporal.Status) bool { return s.Paused })

	events := map[enumspb.EventType]int{}
	for _, event := range w.events(ctx, key, "") {
		events[event.GetEventType()]++
	}
	if canceled := events[enumspb.EVENT_TYPE_TIMER_CANCELED]; canceled == 0 || events[enumspb.EVENT_TYPE_TIMER_STARTED] != canceled+events[enumspb.EVENT_TYPE_TIMER_FIRED] {
		t.Errorf("a timer is left: %v", events)
	}
}
