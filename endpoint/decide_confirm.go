package endpoint

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"

	"github.com/tidb-azure/tidbprivatelink/internal/pipeline"
)

// A single read may be wrong: replicas of either cloud lag behind writes, and a proxy may respond
// instead of a cloud. So before a run replaces or rejects anything, confirmLooks consecutive reads
// that span ClientOptions.ConfirmAfter must give the same conclusion. A read that gives another
// conclusion restarts the count.

// defaultConfirmAfter leaves room for replicas that lag by more than a minute
// (assumed: neither cloud documents a bound).
const defaultConfirmAfter = 2 * time.Minute

// confirmLooks is the minimum number of reads that confirm a conclusion.
const confirmLooks = 6

// confirmAt returns when the next read is due after the given number of reads, measured from the
// first. The second read comes soon, so that one wrong response costs only seconds.
func confirmAt(looks int, after time.Duration) time.Duration {
	switch looks {
	case 0, 1:
		return after / 24
	case 2:
		return after / 8
	case 3:
		return after / 4
	case 4:
		return after / 2
	case 5:
		return after - after/24 // if reads lag by nearly that long, the last read must not decide alone
	}
	return after
}

// doubt is a conclusion that is not confirmed yet. The zero value means that there is
// none.
type doubt struct {
	Conclusion string
	Subject    string    `json:",omitempty"` // see [subject]
	Since      time.Time // the first read with this conclusion
	Looks      int       // the number of consecutive reads with it
	err        error     // the last error, if any; not encoded
}

// IsZero reports whether there is no conclusion, for omitzero.
func (d doubt) IsZero() bool { return d.Looks == 0 }

// add counts a read at the time now that gave the conclusion.
func (d *doubt) add(conclusion string, now time.Time) {
	if d.Conclusion != conclusion && !strings.HasPrefix(d.Conclusion, conclusion+"; ") { // earlier releases saved the remedy as well
		*d = doubt{Since: now}
	}
	d.Conclusion = conclusion
	d.Looks++
}

// confirmed reports whether enough reads have given the conclusion.
func (d doubt) confirmed(after time.Duration, now time.Time) bool {
	return d.Looks >= confirmLooks && now.Sub(d.Since) >= after
}

// settled returns the conclusion as confirmed, in a form that further reads and time do not change.
func (d doubt) settled() doubt {
	return doubt{Conclusion: d.Conclusion, Subject: d.Subject, Looks: confirmLooks}
}

// pause returns how long to wait before the next read.
func (d doubt) pause(after time.Duration, now time.Time) time.Duration {
	pause := d.Since.Add(confirmAt(d.Looks, after)).Sub(now)
	if pause <= 0 {
		return after / 24 // the reads themselves were slow
	}
	return pause
}

// confirmAfter returns ClientOptions.ConfirmAfter or its default.
func (c *Client) confirmAfter() time.Duration {
	if c.options.ConfirmAfter > 0 {
		return c.options.ConfirmAfter
	}
	return defaultConfirmAfter
}

// hurried reports whether the deadline of a call may leave no time for a confirmation. Ask before the
// call sends a request, so that a slow response does not weaken its checks.
func (c *Client) hurried(ctx context.Context) bool {
	deadline, ok := ctx.Deadline()
	return ok && time.Until(deadline) < 2*c.confirmAfter()
}

// retryPause returns how long to wait after a rejected request, before the read that precedes the retry.
func (d doubt) retryPause(after time.Duration, now time.Time) time.Duration {
	pause := d.pause(after, now)
	if nameTaken(d.err) {
		pause = nameAgain
	}
	return max(pause, min(asked(d.err), maxAsked))
}

// maxAsked bounds the Retry-After that a run observes; neither cloud needs longer
// (assumed).
const maxAsked = 10 * time.Minute

// asked returns the Retry-After of a rejected request, or 0.
func asked(refusal error) time.Duration {
	var reply *azcore.ResponseError
	if errors.As(refusal, &reply) {
		return pipeline.RetryAfter(reply.RawResponse)
	}
	return 0
}
