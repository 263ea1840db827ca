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

type spanKey struct{}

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

// traceResponse records the outcome of a request for its span and for the span of the API call that
// sent it. resp is nil if there was no response.
func traceResponse(ctx context.Context, resp *http.Response) {
	state, ok := ctx.Value(spanKey{}).(*spanState)
	if !ok || !state.isHTTP {
		return
	}
	expected := resp != nil && resp.StatusCode >= http.StatusBadRequest && CallOf(ctx).expected(resp)
	state.expected.Store(expected)
	if state.parent != nil {
		state.parent.expected.Store(expected)
	}
}
