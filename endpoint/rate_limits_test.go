package endpoint_test

import (
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// throttledRequests counts the responses with status 429.
type throttledRequests struct{ atomic.Int64 }

func (n *throttledRequests) Do(req *policy.Request) (*http.Response, error) {
	resp, err := req.Next()
	if err == nil && resp.StatusCode == http.StatusTooManyRequests {
		n.Add(1)
	}
	return resp, err
}

// The batch exceeds what either cloud allows at once: 100 requests in TiDB Cloud, and 200 writes or 250 reads in Azure.
func TestConnectAllIsNeverThrottled(t *testing.T) {
	testsize.SkipIfShort(t)
	t.Parallel()
	const endpoints = 300
	synctest.Test(t, func(t *testing.T) {
		var throttled throttledRequests
		options := &endpointtest.Options{Simulator: simulator.Options{ThrottleAzure: true}}
		options.ClientOptions.PerRetryPolicies = []policy.Policy{&throttled}
		clouds := endpointtest.ForTest(t, options)
		subnet := clouds.Simulator.AddVirtualNetwork(simulator.VirtualNetwork{Name: "large", AddressPrefix: "10.8.0.0/16"})
		var specs []endpoint.Spec
		for i := range endpoints {
			spec, err := endpoint.ParseSpec(clouds.Spec.NodeGroup.Cluster, subnet, fmt.Sprint("tenant-", i))
			noError(t, err)
			specs = append(specs, spec)
		}
		connected := 0
		for result := range clouds.Client.ConnectAll(t.Context(), specs, nil) {
			noError(t, result.Err)
			connected++
		}
		if n := throttled.Load(); connected != endpoints || n != 0 {
			t.Errorf("connected %d endpoints with %d throttled requests, want %d with none", connected, n, endpoints)
		}
	})
}
