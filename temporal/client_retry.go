package temporal

import (
	"context"
	"errors"
	"time"

	"go.temporal.io/api/serviceerror"
)

const (
	// retryFor is how long a call is repeated after its first transient failure. Temporal retries a
	// lost workflow task after 10 seconds (documented), so this covers several attempts.
	retryFor   = 30 * time.Second
	retryPause = time.Second
)

// retry repeats call while its error is transient, until retryFor has passed or ctx ends. At the
// deadline, it returns the last transient error, which explains more than the context's error.
func retry(ctx context.Context, transient func(error) bool, call func() error) error {
	err := call()
	for end := time.Now().Add(retryFor); transient(err) && time.Now().Before(end); {
		select {
		case <-time.After(retryPause):
		case <-ctx.Done():
			if errors.Is(ctx.Err(), context.Canceled) {
				return ctx.Err()
			}
			return err
		}
		err = call()
	}
	return err
}

// taskFailed reports whether a call failed because of a workflow task. An overloaded or restarting
// worker causes that too. An Update that fails in this way has not been accepted.
func taskFailed(err error) bool {
	var notReady *serviceerror.WorkflowNotReady
	var failed *serviceerror.QueryFailed
	return errors.As(err, &notReady) || errors.As(err, &failed)
}

func timedOut(err error) bool {
	var late *serviceerror.DeadlineExceeded
	return errors.As(err, &late) || errors.Is(err, context.DeadlineExceeded)
}

// transientQueryError includes timeouts, because the SDK ends a Query after 10 seconds even if the
// caller's deadline is later.
func transientQueryError(err error) bool { return taskFailed(err) || timedOut(err) }
