package fleet_test

import (
	"errors"
	"fmt"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestReadyAfterRejectedTags(t *testing.T) {
	t.Parallel()
	for code, test := range map[string]struct {
		status int
		want   endpoint.Code
		ready  bool
	}{
		"ScopeLocked":                       {409, endpoint.CodeLocked, true},
		"RequestDisallowedByPolicy":         {403, endpoint.CodePolicyDenied, true},
		"AuthorizationFailed":               {403, endpoint.CodePermissionDenied, true},
		"DenyAssignmentAuthorizationFailed": {403, endpoint.CodeDenyAssignment, true},
		"BadRequest":                        {400, endpoint.CodeRequestRejected, false},
	} {
		withConnectedMember(t, code, func(t *testing.T, f *taggedFleet) {
			f.changeTags(t, simulator.Fault{Method: http.MethodPut, Status: test.status, Code: code, Times: -1})
			for range 3 { // each check repeats the update
				m, step, always := f.settle(t)
				if m.Ready != test.ready || always != test.ready || endpoint.CodeOf(m.Err) != test.want || step.Failed != 1 || step.Ready != 0 {
					t.Fatalf("got Ready %t (always: %t), %v and %+v, want Ready %t and one failure with %s", m.Ready, always, m.Err, step, test.ready, test.want)
				}
				if test.ready && (step.PresumedReady != 1 || !m.ReadyAsOf.Equal(m.Looked)) {
					t.Fatalf("got %d presumed ready as of %v, want 1 as of %v", step.PresumedReady, m.ReadyAsOf, m.Looked)
				}
			}
			f.Sim.ClearFaults()
			if m, step, _ := f.settle(t); m.Err != nil || m.Message != "" || step.Ready != 1 {
				t.Errorf("after the denial has ended, got %+v and %+v", m, step)
			}
		})
	}
}

func TestDeniedTagsHideNoOtherProblem(t *testing.T) {
	t.Parallel()
	for want, damage := range map[endpoint.Code]func(*taggedFleet) error{
		endpoint.CodeUnusable: func(f *taggedFleet) error { return f.Sim.RejectConnection(f.Spec.ID().String(), "") },
		endpoint.CodePermissionDenied: func(f *taggedFleet) error {
			return f.Sim.InjectFault(simulator.Fault{Method: http.MethodGet, Path: "privateEndpoints/*", Status: 403, Code: "AuthorizationFailed", Times: -1})
		},
	} {
		withConnectedMember(t, string(want), func(t *testing.T, f *taggedFleet) {
			f.changeTags(t, simulator.Fault{Method: http.MethodPut, Status: 409, Code: "ScopeLocked", Times: -1})
			f.settle(t)
			fixture.Check(t, damage(f))
			if m, step, _ := f.settle(t); m.Ready || endpoint.CodeOf(m.Err) != want || step.Failed != 1 || step.PresumedReady != 0 {
				t.Errorf("got %+v and %+v, want a member that has failed with %s and is not ready", m, step, want)
			}
		})
	}
}

// taggedFleet is a fleet with one member.
type taggedFleet struct {
	*fixture.Clouds
	fleet   *endpoint.Fleet
	restore bool // after each step
}

func withConnectedMember(t *testing.T, name string, test func(*testing.T, *taggedFleet)) {
	for _, restore := range []bool{false, true} {
		t.Run(fmt.Sprint(name, "/restore=", restore), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := &taggedFleet{fixture.New(t, fixture.Options{}), new(endpoint.Fleet), restore}
				fixture.Check(t, f.fleet.Set(f.Spec))
				f.settle(t)
				test(t, f)
			})
		})
	}
}

func (f *taggedFleet) changeTags(t *testing.T, fault simulator.Fault) {
	f.Spec.Tags, f.Spec.UpdateTags = map[string]string{"team": "billing"}, true
	fixture.Check(t, errors.Join(f.Sim.InjectFault(fault), f.fleet.Set(f.Spec)))
}

