package reconcile_test

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/owner"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

var azureDenies = simulator.Fault{Cloud: "azure", Status: http.StatusForbidden, Code: "AuthorizationFailed", Times: -1}

// add adds the spec's endpoint to the clouds, but not to the state.
func (m *managed) add(state simulator.EndpointState) {
	m.t.Helper()
	e := simulator.Endpoint{Name: m.Spec.EndpointID.Name, SubnetID: m.Spec.SubnetID.String(), ClusterID: m.Spec.NodeGroup.Cluster, State: state}
	if _, err := m.Sim.AddEndpoint(e); err != nil {
		m.t.Fatal(err)
	}
}

// addUnlisted adds a Disconnected private endpoint that TiDB Cloud does not list. If address is "", Azure chooses one.
func (m *managed) addUnlisted(address string) {
	m.t.Helper()
	spec := m.Spec
	spec.PrivateIPAddress = address
	e, err := m.Client.Connect(m.t.Context(), spec, nil)
	if err == nil {
		err = e.Unregister(m.t.Context(), nil)
	}
	if err != nil {
		m.t.Fatal(err)
	}
}

// callUntil calls and pauses until reached returns true.
func (m *managed) callUntil(reached func(endpoint.Reconciliation) bool) {
	m.t.Helper()
	for range 100 {
		result, err := m.call()
		if err != nil {
			m.t.Fatal(err)
		}
		if reached(result) {
			return
		}
		time.Sleep(result.After)
	}
	m.t.Fatal("the calls did not reach the expected point")
}

// callUntilFault injects a fault, and calls until it has fired.
func (m *managed) callUntilFault(fault simulator.Fault) {
	m.t.Helper()
	if err := m.Sim.InjectFault(fault); err != nil {
		m.t.Fatal(err)
	}
	m.callUntil(func(endpoint.Reconciliation) bool { return len(m.Sim.UnfiredFaults()) == 0 })
}

func lostDeletion(path string) simulator.Fault {
	return simulator.Fault{Kind: simulator.FaultKindResetBefore, Method: http.MethodDelete, Path: path, Times: -1}
}

func TestRemovalWarnsOfEndpointsThatTheStateHasDropped(t *testing.T) {
	withManaged(t, func(t *testing.T, m *managed) {
		for _, m.Spec = range m.Specs(owner.MaxRecords + 1) {
			m.add(simulator.EndpointStateActive)
			m.mustSettle()
		}
		m.deleting = true
		if got := m.mustSettle().Message; !strings.HasPrefix(got, "older endpoints were not deleted") {
			t.Errorf("got the message %q, want a warning about the oldest endpoint", got)
		}
		m.WantConnected(t)
	})
}

// The spec has moved to a cluster that has an orphaned registration with the same endpoint ID.
func TestRemovalAfterAMoveOutlastsATransientFailure(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		status int // 0 cancels the calls
		want   error
	}{
		"canceled":     {0, context.Canceled},
		"outage":       {http.StatusServiceUnavailable, endpoint.ErrTemporary},
		"rejected key": {http.StatusUnauthorized, endpoint.ErrAuthentication},
	} {
		t.Run(name, func(t *testing.T) {
			withManaged(t, func(t *testing.T, m *managed) {
				m.add(simulator.EndpointStateGone)
				m.Spec.NodeGroup.Cluster = m.Sim.AddCluster(simulator.Cluster{}).ClusterID
				m.mustSettle()
				m.Spec.NodeGroup.Cluster, m.deleting = m.Cluster.ClusterID, true
				m.callUntil(func(r endpoint.Reconciliation) bool { return r.Service.NodeGroup.Cluster == m.Cluster.ClusterID })

				var err error
				if test.status == 0 {
					ctx, cancel := context.WithCancel(t.Context())
					cancel()
					var result endpoint.Reconciliation
					result, err = m.Client.ReconcileDisconnect(ctx, m.Spec, &endpoint.ReconcileOptions{State: m.state})
					m.state = result.State
				} else {
					fixture.Check(t, m.Sim.InjectFault(simulator.Fault{Cloud: "tidbcloud", Status: test.status, Times: -1}))
					_, err = m.settle()
					m.Sim.ClearFaults()
				}
				if !errors.Is(err, test.want) {
					t.Errorf("got the error %v, want %v", err, test.want)
				}
				m.mustSettle()
				m.WantDisconnected(t)
			})
		})
	}
}

// The name is mistyped after the removal has finished, and is corrected during the confirmation that follows.
func TestRemovalEndsAfterAnEditIsUndone(t *testing.T) {
	withManaged(t, func(t *testing.T, m *managed) {
		m.mustSettle()
		m.deleting = true
		m.mustSettle()
		m.Spec.EndpointID.Name = "mistyped"
		m.callUntil(func(r endpoint.Reconciliation) bool { return r.Action == endpoint.ActionConfirm })
		m.Spec.EndpointID.Name = "tidb"
		if result, err := m.call(); err != nil || result.Action != endpoint.ActionNone {
			t.Errorf("got %q and the error %v, want the end of the removal", result.Action, err)
		}
		m.WantDisconnected(t)
	})
}

// Reconcile has not recorded the endpoint. Its deletion gets no response, and its name is then edited.
func TestRemovalFinishesABegunDeletionAfterAnEdit(t *testing.T) {
	t.Parallel()
	notFound := simulator.Fault{Method: http.MethodGet, Path: "privateEndpoints/tidb", Status: http.StatusNotFound, Code: "ResourceNotFound"}
	for name, test := range map[string]struct {
		state  simulator.EndpointState
		faults []simulator.Fault
	}{
		"orphaned registration": {simulator.EndpointStateGone, []simulator.Fault{lostDeletion("privateEndpointConnections/*")}},
		"one wrong 404":         {simulator.EndpointStateActive, []simulator.Fault{lostDeletion("privateEndpoints/tidb"), notFound}},
	} {
		t.Run(name, func(t *testing.T) {
			withManaged(t, func(t *testing.T, m *managed) {
				m.add(test.state)
				m.deleting = true
				for _, fault := range test.faults {
					m.callUntilFault(fault)
				}
				m.Sim.ClearFaults()
				m.Spec.EndpointID.Name = "renamed"
				m.mustSettle()
				m.WantDisconnected(t)
			})
		})
	}
}

// Only the removal has seen the endpoint "renamed". Reconcile has not recorded it, and TiDB Cloud does not list it.
func TestDeniedRemovalFailsIfItHasSeenTheEndpoint(t *testing.T) {
	withManaged(t, func(t *testing.T, m *managed) {
		m.mustSettle()
		m.Spec.EndpointID.Name, m.deleting = "renamed", true
		m.addUnlisted("")
		m.callUntilFault(lostDeletion("privateEndpoints/renamed"))
		fixture.Check(t, m.Sim.InjectFault(azureDenies))
		if result, err := m.settle(); !errors.Is(err, endpoint.ErrPermission) {
			t.Errorf("got the message %q and the error %v, want ErrPermission", result.Message, err)
		}
		wantLeft(t, m.Clouds, 1, 0)
	})
}
