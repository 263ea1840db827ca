package runner

import (
	"context"
	"errors"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/decide"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
)

// unseenSubnet is what a run knows about a subnet that its preflight has not seen. Reads can hide a new network
// in which Azure would create the endpoint, so a creation request decides.
type unseenSubnet struct {
	missing    error // the result of the last read, while Azure has yet to decide
	unanswered bool  // the last read got no usable response
	retried    bool  // a transient failure has kept Azure from deciding
	decided    bool  // a creation has failed, so the reads count

	// earlier is the confirmation that the run has inherited. It counts once the run's own creation has failed.
	earlier decide.Doubt
}

// decisionTimeout limits the creation in a subnet that seems to be missing, so that a typo is reported within
// seconds. The slowest recorded responses take seconds.
const decisionTimeout = 15 * time.Second

// letsAzureDecide reports whether the run should try a creation although its subnet was not found. That must be
// the run's next action: the run could not report a typo while it waits, and must not delete anything first.
func (r *Run) letsAzureDecide() bool {
	service := r.service.Snapshot()
	creatable := service.Ready() && service.Usable(errs.OpConnect, model.ActionCreateEndpoint) == nil
	isNew := r.endpoint.Unseen() && !r.state.Shown && !r.state.Changed()
	return creatable && isNew && !r.subnet.decided
}

// limitDecision returns the context for a creation request.
func (s unseenSubnet) limitDecision(ctx context.Context) (context.Context, context.CancelFunc) {
	if s.missing == nil {
		return ctx, func() {}
	}
	return context.WithTimeout(ctx, decisionTimeout)
}

// createRefusedUnseen is [Run.createRefused] for a request that may have been sent without a check of the subnet.
// It returns what the check would have returned, because Azure's error does not tell a typo from a wrong region.
func (r *Run) createRefusedUnseen(ctx context.Context, err error) error {
	missing := r.subnet.missing
	unchecked := missing != nil || r.subnet.unanswered
	switch {
	case ctx.Err() != nil && unchecked && errs.RejectedContent(err):
		return r.interruption(ctx, nil) // without the check, the rejection is no result
	case ctx.Err() != nil:
		return r.createRefused(ctx, err)
	case errs.Throttled(err):
		if missing != nil && errs.RetryAfter(err) > r.client.Real(decisionTimeout) {
			return failure.AlsoMatching(errs.WithNote(missing, "Azure is throttling requests, so the subnet was read only once"), pipeline.ErrCannotWait)
		}
	case r.subnet.unanswered && errs.Rejected(err):
		_, problems := r.checkNetwork(ctx, true, true)
		all := errs.JoinProblems(errs.OpConnect, r.Resource(), problems...)
		if all != nil && !errors.Is(all, failure.ErrNotFound) {
			return failure.AlsoMatching(all, err)
		}
		missing = all
	}
	if missing == nil {
		return r.createRefused(ctx, err)
	}
	if r.retriesDecision(err) {
		r.subnet.retried = true
		return r.createRefused(ctx, err)
	}
	r.state.Doubt, r.outcome.Looked = r.subnet.earlier, true    // a short call may have no time for another read
	r.subnet, r.notFound = unseenSubnet{decided: true}, missing // the run confirms it like any missing resource
	r.state.AllowRetry(model.ActionCreateEndpoint)
	return nil
}

// retriesDecision reports whether a failed creation in a subnet that seems to be missing is sent again. A typo must be
// reported within seconds, so that happens once, unless Azure is busy, as with a network that it is still provisioning.
func (r *Run) retriesDecision(err error) bool {
	if r.subnet.retried {
		return errs.Busy(err)
	}
	return errors.Is(err, failure.ErrTemporary) && !pipeline.OutOfTime(err)
}

// withUnansweredCreation adds to the error for a missing subnet that a creation in it may have succeeded.
func (r *Run) withUnansweredCreation(err error) error {
	mayExist := r.subnet.decided && r.created
	if !mayExist || r.notFound == nil {
		return err
	}
	return errs.WithNote(err, "a creation request got no usable response, so if the subnet is new, the private endpoint may exist")
}
