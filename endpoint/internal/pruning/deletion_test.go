package pruning_test

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// The records are read after the list, before the first batch, and after each batch.
const beforeFirstBatch, afterFirstBatch = 2, 3

var registrationsStay = simulator.Fault{Cloud: "tidbcloud", Method: http.MethodDelete, Status: http.StatusServiceUnavailable, Times: -1}

func TestChangesDuringTheCall(t *testing.T) {
	t.Parallel()
	run(t, "wanted during the wait", 2, 2, func(t *testing.T, p *portal) {
		p.storeAtRead(beforeFirstBatch, "old-000")
		results, err := p.prune(t.Context(), nil)
		fixture.Check(t, err)
		wantResults(t, results, "old-001 azure tidbcloud")
		p.wantLeft(numbered("kept", 0, 2), []string{"old-000"})
	})
	run(t, "wanted during the first batch", 1, 52, func(t *testing.T, p *portal) {
		p.storeAtRead(afterFirstBatch, "old-007", "old-050")
		results, err := p.prune(t.Context(), &endpoint.PruneOptions{MaxDeletions: new(52)})
		wantError(t, err, endpoint.CodeConflict, "old-007", "connect it again")
		wantResults(t, slices.Concat(results[7:9], results[50:]), "old-007 azure tidbcloud Conflict", "old-008 azure tidbcloud", "old-051 azure tidbcloud")
		p.wantLeft([]string{"kept-000", "old-050"})
		_, err = p.Client.Connect(t.Context(), results[7].Spec, nil)
		fixture.Check(t, err)
	})
	run(t, "wanted and half deleted", 1, 1, func(t *testing.T, p *portal) {
		p.inject(registrationsStay)
		p.storeAtRead(afterFirstBatch, "old-000")
		results, err := p.prune(t.Context(), nil)
		wantError(t, err, endpoint.CodeConflict, "the deletion has not finished", "use Spec.MaxReplacements")
		p.Simulator.ClearFaults()
		results[0].Spec.MaxReplacements = 1
		_, err = p.Client.Connect(t.Context(), results[0].Spec, nil)
		fixture.Check(t, err)
	})
	run(t, "wanted and deleted by somebody else", 1, 1, func(t *testing.T, p *portal) {
		p.beforeRead = func(n int) error {
			if n == beforeFirstBatch {
				return p.Client.Disconnect(t.Context(), p.spec("old-000"), nil)
			}
			if n == afterFirstBatch {
				p.store("old-000")
			}
			return nil
		}
		results, _ := p.prune(t.Context(), nil)
		wantResults(t, results, "old-000 Conflict")
	})
	run(t, "wanted and locked", 1, 1, func(t *testing.T, p *portal) {
		p.lock("old-000")
		p.storeAtRead(afterFirstBatch, "old-000")
		results, _ := p.prune(t.Context(), nil)
		wantResults(t, results, "old-000 Locked")
	})
	run(t, "re-created during the wait", 1, 1, func(t *testing.T, p *portal) {
		p.atRead(beforeFirstBatch, func() {
			fixture.Check(t, p.Client.Disconnect(t.Context(), p.spec("old-000"), nil))
			p.add("old-000", owner, simulator.EndpointStateActive)
		})
		results, err := p.prune(t.Context(), nil)
		wantError(t, err, endpoint.ErrMismatch)
		wantResults(t, results, "old-000 Mismatch")
		p.wantLeft([]string{"kept-000", "old-000"})
	})
	run(t, "stale owner after an interrupted handover", 1, 1, func(t *testing.T, p *portal) {
		found, err := p.Client.Get(t.Context(), p.spec("old-000"), nil)
		fixture.Check(t, err)
		time.Sleep(time.Hour)
		fixture.Check(t, p.Simulator.SetReadLag(simulator.ReadLag{Azure: 100 * time.Second, Steady: true}))
		ctx, cancel := context.WithTimeout(t.Context(), 15*time.Second)
		defer cancel()
		wantError(t, found.Endpoint.SetOwner(ctx, owner, neighbor, nil), endpoint.ErrInterrupted)
		results, _ := p.prune(t.Context(), nil)
		wantResults(t, results, "old-000 Mismatch")
		p.wantLeft([]string{"kept-000", "old-000"})
	})
}

