package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// scope returns the subscriptions and clusters to audit. Without clusters, it selects all of them.
// Without --subscription, it adds the subscriptions in which TiDB Cloud lists endpoints. The
// warnings name the subscriptions that were skipped.
func (s *session) scope(ctx context.Context, subscriptions, clusters []string) (scope endpoint.AuditScope, warnings []string, err error) {
	for _, text := range clusters {
		id, err := s.clusterID(ctx, failure.Pasted(text))
		if err != nil {
			return scope, nil, err
		}
		scope.ClusterIDs = append(scope.ClusterIDs, id)
	}
	listed, err := s.everywhere(ctx)
	if err != nil && len(clusters) == 0 {
		return scope, nil, err
	}
	if err != nil {
		warnings = append(warnings, "other subscriptions were not audited because the endpoints of some or all clusters could not be listed: "+s.words.problems(err)[0].text)
	}
	for _, text := range orDefault(subscriptions, s.defaults.subscription) {
		scope.SubscriptionIDs = append(scope.SubscriptionIDs, failure.Pasted(text))
	}
	others := map[string]int{} // number of endpoints by subscription
	for _, c := range listed {
		if len(scope.ClusterIDs) > 0 && !slices.Contains(scope.ClusterIDs, c.NodeGroup.Cluster) {
			continue
		}
		id, err := privatelink.ParsePrivateEndpointID(c.EndpointID)
		if err == nil && !slices.ContainsFunc(scope.SubscriptionIDs, func(other string) bool { return strings.EqualFold(other, id.SubscriptionID) }) {
			others[strings.ToLower(id.SubscriptionID)]++
		}
	}
	if len(scope.ClusterIDs) == 0 {
		for _, c := range listed {
			if !slices.Contains(scope.ClusterIDs, c.NodeGroup.Cluster) {
				scope.ClusterIDs = append(scope.ClusterIDs, c.NodeGroup.Cluster)
			}
		}
		all, err := s.allClusters(ctx) // adds those without registrations
		if errors.Is(err, endpoint.ErrPermission) {
			warnings = append(warnings, "clusters without registered endpoints were not audited because the API key is not allowed to list clusters; to audit such a cluster, pass its ID with --cluster")
		} else if err != nil {
			return scope, nil, err
		}
		for _, c := range all {
			if strings.HasPrefix(c.RegionID, "azure-") && !slices.Contains(scope.ClusterIDs, c.ClusterID) {
				scope.ClusterIDs = append(scope.ClusterIDs, c.ClusterID)
			}
		}
		if len(scope.ClusterIDs) == 0 {
			return scope, nil, errors.New("the API key cannot access any cluster on Azure, so there is nothing to compare the private endpoints with")
		}
	}
	for _, subscription := range slices.Sorted(maps.Keys(others)) {
		why := "To include it, add another --subscription flag"
		if len(subscriptions) == 0 {
			why = s.whyUnreadable(ctx, subscription)
		}
		if why == "" {
			scope.SubscriptionIDs = append(scope.SubscriptionIDs, subscription)
			continue
		}
		warnings = append(warnings, fmt.Sprintf("skipped subscription %s, where TiDB Cloud lists %s. %s.", subscription, counted(others[subscription], "endpoint"), why))
	}
	return scope, warnings, nil
}

// pausedClusters returns a warning for each paused cluster. Its endpoints need no repair, so they
// have no findings, but they do not work either.
func (s *session) pausedClusters(ctx context.Context, ids []string) (warnings []string) {
	for _, id := range ids {
		if state := s.cluster(ctx, id).State; stoppedState(state) == statePaused {
			warnings = append(warnings, fmt.Sprintf("cluster %s is %s; its endpoints will not work until the cluster has resumed", s.clusterLabel(ctx, id), state))
		}
	}
	return warnings
}