// settle steps until the member rests, and waits for its next check. always means Ready after every step.
func (f *taggedFleet) settle(t *testing.T) (m endpoint.FleetMember, step endpoint.FleetStep, always bool) {
	for always = true; ; {
		step, err := f.Client.StepFleet(t.Context(), f.fleet, &endpoint.StepFleetOptions{LookAgainAfter: 15 * time.Minute})
		fixture.Check(t, err)
		if f.restore {
			f.fleet = fixture.Reloaded(t, f.fleet)
		}
		m = f.fleet.Members()[0]
		always = always && m.Ready
		time.Sleep(time.Until(step.Next))
		if step.Working == 0 {
			return m, step, always
		}
	}
}

// Unlike an update of other tags, an adoption is also sent for a broken endpoint.
func TestFailedAdoptionHidesNoRejectedConnection(t *testing.T) {
	t.Parallel()
	for code, status := range map[string]int{"ScopeLocked": 409, "RequestDisallowedByPolicy": 403, "AuthorizationFailed": 403, "ServerTimeout": 503} {
		withConnectedMember(t, code, func(t *testing.T, f *taggedFleet) {
			f.Spec.Owner, f.Spec.Adopt = "portal/payments", true
			fixture.Check(t, errors.Join(f.Sim.InjectFault(simulator.Fault{Method: http.MethodPut, Status: status, Code: code, Times: -1}), f.fleet.Set(f.Spec)))
			if m, _, _ := f.settle(t); !m.Ready || m.Err == nil {
				t.Fatalf("got Ready %t and %v for a working endpoint, want Ready and an error", m.Ready, m.Err)
			}
			fixture.Check(t, f.Sim.RejectConnection(f.Spec.ID().String(), ""))
			if m, step, _ := f.settle(t); m.Ready || step.PresumedReady != 0 {
				t.Errorf("got Ready %t and %d presumed ready for a connection that is %s", m.Ready, step.PresumedReady, m.Endpoint.ConnectionStatus)
			}
		})
	}
}

func TestNewMemberWithDeniedTagsIsReadyIfItWorks(t *testing.T) {
	t.Parallel()
	for state, want := range map[simulator.EndpointState]bool{simulator.EndpointStateActive: true, simulator.EndpointStateDiscovered: false} {
		synctest.Test(t, func(t *testing.T) {
			f := &taggedFleet{Clouds: fixture.New(t, fixture.Options{}), fleet: new(endpoint.Fleet)}
			_, err := f.Sim.AddEndpoint(simulator.Endpoint{Name: f.Spec.EndpointID.Name, SubnetID: f.Spec.SubnetID.String(), State: state})
			fixture.Check(t, err)
			f.Spec.Owner, f.Spec.Adopt = "portal/payments", true
			f.changeTags(t, simulator.Fault{Method: http.MethodPut, Status: 409, Code: "ScopeLocked", Times: -1})
			if m, _, _ := f.settle(t); m.Ready != want || !errors.Is(m.Err, endpoint.ErrLocked) {
				t.Errorf("%s: got Ready %t and %v, want %t and ErrLocked", state, m.Ready, m.Err, want)
			}
		})
	}
}

func TestThrottledAdoptionHidesNoRejectedConnection(t *testing.T) {
	t.Parallel()
	withConnectedMember(t, "throttled", func(t *testing.T, f *taggedFleet) {
		f.Spec.Owner, f.Spec.Adopt = "portal/payments", true
		fixture.Check(t, f.Sim.RejectConnection(f.Spec.ID().String(), ""))
		f.changeTags(t, simulator.Fault{Method: http.MethodPut, Status: 429, RetryAfter: time.Minute, Times: -1})
		step, err := f.Client.StepFleet(t.Context(), f.fleet, nil)
		fixture.Check(t, err)
		if m := f.fleet.Members()[0]; m.Ready || m.Action != endpoint.ActionUpdateTags || step.PresumedReady != 0 {
			t.Errorf("got Ready %t, %d presumed ready and the action %s, want an update that is not ready", m.Ready, step.PresumedReady, m.Action)
		}
	})
}
