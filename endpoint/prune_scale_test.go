package endpoint_test

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// TestPruneAtScale deletes half of an owner's endpoints. It measures simulated time under the rate limits of both
// clouds, with 200 ms responses.
func TestPruneAtScale(t *testing.T) {
	testsize.SkipIfShort(t)
	t.Parallel()
	for _, test := range []struct {
		deletions int
		maxTime   time.Duration
		maxTiDB   int64
	}{{10, 4 * time.Minute, 40}, {1000, time.Hour, 2500}} {
		t.Run(fmt.Sprint(test.deletions), func(t *testing.T) {
			if test.deletions > 10 {
				testsize.SkipUnlessFull(t)
			}
			synctest.Test(t, func(t *testing.T) {
				var network slowNetwork
				options := &endpointtest.Options{Simulator: simulator.Options{ThrottleAzure: true, JournalLimit: -1}}
				options.ClientOptions.PerRetryPolicies = []policy.Policy{&network}
				clouds := endpointtest.ForTest(t, options)
				clouds.Spec.Owner = "portal/payments"
				var specs []endpoint.Spec
				for i := range 2 * test.deletions {
					spec, err := clouds.AddEndpoint(fmt.Sprint("tenant-", i), simulator.EndpointStateActive)
					noError(t, err)
					specs = append(specs, spec)
				}
				wanted := func(context.Context) ([]endpoint.Spec, error) { return specs[test.deletions:], nil }
				start := time.Now()
				results, err := clouds.Client.Prune(t.Context(), clouds.Spec.Owner, clouds.Spec.ID().SubscriptionID, wanted, nil)
				noError(t, err)
				took, azure, tidb := time.Since(start), network.azure.Load(), network.tidb.Load()
				t.Logf("%v, %d Azure requests, %d TiDB Cloud requests", took, azure, tidb)
				if took > test.maxTime || tidb > test.maxTiDB {
					t.Errorf("want at most %v and %d TiDB Cloud requests", test.maxTime, test.maxTiDB)
				}
				if left := len(clouds.Simulator.Snapshot().Connections); len(results) != test.deletions || left != test.deletions {
					t.Errorf("got %d results and %d registrations, want %d of each", len(results), left, test.deletions)
				}
			})
		})
	}
}
