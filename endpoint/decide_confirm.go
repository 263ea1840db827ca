package endpoint

import (
	"errors"
	"strings"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"

	"github.com/tidb-azure/tidbprivatelink/internal/pipeline"
)

// A single look may be wrong: replicas of either cloud lag behind writes, and a proxy
// may answer in a cloud's place. So confirmLooks looks in a row that span
// ClientOptions.ConfirmAfter must lead to the same conclusion before a run replaces or
// refuses anything. One look that leads to another conclusion starts the count again.

// defaultConfirmAfter leaves room for replicas that lag by more than a minute
// (assumed: neither cloud documents a bound).
const defaultConfirmAfter = 2 * time.Minute

// confirmLooks is the number of looks that confirm a conclusion.
const confirmLooks = 6

// confirmAt returns when the next look is due after the given number of looks,
// counted from the first. The second look comes soon, so that one wrong reply costs
// seconds.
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
	}
	return after
}

// doubt is a conclusion that is not confirmed yet. The zero value means that there is
// none.
type doubt struct {
	Conclusion string
	Since      time.Time // the first look that led to it
	Looks      int       // how many looks in a row have led to it
	err        error     // what it showed, if that was an error; not encoded
}

// IsZero reports whether there is none, for its encoding.
func (d doubt) IsZero() bool { return d.Looks == 0 }

// add counts a look of a run, at the time now, that has led to the conclusion.
func (d *doubt) add(conclusion string, now time.Time) {
	if d.Conclusion != conclusion && !strings.HasPrefix(d.Conclusion, conclusion+"; ") { // data of earlier releases has the remedy as well
		*d = doubt{Since: now}
	}
	d.Conclusion = conclusion
	d.Looks++
}

// confirmed reports whether enough looks have led to the conclusion.
func (d doubt) confirmed(after time.Duration, now time.Time) bool {
	return d.Looks >= confirmLooks && now.Sub(d.Since) >= after
}

// settled returns the conclusion as confirmed, in a form that further reads and time do not change.
func (d doubt) settled() doubt { return doubt{Conclusion: d.Conclusion, Looks: confirmLooks} }

// pause returns how long to wait before the next look.
func (d doubt) pause(after time.Duration, now time.Time) time.Duration {
	pause := d.Since.Add(confirmAt(d.Looks, after)).Sub(now)
	if pause <= 0 {
		return after / 24 // the looks themselves took long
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

// retryPause returns how long to wait after a refusal, before the look that precedes another try.
func (d doubt) retryPause(after time.Duration, now time.Time) time.Duration {
	pause := d.pause(after, now)
	if nameTaken(d.err) {
		pause = nameAgain
	}
	return max(pause, min(asked(d.err), maxAsked))
}

// maxAsked bounds the wait that a refusal may ask for; neither cloud needs longer
// (assumed).
const maxAsked = 10 * time.Minute

// asked returns how long the refusal of a request asks to wait.
func asked(refusal error) time.Duration {
	var reply *azcore.ResponseError
	if errors.As(refusal, &reply) {
		return pipeline.RetryAfter(reply.RawResponse)
	}
	return 0
}
