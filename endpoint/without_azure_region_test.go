package endpoint_test

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestApproverIsToldToCheckTheRegion(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const clusterRegion, otherRegion = "eastus2", "westeurope"
		c := fixture.ForTest(t, &endpointtest.Options{Cluster: simulator.Cluster{RegionID: clusterRegion}})
		service, err := c.ClientWithoutAzure.Service(t.Context(), c.Spec.NodeGroup, nil)
		fixture.Check(t, err)
		// request creates an endpoint as the network's owner, and returns the approver's results.
		request := func(region string) (verified, accepted error) {
			subnet, err := privatelink.ParseSubnetID(c.Simulator.AddVirtualNetwork(simulator.VirtualNetwork{Name: region, Location: region}))
			fixture.Check(t, err)
			id := c.Spec.ID()
			id.Name = region
			poller, err := c.Azure.BeginCreatePrivateEndpoint(t.Context(), id, privatelink.PrivateEndpointParameters{Location: region, SubnetID: subnet, Service: c.ServiceID}, nil)
			fixture.Check(t, err)
			created, err := poller.PollUntilDone(t.Context(), nil)
			fixture.Check(t, err)
			time.Sleep(time.Hour)

			ep, err := service.Endpoint(t.Context(), id.String(), nil)
			fixture.Check(t, err)
			report, err := ep.Verify(t.Context(), &endpoint.VerifyOptions{PrivateIPAddress: created.PrivateIPAddress})
			fixture.Check(t, err)
			return report.Err(), ep.Accept(t.Context(), &endpoint.AcceptOptions{PrivateIPAddress: created.PrivateIPAddress})
		}

		verified, accepted := request(otherRegion)
		for call, err := range map[string]error{"Verify": verified, "Accept": accepted} {
			var got *endpoint.Error
			if !errors.As(err, &got) || !errors.Is(err, endpoint.CodeInvalidArgument) || !strings.Contains(got.Remedy, "is in the cluster's region") {
				t.Errorf("%s: got %v, want InvalidArgument with advice about the region", call, err)
			}
		}
		fixture.Check(t, errors.Join(request(clusterRegion)))
	})
}
