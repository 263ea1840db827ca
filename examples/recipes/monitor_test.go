package recipes

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func listEndpoints(ctx context.Context, client *endpoint.Client, group endpoint.NodeGroupID) ([]endpoint.Connection, error) {
	service, err := client.Service(ctx, group, nil)
	if err != nil {
		return nil, err
	}
	var connections []endpoint.Connection
	for pager := service.NewListEndpointsPager(nil); pager.More(); {
		page, err := pager.NextPage(ctx)
		if err != nil {
			return nil, err
		}
		connections = append(connections, page.Connections...)
	}
	return connections, nil
}

func deleteOrphan(ctx context.Context, client *endpoint.Client, finding endpoint.Finding) error {
	if len(finding.SafeToDelete) == 0 || finding.NodeGroup.Cluster == "" {
		return nil // a person must decide; show finding.Remedy
	}
	if !slices.Contains(finding.SafeToDelete, endpoint.OriginAzure) {
		// Disconnect could also delete a private endpoint that somebody has just created with this name.
		service, err := client.Service(ctx, finding.NodeGroup, nil)
		if err != nil {
			return err
		}
		ep, err := service.Endpoint(ctx, finding.EndpointID, nil)
		if err != nil {
			return err
		}
		if now := ep.Snapshot(); now.Connection.ID != finding.Connection.ID || endpoint.Judge(endpoint.Spec{}, service.Snapshot(), now).Described {
			return errors.New("the endpoint has changed; run the audit again")
		}
		return ep.Unregister(ctx, nil)
	}
	id, err := privatelink.ParsePrivateEndpointID(finding.EndpointID)
	if err != nil {
		return err
	}
	return client.Disconnect(ctx, endpoint.Spec{NodeGroup: finding.NodeGroup, EndpointID: id, SubnetID: finding.SubnetID}, nil)
}

func TestListAndDeleteOrphans(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, &endpointtest.Options{EndpointState: simulator.EndpointStateActive})
		if _, err := clouds.AddEndpoint("rejected", simulator.EndpointStateRejected); err != nil {
			t.Fatal(err)
		}
		ctx, group := t.Context(), clouds.Spec.NodeGroup
		orphan := clouds.Spec
		orphan.EndpointID.Name = "orphan"
		if _, err := clouds.Client.Connect(ctx, orphan, nil); err != nil {
			t.Fatal(err)
		}
		if _, err := clouds.Azure.BeginDeletePrivateEndpoint(ctx, orphan.ID(), nil); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Hour)
		scope := endpoint.AuditScope{SubscriptionIDs: []string{clouds.Spec.SubnetID.SubscriptionID}, ClusterIDs: []string{group.Cluster}}
		result, err := clouds.Client.Audit(ctx, scope, nil)
		if err != nil {
			t.Fatal(err)
		}
		for _, finding := range result.Findings {
			if err := deleteOrphan(ctx, clouds.Client, finding); err != nil {
				t.Fatal(err)
			}
		}
		left, err := listEndpoints(ctx, clouds.Client, group)
		if err != nil || len(left) != 1 || !strings.EqualFold(left[0].EndpointID, clouds.Spec.ID().String()) {
			t.Errorf("got %+v and %v, want only the working endpoint", left, err)
		}
	})
}

func TestCountRetries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, nil)
		fault := simulator.Fault{Kind: simulator.FaultKindRefuse, Method: http.MethodPut, Status: http.StatusTooManyRequests, RetryAfter: 20 * time.Second, Times: 2}
		if err := clouds.Simulator.InjectFault(fault); err != nil {
			t.Fatal(err)
		}
		if _, err := clouds.Client.Connect(t.Context(), clouds.Spec, nil); err != nil {
			t.Fatal(err)
		}

		var attempts []time.Time
		for _, entry := range clouds.Simulator.Journal().Requests() {
			if entry.Method == http.MethodPut && strings.Contains(entry.Path, "/privateEndpoints/") {
				attempts = append(attempts, entry.Time)
			}
		}
		if len(attempts) != 3 || attempts[1].Sub(attempts[0]) < 20*time.Second {
			t.Errorf("got attempts at %v, want two retries, the first after at least 20 seconds", attempts)
		}
	})
}
