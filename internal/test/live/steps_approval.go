package live

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

const (
	declinedName = "declined" // is verified, then rejected
	approvedName = "approved" // is accepted, then unregistered
)

// approvals acts as a cluster's owner who has only an API key, and decides on the endpoints of another team.
var approvals = withTiDBCloud([]step{
	{name: "find the endpoint service with only an API key", do: findServiceByKey},
	{name: "create an endpoint to decline", do: func(ctx context.Context, s *stage) error { return s.requestAccess(ctx, declinedName, "") }},
	assume(assumption{statement: "a new endpoint is Discovered within 10 minutes, and is not approved", check: isDiscovered}),
	assume(assumption{statement: "Verify passes with only an API key", check: verifyByKey}),
	assume(assumption{statement: "Verify registers nothing", check: verifyRegistersNothing}),
	assume(assumption{statement: "the validation of a Discovered endpoint gives neither 409 nor another error that stops Reject", check: validateDiscovered}),

	{name: "create an endpoint to approve", do: createToApprove},
	assume(assumption{statement: "Accept succeeds with only an API key", check: acceptByKey}),
	assume(assumption{statement: "a validation directly after Accept gives 409", check: validateAccepted}),
	assume(assumption{statement: "an endpoint that was accepted with only an API key becomes Active and Approved", check: becomesActive}),
	assume(assumption{statement: "the wildcard list of a project includes the cluster's registrations", check: twice(wildcardCoversProject)}),
	assume(assumption{statement: "page tokens return each registration once", check: twice(pageTokensWork)}),

	assume(assumption{statement: "a Discovered registration has an ID, with which Reject deletes it", check: rejectByKey}),
	assume(assumption{statement: "a rejected endpoint is not listed again and cannot be accepted", check: staysRemoved(declinedName)}),
	assume(assumption{statement: "after Unregister with NoWait, the deletion finishes and Azure disconnects the endpoint", check: unregisterByKey}),
	assume(assumption{statement: "an unregistered endpoint is not listed again and cannot be accepted", check: staysRemoved(approvedName)}),
	{name: "delete both endpoints", do: func(ctx context.Context, s *stage) error {
		return errors.Join(s.deleteInAzure(ctx, declinedName), s.deleteInAzure(ctx, approvedName))
	}},
})

// approval is what the steps of approvals share.
type approval struct {
	service       *endpoint.EndpointService // its client has no Azure credential
	discovery     time.Duration             // how long TiDB Cloud took to list a new endpoint
	verified      bool
	listedAddress string             // the IP address that TiDB Cloud listed before Accept
	accepted      *endpoint.Endpoint // nil unless Accept has succeeded
	removed       map[string]bool    // the endpoints whose registrations have been deleted
}

var errNotAccepted = inconclusive("Accept did not succeed")

func findServiceByKey(ctx context.Context, s *stage) error {
	if err := findService(ctx, s); err != nil {
		return err
	}
	service, err := s.keyOnly.Service(ctx, s.service.Snapshot().NodeGroup, nil)
	s.approval = approval{service: service, removed: map[string]bool{}}
	return err
}

func (s *stage) endpointByKey(ctx context.Context, name string) (*endpoint.Endpoint, error) {
	e, err := s.approval.service.Endpoint(ctx, s.id(name).String(), nil)
	if err != nil {
		return nil, inconclusiveError{err}
	}
	return e, nil
}

func isDiscovered(ctx context.Context, s *stage) error {
	began := time.Now()
	_, unlisted := s.eventually(ctx, declinedName, patience, state.listed)
	if isUndecided(unlisted) {
		return unlisted
	}
	if unlisted == nil {
		s.approval.discovery = time.Since(began)
		s.observe("listed after %v", since(began))
	}
	// An automatic approval must show up here, or it would be attributed to Verify.
	if err := s.consistently(ctx, declinedName, state.unaccepted); err != nil || unlisted == nil {
		return err
	}
	return toleratedError{unlisted} // Connect and Accept need no discovery
}

func verifyByKey(ctx context.Context, s *stage) error {
	if _, err := s.require(ctx, declinedName, state.unaccepted); err != nil {
		return err
	}
	e, err := s.endpointByKey(ctx, declinedName)
	if err != nil {
		return err
	}
	report, err := e.Verify(ctx, &endpoint.VerifyOptions{PrivateIPAddress: s.addresses[declinedName]})
	if err != nil {
		return err
	}
	s.approval.verified = report.OK()
	// A report contains codes instead of the responses that isOutage needs.
	if err = report.Err(); errors.Is(err, endpoint.CodeUnavailable) || errors.Is(err, endpoint.CodeRateLimited) {
		return inconclusiveError{err}
	}
	return err
}

func verifyRegistersNothing(ctx context.Context, s *stage) error {
	if !s.approval.verified {
		return inconclusive("Verify did not pass")
	}
	return s.consistently(ctx, declinedName, state.unaccepted)
}

// validateDiscovered sends the validation that Reject sends. If the response differs from the response directly
// after Accept, a validation can detect an acceptance without waiting for the list.
func validateDiscovered(ctx context.Context, s *stage) error {
	listed, err := s.require(ctx, declinedName, state.discovered)
	if err != nil {
		return err
	}
	s.observe("listed IP address: %q", listed.PrivateIPAddress)
	err = s.validate(ctx, declinedName, listed.PrivateIPAddress)
	s.observeResponse(err)
	if letsRejectContinue(err) {
		return nil
	}
	return err
}

