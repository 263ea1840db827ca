package reconcile_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// loadOld replaces the state with the result of a release that kept most of its state in the exported fields.
func (m *managed) loadOld(result endpoint.Reconciliation) {
	m.t.Helper()
	result.Service = m.Service(m.t).Snapshot()
	data, err := json.Marshal(result)
	if err != nil {
		m.t.Fatal(err)
	}
	m.state = string(data)
}

// recreation is how the first releases marked the successor of a registered endpoint in Begun.
var recreation = []endpoint.Action{endpoint.ActionDeleteEndpoint, endpoint.ActionCreateEndpoint}

// The successor has the same IP address, so only the old result shows that the registration is outdated.
func TestOldResultShowsThatARegistrationIsOutdated(t *testing.T) {
	t.Parallel()
	for name, mark := range map[string]func(*endpoint.Reconciliation){
		"in Begun": func(r *endpoint.Reconciliation) { r.Begun = recreation },
		"in State": func(r *endpoint.Reconciliation) {
			r.Begun = []endpoint.Action{endpoint.ActionCreateEndpoint}
			r.State = fmt.Sprintf(`{"Paired":{"Registration":%q,"Gone":true}}`, r.Endpoint.Connection.ID)
		},
	} {
		t.Run(name, func(t *testing.T) {
			withManaged(t, func(t *testing.T, m *managed) {
				registered := m.Connect(t).Snapshot()
				m.Recreate(t)
				old := endpoint.Reconciliation{Action: endpoint.ActionWaitForEndpoint, Since: time.Now(), Endpoint: registered}
				mark(&old)
				m.loadOld(old)
				m.Spec.MaxReplacements = 1
				from := len(m.Sim.Journal())
				m.mustSettle()
				if got, want := m.ChangesSince(from), []endpoint.Action{endpoint.ActionUnregister, endpoint.ActionAccept}; !slices.Equal(got, want) {
					t.Errorf("got the changes %v, want %v", got, want)
				}
				m.WantConnected(t)
			})
		})
	}
}

// State shows that the registration belongs to the successor, whose approval Azure does not show yet.
func TestOldResultKeepsTheRegistrationOfASuccessor(t *testing.T) {
	withManaged(t, func(t *testing.T, m *managed) {
		successor := m.Create(t)
		fixture.Check(t, m.Sim.SetReadLag(simulator.ReadLag{Azure: time.Minute, Steady: true}))
		time.Sleep(time.Hour)
		fixture.Check(t, successor.Accept(t.Context(), nil))
		e := successor.Snapshot()
		m.loadOld(endpoint.Reconciliation{
			Action: endpoint.ActionWaitForEndpoint, Since: time.Now(), Begun: recreation, Endpoint: e,
			State: fmt.Sprintf(`{"Paired":{"Registration":%q,"Interface":%q}}`, e.Connection.ID, e.NetworkInterfaceID),
		})
		m.Spec.MaxReplacements = 1
		from := len(m.Sim.Journal())
		m.mustSettle()
		if got := m.ChangesSince(from); got != nil {
			t.Errorf("got the changes %v, want none", got)
		}
		m.WantConnected(t)
	})
}

func TestOldResultConfirmsOnlyARecentlyAttemptedDeletion(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		attempts int
		age      time.Duration
		want     []endpoint.Action // the changes of the first call
	}{
		"recent attempt": {1, time.Minute, []endpoint.Action{endpoint.ActionDeleteEndpoint}},
		"no attempt":     {0, time.Minute, nil},
		"old attempt":    {1, 24 * time.Hour, nil},
	} {
		t.Run(name, func(t *testing.T) {
			withManaged(t, func(t *testing.T, m *managed) {
				m.addUnlisted("")
				m.loadOld(endpoint.Reconciliation{
					Action: endpoint.ActionConfirm, Refused: endpoint.ActionDeleteEndpoint, Looks: test.attempts, Since: time.Now().Add(-test.age),
					Endpoint: endpoint.EndpointSnapshot{ID: m.Spec.EndpointID},
				})
				m.Spec.MaxReplacements = 1
				from := len(m.Sim.Journal())
				if _, err := m.call(); err != nil || !slices.Equal(m.ChangesSince(from), test.want) {
					t.Errorf("got the changes %v and the error %v, want %v", m.ChangesSince(from), err, test.want)
				}
				m.mustSettle()
				m.WantConnected(t)
			})
		})
	}
}

// TiDB Cloud does not list the endpoint, so only the old result shows that it was created.
func TestDeniedRemovalFailsIfAnOldResultShowsTheEndpoint(t *testing.T) {
	t.Parallel()
	for name, old := range map[string]endpoint.Reconciliation{
		"creation begun": {Action: endpoint.ActionCreateEndpoint, Begun: []endpoint.Action{endpoint.ActionCreateEndpoint}},
		"endpoint read":  {Endpoint: endpoint.EndpointSnapshot{ProvisioningState: privatelink.ProvisioningStateSucceeded}},
	} {
		t.Run(name, func(t *testing.T) {
			withManaged(t, func(t *testing.T, m *managed) {
				m.addUnlisted("")
				old.Endpoint.ID, m.deleting = m.Spec.EndpointID, true
				m.loadOld(old)
				fixture.Check(t, m.Sim.InjectFault(azureDenies))
				if result, err := m.settle(); !errors.Is(err, endpoint.ErrPermission) {
					t.Errorf("got the message %q and the error %v, want ErrPermission", result.Message, err)
				}
				wantLeft(t, m.Clouds, 1, 0)
			})
		})
	}
}
