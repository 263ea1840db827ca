package endpoint_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestAcceptReportsAPausedCluster(t *testing.T) {
	t.Parallel()
	for failFast, duration := range map[bool]time.Duration{true: 5 * time.Second, false: 2 * time.Minute} {
		synctest.Test(t, func(t *testing.T) {
			options := endpointtest.Options{EndpointState: simulator.EndpointStateDiscovered, EndpointOptions: endpoint.ClientOptions{FailFast: failFast}}
			a := approver{fixture.ForTest(t, &options), t}
			handles := []*endpoint.Endpoint{a.open(a.Client), a.open(a.ClientWithoutAzure)}
			_, err := a.TiDB.BeginPauseCluster(t.Context(), a.Spec.NodeGroup.Cluster, nil)
			a.check(err)
			time.Sleep(time.Hour)
			for _, ep := range append(handles, a.open(a.Client), a.open(a.ClientWithoutAzure)) {
				a.want(endpoint.CodeClusterPaused, duration, func(ctx context.Context) error {
					return ep.Accept(ctx, &endpoint.AcceptOptions{PrivateIPAddress: firstAddress})
				})
			}
		})
	}
}

func TestAcceptInAnotherRegionIsAMismatch(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		a := approver{fixture.ForTest(t, &endpointtest.Options{VirtualNetwork: simulator.VirtualNetwork{Location: "westus2"}}), t}
		parameters := privatelink.PrivateEndpointParameters{Location: "westus2", SubnetID: a.Spec.SubnetID, Service: a.ServiceID}
		_, err := a.Azure.BeginCreatePrivateEndpoint(t.Context(), a.Spec.ID(), parameters, nil)
		a.check(err)
		time.Sleep(time.Hour)
		err = a.open(a.Client).Accept(t.Context(), nil)
		if endpoint.CodeOf(err) != endpoint.CodeInvalidArgument || !errors.Is(err, endpoint.ErrMismatch) || !errors.Is(err, endpoint.ErrInvalidArgument) {
			t.Fatalf("got %q, want InvalidArgument and both sentinels: %v", endpoint.CodeOf(err), err)
		}
		if remedy := "in a virtual network in eastus2"; !strings.Contains(err.Error(), remedy) {
			t.Errorf("got %v, want the remedy %q", err, remedy)
		}
	})
}
