package inspect

import (
	"context"
	"errors"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/decide"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/remote"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
)

// confirm reads again while the reads are contradictory and there is time. It returns the last complete read.
func (r request) confirm(ctx context.Context, s *remote.Service, v *verification) (*verification, error) {
	s.Client.Progress(ctx).Send(remote.StepConfirm, r.resourceID, remote.EventConfirming, v.contradiction(), 1)
	timing, start, began := s.Client.Timing(), v.began, v.began
	var doubt decide.Doubt
	for v.contradiction() != "" {
		doubt.Add(v.contradiction(), v.began)
		v.confirmed = v.failedCheck().Confirmed(timing, v.began.Sub(doubt.Since))
		pause, again := timing.NextRecheck(began.Sub(start), time.Since(start))
		if !again || pipeline.EndsWithin(ctx, pause+time.Since(began)) {
			break
		}
		next := v
		if pipeline.Sleep(ctx, pause) == nil {
			next = r.readPastDenial(ctx, s, true)
		}
		switch began = next.began; {
		case errors.Is(pipeline.Ended(ctx), context.DeadlineExceeded):
			return v, nil
		case ctx.Err() != nil:
			return nil, next.interrupted(ctx)
		case !next.outage():
			v = next
		}
	}
	return v, nil
}

// contradiction describes why the failed checks may be the result of a stale read. It returns "" if there are
// none, or if another read would not change the result.
func (v *verification) contradiction() string {
	if (Report{Checks: v.checks()}).OK() || v.incomplete() || v.mistyped() {
		return ""
	}
	return v.failedCheck().Contradiction()
}

func (v *verification) failedCheck() decide.FailedCheck {
	return decide.FailedCheck{
		Service: v.service, Endpoint: v.endpoint, Paired: v.paired, DeletedAt: v.deletedAt, AddressDenied: v.addressDenied,
		Seen: v.recent, ServiceWasReady: v.serviceWasReady,
		Duplicate: errors.Is(v.validateErr, failure.CodeAlreadyExists), Denied: errors.Is(v.validateErr, failure.ErrPermission),
	}
}

// incomplete reports whether a request has failed, so that the clouds cannot be compared.
func (v *verification) incomplete() bool {
	unreadable := v.azureErr != nil && !errors.Is(v.azureErr, failure.ErrNotFound)
	if v.withoutAzure() && errors.Is(v.validateErr, failure.CodeAlreadyExists) {
		unreadable = false // TiDB Cloud's list can still be compared with its validation
	}
	rejectedKey := errors.Is(v.validateErr, failure.ErrAuthentication)
	failed := unreadable || errors.Join(v.idErr, v.serviceErr, v.hereErr) != nil
	return failed || rejectedKey || v.outage()
}

// outage reports whether a request has failed with a transient error.
func (v *verification) outage() bool {
	err := errors.Join(v.serviceErr, v.azureErr, v.hereErr, v.clusterErr)
	if !v.verdict.Targets { // otherwise the list of the project cannot change the result
		err = errors.Join(err, v.connectionsErr)
	}
	if !remote.EndpointRejected(v.validateErr) { // a rejection is a result, even with the status 500
		err = errors.Join(err, v.validateErr)
	}
	return errors.Is(err, failure.ErrTemporary)
}

// mistyped reports whether the specified IP address differs from every address that Azure has shown.
func (v *verification) mistyped() bool {
	actual, seen := v.azure.PrivateIPAddress, v.recent.PrivateIPAddress
	if v.defaultAddress || actual == "" && seen == "" {
		return false
	}
	return v.address == "" || v.address != actual && v.address != seen
}
