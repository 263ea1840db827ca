package endpoint_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// slowNetwork counts requests and delays each by 200 ms.
type slowNetwork struct{ azure, tidb atomic.Int64 }

func (n *slowNetwork) Do(req *policy.Request) (*http.Response, error) {
	if strings.HasPrefix(req.Raw().URL.Path, "/subscriptions/") {
		n.azure.Add(1)
	} else {
		n.tidb.Add(1)
	}
	time.Sleep(200 * time.Millisecond)
	return req.Next()
}

// TestReadsAtScale measures List, PlanAll and Audit in simulated time, under the rate limits of both clouds.
func TestReadsAtScale(t *testing.T) {
	testsize.SkipIfShort(t)
	t.Parallel()
	for _, test := range []struct {
		endpoints, clusters int
		azure, tidb         int64 // the maximum number of requests of each operation
	}{{200, 1, 15, 15}, {3000, 10, 250, 150}} {
		t.Run(fmt.Sprint(test.endpoints), func(t *testing.T) {
			if test.endpoints > 200 {
				testsize.SkipUnlessFull(t)
			}
			synctest.Test(t, func(t *testing.T) {
				var network slowNetwork
				options := &endpointtest.Options{Simulator: simulator.Options{ThrottleAzure: true}}
				options.ClientOptions.PerRetryPolicies = []policy.Policy{&network}
				clouds := endpointtest.ForTest(t, options)
				specs, scope := addEndpoints(t, clouds, test.endpoints, test.clusters)
				measure := func(name string, healthy func() int) {
					time.Sleep(10 * time.Minute) // refills the rate limits
					start := time.Now()
					n := healthy()
					took, azure, tidb := time.Since(start), network.azure.Swap(0), network.tidb.Swap(0)
					t.Logf("%s: %v, %d Azure requests, %d TiDB Cloud requests", name, took, azure, tidb)
					if n != test.endpoints || took > 90*time.Second || azure > test.azure || tidb > test.tidb {
						t.Errorf("%s found %d healthy endpoints, want %+v within 1m30s", name, n, test)
					}
				}
				measure("List", func() (n int) {
					all, err := clouds.Client.List(t.Context(), nil)
					noError(t, err)
					for _, e := range all {
						if e.State == endpoint.StateActive && e.Endpoint.Snapshot().PrivateIPAddress != "" {
							n++
						}
					}
					return n
				})
				measure("PlanAll", func() (n int) {
					for result := range clouds.Client.PlanAll(t.Context(), specs, nil) {
						if noError(t, result.Err); len(result.Plan.Actions) == 0 && result.Plan.Endpoint.PrivateIPAddress != "" {
							n++
						}
					}
					return n
				})
				measure("Audit", func() (n int) {
					audit, err := clouds.Client.Audit(t.Context(), scope, nil)
					noError(t, err)
					for _, f := range audit.Findings { // the endpoints of a cluster share a subnet
						if f.Kind == endpoint.FindingKindDuplicate && f.State == endpoint.StateActive {
							n++
						}
					}
					return n
				})
			})
		})
	}
}

func addEndpoints(t *testing.T, clouds *endpointtest.Clouds, endpoints, clusters int) (specs []endpoint.Spec, scope endpoint.AuditScope) {
	t.Helper()
	sim := clouds.Simulator
	scope.SubscriptionIDs = []string{clouds.Spec.SubnetID.SubscriptionID}
	for c := range clusters {
		cluster := sim.AddCluster(simulator.Cluster{}).ClusterID
		subnet := sim.AddVirtualNetwork(simulator.VirtualNetwork{Name: fmt.Sprint("network-", c), AddressPrefix: "10.0.0.0/20"})
		scope.ClusterIDs = append(scope.ClusterIDs, cluster)
		for range endpoints / clusters {
			id, err := sim.AddEndpoint(simulator.Endpoint{Name: fmt.Sprint("tenant-", len(specs)), SubnetID: subnet, ClusterID: cluster})
			noError(t, err)
			spec, err := endpoint.ParseSpec(cluster, subnet, id)
			noError(t, err)
			specs = append(specs, spec)
		}
	}
	return specs, scope
}
