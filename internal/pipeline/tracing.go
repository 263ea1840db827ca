package pipeline

import (
	"context"
	"net/http"
	"sync/atomic"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/tracing"
)

// spanState records whether the last response within a span was one that the caller expected.
type spanState struct {
	parent   *spanState
	isHTTP   bool
	expected atomic.Bool
}

type (
	spanKey          struct{}
	expectKey        struct{}
	expectMissingKey struct{}
)

// Tracing wraps a provider so that an expected response does not set an error status. azcore marks
// every 4xx response as an error, including a Digest challenge and the 404 that precedes a creation.
func Tracing(provider tracing.Provider) tracing.Provider {
	return tracing.NewProvider(func(module, version string) tracing.Tracer {
		inner := provider.NewTracer(module, version)
		if !inner.Enabled() {
			return inner
		}
		return tracing.NewTracer(func(ctx context.Context, name string, options *tracing.SpanOptions) (context.Context, tracing.Span) {
			state := &spanState{isHTTP: options.Kind == tracing.SpanKindClient}
			state.parent, _ = ctx.Value(spanKey{}).(*spanState)
			ctx, span := inner.Start(ctx, name, options)
			return context.WithValue(ctx, spanKey{}, state), tracing.NewSpan(tracing.SpanImpl{
				End: span.End, SetAttributes: span.SetAttributes, AddEvent: span.AddEvent,
				SetStatus: func(status tracing.SpanStatus, description string) {
					if status != tracing.SpanStatusError || !state.expected.Load() {
						span.SetStatus(status, description)
					}
				},
			})
		}, &tracing.TracerOptions{SpanFromContext: inner.SpanFromContext})
	}, nil)
}

// Expect returns a context in which the responses that match are not errors in a trace.
func Expect(ctx context.Context, match func(*http.Response) bool) context.Context {
	outer := ctx
	return context.WithValue(ctx, expectKey{}, func(resp *http.Response) bool { return match(resp) || isExpected(outer, resp) })
}

// ExpectMissing returns a context for a caller that handles missing resources, so that a 404 response
// is not an error in a trace.
func ExpectMissing(ctx context.Context) context.Context {
	ctx = Expect(ctx, func(resp *http.Response) bool { return resp.StatusCode == http.StatusNotFound })
	return context.WithValue(ctx, expectMissingKey{}, true)
}

// ExpectsMissing reports whether ctx comes from [ExpectMissing].
func ExpectsMissing(ctx context.Context) bool { return ctx.Value(expectMissingKey{}) != nil }

func isExpected(ctx context.Context, resp *http.Response) bool {
	match, ok := ctx.Value(expectKey{}).(func(*http.Response) bool)
	return ok && match(resp)
}

// traceResponse records the outcome of a request for its span and for the span of the API call that
// sent it. resp is nil if there was no response.
func traceResponse(ctx context.Context, resp *http.Response) {
	state, ok := ctx.Value(spanKey{}).(*spanState)
	if !ok || !state.isHTTP {
		return
	}
	expected := resp != nil && resp.StatusCode >= http.StatusBadRequest && isExpected(ctx, resp)
	state.expected.Store(expected)
	if state.parent != nil {
		state.parent.expected.Store(expected)
	}
}
