package errs

import (
	"errors"

	"github.com/tidb-azure/tidbprivatelink/internal/failure"
)

// UnknownSubscription reports whether the credential's tenant does not have the subscription. The
// subscription may be mistyped, deleted or transferred, so its resources may still exist.
func UnknownSubscription(err error) bool {
	code := failure.CloudCode(err)
	return code == "SubscriptionNotFound" || code == "InvalidAuthenticationTokenTenant"
}

// NoRole reports whether Azure denied a request because no role of the credential allows it.
func NoRole(err error) bool { return failure.CloudCode(err) == "AuthorizationFailed" }

// KeyDenied reports whether TiDB Cloud denied a request with its code for a project that the API key may not
// change (documented). No source shows what another 403 means.
func KeyDenied(err error) bool {
	return errors.Is(err, failure.ErrPermission) && failure.CloudCode(err) == "49900003"
}

// ErrStaleReference marks a creation that Azure rejected because it did not find a resource that it has shown.
var ErrStaleReference = errors.New("a referenced resource is not visible yet")
