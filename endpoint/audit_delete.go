package endpoint

import (
	"context"
	"iter"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/cleanup"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
)

// DeleteFindingsOptions are the optional settings of [Client.DeleteFindings].
type DeleteFindingsOptions struct {
	// DryRun yields the results at once, without a request. Only Skipped and Err are set, for the findings
	// that would not be deleted even if nothing has changed since the audit.
	DryRun bool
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
	// Skipped explains why the finding was left alone, or is empty. Do not depend on its wording.
	Skipped string
	// Err is the error of a deletion that failed or did not finish.
	Err error
}

// DeleteFindings deletes the private endpoints and registrations that [Client.Audit] has marked as safe to
// delete, including the endpoints of deleted clusters. It starts when you range over it, and yields one
// result for each finding as it finishes. Findings about the same endpoint and registration share one deletion.
//
// Pass only the findings that you want to delete. A finding of [FindingKindNotRegistered] or
// [FindingKindDuplicate] can be an endpoint that somebody is still setting up.
//
// DeleteFindings deletes only in the clouds that [Finding].SafeToDelete lists, and only after it has confirmed
// the finding over [ClientOptions].ConfirmAfter. It skips a finding that is not marked, an endpoint that has
// changed since the audit, a registration whose host name may be in use (see [Client.Audit]), and an endpoint
// that might belong to a service other than TiDB Cloud.
//
// The deletions share their reads and the rate limits, as in [Client.ConnectAll]. An error for one finding does
// not stop the others. When the context ends, the remaining findings are yielded with its error. Leaving the
// loop also stops all work. To resume, call DeleteFindings again with the same findings or those of a new audit.
func (c *Client) DeleteFindings(ctx context.Context, findings []Finding, options *DeleteFindingsOptions) iter.Seq[DeleteFindingsResult] {
	return func(yield func(DeleteFindingsResult) bool) {
		dryRun := options != nil && options.DryRun
		for i, r := range cleanup.Delete(ctx, c.engine, each(findings, Finding.in), dryRun) {
			if !yield(DeleteFindingsResult{i, findings[i], outDeleted(r.Effects), r.Skipped, errs.Comparable(r.Err)}) {
				return
			}
		}
	}
}
