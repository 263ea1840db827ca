package endpoint

import (
	"context"
	"iter"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/cleanup"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
)

// DeleteFindingsOptions are the optional settings of [Client.DeleteFindings].
type DeleteFindingsOptions struct {
	// DryRun yields the results at once, without a request. Skipped and Err are set only for the findings
	// that would not be deleted even if nothing has changed since the audit.
	DryRun bool
	// HostNamesUnused states that no application uses the host name of any of the findings. DeleteFindings then
	// also deletes the registrations that have a [Finding].HostNameUse, and does not check host names again.
	// All other checks apply, so a registration whose own endpoint works is never deleted.
	//
	// A registration does not show its virtual network, so the clouds cannot prove this where networks overlap.
	// Pass only the findings whose host names you have checked. A deleted host name cannot be restored.
	HostNamesUnused bool
}

// DeleteFindingsResult is the result of one finding of [Client.DeleteFindings]. If Skipped is empty and Err
// is nil, everything that the finding marks as safe to delete is gone.
type DeleteFindingsResult struct {
	// Index is the index of the finding in the slice that DeleteFindings was given.
	Index int
	// Finding is the finding at that index.
	Finding Finding
	// Deleted reports what this call has deleted, even if Err is not nil.
	Deleted Deleted
	// Skipped explains why the finding, or the part that Deleted omits, was left alone. It is otherwise empty.
	// Do not depend on its wording.
	Skipped string
	// Err is the error of a deletion that failed or did not finish.
	Err error
	// HostNameUse is set if the registration remains because its host name may be in use. It is that of the
	// finding, or describes a use that has appeared since the audit.
	HostNameUse string
}

// DeleteFindings deletes the private endpoints and registrations that [Client.Audit] has marked as safe to
// delete, including the endpoints of deleted clusters. It starts when you range over it, and yields one
// result for each finding as it finishes. Findings about the same endpoint and registration share one deletion.
//
// Pass only the findings that you want to delete. A finding of [FindingKindNotRegistered] or
// [FindingKindDuplicate] can be an endpoint that somebody is still setting up.
//
// DeleteFindings deletes only after it has confirmed the finding over [ClientOptions].ConfirmAfter. It skips an
// endpoint that has changed since the audit, or that might belong to a service other than TiDB Cloud. Unless you
// set [DeleteFindingsOptions].HostNamesUnused, it deletes only in the clouds that [Finding].SafeToDelete lists,
// and skips a registration whose host name may now be in use (see [Client.Audit]).
//
// The deletions share their reads and the rate limits, as in [Client.ConnectAll]. An error for one finding does
// not stop the others. When the context ends, the remaining findings are yielded with its error. Leaving the
// loop also stops all work. To resume, call DeleteFindings again with the same findings or those of a new audit.
func (c *Client) DeleteFindings(ctx context.Context, findings []Finding, options *DeleteFindingsOptions) iter.Seq[DeleteFindingsResult] {
	return func(yield func(DeleteFindingsResult) bool) {
		var settings cleanup.Options
		if options != nil {
			settings = cleanup.Options(*options)
		}
		for i, r := range cleanup.Delete(ctx, c.engine, each(findings, Finding.in), settings) {
			if !yield(DeleteFindingsResult{i, findings[i], outDeleted(r.Effects), r.Skipped, errs.Comparable(r.Err), r.HostNameUse}) {
				return
			}
		}
	}
}
