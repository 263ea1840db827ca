package endpoint_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// disconnectAll returns the results in the order of the specs, and checks that each spec has one.
func disconnectAll(ctx context.Context, t *testing.T, client *endpoint.Client, specs []endpoint.Spec) []endpoint.DisconnectAllResult {
	t.Helper()
	results := slices.SortedFunc(client.DisconnectAll(ctx, specs, nil), func(a, b endpoint.DisconnectAllResult) int { return a.Index - b.Index })
	if len(results) != len(specs) {
		t.Fatalf("got %d results for %d specs", len(results), len(specs))
	}
	for i, result := range results {
		if result.Index != i || result.Spec.EndpointID != specs[i].ID() {
			t.Fatalf("got the result %+v for spec %d", result, i)
		}
	}
	return results
}

func wantNothingLeft(t *testing.T, clouds *endpointtest.Clouds) {
	t.Helper()
	if left := clouds.Simulator.Snapshot(); len(left.PrivateEndpoints)+len(left.Connections) > 0 {
		t.Errorf("%d private endpoints and %d registrations remain", len(left.PrivateEndpoints), len(left.Connections))
	}
}

// TestDisconnectAllAtScale measures simulated time under the rate limits of both clouds, with 200 ms responses.
func TestDisconnectAllAtScale(t *testing.T) {
	testsize.SkipIfShort(t)
	t.Parallel()
	for _, n := range []int{200, 2000} {
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			if n > 200 {
				testsize.SkipUnlessFull(t)
			}
			synctest.Test(t, func(t *testing.T) {
				var network slowNetwork
				options := &endpointtest.Options{Simulator: simulator.Options{ThrottleAzure: true}}
				options.ClientOptions.PerRetryPolicies = []policy.Policy{&network}
				clouds := endpointtest.ForTest(t, options)
				specs, _ := addEndpoints(t, clouds, n, 1)
				start := time.Now()
				for _, result := range disconnectAll(t.Context(), t, clouds.Client, specs) {
					noError(t, result.Err)
				}
				took, azure, tidb := time.Since(start), network.azure.Load(), network.tidb.Load()
				t.Logf("%v, %d Azure requests, %d TiDB Cloud requests", took, azure, tidb)
				maxTime, maxRequests := 4*time.Minute*time.Duration(n/200), int64(250*n/200)
				if took > maxTime || tidb > maxRequests {
					t.Errorf("want at most %v and %d TiDB Cloud requests", maxTime, maxRequests)
				}
				wantNothingLeft(t, clouds)
			})
		})
	}
}

func TestDisconnectAllReportsEachSpec(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, nil)
		add := func(name string, state simulator.EndpointState, owner string) endpoint.Spec {
			spec, err := clouds.AddEndpoint(name, state)
			noError(t, err)
			spec.Owner = owner
			return spec
		}
		const active = simulator.EndpointStateActive
		twice := add("twice", active, "")
		tests := []struct {
			spec    endpoint.Spec
			deleted endpoint.Deleted
			err     error
		}{
			{spec: add("working", active, ""), deleted: endpoint.Deleted{PrivateEndpoint: true, Registration: true}},
			{spec: endpoint.Spec{}, err: endpoint.ErrInvalidArgument},
			{spec: add("gone", simulator.EndpointStateGone, payments), deleted: endpoint.Deleted{Registration: true}},
			{spec: add("theirs", active, payments), err: endpoint.ErrMismatch},
			{spec: add("mistyped", active, "payments"), err: endpoint.ErrInvalidArgument},
			{spec: clouds.Spec},
			{spec: twice, err: endpoint.ErrInvalidArgument},
			{spec: twice, err: endpoint.ErrInvalidArgument},
		}
		var specs []endpoint.Spec
		for _, test := range tests {
			specs = append(specs, test.spec)
		}
		for i, got := range disconnectAll(t.Context(), t, clouds.Client, specs) {
			if want := tests[i]; got.Deleted != want.deleted || !errors.Is(got.Err, want.err) {
				t.Errorf("spec %d: got %+v and %v, want %+v and %v", i, got.Deleted, got.Err, want.deleted, want.err)
			}
		}
	})
}

func TestDisconnectAllResumesWithTheSameSpecs(t *testing.T) {
	t.Parallel()
	for _, timeout := range []time.Duration{0, time.Second, 15 * time.Second, 30 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			clouds := endpointtest.ForTest(t, nil)
			specs, _ := addEndpoints(t, clouds, 4, 2)
			short, cancel := context.WithTimeout(t.Context(), timeout)
			defer cancel()
			for _, result := range disconnectAll(short, t, clouds.Client, specs) {
				if !errors.Is(result.Err, endpoint.ErrInterrupted) {
					t.Errorf("after %v: got %v, want ErrInterrupted", timeout, result.Err)
				}
			}
			for _, result := range disconnectAll(t.Context(), t, clouds.Client, specs) {
				noError(t, result.Err)
			}
			wantNothingLeft(t, clouds)
		})
	}
}

func TestLeavingTheLoopStopsDisconnectAll(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, nil)
		specs, _ := addEndpoints(t, clouds, 2, 1)
		for range clouds.Client.DisconnectAll(t.Context(), append(specs, endpoint.Spec{}), nil) {
			break // at the invalid spec, which is reported first
		}
		time.Sleep(time.Hour)
		if got := len(clouds.Simulator.Snapshot().PrivateEndpoints); got != len(specs) {
			t.Errorf("%d private endpoints remain, want %d", got, len(specs))
		}
	})
}
