// Package app contains the four steps and the test that the README shows.
package app

import (
	"context"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

func connect(ctx context.Context, client *endpoint.Client, spec endpoint.Spec) (*endpoint.Endpoint, error) {
	// 1. Pick a cluster and get its endpoint service.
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
	// 3. Verify and Accept its resource ID and IP address. It becomes Pending.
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
	// 4. Wait until Active, which takes about five minutes, and then connect.
	return ep, ep.WaitUntilActive(ctx, nil)
}
