package runner

import (
	"context"
	"errors"
	"fmt"
	"math"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/remote"
	"github.com/tidb-azure/tidbprivatelink/internal/clouds/inventory"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/search"
)

const (
	// requestsBesideSearch is what a step needs to list the projects and to find that its cluster is missing, with
	// room for a fleet's usual reserve.
	requestsBesideSearch = 10
	// maxProjectsPerStep is the most projects that a step can search without waiting for the rate limit.
	maxProjectsPerStep = inventory.RequestsPerMinute - requestsBesideSearch
)

// projectSearch is one search for an endpoint's connections in every project that the API key can read.
//
// Its result must be fresh. If somebody re-creates the endpoint for another cluster while Azure's reads lag, only
// the new registration reveals that. Reusing the lists of an interrupted search would delete that cluster's endpoint.
type projectSearch struct {
	// optional means that the run may do without a full search. It then begins with one list without a project, which
	// covers at least the default project. Above maxProjectsPerStep, it reads no other.
	optional bool

	projects int                // 0 if they were not listed
	found    []model.Connection // incomplete after an error
}

func (s *projectSearch) run(ctx context.Context, r *Run) error {
	reads := r.source.Reads()
	// Only controllers share their lists. A blocking call waits for the rate limit instead of restarting its
	// search, and a list from a fleet's cache can be older than another call's search.
	var shared *search.Search
	if r.scheduled && reads == nil {
		shared = r.client.BeginSearch()
		defer shared.End()
	}
	limit := math.MaxInt
	if s.optional {
		limit = maxProjectsPerStep
	}
	projects, err := remote.Cached(reads, projectsKey{limit}, func() ([]string, error) { return r.client.ProjectIDsUpTo(ctx, limit) })
	if err != nil {
		return errs.Wrap("list projects", "", err)
	}
	switch {
	case len(projects) == 0:
		projects, shared = []string{""}, nil // a gateway can select another default project for each call
	case len(projects) > limit:
		projects = []string{""}
	}
	if s.projects = len(projects); s.optional && len(projects) > 1 {
		projects = append([]string{""}, projects...) // the rate limit may cut off the others
	}
	for _, project := range projects {
		listed, err := search.Read(ctx, shared, project, func() (remote.ByEndpoint, error) { return r.client.ListProject(ctx, reads, project) })
		if err != nil && !errors.Is(err, failure.ErrPermission) {
			return err
		}
		s.found = append(s.found, listed[r.spec.Key()]...)
	}
	return nil
}

// explain adds the size of the search and a remedy if the rate limit has interrupted a resumable run. Its next step
// restarts the search, so waiting may not be enough. The client's own pacing therefore counts as a failed read here,
// which ends the run if it repeats. Other errors are returned unchanged.
func (s *projectSearch) explain(err error, r *Run) error {
	var cause *failure.Error
	throttled := errors.Is(err, failure.ErrRateLimited) && errors.As(err, &cause)
	if !throttled || !r.resumable {
		return err
	}
	explained := &failure.Error{Op: "search " + s.size() + " for the endpoint's registrations", Origin: cause.Origin}
	if until, _ := errs.LimitedUntil(err); errs.SelfLimited(err) {
		starved := errs.StarvedError{Until: until}
		explained.Found, explained.Err = starved.Error(), &failure.Error{Origin: cause.Origin, Err: starved}
	} else {
		explained.Found, explained.Remedy, explained.Advice, explained.Err = cause.Found, cause.Remedy, cause.Advice, err
	}
	errs.AddAdvice(explained, "check the cluster ID, or delete the endpoint with a call that waits for the rate limit[, such as {Client.Disconnect}]")
	if r.caller == model.CallerController {
		errs.AddAdvice(explained, "if the search never finishes, make fewer concurrent calls, because it must fit into one minute's rate limit")
	}
	return explained
}

func (s *projectSearch) size() string {
	switch s.projects {
	case 0:
		return "all projects"
	case 1:
		return "1 project"
	}
	return fmt.Sprint(s.projects, " projects")
}