// whyUnreadable explains why the private endpoints of a subscription cannot be listed, or returns "".
func (s *session) whyUnreadable(ctx context.Context, subscription string) string {
	_, err := s.azure.NewListPrivateEndpointsPager(subscription, nil).NextPage(ctx)
	var response *azcore.ResponseError
	switch {
	case err == nil:
		return ""
	case errors.As(err, &response) && response.ErrorCode == "SubscriptionNotFound":
		return "Your Azure credential cannot list the private endpoints in this subscription, which may belong to another tenant or have been deleted"
	case errors.Is(err, endpoint.ErrPermission), errors.Is(err, endpoint.ErrAuthentication), errors.Is(err, endpoint.ErrNotFound):
		return "Your Azure credential cannot list the private endpoints in this subscription"
	}
	return fmt.Sprintf("The request to list its private endpoints failed (error code %s). To include the subscription, run the audit again", errorCode(err))
}

// mender builds the command lines that fix audit findings.
type mender struct {
	defaults defaults
	implied  endpoint.NodeGroupID // the node group that a command uses without flags, if known
	again    []string             // global flags that select the same profile and simulator
}

// again returns the global flags that a suggested command must repeat.
func (a *app) again() (flags []string) {
	if a.profile != "" {
		flags = append(flags, "--profile", a.profile)
	}
	if a.scenario != "" {
		flags = append(flags, "--scenario", a.scenario)
	}
	if a.simulator.on && (a.scenario == "" || a.simulator.file != "") { // --scenario implies --simulator
		flag := "--simulator"
		if a.simulator.file != "" {
			flag += "=" + a.simulator.file
		}
		flags = append(flags, flag)
	}
	return flags
}

// command returns the command line for one finding. The command deletes the endpoint only if it is
// disposable.
func (m mender) command(f endpoint.Finding, e auditedEndpoint) string {
	disposable := e.disposable() && len(f.SafeToDelete) > 0
	state := e.current.endpoint.ProvisioningState
	exists := state != "" && state != privatelink.ProvisioningStateDeleting // otherwise connect would re-create it
	if f.NodeGroup == (endpoint.NodeGroupID{}) && disposable {
		return "az network private-endpoint delete --ids " + quoted(f.EndpointID)
	}
	verb := "inspect"
	if f.Kind == endpoint.FindingKindNotRegistered && f.NodeGroup != (endpoint.NodeGroupID{}) && exists {
		verb = "connect"
	} else if disposable {
		verb = "disconnect"
	}
	var w wish
	if subnet, err := (names{}).subnetID(m.defaults, m.defaults.subnet); verb == "connect" && m.defaults.subnet != "" && (err != nil || !subnet.Equal(f.SubnetID)) {
		w.subnet = f.SubnetID.String()
	}
	if verb == "disconnect" && f.SubnetID.Name != "" { // the name may be reused before the command is run
		w.subnet = f.SubnetID.String()
	}
	line := []string{verb, names{}.shortest(m.defaults, w, nil, f.EndpointID)}
	if f.NodeGroup.Cluster != "" && f.NodeGroup != m.implied {
		line = append(line, "--cluster", f.NodeGroup.Cluster, "--node-group", f.NodeGroup.ID)
	}
	if w.subnet != "" {
		line = append(line, "--subnet", w.subnet)
	}
	return commandLine(append(line, m.again...))
}

// mender returns the builder of the commands that fix findings.
func (a *app) mender(ctx context.Context, s *session) mender {
	m := mender{defaults: s.defaults, again: a.again()}
	id, err := s.clusterID(ctx, s.defaults.cluster)
	if err != nil || id == "" {
		return m // each command then names its cluster
	}
	for _, group := range s.cluster(ctx, id).TidbNodeSetting.TidbNodeGroups {
		if group.TidbNodeGroupID == s.defaults.nodeGroup || s.defaults.nodeGroup == "" && group.IsDefaultGroup {
			m.implied = endpoint.NodeGroupID{Cluster: id, ID: group.TidbNodeGroupID}
		}
	}
	return m
}
