package live

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// inconclusiveError is the result of a check that has neither confirmed nor refuted its assumption.
type inconclusiveError struct{ error }

func (e inconclusiveError) Unwrap() error { return e.error }

func inconclusive(format string, args ...any) error {
	return inconclusiveError{fmt.Errorf(format, args...)}
}

// toleratedError refutes a required assumption in a way that the client tolerates.
type toleratedError struct{ error }

// isUndecided reports whether an error is no evidence for or against an assumption.
func isUndecided(err error) bool {
	return errors.As(err, new(inconclusiveError)) || isOutage(err) || isAccountProblem(err)
}

// isOutage reports whether a request got no decision from the cloud. TiDB Cloud may respond to every request of a
// kind with 500, and a step's timeout means that an operation has not finished, so neither is an outage.
func isOutage(err error) bool {
	status, code := statusOf(err)
	switch status {
	case http.StatusRequestTimeout, http.StatusTooManyRequests, http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout:
		return true
	case http.StatusInternalServerError:
		return isFromAzure(err)
	}
	switch code {
	case "InternalServerError", "RetryableError", "RetryableErrorDueToAnotherOperation", "AnotherOperationInProgress":
		return true
	}
	var network *url.Error
	return errors.As(err, &network) && !errors.Is(network, errStepTimeout)
}

// accountProblems are the causes for which a call fails in one account and succeeds in another.
var accountProblems = []failure.Code{
	failure.CodeAuthenticationFailed, failure.CodePolicyDenied, failure.CodeRegionNotAllowed, failure.CodeDenyAssignment,
	failure.CodeLocked, failure.CodeSubscriptionDisabled, failure.CodeQuotaExceeded, failure.CodeClusterPaused,
}

// isAccountProblem reports whether a request failed because of the user's credentials, policies, limits or cluster.
// TiDB Cloud's 403 does not count, because the run has checked the API key's role before its first step.
func isAccountProblem(err error) bool {
	// The steps that bypass the client get errors without its codes.
	switch status, code := statusOf(err); {
	case status == http.StatusUnauthorized, code == "ScopeLocked", code == "ReadOnlyDisabledSubscription":
		return true
	case status == http.StatusForbidden && isFromAzure(err):
		return code != "LinkedAuthorizationFailed" // nobody has permissions on TiDB Cloud's service
	}
	return slices.ContainsFunc(accountProblems, func(code failure.Code) bool { return errors.Is(err, code) })
}

// failedRequest returns the request whose response caused an error, or nil.
func failedRequest(err error) *http.Request {
	var failed *azcore.ResponseError
	if !errors.As(err, &failed) || failed.RawResponse == nil {
		return nil
	}
	return failed.RawResponse.Request
}

func isFromAzure(err error) bool {
	req := failedRequest(err)
	return req != nil && strings.HasPrefix(req.URL.Path, "/subscriptions/")
}

// unlessReadFailed makes the error of a client call inconclusive if a failed read has caused it.
func unlessReadFailed(err error) error {
	req := failedRequest(err)
	isRead := req != nil && req.Method == http.MethodGet
	// A read that succeeds can report a failed operation.
	if status, _ := statusOf(err); isRead && status >= http.StatusBadRequest {
		return inconclusiveError{err}
	}
	return err
}

// unlessKeyDenied makes an error inconclusive if TiDB Cloud has denied the request without considering it.
func unlessKeyDenied(err error) error {
	if status, _ := statusOf(err); status == http.StatusForbidden {
		return inconclusiveError{err}
	}
	return err
}

// unlessControlFails makes the error of a request inconclusive unless the control succeeds. The control is the
// same request without the feature that is being checked.
func unlessControlFails(err error, control func() error) error {
	if err == nil || isUndecided(err) {
		return err
	}
	if also := control(); also != nil {
		return inconclusive("%w; an ordinary request fails too: %w", err, also)
	}
	return err
}

// rejectsContent reports whether a cloud has considered a request and rejected it.
func rejectsContent(err error) bool {
	switch status, _ := statusOf(err); status {
	case http.StatusBadRequest, http.StatusNotFound, http.StatusConflict, http.StatusPreconditionFailed, http.StatusUnprocessableEntity:
		return !isUndecided(err)
	}
	return false
}
