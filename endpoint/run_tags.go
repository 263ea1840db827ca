package endpoint

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

const opUpdateTags = "update tags of"

// tagDifference describes the wanted tags that the private endpoint lacks or has with another value.
// It returns "" if there are none. Azure ignores case in tag names, but not in values.
func (e *Endpoint) tagDifference(wanted map[string]string) string {
	e.mu.Lock()
	defer e.mu.Unlock()
	if len(wanted) == 0 || e.snapshot.ProvisioningState == "" {
		return ""
	}
	actual := make(map[string]string, len(e.tags))
	for name, value := range e.tags {
		actual[strings.ToLower(name)] = value
	}
	var differences []string
	for _, name := range slices.Sorted(maps.Keys(wanted)) {
		switch value, ok := actual[strings.ToLower(name)]; {
		case !ok:
			differences = append(differences, name+" is missing")
		case value != wanted[name]:
			differences = append(differences, fmt.Sprintf("%s is %q, not %q", name, value, wanted[name]))
		}
	}
	if differences == nil {
		return ""
	}
	return "the tags in Azure differ from the spec: " + strings.Join(differences, "; ")
}

// needsTags reports whether the next change to a connected endpoint is an update of its tags. A run
// updates them once, because a policy may override a value. It leaves an endpoint alone whose last
// operation failed, because Azure would provision it again.
func (s situation) needsTags() bool {
	return s.tagsOutdated && !s.Begun.has(ActionUpdateTags) && s.endpoint.ProvisioningState == privatelink.ProvisioningStateSucceeded
}

// tagWarning describes a tag difference that remains when the run is finished, or returns "".
func (r *run) tagWarning() string {
	if !r.goal.preflight {
		return "" // only Connect and its variants compare tags
	}
	difference := r.endpoint.tagDifference(r.tagsForExisting())
	switch state := r.endpoint.Snapshot().ProvisioningState; {
	case difference == "" || !r.spec.UpdateTags:
		return difference
	case state != privatelink.ProvisioningStateSucceeded:
		return difference + "; tags are not updated while the provisioning state is " + string(state)
	}
	return difference + "; Azure does not show the update yet, or an Azure Policy assignment overrides these tags"
}

// beginUpdateTags merges the spec's tags into the tags of the private endpoint.
func (r *run) beginUpdateTags(ctx context.Context) error {
	id := r.endpoint.id
	r.tell(StepTags, id.String(), "updating", "")
	r.begin(ActionUpdateTags)
	checked := r.endpoint.Snapshot()
	options := &privatelink.BeginUpdatePrivateEndpointTagsOptions{IfSubnetID: checked.SubnetID, IfNetworkInterfaceID: checked.NetworkInterfaceID}
	poller, err := r.client.azure.BeginUpdatePrivateEndpointTags(promptly(ctx), id, r.tagsForExisting(), options)
	switch {
	case errors.Is(err, ErrNotFound):
		r.Begun.set(ActionUpdateTags, false)
		if err := r.refreshAzure(ctx); err != nil || r.endpoint.Snapshot().ProvisioningState == "" {
			return err
		}
		fallthrough
	case err != nil:
		return wrap(opUpdateTags, id.String(), err)
	}
	r.operation = &operation{poller.Poll, poller.Done, func(ctx context.Context) error {
		azure, err := poller.Result(ctx)
		if err == nil && r.endpoint.shownBy(azure) && showsOwner(azure) {
			r.endpoint.setAzure(azure)
			return nil
		}
		if operationFailed(err) && !r.resumable { // a process that resumes the run cannot poll the operation
			r.failure = wrap(opUpdateTags, id.String(), err)
		}
		return r.refreshAzure(ctx)
	}}
	r.endpoint.setProvisioningState(privatelink.ProvisioningStateUpdating)
	return nil
}
