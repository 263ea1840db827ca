package remote

import (
	"context"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/tracing"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
	"github.com/tidb-azure/tidbprivatelink/internal/common/version"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
)

const moduleName = "github.com/tidb-azure/tidbprivatelink/endpoint"

// tracer returns the tracer of the client's options. Without one it returns the tracer of an
// underlying client, so that the spans of that client still have a common parent.
func (c *Client) tracer() tracing.Tracer {
	if own := c.Options.TracingProvider.NewTracer(moduleName, version.Module); own.Enabled() {
		return own
	}
	if tidb := c.TiDB.Tracer(); tidb.Enabled() {
		return tidb
	}
	return c.Azure.Tracer()
}

// StartSpan starts the span of a public operation, whose requests also share the pauses that Azure asks for.
// Defer the returned function with the address of the operation's error, to which it applies [pipeline.Interrupted]:
//
//	ctx, end := c.StartSpan(ctx, "Client.Connect")
//	defer end(&err)
//
// It does not use azcore's runtime.StartSpan, which would suppress the spans of the API calls.
func (c *Client) StartSpan(ctx context.Context, name string) (context.Context, func(*error)) {
	ctx, span := c.tracer().Start(ctx, name, &tracing.SpanOptions{Kind: tracing.SpanKindInternal})
	ctx = c.WatchPauses(ctx)
	return pipeline.With(ctx, pipeline.Call{ExpectsMissing: true}), func(err *error) {
		if !failure.Malformed(*err) {
			*err = pipeline.WithSkippedPause(ctx, pipeline.Interrupted(ctx, *err))
		}
		if *err != nil {
			span.SetAttributes(tracing.Attribute{Key: "error.type", Value: string(failure.CodeOf(*err))})
			span.SetStatus(tracing.SpanStatusError, failure.Plain(errs.Problem(*err)))
		}
		span.End()
	}
}