func TestFailedDeletions(t *testing.T) {
	t.Parallel()
	run(t, "a lock stops no other batch", 1, 51, func(t *testing.T, p *portal) {
		p.lock("old-001")
		results, err := p.prune(t.Context(), &endpoint.PruneOptions{MaxDeletions: new(51)})
		wantError(t, err, endpoint.CodeLocked, "old-001")
		wantResults(t, results[:2], "old-000 azure tidbcloud", "old-001 Locked")
		p.wantLeft([]string{"kept-000", "old-001"})
	})
	run(t, "a failed operation stops no other batch", 1, 51, func(t *testing.T, p *portal) {
		fixture.Check(t, p.Simulator.FailNextOperation(p.spec("old-000").ID().String(), "no capacity"))
		_, err := p.prune(t.Context(), &endpoint.PruneOptions{MaxDeletions: new(51)})
		wantError(t, err, endpoint.CodeOperationFailed, "old-000")
		p.wantLeft([]string{"kept-000", "old-000"})
	})
	run(t, "a failed operation after the registration is deleted", 1, 0, func(t *testing.T, p *portal) {
		fixture.Check(t, p.Simulator.FailNextOperation(p.spec(p.add("declined", owner, simulator.EndpointStateRejected)).ID().String(), "no capacity"))
		p.storeAtRead(afterFirstBatch, "declined")
		results, _ := p.prune(t.Context(), nil)
		wantResults(t, results, "declined azure tidbcloud Conflict")
	})
	run(t, "notes only concern unfinished work", 1, 1, func(t *testing.T, p *portal) {
		p.lock("old-000")
		tooShort, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		for _, ctx := range []context.Context{tooShort, t.Context()} {
			if _, err := p.prune(ctx, nil); err == nil || strings.Contains(err.Error(), "not attempted") || strings.Contains(err.Error(), "last batch") {
				t.Errorf("got %v, want an error without a note", err)
			}
		}
	})
	run(t, "a lock hides no lost endpoint", 2, 2, func(t *testing.T, p *portal) {
		p.lock("old-000")
		p.storeAtRead(afterFirstBatch, "old-001")
		_, err := p.prune(t.Context(), nil)
		wantError(t, err, endpoint.CodeConflict, "old-001")
	})
	run(t, "a registration that stays stops the next batch", 1, 53, func(t *testing.T, p *portal) {
		p.lock("old-000")
		p.inject(registrationsStay)
		results, err := p.prune(t.Context(), &endpoint.PruneOptions{MaxDeletions: new(53)})
		wantError(t, err, endpoint.ErrTemporary, "old-001", "unwanted endpoints that were not attempted: 3")
		p.wantLeft([]string{"kept-000", "old-000"}, numbered("old", 50, 53))
		p.Simulator.ClearFaults()
		fixture.Check(t, p.Client.Disconnect(t.Context(), results[1].Spec, nil))
		if got := p.orphans(); got != 48 {
			t.Errorf("got %d orphaned registrations, want 48", got)
		}
	})
	run(t, "a lock hides no registration that others have orphaned", 2, 2, func(t *testing.T, p *portal) {
		p.lock("old-000")
		p.atRead(beforeFirstBatch, func() {
			_, err := p.Azure.BeginDeletePrivateEndpoint(t.Context(), p.spec("old-001").ID(), nil)
			fixture.Check(t, err)
			time.Sleep(time.Minute)
			p.inject(registrationsStay)
		})
		results, err := p.prune(t.Context(), nil)
		wantError(t, err, endpoint.ErrTemporary, "old-001")
		wantResults(t, results, "old-000 Locked", "old-001 tidbcloud Unavailable")
	})
	run(t, "an audit deletes the registration that stays", 1, 1, func(t *testing.T, p *portal) {
		p.inject(registrationsStay)
		results, _ := p.prune(t.Context(), nil)
		wantResults(t, results, "old-000 azure tidbcloud Unavailable")
		p.Simulator.ClearFaults()
		scope := endpoint.AuditScope{SubscriptionIDs: []string{p.Spec.ID().SubscriptionID}, ClusterIDs: []string{p.Spec.NodeGroup.Cluster}}
		audit, err := p.Client.Audit(t.Context(), scope, nil)
		fixture.Check(t, err)
		for result := range p.Client.DeleteFindings(t.Context(), audit.Findings, nil) {
			fixture.Check(t, result.Err)
		}
		p.wantLeft([]string{"kept-000"})
		if got := p.orphans(); got != 0 {
			t.Errorf("got %d orphaned registrations", got)
		}
	})
	run(t, "the records fail after a batch", 2, 2, func(t *testing.T, p *portal) {
		down := errors.New("the database is down")
		p.lock("old-000")
		p.beforeRead = func(n int) error { return map[int]error{afterFirstBatch: down}[n] }
		results, err := p.prune(t.Context(), nil)
		wantError(t, err, down, "compare the results with your records")
		wantError(t, err, endpoint.CodeLocked)
		wantResults(t, results, "old-000 Locked", "old-001 azure tidbcloud")
	})
}

