package pipeline

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
)

// TryPolicy limits one try of a request: it enforces [Call].SendBy, and does what azcore's Retry.TryTimeout
// does. azcore's timeout would include the wait for a rate limit, which may take a minute.
type TryPolicy struct {
	// Timeout is a result of [TryTimeout].
	Timeout time.Duration
	// Overdue is the error for a request that is too late to be sent.
	Overdue error
}

// DefaultTryTimeout is the time after which an unanswered request is sent again if
// Retry.TryTimeout is 0, for which azcore waits for ever. The slowest replies recorded take
// seconds.
const DefaultTryTimeout = time.Minute

// errTryTimeout is the cause of a context that [TryPolicy] has ended, not the caller.
var errTryTimeout = errors.New("the request timed out")

// TryTimeout returns the timeout for a value of Retry.TryTimeout. Less than zero means no limit.
func TryTimeout(option time.Duration) time.Duration { return cmp.Or(option, DefaultTryTimeout) }

// Do implements policy.Policy.
func (p TryPolicy) Do(req *policy.Request) (*http.Response, error) {
	if sendBy := CallOf(req.Raw().Context()).SendBy; !sendBy.IsZero() && time.Now().After(sendBy) {
		return nil, p.Overdue
	}
	if p.Timeout <= 0 {
		return req.Next()
	}
	ctx, cancel := context.WithTimeoutCause(req.Raw().Context(), p.Timeout, errTryTimeout)
	defer cancel() // the body has been read by now
	return req.Clone(ctx).Next()
}
