package pipeline

import (
	"cmp"
	"context"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
)

// Call describes how the requests of one operation behave. It travels in the context, because armnetwork and
// azcore stand between an operation and the policies. The zero value describes an ordinary blocking call.
type Call struct {
	// Once means that a request is not repeated, and that a 429 response is returned without a wait.
	Once bool
	// YieldPauses means that a blocking call does its own waiting for a throttled subscription. A request
	// returns the 429 at once, with [ErrCannotWait] if the pause ends after the deadline. It has no effect
	// inside a call with Once, which does not block.
	YieldPauses bool
	// SendBy is the time after which no request is started. Unlike the deadline of a context, it does not
	// interrupt a request that has been sent.
	SendBy time.Time
	// RepairIfTags must accept the tags of the read that the repair of a private endpoint writes back, or else
	// the write is not sent. nil accepts any tags.
	RepairIfTags func(tags map[string]string) bool
	// OnPause is called once for each pause that a cloud requests. The outermost call that sets it also
	// starts the history that its nested calls share.
	OnPause func(Pause)

	// WillChange means that the operation may create or delete private endpoints. If Azure denies one of its
	// reads, the remedy suggests a role that also allows those changes.
	WillChange bool
	// WantsObject makes a successful response from Azure an error unless it is a JSON object. armnetwork
	// decodes an empty body or null as a resource without fields.
	WantsObject bool
	// ExpectsMissing means that the caller handles missing resources, so a 404 is not an error in a trace.
	ExpectsMissing bool
	// Expects selects more responses that are not errors in a trace.
	Expects func(*http.Response) bool
	// Cache lets operations share a read that returns more than each of them needs. It returns the value that is
	// stored for key, or else calls read.
	Cache func(key any, read func() (any, error)) (any, error)

	// Response receives Azure's last response. azcore's own capture is left to the user.
	Response **http.Response
	// Unsure is set if a deletion in TiDB Cloud may have been carried out without a response that shows it.
	Unsure *bool
	// Simulated is set if the simulator has responded.
	Simulated *atomic.Bool

	optional bool // see [Optional]
	firstTry bool // see [FirstTry]
	history  history
}

// history is what has happened to the requests of a call. The zero value stores nothing.
type history struct {
	requested, reported *pauses
	delays              *delays
}

type callKey struct{}

// With returns a context for a part of a call. The fields that part does not set keep their values.
func With(ctx context.Context, part Call) context.Context {
	c := CallOf(ctx)
	if part.Once {
		ctx = policy.WithRetryOptions(ctx, policy.RetryOptions{MaxRetries: -1})
	}
	if part.OnPause != nil {
		c.OnPause = part.OnPause
		if c.history == (history{}) {
			c.history = history{new(pauses), new(pauses), new(delays)}
		}
	}
	if outer := c.Expects; part.Expects != nil {
		c.Expects = func(resp *http.Response) bool { return part.Expects(resp) || outer != nil && outer(resp) }
	}
	if part.Cache != nil {
		c.Cache = part.Cache
	}
	if part.RepairIfTags != nil {
		c.RepairIfTags = part.RepairIfTags
	}
	c.YieldPauses = c.YieldPauses || part.YieldPauses && !c.Once
	c.Once = c.Once || part.Once
	c.optional = c.optional || part.optional
	c.firstTry = c.firstTry || part.firstTry
	c.SendBy = cmp.Or(part.SendBy, c.SendBy)
	c.WillChange = c.WillChange || part.WillChange
	c.WantsObject = c.WantsObject || part.WantsObject
	c.ExpectsMissing = c.ExpectsMissing || part.ExpectsMissing
	c.Response = cmp.Or(part.Response, c.Response)
	c.Unsure = cmp.Or(part.Unsure, c.Unsure)
	c.Simulated = cmp.Or(part.Simulated, c.Simulated)
	return context.WithValue(ctx, callKey{}, c)
}

// CallOf returns the call of a context.
func CallOf(ctx context.Context) Call {
	c, _ := ctx.Value(callKey{}).(Call)
	return c
}

// expected reports whether a response is a normal result for the caller.
func (c Call) expected(resp *http.Response) bool {
	if c.ExpectsMissing && resp.StatusCode == http.StatusNotFound {
		return true
	}
	return c.Expects != nil && c.Expects(resp)
}
