package inventory

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// Organization reads across all projects that an API key can see. It caches projects and clusters, so
// use a new Organization for each operation. It is not safe for concurrent use.
type Organization struct {
	TiDB TiDB
	// Skipped, if set, receives a [*SkippedError] when a result omits projects because the API key may not list or
	// read them. Any other failure is an error of the call.
	Skipped func(error)

	projects  []string                     // nil until listed
	unlisted  error                        // the failure, other than a denial, that kept the projects from being listed
	connected []string                     // the projects in which Connections has found endpoints
	inDefault []tidbcloud.Cluster          // nil until listed
	all       []tidbcloud.Cluster          // nil until listed
	byID      map[string]tidbcloud.Cluster // every cluster that has been read
}

// SkippedError reports that a result omits some projects.
type SkippedError struct {
	// Denied is the number of projects that the API key may not read. If it is 0, the projects could not be listed.
	Denied int
	// Err is the first failure.
	Err error
}

// Refused reports whether the omitted projects are out of the API key's reach, and not hidden by a failure.
func (e *SkippedError) Refused() bool { return errors.Is(e.Err, failure.ErrPermission) }

// Summary describes what was skipped, without the cause.
func (e *SkippedError) Summary() string {
	switch e.Denied {
	case 0:
		return "the result may cover only the default project, because the projects could not be listed"
	case 1:
		return "skipped 1 project that the API key is not allowed to read"
	}
	return fmt.Sprintf("skipped %d projects that the API key is not allowed to read", e.Denied)
}

func (e *SkippedError) Error() string { return e.Summary() + ": " + e.Err.Error() }
func (e *SkippedError) Unwrap() error { return e.Err }

func (o *Organization) skip(denied int, err error) {
	if o.Skipped != nil {
		o.Skipped(&SkippedError{denied, err})
	}
}

// incomplete returns a [*SkippedError] if a failure has kept the projects from being listed.
func (o *Organization) incomplete() error {
	if o.unlisted == nil {
		return nil
	}
	return &SkippedError{Err: o.unlisted}
}

// Clusters returns the clusters of all projects. With an error, it returns the clusters that it has read.
func (o *Organization) Clusters(ctx context.Context) ([]tidbcloud.Cluster, error) {
	if o.all == nil {
		all, err := inAllProjects(ctx, o, Clusters, clusterKey)
		if err != nil {
			return all, err
		}
		o.all = o.remember(all...)
	}
	return o.all, o.incomplete()
}

// Connections lists the registered and discovered endpoints of all clusters on Azure. They are not cached.
// With an error, it returns the endpoints that it has read.
func (o *Organization) Connections(ctx context.Context) ([]tidbcloud.PrivateEndpointConnection, error) {
	o.connected = nil
	noted := map[string]bool{} // a project can be read twice
	list := func(ctx context.Context, tidb TiDB, project string) ([]tidbcloud.PrivateEndpointConnection, error) {
		connections, err := ProjectConnections(ctx, tidb, project)
		if len(connections) > 0 && !noted[project] {
			noted[project], o.connected = true, append(o.connected, project)
		}
		return connections, err
	}
	all, err := inAllProjects(ctx, o, list, connectionKey)
	return all, cmp.Or(err, o.incomplete())
}

// CacheConnectedClusters lists the clusters of the projects in which Connections has found endpoints, so that
// Cluster needs no request for them.
func (o *Organization) CacheConnectedClusters(ctx context.Context) error {
	return cmp.Or(ProjectsInTurn(ctx, o.connected, func(ctx context.Context, project string) error {
		clusters, err := Clusters(ctx, o.TiDB, project)
		if err != nil && !errors.Is(err, failure.ErrPermission) {
			return err
		}
		o.remember(clusters...)
		return nil
	})...)
}

// Cluster returns a cluster from an earlier read, or else reads it by ID.
func (o *Organization) Cluster(ctx context.Context, id string) (tidbcloud.Cluster, error) {
	if cluster, ok := o.byID[id]; ok {
		return cluster, nil
	}
	cluster, err := o.TiDB.GetCluster(ctx, id, nil)
	if err == nil {
		cluster.ClusterID = cmp.Or(cluster.ClusterID, id)
		o.remember(cluster)
	}
	return cluster, err
}

// remember caches clusters by ID, and returns them in a slice that is not nil.
func (o *Organization) remember(clusters ...tidbcloud.Cluster) []tidbcloud.Cluster {
	if o.byID == nil {
		o.byID = map[string]tidbcloud.Cluster{}
	}
	for _, cluster := range clusters {
		o.byID[cluster.ClusterID] = cluster
	}
	return append([]tidbcloud.Cluster{}, clusters...)
}

// projectIDs returns the projects to read. If they cannot be listed, it includes "" for the default project.
// It returns an error only if the context has ended.
func (o *Organization) projectIDs(ctx context.Context) ([]string, error) {
	if o.projects != nil {
		return o.projects, nil
	}
	ids, err := Projects(ctx, o.TiDB)
	switch {
	case err == nil:
	case ctx.Err() != nil:
		return nil, err
	case errors.Is(err, failure.ErrPermission):
		o.skip(0, err)
	default:
		o.unlisted = err
	}
	if o.projects = ids; err != nil || len(ids) == 0 {
		o.projects = append(o.projects, "")
	}
	return o.projects, nil
}

