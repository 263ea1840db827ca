package pipeline

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// Interrupted returns err, the error of a call. If ctx has ended, the result also matches the context's error,
// [failure.ErrInterrupted] and the transient failure that the call was still retrying. The code stays the same.
func Interrupted(ctx context.Context, err error) error {
	ended := ctx.Err()
	if errors.Is(err, context.DeadlineExceeded) {
		ended = Ended(ctx)
	}
	if err == nil || ended == nil {
		return err
	}
	err = failure.Ended(err, ended)
	code := failure.CodeOf(err)
	showsCause := code != failure.CodeTimeout && code != failure.CodeCanceled || errors.Is(err, failure.ErrTemporary)
	last := CallOf(ctx).history.delays.lastFailure()
	if showsCause || last.err == nil {
		return err
	}
	err = failure.AlsoMatching(err, last.err)
	if extended, ok := err.(*failure.Error); ok {
		failure.AddNote(extended, last.summary)
	}
	return err
}

// WithSkippedPause returns err, the final error of a call. If the call has timed out during a pause that an
// [Optional] read had no time for, the result also matches that throttling. The code stays the same.
func WithSkippedPause(ctx context.Context, err error) error {
	if failure.CodeOf(err) != failure.CodeTimeout || errors.Is(err, failure.ErrTemporary) {
		return err
	}
	if throttled := CallOf(ctx).history.delays.skippedPause(); throttled != nil {
		return failure.AlsoMatching(err, throttled)
	}
	return err
}

// Ended is like ctx.Err, but it also returns [context.DeadlineExceeded] as soon as a request of the call has
// given up on a pause that ends after the deadline. Such a call has timed out, although it did not wait for the
// deadline. Use Ended to report how a call has ended, and ctx.Err to decide whether requests can still be sent.
func Ended(ctx context.Context) error {
	if deadline, ok := ctx.Deadline(); ok && ctx.Err() == nil && CallOf(ctx).history.delays.hasMissed(deadline) {
		return context.DeadlineExceeded
	}
	return ctx.Err()
}

// EndsWithin reports whether the context's deadline is at most d away.
func EndsWithin(ctx context.Context, d time.Duration) bool {
	deadline, ok := ctx.Deadline()
	return ok && time.Until(deadline) <= d
}

// TimeOut records that the deadline of ctx has ended a request, and returns err as a timeout.
func TimeOut(ctx context.Context, err error) error {
	deadline, _ := ctx.Deadline()
	CallOf(ctx).history.delays.miss(deadline)
	return failure.Ended(err, context.DeadlineExceeded)
}

// delays records what has delayed the requests of a call. A nil value stores nothing.
type delays struct {
	mu sync.Mutex
	// missed is the latest deadline that has ended a request. A part of a call can have an earlier deadline
	// than the call, which does not time out with that part.
	missed time.Time
	// failed is the last transient failure, until its host responds normally again.
	failed transientFailure
	// skipped is the last 429 response whose pause an optional read had no time for.
	skipped      error
	skippedUntil time.Time
}

type transientFailure struct {
	host, summary string
	err           error
}

// recordTry records the outcome of one try of a request. newError returns the error of a response.
func (d *delays) recordTry(req *http.Request, resp *http.Response, err error, newError func(*http.Response) error) {
	if d == nil {
		return
	}
	host := req.URL.Host
	var failed transientFailure
	switch {
	case errors.Is(err, failure.ErrTemporary) && req.Context().Err() == nil:
		failed = transientFailure{host, "the last request to " + host + " got no response", err}
		if IsCertificateError(err) {
			failed.summary = "the TLS certificate of " + host + " could not be verified"
		}
	case err != nil:
		return
	case failure.TemporaryStatus(resp.StatusCode) && !CallOf(req.Context()).expected(resp):
		sentinel := failure.ErrTemporary
		if resp.StatusCode == http.StatusTooManyRequests {
			sentinel = failure.CodeRateLimited
		}
		failed = transientFailure{host, fmt.Sprintf("the last response from %s was %d", host, resp.StatusCode), failure.Mark(sentinel, newError(resp))}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if failed.err != nil || d.failed.host == host {
		d.failed = failed
	}
}

func (d *delays) lastFailure() transientFailure {
	if d == nil {
		return transientFailure{}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.failed
}

func (d *delays) skipPause(throttled error, pause time.Duration) {
	if d == nil {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.skipped, d.skippedUntil = failure.Mark(failure.CodeRateLimited, throttled), time.Now().Add(pause)
}

// skippedPause returns the error of a skipped pause that has not ended yet, or nil.
func (d *delays) skippedPause() error {
	if d == nil {
		return nil
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if time.Now().Before(d.skippedUntil) {
		return d.skipped
	}
	return nil
}

func (d *delays) miss(deadline time.Time) {
	if d == nil {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if deadline.After(d.missed) {
		d.missed = deadline
	}
}

func (d *delays) hasMissed(deadline time.Time) bool {
	if d == nil {
		return false
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	return !deadline.After(d.missed)
}
