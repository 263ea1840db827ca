package use

import (
	"context"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// withdraw unregisters an endpoint as a request handler with a short deadline does.
func withdraw(t *testing.T, e *endpoint.Endpoint) error {
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
	defer cancel()
	return e.Unregister(ctx, &endpoint.UnregisterOptions{NoWait: true})
}

func TestUnregisterWithNoWait(t *testing.T) {
	for name, client := range map[string]func(*endpointtest.Clouds) *endpoint.Client{
		"with Azure":    func(clouds *endpointtest.Clouds) *endpoint.Client { return clouds.Client },
		"without Azure": func(clouds *endpointtest.Clouds) *endpoint.Client { return clouds.ClientWithoutAzure },
	} {
		t.Run(name, func(t *testing.T) {
			withEndpoint(t, simulator.EndpointStateActive, func(t *testing.T, clouds *endpointtest.Clouds) {
				e := handle(t, client(clouds), clouds.Spec)
				check(t, withdraw(t, e))
				equal(t, "registrations", registrations(clouds), map[string]string{"tidb": "DELETING"})
				check(t, withdraw(t, handle(t, client(clouds), clouds.Spec)))

				time.Sleep(5 * time.Minute)
				matches(t, "after the deletion", withdraw(t, e), endpoint.ErrNotFound)
				equal(t, "registrations", len(registrations(clouds)), 0)
				equal(t, "private endpoints", len(clouds.Simulator.Snapshot().PrivateEndpoints), 1)
			})
		})
	}
}

func TestListRejectsFiltersThatNeverMatch(t *testing.T) {
	withEndpoint(t, simulator.EndpointStateActive, func(t *testing.T, clouds *endpointtest.Clouds) {
		_, err := clouds.Client.List(t.Context(), &endpoint.ListOptions{SubscriptionID: "Production"})
		matches(t, "subscription name", err, endpoint.ErrInvalidArgument)
		_, err = clouds.Client.List(t.Context(), &endpoint.ListOptions{ResourceGroupName: "network/"})
		matches(t, "resource group with a slash", err, endpoint.ErrInvalidArgument)
	})
}

func TestMockedErrorsHaveCodes(t *testing.T) {
	for cause, want := range map[error]endpoint.Code{
		endpoint.CodeSubnetFull: endpoint.CodeSubnetFull,
		endpoint.ErrLocked:      endpoint.CodeLocked,
		endpoint.ErrRejected:    endpoint.CodeRequestRejected,
	} {
		equal(t, string(want), endpoint.CodeOf(&endpoint.Error{Err: cause}), want)
	}
}