// inAllProjects joins the lists of all projects. It skips a project that the API key may not read, unless
// that applies to all projects. After any other failure, it returns an error and the lists of the other projects.
func inAllProjects[T any](ctx context.Context, o *Organization, list func(context.Context, TiDB, string) ([]T, error), key func(T) string) (all []T, _ error) {
	projects, err := o.projectIDs(ctx)
	if err != nil {
		return nil, err
	}
	seen := map[string]bool{}
	results := ProjectsInTurn(ctx, projects, func(ctx context.Context, project string) error {
		entries, err := list(ctx, o.TiDB, project)
		for _, entry := range entries {
			if !seen[key(entry)] {
				seen[key(entry)], all = true, append(all, entry)
			}
		}
		return err
	})
	var readable, unread []string
	var denied []error
	var failed error
	for i, err := range results {
		switch {
		case errors.Is(err, failure.ErrPermission):
			denied = append(denied, err)
		case err != nil:
			unread, failed = append(unread, projects[i]), cmp.Or(failed, err)
		default:
			readable = append(readable, projects[i])
		}
	}
	if failed != nil {
		if len(readable) > 0 {
			noteUnread(failed, unread)
		}
		return all, failed
	}
	if len(readable) == 0 {
		return all, denied[0]
	}
	if o.projects = readable; len(denied) > 0 {
		o.skip(len(denied), denied[0])
	}
	return all, nil
}

// noteUnread adds the projects that a partial result lacks to err, the error of the first one.
func noteUnread(err error, projects []string) {
	note := "project " + projects[0] + " was not read"
	if len(projects) > 1 {
		note = fmt.Sprintf("%d projects were not read, including %s", len(projects), projects[0])
	}
	if typed, ok := errors.AsType[*failure.Error](err); ok {
		failure.AddNote(typed, note)
	}
}

// ErrClusterName matches the error for a name that no cluster has, or that several clusters have.
var ErrClusterName = errors.New("the name does not identify one cluster")

// IsClusterID reports whether text is a cluster ID rather than a name. IDs are numeric.
func IsClusterID(text string) bool { return strings.Trim(text, "0123456789") == "" }

// FindCluster returns the cluster with an ID or a name. A name in the default project takes precedence,
// so that a new cluster in another project does not change what a script selects.
func (o *Organization) FindCluster(ctx context.Context, idOrName string) (tidbcloud.Cluster, error) {
	text := failure.Pasted(idOrName)
	if IsClusterID(text) {
		return o.Cluster(ctx, text)
	}
	if o.inDefault == nil {
		clusters, err := Clusters(ctx, o.TiDB, "")
		if err != nil && !errors.Is(err, failure.ErrPermission) { // an API key can be limited to other projects
			return tidbcloud.Cluster{}, err
		}
		o.inDefault = o.remember(clusters...)
	}
	if cluster, err := clusterNamed(o.inDefault, text); err == nil {
		return cluster, nil
	}
	all, err := o.Clusters(ctx)
	if err != nil && !errors.As(err, new(*SkippedError)) {
		return tidbcloud.Cluster{}, err
	}
	cluster, err := clusterNamed(all, text)
	if errors.Is(err, failure.ErrNotFound) && o.unlisted != nil {
		err = hiddenByOutage(err, o.unlisted)
	}
	return cluster, err
}

// hiddenByOutage returns the error for a name that was not found while the projects could not be listed. It matches
// only the outage, because the cluster may exist. It keeps the known names, because the name may also be mistyped.
func hiddenByOutage(notFound, outage error) error {
	var name, cause *failure.Error
	if !errors.As(notFound, &name) || !errors.As(outage, &cause) {
		return outage
	}
	return &failure.Error{
		Op: name.Op, Origin: cause.Origin, Found: name.Found + ", but it may be in another project: list projects: " + cause.Found,
		Remedy: cause.Remedy, Advice: cause.Advice, Err: outage,
	}
}

// InDefaultProject reports whether a cluster that FindCluster has found by name is in the default project.
func (o *Organization) InDefaultProject(id string) bool {
	return slices.ContainsFunc(o.inDefault, func(c tidbcloud.Cluster) bool { return c.ClusterID == id })
}

// Namesakes returns the name of a cluster, and the sorted IDs of the other clusters with that name. It sends no
// request, so it knows only the clusters that have been read.
func (o *Organization) Namesakes(id string) (name string, others []string) {
	name = o.byID[id].DisplayName
	for other, cluster := range o.byID {
		if other != id && strings.EqualFold(cluster.DisplayName, name) {
			others = append(others, other)
		}
	}
	slices.Sort(others)
	return name, others
}

func clusterNamed(all []tidbcloud.Cluster, name string) (tidbcloud.Cluster, error) {
	var match tidbcloud.Cluster
	var ids, names []string
	for _, c := range all {
		if strings.EqualFold(c.DisplayName, name) {
			match, ids = c, append(ids, c.ClusterID)
		}
		names = append(names, c.DisplayName)
	}
	err := &failure.Error{Op: "find cluster", Origin: failure.OriginTiDBCloud}
	switch len(ids) {
	case 1:
		return match, nil
	case 0:
		err.Found = fmt.Sprintf("cluster %q not found (Dedicated clusters: %s)", name, cmp.Or(similarNames(names, name), "none"))
		err.Remedy, err.Err = "check the name, or use the cluster's ID", failure.Mark(failure.ErrNotFound, ErrClusterName)
	default:
		err.Found = fmt.Sprintf("more than one cluster is named %q; specify one of these IDs: %s", name, strings.Join(ids, ", "))
		err.Err = failure.Mark(failure.ErrInvalidArgument, ErrClusterName)
	}
	return tidbcloud.Cluster{}, err
}
