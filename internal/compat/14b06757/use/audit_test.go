package use

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestHostNamesUnused(t *testing.T) {
	withEndpoint(t, simulator.EndpointStateGone, func(t *testing.T, clouds *endpointtest.Clouds) {
		// This endpoint gets the IP address of the leftover registration, in another virtual network.
		_, err := clouds.Simulator.AddEndpoint(simulator.Endpoint{
			Name:      "staging",
			SubnetID:  clouds.Simulator.AddVirtualNetwork(simulator.VirtualNetwork{Name: "staging"}),
			ClusterID: clouds.Simulator.AddCluster(simulator.Cluster{}).ClusterID,
		})
		check(t, err)
		audit, err := clouds.Client.Audit(t.Context(), endpoint.AuditScope{
			SubscriptionIDs: []string{clouds.Spec.EndpointID.SubscriptionID},
			ClusterIDs:      []string{clouds.Spec.NodeGroup.Cluster},
		}, nil)
		check(t, err)
		equal(t, "findings", len(audit.Findings), 1)
		equal(t, "the finding has a HostNameUse", audit.Findings[0].HostNameUse != "", true)

		deleteFinding := func(options *endpoint.DeleteFindingsOptions) endpoint.DeleteFindingsResult {
			results := slices.Collect(clouds.Client.DeleteFindings(t.Context(), audit.Findings, options))
			equal(t, "results", len(results), 1)
			check(t, results[0].Err)
			return results[0]
		}
		kept := deleteFinding(nil)
		equal(t, "deleted by default", kept.Deleted, endpoint.Deleted{})
		equal(t, "the result has a HostNameUse", kept.HostNameUse != "", true)

		deleted := deleteFinding(&endpoint.DeleteFindingsOptions{HostNamesUnused: true})
		equal(t, "deleted with HostNamesUnused", deleted.Deleted, endpoint.Deleted{Registration: true})
		equal(t, "registrations", registrations(clouds), map[string]string{"staging": "ACTIVE"})
	})
}

func TestSavedFindingKeepsHostNameUse(t *testing.T) {
	var finding endpoint.Finding
	check(t, json.Unmarshal([]byte(`{"HostNameUse":"may reach staging"}`), &finding))
	equal(t, "HostNameUse", finding.HostNameUse, "may reach staging")
}
