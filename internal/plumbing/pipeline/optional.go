package pipeline

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
)

// optionalShare is the number by which the time until the deadline is divided for an optional read.
const optionalShare = 4

// Optional returns the context for a read that only improves a message or saves the user time. A failed request
// is not retried, and the read may take a quarter of the remaining time. A pause that a cloud requests is
// observed only if it fits into that time. Otherwise the next request finds out whether it is throttled too.
func Optional(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx = policy.WithRetryOptions(ctx, policy.RetryOptions{MaxRetries: -1})
	return Share(With(ctx, Call{optional: true}), optionalShare)
}

// RetryOnce lets an [Optional] read repeat each failed request once, for a read whose loss would change a result
// unnoticed. The retry does not wait, so it is omitted after a timeout or a response that asks for a pause.
func RetryOnce(ctx context.Context) context.Context {
	if CallOf(ctx).Once {
		return ctx
	}
	// azcore treats a delay of 0 as its default.
	return policy.WithRetryOptions(ctx, policy.RetryOptions{MaxRetries: 1, RetryDelay: time.Nanosecond, ShouldRetry: retriesAtOnce})
}

func retriesAtOnce(resp *http.Response, err error) bool {
	if err != nil {
		return !errors.Is(err, errTryTimeout) && !OutOfTime(err)
	}
	transient := resp.StatusCode >= http.StatusInternalServerError || resp.StatusCode == http.StatusRequestTimeout
	return transient && RetryAfter(resp) == 0
}

// Share returns a context that ends after one nth of the time until the deadline of ctx, if there is a deadline.
func Share(ctx context.Context, n time.Duration) (context.Context, context.CancelFunc) {
	if deadline, ok := ctx.Deadline(); ok {
		return context.WithTimeout(ctx, time.Until(deadline)/n)
	}
	return context.WithCancel(ctx)
}

// OutOfTime reports whether a read has failed because its time was up, or would be before a pause ends.
func OutOfTime(err error) bool {
	return errors.Is(err, context.DeadlineExceeded) || errors.Is(err, ErrCannotWait)
}
