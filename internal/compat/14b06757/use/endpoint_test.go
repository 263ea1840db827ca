package use

import (
	"slices"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestAcceptChecksTheIPAddress(t *testing.T) {
	withEndpoint(t, simulator.EndpointStateDiscovered, func(t *testing.T, clouds *endpointtest.Clouds) {
		e := handle(t, clouds.Client, clouds.Spec)
		accept := func(ip string) error { return e.Accept(t.Context(), &endpoint.AcceptOptions{PrivateIPAddress: ip}) }
		matches(t, "malformed address", accept("10.0.0"), endpoint.ErrInvalidArgument)
		matches(t, "wrong address", accept("10.0.0.99"), endpoint.ErrMismatch)
		check(t, accept(" 10.0.0.4\n"))
		check(t, e.WaitUntilActive(t.Context(), nil))
		equal(t, "registrations", registrations(clouds), map[string]string{"tidb": "ACTIVE"})
	})
}

func TestReject(t *testing.T) {
	for _, test := range []struct {
		state     simulator.EndpointState
		err       error
		remaining int
	}{
		{simulator.EndpointStateDiscovered, nil, 0},
		{simulator.EndpointStateFailed, nil, 0},
		{simulator.EndpointStatePending, endpoint.ErrMismatch, 1},
		{simulator.EndpointStateActive, endpoint.ErrMismatch, 1},
	} {
		t.Run(string(test.state), func(t *testing.T) {
			withEndpoint(t, test.state, func(t *testing.T, clouds *endpointtest.Clouds) {
				e := handle(t, clouds.Client, clouds.Spec)
				matches(t, "first call", e.Reject(t.Context(), &endpoint.RejectOptions{}), test.err)
				matches(t, "second call", e.Reject(t.Context(), nil), test.err)
				equal(t, "registrations", len(registrations(clouds)), test.remaining)
				equal(t, "private endpoints", len(clouds.Simulator.Snapshot().PrivateEndpoints), 1)
			})
		})
	}
}

func TestNewConstantsAreListed(t *testing.T) {
	for _, term := range []endpoint.Term{endpoint.TermAccept, endpoint.TermReject, endpoint.TermHostNamesUnused} {
		equal(t, string(term), slices.Contains(endpoint.PossibleTermValues(), term), true)
	}
	equal(t, "AzureSkipped", slices.Contains(endpoint.PossibleCodeValues(), endpoint.CodeAzureSkipped), true)
}
