package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// listing selects how "status" lists endpoints.
type listing struct {
	allClusters bool // add a column for the cluster
	brokenOnly  bool // omit the endpoints that work
}

// listDocument returns the table of endpoints, sorted by cluster and name. It also returns an error
// if the state of none of them could be read.
func (s *session) listDocument(ctx context.Context, all []surveyed, options listing) (*document, error) {
	warnings, err := s.unread(all)
	if options.brokenOnly {
		all = slices.DeleteFunc(all, func(e surveyed) bool { return e.state() == stateActive })
	}
	view := listView{Endpoints: []listedView{}}
	for _, e := range all {
		c := e.endpoint.Connection
		view.Endpoints = append(view.Endpoints, listedView{
			ID: c.EndpointID, State: e.state(), Status: string(c.Status), Message: c.Message, PrivateIPAddress: c.PrivateIPAddress, Host: c.Host, Port: c.Port,
			Cluster: c.NodeGroup.Cluster, NodeGroup: c.NodeGroup.ID, ClusterName: s.clusterName(ctx, c.NodeGroup.Cluster), Reason: e.reason(),
		})
	}
	slices.SortStableFunc(view.Endpoints, func(a, b listedView) int {
		return cmp.Or(compareFold(a.ClusterName, b.ClusterName), compareFold(a.Cluster, b.Cluster), compareFold(lastSegment(a.ID), lastSegment(b.ID)), compareFold(a.ID, b.ID))
	})

	d := &document{data: view, warnings: warnings}
	for _, e := range view.Endpoints {
		d.names = append(d.names, e.ID)
	}
	short, clusters := shortNames(d.names), clusterLabels(view.Endpoints)
	piped, screen := [][]string{{"CLUSTER", "STATUS", "ADDRESS", "HOST", "ENDPOINT"}}, [][]string{{"CLUSTER", "ENDPOINT", "STATE", "ADDRESS", "HOST"}}
	var reasons explanations
	for _, e := range view.Endpoints {
		host := hostAndPort(endpoint.Connection{Host: e.Host, Port: e.Port})
		piped = append(piped, []string{e.Cluster, e.State, e.PrivateIPAddress, host, e.ID})
		screen = append(screen, []string{clusters[e.Cluster], short[e.ID], e.State, e.PrivateIPAddress, host})
		if e.Reason != "" && e.State != stateUnknown && e.State != endpoint.Status(e.Status).String() {
			reasons.add(short[e.ID], e.Reason)
		}
	}
	if !options.allClusters {
		for i := range piped {
			piped[i], screen[i] = piped[i][1:], screen[i][1:]
		}
	}
	d.tabulate(piped).rows, d.notes = screen, reasons.lines()
	if options.brokenOnly && len(all) == 0 {
		d.next = "No endpoints are broken.\n"
	}
	return d, err
}

func compareFold(a, b string) int { return strings.Compare(strings.ToLower(a), strings.ToLower(b)) }

// clusterLabels maps each cluster's ID to its name, or to the ID if the name is unknown or shared.
func clusterLabels(all []listedView) map[string]string {
	labels, owners := map[string]string{}, map[string]string{}
	for _, e := range all {
		if other, taken := owners[e.ClusterName]; taken && other != e.Cluster {
			labels[other], labels[e.Cluster] = other, e.Cluster
		} else if labels[e.Cluster] == "" {
			labels[e.Cluster], owners[e.ClusterName] = cmp.Or(e.ClusterName, e.Cluster), e.Cluster
		}
	}
	return labels
}

// unread reports the endpoints that could not be checked: as an error if that is all of them, and
// as a warning otherwise.
func (s *session) unread(all []surveyed) (warnings []string, err error) {
	failed := slices.DeleteFunc(slices.Clone(all), func(e surveyed) bool { return e.err == nil })
	switch len(failed) {
	case 0:
		return nil, nil
	case len(all):
		return nil, &partError{fmt.Errorf("cannot check whether the endpoints work: %w", failed[0].err)}
	}
	return []string{fmt.Sprintf("cannot check whether %d of %d endpoints work: %s", len(failed), len(all), s.words.failure(failed[0].err))}, nil
}

// explanations groups endpoints by a text about them, so that each text is printed once.
type explanations struct {
	texts []string
	names map[string][]string
}

func (e *explanations) add(name, text string) {
	if e.names == nil {
		e.names = map[string][]string{}
	}
	if e.names[text] == nil {
		e.texts = append(e.texts, text)
	}
	e.names[text] = append(e.names[text], name)
}

// lines returns one line for each text, in the order in which the texts were added.
func (e *explanations) lines() (lines []string) {
	const most = 3
	for _, text := range e.texts {
		names := e.names[text]
		subject := strings.Join(names, ", ")
		if len(names) > most+1 {
			subject = fmt.Sprintf("%s and %d others", strings.Join(names[:most], ", "), len(names)-most)
		}
		lines = append(lines, subject+": "+text)
	}
	return lines
}

// belongsElsewhere returns a warning about an endpoint that connects to another service than the
// selected node group's. If TiDB Cloud lists the endpoint, the warning includes the command that
// shows its state.
func (a *app) belongsElsewhere(ctx context.Context, s *session, service endpoint.ServiceSnapshot, e endpoint.EndpointSnapshot) string {
	warning := fmt.Sprintf("%s does not connect to node group %s of cluster %s", e.ID.Name, service.NodeGroup.ID, s.clusterLabel(ctx, service.NodeGroup.Cluster))
	listed, _ := s.everywhere(ctx) // the warning is also useful without the other cluster
	for _, c := range listed {
		if strings.EqualFold(c.EndpointID, e.ID.String()) && c.NodeGroup != service.NodeGroup {
			line := append([]string{"status", e.ID.String(), "--cluster", c.NodeGroup.Cluster, "--node-group", c.NodeGroup.ID}, a.again()...)
			return fmt.Sprintf("%s. It connects to node group %s of cluster %s. To see the endpoint's state in that node group, run: %s", warning, c.NodeGroup.ID, s.clusterLabel(ctx, c.NodeGroup.Cluster), commandLine(line))
		}
	}
	return warning + ". It connects to " + e.ServiceID
}
