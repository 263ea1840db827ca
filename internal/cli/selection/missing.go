package selection

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/session"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// The library advises creating a missing endpoint. That is wrong if a default has selected the wrong resource
// group, or if the simulator has discarded the endpoint.

const keepSimulatorState = "the simulator has kept nothing from earlier commands. To keep its state, pass --simulator=FILE to each command"

// ExplainMissing corrects the remedies of a report about an endpoint that neither cloud has.
func ExplainMissing(ctx context.Context, s *session.Session, spec endpoint.Spec, r *endpoint.Report) {
	if r.State != endpoint.StateAbsent {
		return
	}
	ctx, cancel := optionalSearch(ctx)
	defer cancel()
	var remedy string
	switch others := findNamesakes(ctx, s, spec.NodeGroup, spec.EndpointID).elsewhere(spec); {
	case len(others) > 0:
		remedy = "the cluster has an endpoint of this name in another resource group. If you meant that endpoint, pass its resource ID: " + strings.Join(others, " or ")
	case s.DiscardsState:
		remedy = keepSimulatorState
	default:
		return
	}
	needEndpoint := []endpoint.CheckName{endpoint.CheckNameProvisioned, endpoint.CheckNameActive, endpoint.CheckNameTiDBCloud}
	for i, check := range r.Checks {
		if check.Outcome == endpoint.OutcomeFailed && slices.Contains(needEndpoint, check.Name) {
			r.Checks[i].Remedy = remedy
		}
	}
}

// explainDiscarded corrects the remedy of the error for a missing endpoint.
func explainDiscarded(s *session.Session, err error) error {
	var missing *endpoint.Error
	if s.DiscardsState && errors.As(err, &missing) {
		missing.Remedy = keepSimulatorState
	}
	return err
}

// registeredElsewhere returns an error if the node group has the name of a missing endpoint in another resource group.
func (f namesakes) registeredElsewhere(spec endpoint.Spec) error {
	if others := f.elsewhere(spec); len(others) > 0 {
		return notInScope(groupScope(spec.EndpointID, others), spec.EndpointID.Name, "the cluster", others)
	}
	return nil
}

// elsewhere returns the IDs of the node group's endpoints that have the name of a missing endpoint.
func (f namesakes) elsewhere(spec endpoint.Spec) []string {
	if others := f.matching(spec); f.tidbErr == nil && !containsID(others, spec.EndpointID) {
		return others
	}
	return nil
}

// groupScope describes the resource group of id, so that a reader can tell it from the groups of the other endpoints.
func groupScope(id privatelink.PrivateEndpointID, others []string) string {
	scope := "resource group " + id.ResourceGroupName
	if slices.ContainsFunc(others, func(other string) bool { return inOtherSubscription(id, other) }) {
		scope += " in subscription " + id.SubscriptionID
	}
	return scope
}

func inOtherSubscription(id privatelink.PrivateEndpointID, other string) bool {
	parsed, err := privatelink.ParsePrivateEndpointID(other)
	return err == nil && id.SubscriptionID != "" && !strings.EqualFold(parsed.SubscriptionID, id.SubscriptionID)
}
