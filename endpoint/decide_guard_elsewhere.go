package endpoint

import (
	"context"
	"errors"
)

// findElsewhere searches the other node groups for a registration that casts doubt on whose the
// endpoint is. It sends requests only in the two cases that the ownership check cannot decide from
// this service alone.
func (r *run) findElsewhere(ctx context.Context) error {
	r.elsewhere = Connection{}
	if !r.goal.removes && (!r.goal.keeps || r.spec.MaxReplacements == 0) {
		return nil // the run deletes no private endpoint
	}
	now := r.situation()
	e, v := now.endpoint, now.verdict(r.spec)
	// The cluster ID may be mistyped.
	mistyped := r.goal.removes && r.ServiceGone && dead(e.ConnectionStatus) && !v.targets
	// The registration here may be a leftover, and the alias may refer to a service with the same name.
	ambiguous := aliasOf(e.ServiceID, now.service) && v.targets && (r.goal.removes || v.defect != defectNone)
	switch {
	case mistyped:
		listed, err := r.listInAllProjects(ctx)
		if other := best(listed); other.Status.registered() {
			r.elsewhere = other
		}
		return err
	case ambiguous:
		var err error
		r.elsewhere, err = r.findUnderAlias(ctx, e.ServiceID)
		return err
	}
	return nil
}

// findUnderAlias returns the endpoint's registration with another node group whose service has the name in
// an alias, or the zero value.
func (r *run) findUnderAlias(ctx context.Context, alias string) (Connection, error) {
	listed, err := r.listInAllProjects(ctx)
	if err != nil {
		return Connection{}, err
	}
	for _, other := range listed {
		if !other.Status.registered() || other.NodeGroup.ID == r.service.Snapshot().NodeGroup.ID {
			continue
		}
		service, err := r.client.findService(ctx, other.NodeGroup)
		switch {
		case errors.Is(err, ErrNotFound):
		case err != nil:
			return Connection{}, err
		case aliasOf(alias, service.Snapshot()):
			return other, nil
		}
	}
	return Connection{}, nil
}

// listInAllProjects returns the endpoint's connections in every project that the API key can read.
func (r *run) listInAllProjects(ctx context.Context) (connections []Connection, err error) {
	reads := r.source.reads()
	projects, err := cached(reads, projectsKey{}, func() ([]string, error) { return r.client.projectIDs(ctx) })
	if err != nil {
		return nil, wrap("list projects", "", err)
	}
	if len(projects) == 0 {
		projects = []string{""}
	}
	for _, project := range projects {
		listed, err := r.client.listProject(ctx, reads, project)
		if err != nil && !errors.Is(err, ErrPermission) {
			return nil, err
		}
		connections = append(connections, listed[r.spec.key()]...)
	}
	return connections, nil
}
