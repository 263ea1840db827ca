package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/relist"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// clustersView is the JSON and YAML output of the clusters command.
type clustersView struct {
	Clusters []clusterView `json:"clusters"`
}

type clusterView struct {
	ID       string `json:"id"`
	Name     string `json:"name"`
	State    string `json:"state"`
	RegionID string `json:"regionId"`
	Version  string `json:"version"`
}

func (a *app) clusters() *cobra.Command {
	var project string
	var allProjects bool
	return a.command(verb{
		use: "clusters", short: "List TiDB Cloud Dedicated clusters", args: endpoints(0, 0),
		long: `List the TiDB Cloud Dedicated clusters in a project.

You can pass a cluster's ID or name to the --cluster flag of other commands. A name is looked up
in the default project first, and then in the other projects that your API key can see.`,
		examples: []string{
			"# List the clusters in your default project", "clusters",
			"# Try it on the simulator, without an account", "clusters --simulator",
		},
		flags: func(flags *pflag.FlagSet) {
			pastedVar(flags, &project, "project", "`ID` of the TiDB Cloud project (default: your default project)")
			flags.BoolVarP(&allProjects, "all-projects", "A", false, "List the clusters of every project that your API key can see")
		},
		check: func() error {
			if allProjects && project != "" {
				return errors.New("--all-projects and --project cannot be used together")
			}
			return nil
		},
		named: func(defaults, []string) error { return nil },
		run: func(ctx context.Context, s *session, _ []string) (*document, error) {
			list := func(ctx context.Context) ([]tidbcloud.Cluster, error) { return s.clusters(ctx, project) }
			if allProjects {
				list = s.allClusters
			}
			all, err := list(ctx)
			if err != nil {
				return nil, err
			}
			d, view := &document{}, clustersView{Clusters: []clusterView{}}
			rows := [][]string{{"NAME", "STATE", "REGION", "ID"}}
			for _, c := range all {
				view.Clusters = append(view.Clusters, clusterView{c.ClusterID, c.DisplayName, string(c.State), c.RegionID, c.Version})
				rows = append(rows, []string{c.DisplayName, string(c.State), c.RegionID, c.ClusterID})
				d.names = append(d.names, c.ClusterID)
			}
			d.data = view
			return d.tabulate(rows), nil
		},
	})
}

// clusters returns the clusters of a project, or of the default one if it is "".
func (s *session) clusters(ctx context.Context, project string) ([]tidbcloud.Cluster, error) {
	type page = tidbcloud.ListClustersResponse
	options := &tidbcloud.ListClustersOptions{ProjectID: project, PageSize: pageSize}
	return relist.All(ctx,
		func() *runtime.Pager[page] { return s.tidb.NewListClustersPager(options) },
		func(p page) []tidbcloud.Cluster { return p.Clusters },
		func(c tidbcloud.Cluster) string { return c.ClusterID })
}

// isClusterID reports whether text is a cluster ID rather than a name. IDs are numeric.
func isClusterID(text string) bool { return strings.Trim(text, "0123456789") == "" }

// clusterID resolves a cluster name or ID to an ID. A name in the default project takes precedence,
// so that a new cluster in another project does not change what a script selects.
func (s *session) clusterID(ctx context.Context, text string) (string, error) {
	if isClusterID(text) {
		return text, nil
	}
	if s.inDefaultProject == nil {
		clusters, err := s.clusters(ctx, "")
		if err != nil && !errors.Is(err, tidbcloud.ErrPermission) { // an API key can be limited to other projects
			return "", err
		}
		s.inDefaultProject = append([]tidbcloud.Cluster{}, clusters...)
	}
	if id, err := clusterNamed(s.inDefaultProject, text); err == nil {
		return id, nil
	}
	all, err := s.allClusters(ctx)
	if err != nil {
		return "", err
	}
	id, err := clusterNamed(all, text)
	if err == nil {
		s.namedElsewhere = append(s.namedElsewhere, id)
	}
	return id, err
}

func clusterNamed(all []tidbcloud.Cluster, text string) (string, error) {
	var ids, names []string
	for _, c := range all {
		if strings.EqualFold(c.DisplayName, text) {
			ids = append(ids, c.ClusterID)
		}
		names = append(names, c.DisplayName)
	}
	switch len(ids) {
	case 0:
		return "", misused("cluster %q not found (available clusters: %s)", text, listOrNone(names))
	case 1:
		return ids[0], nil
	}
	return "", misused("more than one cluster is named %q; specify one of these IDs: %s", text, strings.Join(ids, ", "))
}

// identify replaces cluster names with IDs in the flags and the defaults.
func (s *session) identify(ctx context.Context, n *names) (err error) {
	if n.cluster == "" {
		s.defaults.cluster, err = s.clusterID(ctx, s.defaults.cluster)
		return err
	}
	given := n.cluster
	n.cluster, err = s.clusterID(ctx, given)
	if strings.EqualFold(given, s.defaults.cluster) {
		s.defaults.cluster = n.cluster // so that the default node group still applies
	}
	return err
}

// cluster returns a cluster from a list that the command has read, or else reads it by ID.
func (s *session) cluster(ctx context.Context, id string) tidbcloud.Cluster {
	for _, listed := range [][]tidbcloud.Cluster{s.inDefaultProject, s.named} {
		if i := slices.IndexFunc(listed, func(c tidbcloud.Cluster) bool { return c.ClusterID == id }); i >= 0 {
			return listed[i]
		}
	}
	return s.readCluster(ctx, id)
}

// readCluster reads a cluster once. It returns the zero value on an error, so use it only for names
// and warnings.
func (s *session) readCluster(ctx context.Context, id string) tidbcloud.Cluster {
	if _, read := s.described[id]; !read {
		cluster, err := s.tidb.GetCluster(ctx, id, nil)
		if errors.Is(err, endpoint.ErrTemporary) && ctx.Err() == nil {
			s.warn(fmt.Sprintf("cluster %s could not be read (error code %s), so the output may omit its name or a warning that it is paused; check the cluster in the TiDB Cloud console", id, errorCode(err)))
		}
		s.described[id] = cluster
	}
	return s.described[id]
}

// connectedService returns the service of an endpoint that Connect has returned, with the state of
// its cluster. Connect succeeds for a connected endpoint even if the cluster is paused.
func (s *session) connectedService(ctx context.Context, group endpoint.NodeGroupID, e endpoint.EndpointSnapshot) endpoint.ServiceSnapshot {
	service := targetOf(group, e)
	service.ClusterState = s.readCluster(ctx, group.Cluster).State
	return service
}

// clusterName returns the name of a cluster, or "" if it cannot be read.
func (s *session) clusterName(ctx context.Context, id string) string {
	return s.cluster(ctx, id).DisplayName
}

// clusterLabel identifies a cluster in a heading or message.
func (s *session) clusterLabel(ctx context.Context, id string) string {
	return labelOf(s.clusterName(ctx, id), id)
}

func labelOf(name, id string) string {
	if name == "" {
		return id
	}
	return fmt.Sprintf("%s (%s)", name, id)
}

// nodeGroupID returns the ID of a node group, even if group refers to the cluster's default. It returns
// "" if that default cannot be read.
func (s *session) nodeGroupID(ctx context.Context, group endpoint.NodeGroupID) string {
	if group.ID != "" {
		return group.ID
	}
	for _, g := range s.cluster(ctx, group.Cluster).TidbNodeSetting.TidbNodeGroups {
		if g.IsDefaultGroup {
			return g.TidbNodeGroupID
		}
	}
	return ""
}
