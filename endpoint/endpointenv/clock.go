package endpointenv

import (
	"github.com/Azure/azure-sdk-for-go/sdk/azcore"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
)

// withClock returns options for a client that pauses on the same clock as its cloud clients, which were
// created with core.
func withClock(options *endpoint.ClientOptions, core azcore.ClientOptions) *endpoint.ClientOptions {
	var result endpoint.ClientOptions
	if options != nil {
		result = *options
	}
	result.ClientOptions = pipeline.ClockOf(core).AddTo(result.ClientOptions)
	return &result
}
