package decide_test

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/audit"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/cleanup"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/decide"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/owner"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

func TestDecisions(t *testing.T) {
	t.Parallel()
	decide.CheckDecisions(t, handleColumns(), memberColumns(), findingColumns())
}

// handleColumns returns the goals of an Endpoint that has read a working endpoint, or only its registration.
func handleColumns() []decide.Column {
	_, now := decide.Working()
	registration := model.EndpointSnapshot{ID: now.Endpoint.ID, Connection: now.Endpoint.Connection}
	column := func(name string, goal decide.Goal, read model.EndpointSnapshot) decide.Column {
		unguarded := goal
		goal = owner.Identity{}.After(read, now.Service).Restrict(goal)
		if goal.RegistrationOnly() {
			read.Connection = model.Connection{} // the call's first read may have missed it
			goal = owner.SparingLaterRegistrations(goal, read)
		}
		return decide.Column{Name: name, Goal: goal, Unguarded: &unguarded}
	}
	return []decide.Column{
		column("Accept", decide.Accepting(), now.Endpoint),
		column("Unregister", decide.Unregistering(), now.Endpoint),
		column("Delete", decide.Disconnecting(), now.Endpoint),
		column("Accept, saw no endpoint", decide.Accepting(), registration),
		column("Unregister, saw no endpoint", decide.Unregistering(), registration),
		column("Delete, saw no endpoint", decide.Disconnecting(), registration),
		column("Unregister, NoWait", decide.Unregistering().NoWait(true), now.Endpoint),
	}
}

// memberColumns returns the goals of a member with earlier work, and of one whose removal precedes a new spec.
func memberColumns() []decide.Column {
	connecting, disconnecting := decide.Connecting(), decide.Disconnecting()
	column := func(name string, work decide.EarlierWork) decide.Column {
		guard := func(spec model.Spec, now decide.Situation, _ model.Action, _ error) error {
			return work.RequireSettled(spec, now)
		}
		return decide.Column{Name: name, Goal: connecting.Guarded(guard), Replacements: 1, Unguarded: &connecting}
	}
	spare := func(next model.Spec, now decide.Situation, _ model.Action, _ error) error {
		return decide.SpareSuccessor(next, "2", now)
	}
	return []decide.Column{
		column("Connect, removal resumes", decide.EarlierWork{RemovalCanceled: true, RemovalResumes: true}),
		column("Connect, canceled too late", decide.EarlierWork{RemovalCanceled: true, CanceledTooLate: true}),
		column("Connect, moved", decide.EarlierWork{RegisteredElsewhere: true}),
		{Name: "Disconnect, has seen another registration", Goal: disconnecting.Guarded(spare), Unguarded: &disconnecting},
	}
}

// findingColumns returns the goals of findings that mark one cloud or both.
func findingColumns() []decide.Column {
	spec, now := decide.Working()
	e := now.Endpoint
	gone := audit.Finding{EndpointID: e.ID.String(), NodeGroup: spec.NodeGroup, Connection: e.Connection}
	dead := gone
	dead.SubnetID, dead.ServiceID, dead.NetworkInterfaceID = e.SubnetID, e.ServiceID, e.NetworkInterfaceID
	unaccepted := dead
	dead.ConnectionStatus = privatelink.ConnectionStatusRejected
	unaccepted.ConnectionStatus, unaccepted.Connection = privatelink.ConnectionStatusPending, model.Connection{}
	column := func(name string, f audit.Finding, safe ...failure.Origin) decide.Column {
		f.SafeToDelete = safe
		unguarded := decide.DeletingFinding(decide.Marks{Azure: f.Marks(failure.OriginAzure), TiDBCloud: f.Marks(failure.OriginTiDBCloud)})
		return decide.Column{Name: name, Goal: cleanup.Goal(f), Unguarded: &unguarded}
	}
	return []decide.Column{
		column("no endpoint, ACTIVE", gone, failure.OriginTiDBCloud),
		column("Pending, not registered", unaccepted, failure.OriginAzure),
		column("Rejected, ACTIVE", dead, failure.OriginAzure, failure.OriginTiDBCloud),
	}
}