// letsRejectContinue reports whether Reject deletes the registration after this result of its validation.
func letsRejectContinue(err error) bool {
	switch failure.CodeOf(err) {
	case "", failure.CodeInvalidArgument, failure.CodeNotReady, failure.CodeNotFound, failure.CodeQuotaExceeded, failure.CodeRequestRejected:
		return true
	}
	return false
}

func createToApprove(ctx context.Context, s *stage) error {
	if err := s.requestAccess(ctx, approvedName, ""); err != nil {
		return err
	}
	// Accept may work without a discovery, on which isDiscovered has already reported.
	listed, _ := s.eventually(ctx, approvedName, patience, state.listed)
	s.approval.listedAddress = listed.PrivateIPAddress
	return nil
}

func acceptByKey(ctx context.Context, s *stage) error {
	if _, err := s.require(ctx, approvedName, state.unaccepted); err != nil {
		return err
	}
	e, err := s.endpointByKey(ctx, approvedName)
	if err != nil {
		return err
	}
	if err := e.Accept(ctx, &endpoint.AcceptOptions{PrivateIPAddress: s.addresses[approvedName]}); err != nil {
		return err
	}
	s.approval.accepted = e
	return nil
}

// validateAccepted sends what Reject would send if its list still showed the endpoint as Discovered.
func validateAccepted(ctx context.Context, s *stage) error {
	if s.approval.accepted == nil {
		return errNotAccepted
	}
	err := s.validate(ctx, approvedName, s.approval.listedAddress)
	s.observeResponse(err)
	refuted := unlessKeyDenied(wantStatus(err, http.StatusConflict))
	if refuted == nil || isUndecided(refuted) || letsRejectContinue(err) {
		return refuted
	}
	return toleratedError{refuted} // Reject stops, so it spares the accepted endpoint
}

func becomesActive(ctx context.Context, s *stage) error {
	if s.approval.accepted == nil {
		return errNotAccepted
	}
	err := s.timed("TiDB Cloud: activate "+endpointLabel(approvedName), func() error {
		return unlessReadFailed(s.approval.accepted.WaitUntilActive(ctx, nil))
	})
	if err != nil {
		return err
	}
	_, err = s.eventually(ctx, approvedName, patience, state.approved)
	return err
}

func rejectByKey(ctx context.Context, s *stage) error {
	if _, err := s.require(ctx, declinedName, state.discovered); err != nil {
		return err
	}
	e, err := s.endpointByKey(ctx, declinedName)
	if err != nil {
		return err
	}
	err = e.Reject(ctx, nil)
	s.approval.removed[declinedName] = err == nil
	return err
}

func unregisterByKey(ctx context.Context, s *stage) error {
	if _, err := s.require(ctx, approvedName, state.working); err != nil {
		return err
	}
	e, err := s.endpointByKey(ctx, approvedName)
	if err != nil {
		return err
	}
	if err := e.Unregister(ctx, &endpoint.UnregisterOptions{NoWait: true}); err != nil {
		return inconclusive("Unregister did not succeed: %w", err)
	}
	err = s.timed("TiDB Cloud: unregister "+endpointLabel(approvedName), func() error {
		// A deletion that is only slow is reported with the durations.
		_, err := s.eventually(ctx, approvedName, 2*patience, state.unregistered)
		return err
	})
	if err != nil {
		return err
	}
	_, err = s.eventually(ctx, approvedName, patience, state.unaccepted)
	s.approval.removed[approvedName] = err == nil
	return err
}

// staysRemoved checks that the deletion of an endpoint's registration is final.
func staysRemoved(name string) func(context.Context, *stage) error {
	return func(ctx context.Context, s *stage) error {
		if !s.approval.removed[name] {
			return inconclusive("the registration was not deleted")
		}
		// Until then, a read could be stale, or TiDB Cloud could be about to discover the endpoint again.
		if err := sleep(ctx, s.settings.confirmation()+s.approval.discovery); err != nil {
			return err
		}
		current, err := s.readState(ctx, name)
		if err != nil {
			return err
		}
		switch s.observe("%v", current); {
		case current.deleting():
			return inconclusive("the deletion has not finished")
		case current.listed():
			return errors.New("TiDB Cloud lists the endpoint again")
		}
		return acceptanceFails(ctx, s, name)
	}
}

// acceptanceFails checks that TiDB Cloud rejects the acceptance of an endpoint, at once or later.
func acceptanceFails(ctx context.Context, s *stage, name string) error {
	err := s.register(ctx, name, s.addresses[name])
	s.observeResponse(err)
	switch {
	case rejectsContent(err), errors.Is(err, endpoint.ErrNotFound):
		return nil
	case err != nil:
		return inconclusiveError{err}
	}
	last, err := s.eventually(ctx, name, patience, func(e state) bool { return e.failed() || e.active() || e.approved() })
	switch {
	case err != nil:
		return inconclusive("the acceptance neither failed nor finished: %w", err)
	case last.active(), last.approved():
		return fmt.Errorf("the acceptance succeeded: %v", last)
	}
	s.observe("%v", last)
	return nil
}
