package runner_test

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

func TestCallsAgreeThatARejectedEndpointIsUnusable(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		ep := w.Create(t)
		fixture.Check(t, w.Sim.RejectConnection(w.Spec.EndpointID.String(), "no"))
		_, connectErr := w.Client.Connect(t.Context(), w.Spec, nil)
		for _, err := range []error{connectErr, ep.Accept(t.Context(), nil), ep.WaitUntilActive(t.Context(), nil)} {
			if endpoint.CodeOf(err) != endpoint.CodeUnusable {
				t.Errorf("got %v, want Unusable", err)
			}
		}
	})
}

func TestMissingSubnetIsReportedAsSuch(t *testing.T) {
	t.Parallel()
	w := fixture.New(t, fixture.Options{})
	named := endpoint.Spec{NodeGroup: w.Spec.NodeGroup, EndpointID: privatelink.PrivateEndpointID{Name: "orders"}}
	_, byID := w.Client.Connect(t.Context(), w.MinimalSpec(), nil)
	_, byName := w.Client.Connect(t.Context(), named, nil)
	for _, err := range []error{byID, byName, w.Client.Disconnect(t.Context(), named, nil)} {
		if !errors.Is(err, endpoint.ErrInvalidArgument) || !strings.Contains(err.Error(), "no subnet is specified") || strings.Contains(err.Error(), "GUID") {
			t.Errorf("got %v, want only the missing subnet", err)
		}
	}
}
