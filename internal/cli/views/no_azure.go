package views

import "github.com/tidb-azure/tidbprivatelink/endpoint"

// PausedWarning is [OutageWarning] for an endpoint that was not checked in Azure.
func PausedWarning(service endpoint.ServiceSnapshot) []string {
	if Paused(service.ClusterState) {
		return []string{"applications cannot connect: the cluster is " + string(service.ClusterState)}
	}
	return nil
}
