package auditcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/exit"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/output"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/suggest"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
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
	Owner        string            `json:"owner,omitempty"`
	problem.View
	hostView
}

// deletionReport is the plan or the outcome of --delete.
type deletionReport struct {
	words       problem.Words
	suggester   suggest.Suggester
	hostsUnused bool // --host-names-unused is set
	planned     bool // the results are those of a dry run
	results     []endpoint.DeleteFindingsResult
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

// clouds returns the clouds from which a finding is deleted.
func (r deletionReport) clouds(f endpoint.Finding) []endpoint.Origin {
	clouds := append([]endpoint.Origin{}, f.SafeToDelete...)
	if r.hostsUnused && f.HostNameUse != "" {
		clouds = append(clouds, endpoint.OriginTiDBCloud)
	}
	return clouds
}

// explanation returns why a part of an endpoint remains, or "" if none does or an error explains it.
func (r deletionReport) explanation(result endpoint.DeleteFindingsResult) string {
	f := result.Finding
	switch {
	case len(r.clouds(f)) == 0 && result.HostNameUse != "": // one warning has the remedy for all of these
		return "skipped because " + r.hostUse(result)
	case len(r.clouds(f)) == 0:
		return "skipped because " + failure.JoinClauses(result.Skipped, f.Remedy)
	case result.Skipped != "" && !result.Deleted.PrivateEndpoint:
		return "skipped because " + result.Skipped
	case result.Skipped != "":
		return "the private endpoint was deleted, but the registration remains because " + result.Skipped
	case result.HostNameUse != "":
		return "the registration remains in TiDB Cloud, because " + r.hostUse(result)
	}
	return ""
}

// maxDetailed is the number of results above which all spared registrations share one explanation. The command
// that deletes them lists each host name.
const maxDetailed = 3

// hostUse returns why a registration is spared.
func (r deletionReport) hostUse(result endpoint.DeleteFindingsResult) string {
	switch {
	case len(r.results) <= maxDetailed:
		return "its host name " + result.Finding.Connection.Host + " " + result.HostNameUse
	case strings.Contains(result.HostNameUse, "Microsoft.Network/networkInterfaces/read"):
		return "the host name " + result.HostNameUse // the affected registrations share this text, so they still get one warning
	}
	return "the host name may still work"
}

func (r deletionReport) document() *output.Document {
	d := &output.Document{}
	views := []deletionView{}
	rows := [][]string{{"ENDPOINT", "FINDING", "DELETE FROM", "RESULT"}}
	var notes output.Explanations
	var latest []endpoint.Finding
	for _, result := range r.results {
		f := result.Finding
		view := deletionView{
			Kind: string(f.Kind), EndpointID: f.EndpointID, Cluster: f.NodeGroup.Cluster, NodeGroup: f.NodeGroup.ID,
			SafeToDelete: r.clouds(f), Result: r.label(result), Reason: result.Skipped, Owner: f.Owner, View: r.words.Failure(result.Err),
			hostView: viewHost(f.Connection, cmp.Or(result.HostNameUse, f.HostNameUse)),
		}
		if len(view.SafeToDelete) == 0 {
			view.Remedy = f.Remedy
		}
		if text := r.explanation(result); text != "" {
			notes.Add(f.EndpointID, text)
		} else if result.Err == nil && f.State != endpoint.StateOtherService { // that ID belongs to an endpoint that remains
			d.Names = append(d.Names, f.EndpointID)
		}
		if view.Result == resultPlanned && f.Owner != "" {
			notes.Add(f.EndpointID, "its owner is "+strconv.Quote(f.Owner)+", who may still need its settings")
		}
		views = append(views, view)
		rows = append(rows, []string{f.EndpointID, view.Kind, joinOrigins(view.SafeToDelete, ","), view.Result})
		f.HostNameUse = result.HostNameUse
		latest = append(latest, f)
	}
	d.Data = deletionsView{views}
	d.Warnings = append(notes.Lines(), sparedWarnings(r.suggester, latest)...)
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
