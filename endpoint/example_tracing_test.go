package endpoint_test

import (
	"context"
	"fmt"
	"slices"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/tracing"

	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Each operation of the client has a span. Its children are the API calls to both clouds, and their
// children are the HTTP requests. This example prints the span names. For OpenTelemetry, pass the
// provider that azotel.NewTracingProvider returns.
func Example_tracing() {
	var spans []string
	provider := tracing.NewProvider(func(string, string) tracing.Tracer {
		return tracing.NewTracer(func(ctx context.Context, name string, _ *tracing.SpanOptions) (context.Context, tracing.Span) {
			if !slices.Contains(spans, name) {
				spans = append(spans, name)
			}
			return ctx, tracing.Span{}
		}, nil)
	}, nil)

	clouds, err := endpointtest.New(&endpointtest.Options{
		Simulator:     simulator.Options{Clock: simulator.Speed(2000)},
		ClientOptions: azcore.ClientOptions{TracingProvider: provider},
	})
	if err != nil {
		fmt.Println(err)
		return
	}
	ctx := context.Background()
	if _, err := clouds.Client.Connect(ctx, clouds.Spec, nil); err != nil {
		fmt.Println(err)
	}
	for _, span := range spans {
		fmt.Println(span)
	}
	// Unordered output:
	// Client.Connect
	// Client.GetCluster
	// HTTP GET
	// Client.GetPrivateLinkService
	// Pager[ListPrivateEndpointConnectionsResponse].NextPage
	// PrivateEndpointsClient.Get
	// VirtualNetworksClient.Get
	// InterfacesClient.Get
	// Client.ValidatePrivateEndpointConnection
	// HTTP POST
	// PrivateEndpointsClient.BeginCreateOrUpdate
	// HTTP PUT
	// Poller[PrivateEndpointsClientCreateOrUpdateResponse].Poll
	// Poller[PrivateEndpointsClientCreateOrUpdateResponse].Result
	// Client.CreatePrivateEndpointConnection
	// Client.GetPrivateEndpointConnection
}
