package live

import (
	"context"

	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

const elsewhereBody = `{"location":"$OTHER","properties":{"addressSpace":{"addressPrefixes":["10.91.0.0/16"]},"subnets":[{"name":"endpoints","properties":{"addressPrefix":"10.91.0.0/24"}}]}}`

const otherRegionBody = `{"location":"$OTHER","properties":{"subnet":{"id":"$NETWORK/virtualNetworks/elsewhere/subnets/endpoints"},` +
	`"manualPrivateLinkServiceConnections":[{"name":"tidb","properties":{"privateLinkServiceId":"$SERVICE"}}]}}`

// otherRegion records how both clouds treat an endpoint outside the cluster's region. It runs last, because an
// Azure policy may forbid the second region.
var otherRegion = append([]step{
	refused("make an endpoint in a region without the network", 400, "InvalidResourceReference",
		request{method: "PUT", path: "$NETWORK/privateEndpoints/wrong-region", version: netVersion, body: `{"location":"$OTHER",` + pendingBody[len(`{"location":"$REGION",`):]}),
}, withTiDBCloud([]step{
	{name: "find the endpoint service", do: findService},
	done("make a network in another region", request{method: "PUT", path: "$NETWORK/virtualNetworks/elsewhere", version: netVersion, body: elsewhereBody}),
	observed("make an endpoint there", request{method: "PUT", path: "$NETWORK/privateEndpoints/other-region", version: netVersion, body: otherRegionBody}),
	observed("read it", request{method: "GET", path: "$NETWORK/privateEndpoints/other-region", version: netVersion}),
	{name: "verify it", do: func(ctx context.Context, s *stage) error {
		return s.isRefusal("an endpoint in another region", s.validate(ctx, "other-region", "10.91.0.4"), tidbcloud.ErrInvalidArgument)
	}},
	observed("delete it", request{method: "DELETE", path: "$NETWORK/privateEndpoints/other-region", version: netVersion}),
})...)
