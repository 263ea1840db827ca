package recipes

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

func requestAccess(ctx context.Context, client *endpoint.Client, spec endpoint.Spec, message string) error {
	service, err := client.Service(ctx, spec.NodeGroup, nil)
	if err != nil {
		return err
	}
	spec.RequestMessage = message
	_, err = service.CreateEndpoint(ctx, spec, nil)
	return err
}

func review(ctx context.Context, client *endpoint.Client, approve func(message string) bool) error {
	all, err := client.List(ctx, nil)
	problems := []error{err}
	for _, e := range all {
		if e.State != endpoint.StateDiscovered || e.Err != nil {
			continue // not a request, or its message could not be read
		}
		if approve(e.RequestMessage) {
			problems = append(problems, e.Endpoint.Accept(ctx, nil))
		} else {
			problems = append(problems, e.Endpoint.Unregister(ctx, nil))
		}
	}
	return errors.Join(problems...)
}

func acceptWithKey(ctx context.Context, tidb *tidbcloud.Client, clusterID, nodeGroupID, endpointID, ip string) error {
	request := tidbcloud.CreatePrivateEndpointConnectionParameters{EndpointID: endpointID, PrivateIPAddress: ip}
	if err := tidb.ValidatePrivateEndpointConnection(ctx, clusterID, nodeGroupID, request, nil); err != nil {
		return err
	}
	poller, err := tidb.BeginCreatePrivateEndpointConnection(ctx, clusterID, nodeGroupID, request, nil)
	if err != nil {
		return err
	}
	_, err = poller.PollUntilDone(ctx, nil)
	return err
}

func TestAcceptWithKey(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, nil)
		if err := requestAccess(t.Context(), clouds.Client, clouds.Spec, ""); err != nil {
			t.Fatal(err)
		}
		requested, err := clouds.Client.Get(t.Context(), clouds.Spec, nil)
		if err != nil {
			t.Fatal(err)
		}
		group, e := requested.Service.NodeGroup, requested.Endpoint.Snapshot()
		if err := acceptWithKey(t.Context(), clouds.TiDB, group.Cluster, group.ID, e.ID.String(), e.PrivateIPAddress); err != nil {
			t.Fatal(err)
		}
		if got, err := clouds.Client.Get(t.Context(), clouds.Spec, nil); err != nil || got.State != endpoint.StateActive {
			t.Errorf("got %s and %v, want Active", got.State, err)
		}
	})
}

func TestAcceptAndDecline(t *testing.T) {
	for message, want := range map[string]endpoint.State{"ticket 42": endpoint.StateActive, "no ticket": endpoint.StateDisconnected} {
		synctest.Test(t, func(t *testing.T) {
			clouds := endpointtest.ForTest(t, nil)
			if err := requestAccess(t.Context(), clouds.Client, clouds.Spec, message); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Minute)
			if err := review(t.Context(), clouds.Client, func(message string) bool { return message == "ticket 42" }); err != nil {
				t.Fatal(err)
			}
			time.Sleep(10 * time.Minute)
			if got, err := clouds.Client.Get(t.Context(), clouds.Spec, nil); err != nil || got.State != want {
				t.Errorf("%s: got %s and %v, want %s", message, got.State, err, want)
			}
		})
	}
}
