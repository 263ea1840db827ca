package endpoint

import (
	"cmp"
	"context"
	"iter"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/fleet"
	"github.com/tidb-azure/tidbprivatelink/internal/clouds/effects"
)

// DisconnectAllOptions are the optional settings of [Client.DisconnectAll].
type DisconnectAllOptions struct {
	// Concurrency is as in [ConnectAllOptions].
	Concurrency int
}

// DisconnectAllResult is the result of one spec of [Client.DisconnectAll].
type DisconnectAllResult struct {
	// Index is the index of the spec in the slice that DisconnectAll was given.
	Index int
	// Spec is the spec, with the complete ID of its endpoint.
	Spec Spec
	// Deleted is what the call has deleted, even if Err is set.
	Deleted Deleted
	// Err is the error that Disconnect would return for the spec.
	Err error
}

// DisconnectAll deletes many endpoints as [Client.Disconnect] does, and yields one result for each spec as it
// finishes. It shares reads, rejects duplicates and ends like [Client.ConnectAll].
//
// Like Disconnect, it also deletes a successor that has the spec's name and owner. To delete only an endpoint that
// you have listed, call [Endpoint.Delete].
//
// After an interruption, repeat it with the same specs. A new list would show no owner for a
// registration whose private endpoint is gone.
func (c *Client) DisconnectAll(ctx context.Context, specs []Spec, options *DisconnectAllOptions) iter.Seq[DisconnectAllResult] {
	return func(yield func(DisconnectAllResult) bool) {
		ctx, record := effects.NewContext(ctx)
		for i, err := range fleet.DisconnectAll(ctx, c.engine, each(specs, Spec.in), cmp.Or(options, &DisconnectAllOptions{}).Concurrency) {
			spec := specs[i]
			spec.EndpointID = spec.ID()
			if !yield(DisconnectAllResult{i, spec, outDeleted(record.Of(spec.EndpointID)), errs.Comparable(err)}) {
				return
			}
		}
	}
}
