package views

import (
	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// ReasonAt explains why an endpoint does not work at a service, or returns "" if it works.
func ReasonAt(service endpoint.ServiceSnapshot, e endpoint.EndpointSnapshot) string {
	if verdict := endpoint.Judge(endpoint.Spec{}, service, e); !verdict.Works {
		return verdict.Reason
	}
	return ""
}

// TargetOf returns the service that an endpoint targets, for callers that have not read the
// service. Use it only if the library has checked the target, as Connect does.
func TargetOf(group endpoint.NodeGroupID, e endpoint.EndpointSnapshot) endpoint.ServiceSnapshot {
	return endpoint.ServiceSnapshot{NodeGroup: group, ResourceID: e.ServiceID}
}

// Outage returns why an endpoint that needs no further step does not work, or "" if no reason is known.
func Outage(service endpoint.ServiceSnapshot, e endpoint.EndpointSnapshot) string {
	switch {
	case !azureSkipped(e):
		return ReasonAt(service, e)
	case Paused(service.ClusterState):
		return "the cluster is " + string(service.ClusterState)
	}
	return ""
}

// OutageWarning returns a warning if there is an [Outage], as when the cluster is paused.
func OutageWarning(service endpoint.ServiceSnapshot, e endpoint.EndpointSnapshot) []string {
	if reason := Outage(service, e); reason != "" {
		return []string{"applications cannot connect: " + reason}
	}
	return nil
}

// Paused reports whether a cluster is paused or has not finished resuming.
func Paused(state tidbcloud.ClusterState) bool {
	return state == tidbcloud.ClusterStatePausing || state == tidbcloud.ClusterStatePaused || state == tidbcloud.ClusterStateResuming
}
