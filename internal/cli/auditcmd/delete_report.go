package auditcmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/exit"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/output"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
)

// The values of a deletion's result field.
const (
	resultPlanned = "Planned"
	resultDeleted = "Deleted"
	resultSkipped = "Skipped"
	resultFailed  = "Failed"
)

// deletionsView is the machine-readable output of --delete.
type deletionsView struct {
	Deletions []deletionView `json:"deletions"`
}

type deletionView struct {
	Kind         string            `json:"kind"`
	EndpointID   string            `json:"endpointId"`
	Cluster      string            `json:"cluster"`
	NodeGroup    string            `json:"nodeGroup"`
	SafeToDelete []endpoint.Origin `json:"safeToDelete"`
	Result       string            `json:"result"`
	Reason       string            `json:"reason"` // why the endpoint was skipped
	problem.View
}

// deletionReport is the plan or the outcome of --delete.
type deletionReport struct {
	words   problem.Words
	planned bool // the results are those of a dry run
	results []endpoint.DeleteFindingsResult
}

func (r deletionReport) label(result endpoint.DeleteFindingsResult) string {
	switch {
	case result.Err != nil:
		return resultFailed
	case result.Skipped != "":
		return resultSkipped
	case r.planned:
		return resultPlanned
	}
	return resultDeleted
}

func (r deletionReport) count(label string) (n int) {
	for _, result := range r.results {
		if r.label(result) == label {
			n++
		}
	}
	return n
}

func (r deletionReport) document() *output.Document {
	d := &output.Document{}
	views := []deletionView{}
	rows := [][]string{{"ENDPOINT", "FINDING", "DELETE FROM", "RESULT"}}
	var skipped output.Explanations
	for _, result := range r.results {
		f := result.Finding
		view := deletionView{
			Kind: string(f.Kind), EndpointID: f.EndpointID, Cluster: f.NodeGroup.Cluster, NodeGroup: f.NodeGroup.ID,
			SafeToDelete: append([]endpoint.Origin{}, f.SafeToDelete...), Result: r.label(result), Reason: result.Skipped, View: r.words.Failure(result.Err),
		}
		switch {
		case len(f.SafeToDelete) == 0:
			view.Remedy = f.Remedy
			skipped.Add(f.EndpointID, "skipped because "+result.Skipped+"; "+f.Remedy)
		case result.Skipped != "":
			skipped.Add(f.EndpointID, "skipped because "+result.Skipped)
		case result.Err == nil && f.State != endpoint.StateOtherService: // that ID belongs to an endpoint that remains
			d.Names = append(d.Names, f.EndpointID)
		}
		views = append(views, view)
		rows = append(rows, []string{f.EndpointID, view.Kind, strings.Join(originsOf(f), ","), view.Result})
	}
	d.Data = deletionsView{views}
	d.Warnings = skipped.Lines()
	if len(views) == 0 {
		d.Next = "Nothing to delete.\n"
	}
	return d.Tabulate(rows)
}

// err returns the command's error, which is nil only if every selected finding is gone.
func (r deletionReport) err(ctx context.Context) error {
	failed := r.count(resultFailed)
	switch {
	case failed > 0 && ctx.Err() != nil:
		return fmt.Errorf("the command did not finish for %d of %d endpoints", failed, len(r.results))
	case failed > 0:
		return r.failures()
	case r.count(resultDeleted) < len(r.results):
		return exit.ErrPending
	}
	return nil
}

// failures returns the first error with each code. One lock or missing role can fail hundreds of deletions.
func (r deletionReport) failures() error {
	var examples []error
	for _, result := range r.results {
		sameCode := func(err error) bool { return problem.Code(err) == problem.Code(result.Err) }
		if result.Err != nil && !slices.ContainsFunc(examples, sameCode) {
			examples = append(examples, result.Err)
		}
	}
	return &problem.PartialError{Err: errors.Join(examples...)}
}
