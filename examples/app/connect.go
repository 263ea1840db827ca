// Package app contains the four steps and the test that the README shows.
package app

import (
	"context"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

func connect(ctx context.Context, client *endpoint.Client, spec endpoint.Spec) (*endpoint.Endpoint, error) {
	// 1. Get the cluster's EndpointService.
	service, err := client.Service(ctx, spec.NodeGroup, nil)
	if err != nil {
		return nil, err
	}
	if err := service.WaitUntilActive(ctx, nil); err != nil {
		return nil, err
	}
	// 2. Create the Azure private endpoint. It is NotRegistered until TiDB Cloud discovers it.
	ep, err := service.CreateEndpoint(ctx, spec, nil)
	if err != nil {
		return nil, err
	}
	// 3. Verify its resource ID and IP address, then accept it. It becomes Pending.
	report, err := ep.Verify(ctx, nil)
	if err != nil {
		return nil, err
	}
	if err := report.Err(); err != nil {
		return nil, err
	}
	if err := ep.Accept(ctx, nil); err != nil {
		return nil, err
	}
	// 4. Wait about five minutes until it is Active.
	return ep, ep.WaitUntilActive(ctx, nil)
}
