package runner_test

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestCreateEndpointReusesAnEndpointWhoseAddressIsUnreadable(t *testing.T) {
	t.Parallel()
	inBubble(t, "registration being deleted", func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		fixture.Damages()["being deleted"].Apply(t, w)
		fixture.Check(t, w.Sim.AssignRole(w.Spec.EndpointID.SubscriptionID, simulator.AzureRolePrivateEndpointDeployer))
		fixture.Check(t, createEndpoint(t.Context(), w))
	})
}
