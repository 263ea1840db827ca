package errs

import (
	"errors"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// UnknownSubscription reports whether the credential's tenant does not have the subscription. The
// subscription may be mistyped, deleted or transferred, so its resources may still exist.
func UnknownSubscription(err error) bool {
	code := failure.CloudCode(err)
	return code == "SubscriptionNotFound" || code == "InvalidAuthenticationTokenTenant"
}

// NoRole reports whether Azure denied a request because no role of the credential allows it.
func NoRole(err error) bool { return failure.CloudCode(err) == "AuthorizationFailed" }

// OrWithoutAzure returns the error of a read that a client without Azure would skip. If the credential has no access
// to the endpoint, the remedy offers that client, because an approver needs no role in the requester's subscription.
func OrWithoutAzure(err error) error {
	if !NoRole(err) && !UnknownSubscription(err) {
		return err
	}
	const offer = "[. To accept or reject another team's endpoint without access to it in Azure, use {NewClientWithoutAzure}]"
	return Edited(err, func(e *failure.Error) {
		e.Remedy, e.Advice = failure.Worded(failure.AdviceOf(e.Remedy, e.Advice) + offer)
	})
}

// KeyDenied reports whether TiDB Cloud denied a request with its code for a project that the API key may not
// change (documented). No source shows what another 403 means.
func KeyDenied(err error) bool {
	return errors.Is(err, failure.ErrPermission) && failure.CloudCode(err) == "49900003"
}

// ErrStaleReference marks a creation that Azure rejected because it did not find a resource that it has shown.
var ErrStaleReference = errors.New("a referenced resource is not visible yet")
