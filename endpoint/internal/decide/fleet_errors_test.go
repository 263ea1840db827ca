package decide

import (
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// A registration without an ID may be the recorded one, so the cleanup must not take it for a successor's.
func TestCleanupReportsARegistrationWithoutID(t *testing.T) {
	t.Parallel()
	now := Situation{Recorded: "7", Endpoint: model.EndpointSnapshot{Connection: model.Connection{Status: model.StatusActive}}}
	action, err := CleaningUp().Decide(model.Spec{}, now)
	if action != model.ActionNone || failure.CodeOf(err) != failure.CodeNotReady {
		t.Fatalf("got %s and %v, want no action and NotReady", action, err)
	}
	if want := "without the ID that a deletion requires"; !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want an error that contains %q", err, want)
	}
}

// Another team's request has taken the name while the failed registration is still listed.
func TestReplacementOffersAFleetNoAdoption(t *testing.T) {
	t.Parallel()
	now := Situation{
		Caller: model.CallerFleet, Service: model.ServiceSnapshot{ResourceID: "service", Status: model.ServiceStatusActive},
		Endpoint: model.EndpointSnapshot{
			ProvisioningState: privatelink.ProvisioningStateSucceeded, ConnectionStatus: privatelink.ConnectionStatusPending,
			ServiceID: "service", SubnetID: privatelink.SubnetID{Name: "theirs"}, Connection: model.Connection{ID: "7", Status: model.StatusFailed},
		},
		Replacing: true,
	}
	const want = "use another endpoint name, because the existing endpoint may be in use. To drop this member, call Release"
	_, err := Connecting().Decide(model.Spec{SubnetID: privatelink.SubnetID{Name: "ours"}, MaxReplacements: 1}, now)
	if failure.CodeOf(err) != failure.CodeMismatch || !strings.HasSuffix(err.Error(), want) {
		t.Errorf("got %v, want a mismatch that ends with %q", err, want)
	}
}
