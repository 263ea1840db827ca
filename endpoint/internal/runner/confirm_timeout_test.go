package runner_test

import (
	"context"
	"errors"
	"net/http"
	"testing"
	"testing/synctest"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestCancellationAtTheEndOfAConfirmationNamesTheStep(t *testing.T) {
	t.Parallel()
	requests, err := connectToMissingSubnet(t, -1)
	if !errors.Is(err, endpoint.ErrNotFound) {
		t.Fatalf("got %v, want ErrNotFound", err)
	}
	_, err = connectToMissingSubnet(t, requests)
	var got *endpoint.Error
	if !errors.Is(err, context.Canceled) || !errors.As(err, &got) || got.Op != endpoint.ActionConfirm.String() {
		t.Errorf("got %v, want a canceled confirmation", err)
	}
}

// connectToMissingSubnet cancels Connect as the response to a request arrives. It returns the number of requests.
func connectToMissingSubnet(t *testing.T, lastRequest int) (requests int, err error) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		w := fixture.New(t, fixture.Options{Transport: func(sim *simulator.Simulator) policy.Transporter {
			return fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
				if requests++; requests == lastRequest {
					defer cancel()
				}
				return sim.Do(r)
			})
		}})
		w.Spec.SubnetID.Name = "typo"
		_, err = w.Client.Connect(ctx, w.Spec, nil)
	})
	return requests, err
}