func TestEndOfTheContext(t *testing.T) {
	t.Parallel()
	run(t, "canceled during the wait", 1, 1, func(t *testing.T, p *portal) {
		var events []endpoint.Event
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		time.AfterFunc(time.Minute, cancel)
		results, err := p.prune(endpoint.WithProgress(ctx, func(e endpoint.Event) { events = append(events, e) }), nil)
		wantError(t, err, endpoint.ErrInterrupted, "prune endpoints of "+owner+": context canceled")
		wantResults(t, results)
		if len(events) != 1 || events[0].Step != endpoint.StepConfirm || events[0].Resource != p.spec("old-000").ID().String() {
			t.Errorf("got the events %+v, want one that announces the deletion", events)
		}
	})
	run(t, "canceled during a batch", 1, 51, func(t *testing.T, p *portal) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		p.atRead(beforeFirstBatch, func() { time.AfterFunc(8*time.Second, cancel) })
		results, err := p.prune(ctx, &endpoint.PruneOptions{MaxDeletions: new(51)})
		wantError(t, err, context.Canceled, "Client.Disconnect", "compare the results with your records")
		if len(results) != 50 || p.reads != beforeFirstBatch {
			t.Errorf("got %d results and %d reads of the records, want one batch and no later read", len(results), p.reads)
		}
	})
	run(t, "canceled after a failure", 1, 1, func(t *testing.T, p *portal) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		p.lock("old-000")
		p.beforeRead = func(n int) error {
			if n == afterFirstBatch {
				cancel()
			}
			return ctx.Err()
		}
		_, err := p.prune(ctx, nil)
		wantError(t, err, endpoint.CodeLocked, "read wanted endpoints of "+owner+": context canceled")
	})
	run(t, "no time for the wait and a batch", 1, 1, func(t *testing.T, p *portal) {
		ctx, cancel := context.WithTimeout(t.Context(), 2*p.Client.ConfirmAfter())
		defer cancel()
		start := time.Now()
		_, err := p.prune(ctx, nil)
		wantError(t, err, endpoint.ErrInterrupted, "less than 4m0s remains")
		if !errors.Is(err, context.DeadlineExceeded) || endpoint.CodeOf(err) != endpoint.CodeTimeout || time.Since(start) > 10*time.Second {
			t.Errorf("got %v after %v, want a timeout without a wait", err, time.Since(start))
		}
		p.wantLeft([]string{"kept-000", "old-000"})
	})
	run(t, "no time for the second batch", 1, 51, func(t *testing.T, p *portal) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		deadline, _ := ctx.Deadline()
		p.atRead(afterFirstBatch, func() { time.Sleep(time.Until(deadline) - time.Minute) })
		_, err := p.prune(ctx, &endpoint.PruneOptions{MaxDeletions: new(51)})
		wantError(t, err, endpoint.ErrInterrupted, "less than 2m0s remains", "not attempted: 1")
		p.wantLeft([]string{"kept-000", "old-050"})
		if got := p.orphans(); got != 0 {
			t.Errorf("got %d orphaned registrations", got)
		}
	})
}
