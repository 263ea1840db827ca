package use

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/fleetfile"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func scope(clouds *endpointtest.Clouds) endpoint.AuditScope {
	return endpoint.AuditScope{SubscriptionIDs: []string{clouds.Spec.ID().SubscriptionID}, ClusterIDs: []string{clouds.Spec.NodeGroup.Cluster}}
}

func TestDeleteFindings(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, nil)
		_, err := clouds.AddEndpoint("working", simulator.EndpointStateActive)
		check(t, err)
		_, err = clouds.AddEndpoint("gone", simulator.EndpointStateGone)
		check(t, err)
		audit, err := clouds.Client.Audit(t.Context(), scope(clouds), nil)
		check(t, err)
		equal(t, "findings", len(audit.Findings), 1)
		equal(t, "state", audit.Findings[0].State, endpoint.StateGone)

		for _, dryRun := range []bool{true, false} {
			results := slices.Collect(clouds.Client.DeleteFindings(t.Context(), audit.Findings, &endpoint.DeleteFindingsOptions{DryRun: dryRun}))
			equal(t, "results", len(results), 1)
			check(t, results[0].Err)
			equal(t, "index", results[0].Index, 0)
			equal(t, "kind", results[0].Finding.Kind, audit.Findings[0].Kind)
			equal(t, "skipped", results[0].Skipped, "")
			equal(t, "deleted nothing", results[0].Deleted == endpoint.Deleted{}, dryRun)
		}
		left := clouds.Simulator.Snapshot().Connections
		equal(t, "registrations", len(left), 1)
		equal(t, "the working endpoint remains", strings.HasSuffix(left[0].EndpointID, "/working"), true)
	})
}

func TestWrongAddress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, &endpointtest.Options{EndpointState: simulator.EndpointStateWrongAddress})
		audit, err := clouds.Client.Audit(t.Context(), scope(clouds), nil)
		check(t, err)
		equal(t, "findings", len(audit.Findings), 1)
		equal(t, "kind", audit.Findings[0].Kind, endpoint.FindingKindWrongAddress)
	})
}

func TestFullSpec(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, nil)
		spec := clouds.Spec
		spec.Tags, spec.RequestMessage, spec.PrivateIPAddress = map[string]string{"team": "orders"}, "hello", "10.0.0.77"
		_, err := clouds.Client.Connect(t.Context(), spec, nil)
		check(t, err)

		listed, err := clouds.Client.List(t.Context(), nil)
		check(t, err)
		equal(t, "message", listed[0].RequestMessage, "hello")
		equal(t, "read error", listed[0].Endpoint.Snapshot().ReadError, "")
		full := listed[0].Endpoint.FullSpec()
		equal(t, "tags", full.Tags, spec.Tags)
		equal(t, "IP address", full.PrivateIPAddress, spec.PrivateIPAddress)

		other := full
		other.Tags = nil
		equal(t, "same endpoint without tags", full.SameEndpoint(other), true)
		other.PrivateIPAddress = "10.0.0.78"
		equal(t, "same endpoint with another address", full.SameEndpoint(other), false)
	})
}

func TestEncodeAndCompare(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, nil)
		type values struct {
			Endpoint *endpoint.Endpoint
			Service  *endpoint.EndpointService
		}
		var sent, received values
		var err error
		sent.Endpoint, err = clouds.Client.Connect(t.Context(), clouds.Spec, nil)
		check(t, err)
		sent.Service, err = clouds.Client.Service(t.Context(), clouds.Spec.NodeGroup, nil)
		check(t, err)
		text, err := json.Marshal(sent)
		check(t, err)
		check(t, json.Unmarshal(text, &received))

		equal(t, "equal endpoints", received.Endpoint.Equal(sent.Endpoint), true)
		equal(t, "equal to nil", received.Endpoint.Equal(nil), false)
		equal(t, "equal services", received.Service.Equal(sent.Service), true)
		equal(t, "text", received.Service.String(), sent.Service.String())
	})
}

func TestFleetFileSecurityGroups(t *testing.T) {
	file, err := fleetfile.Read(strings.NewReader("endpoints: [{endpoint: orders, cluster: shop, subnet: app/web, applicationSecurityGroups: [db]}]"))
	check(t, err)
	equal(t, "groups", file.Endpoints[0].ApplicationSecurityGroups, []string{"db"})
}
