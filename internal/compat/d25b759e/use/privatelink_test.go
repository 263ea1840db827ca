package use

import (
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
)

func TestPrivateIPAddresses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, nil)
		spec := clouds.Spec
		spec.PrivateIPAddress = "10.0.0.77"
		_, err := clouds.Client.Connect(t.Context(), spec, nil)
		check(t, err)

		page, err := clouds.Azure.NewListPrivateEndpointsPager(spec.ID().SubscriptionID, nil).NextPage(t.Context())
		check(t, err)
		addresses, err := clouds.Azure.GetPrivateIPAddresses(t.Context(), page.PrivateEndpoints, nil)
		check(t, err)
		equal(t, "addresses", addresses, []string{"10.0.0.77"})
		equal(t, "static", page.PrivateEndpoints[0].StaticIPAddress, true)

		subnet, err := clouds.Azure.GetSubnet(t.Context(), spec.SubnetID, nil)
		check(t, err)
		equal(t, "addresses in use", subnet.AddressesInUse, 1)
	})
}
