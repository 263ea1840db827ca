package recipes

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/runtime"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

func request(ctx context.Context, azure *privatelink.Client, serviceID string, subnetID privatelink.SubnetID, out io.Writer) error {
	service, err := privatelink.ParsePrivateLinkServiceID(serviceID)
	if err != nil {
		return err
	}
	subnet, err := azure.GetSubnet(ctx, subnetID, nil)
	if err != nil {
		return err
	}
	id := privatelink.PrivateEndpointID{SubscriptionID: subnetID.SubscriptionID, ResourceGroupName: subnetID.ResourceGroupName, Name: "tidb"}
	ep, err := azure.GetPrivateEndpoint(ctx, id, nil)
	if errors.Is(err, privatelink.ErrNotFound) { // a creation would overwrite an existing endpoint
		var poller *runtime.Poller[privatelink.PrivateEndpoint]
		poller, err = azure.BeginCreatePrivateEndpoint(ctx, id, privatelink.PrivateEndpointParameters{
			Location: subnet.Location, SubnetID: subnetID, Service: service, RequestMessage: "ticket 42",
		}, nil)
		if err == nil {
			ep, err = poller.PollUntilDone(ctx, nil)
		}
	}
	if err != nil {
		return err
	}
	if len(ep.Connections) != 1 || !strings.EqualFold(ep.Connections[0].ServiceID, service.String()) || !ep.SubnetID.Equal(subnetID) {
		return fmt.Errorf("%s has another service or subnet; use another name", id)
	}
	if ep.ProvisioningState != privatelink.ProvisioningStateSucceeded {
		return fmt.Errorf("%s is %s; try again later, or delete it if it has failed", id, ep.ProvisioningState)
	}
	if status := ep.Connections[0].Status; status != privatelink.ConnectionStatusPending && status != privatelink.ConnectionStatusApproved {
		return fmt.Errorf("%s is %s; delete it before you ask again", id, status)
	}
	_, err = fmt.Fprintln(out, ep.ID, ep.PrivateIPAddress)
	return err
}

func review(ctx context.Context, service *endpoint.EndpointService, endpointID, ip string, approve bool) error {
	ep, err := service.Endpoint(ctx, endpointID, nil)
	if err != nil {
		return err
	}
	if !approve {
		switch status := ep.Status(); status {
		case endpoint.StatusDiscovered, endpoint.StatusFailed, endpoint.StatusDeleting:
		case endpoint.StatusNotRegistered:
			return errors.New("the endpoint is not listed in this node group; check its cluster and node group, or try again if it is new")
		default:
			return fmt.Errorf("the endpoint is %s and cannot be declined", status)
		}
		done := make(chan error, 1)
		go func() { // Reject takes more than 2 minutes, so it outlives the request
			ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Minute)
			defer cancel()
			err := ep.Reject(ctx, nil)
			if err != nil {
				slog.Error("endpoint not rejected", "error", err)
			}
			done <- err
		}()
		select {
		case err := <-done: // for example, the API key is read-only
			return err
		case <-time.After(3 * time.Second):
			return nil
		}
	}
	report, err := ep.Verify(ctx, &endpoint.VerifyOptions{PrivateIPAddress: ip})
	if err != nil {
		return err
	}
	if err := report.Err(); err != nil {
		return err
	}
	return ep.Accept(ctx, &endpoint.AcceptOptions{PrivateIPAddress: ip})
}

func withdraw(ctx context.Context, service *endpoint.EndpointService, endpointID string) error {
	ep, err := service.Endpoint(ctx, endpointID, nil)
	if err == nil {
		err = ep.Unregister(ctx, &endpoint.UnregisterOptions{NoWait: true})
	}
	if errors.Is(err, endpoint.ErrNotFound) {
		return fmt.Errorf("the withdrawal is not confirmed: %w", err)
	}
	return err
}

func TestRequestAndReview(t *testing.T) {
	for name, test := range map[string]struct {
		decisions []bool
		want      endpoint.State
	}{
		"approved":                 {[]bool{true}, endpoint.StateActive},
		"approved twice":           {[]bool{true, true}, endpoint.StateActive},
		"declined":                 {[]bool{false}, endpoint.StateDisconnected},
		"declined after approval":  {[]bool{true, false}, endpoint.StateActive},
		"approved while declining": {[]bool{false, true}, endpoint.StateActive},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				clouds := sharedClouds(t, nil)
				id, ip := requestTwice(t, clouds)
				service, err := clouds.ClientWithoutAzure.Service(t.Context(), clouds.Spec.NodeGroup, nil)
				if err != nil {
					t.Fatal(err)
				}
				time.Sleep(time.Minute)
				for i, approve := range test.decisions {
					ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
					err := review(ctx, service, id, ip, approve)
					cancel()
					want := ""
					if i > 0 && !approve {
						want = "the endpoint is Pending and cannot be declined"
					}
					wantErrorText(t, err, want)
				}
				time.Sleep(15 * time.Minute)
				if got, err := clouds.Client.Get(t.Context(), clouds.Spec, nil); err != nil || got.State != test.want {
					t.Errorf("got %s and %v, want %s", got.State, err, test.want)
				}
			})
		})
	}
}

// requestTwice returns the values that request prints, and checks that a second call prints them again.
func requestTwice(t *testing.T, clouds *endpointtest.Clouds) (id, ip string) {
	t.Helper()
	var out strings.Builder
	for range 2 {
		if err := request(t.Context(), clouds.Azure, " "+clouds.ServiceID.String()+"\n", clouds.Spec.SubnetID, &out); err != nil {
			t.Fatal(err)
		}
	}
	id, ip = clouds.Spec.ID().String(), "10.0.0.4"
	if want := strings.Repeat(id+" "+ip+"\n", 2); out.String() != want {
		t.Fatalf("got %q, want %q", out.String(), want)
	}
	return id, ip
}
