package fleet_test

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// settleMember steps a fleet until no step is due, and returns its only member.
func settleMember(t *testing.T, client *endpoint.Client, fleet *endpoint.Fleet) endpoint.FleetMember {
	t.Helper()
	for range 100 {
		step, err := client.StepFleet(t.Context(), fleet, nil)
		fixture.Check(t, err)
		if step.Next.IsZero() {
			return fleet.Members()[0]
		}
		time.Sleep(time.Until(step.Next))
	}
	t.Fatal("the fleet has not finished after 100 steps")
	return endpoint.FleetMember{}
}

func TestMemberOfAnUnknownSubscriptionIsNotReportedAsDeleted(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		var fleet endpoint.Fleet
		fixture.Check(t, fleet.Set(w.Spec))
		settleMember(t, w.Client, &fleet)
		fixture.Check(t, w.Sim.InjectFault(simulator.Fault{Cloud: "azure", Status: http.StatusNotFound, Code: "SubscriptionNotFound", Times: -1}))
		for _, step := range []struct {
			name string
			edit func()
		}{
			{"check", func() { fleet.LookNow() }},
			{"removal", func() { fleet.Remove(w.Spec.ID()) }},
			{"canceled removal", func() { fixture.Check(t, fleet.Set(w.Spec)) }},
		} {
			step.edit()
			m := settleMember(t, w.Client, &fleet)
			if m.Endpoint.ReadError != endpoint.CodeRequestRejected || endpoint.CodeOf(m.Err) != endpoint.CodeRequestRejected {
				t.Fatalf("%s: got the read error %q and %v, want RequestRejected", step.name, m.Endpoint.ReadError, m.Err)
			}
			if text := m.Err.Error(); strings.Contains(text, "has been deleted") || strings.Contains(text, "have deleted") {
				t.Errorf("%s: the error claims a deletion: %s", step.name, text)
			}
		}
	})
}

func TestReadErrorOfAFirstReadEndsWithTheFailure(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		region string // of the subnet
		want   error  // after the recovery
		unread endpoint.Code
	}{
		"valid spec":                      {},
		"spec that the preflight rejects": {"japaneast", endpoint.ErrMismatch, endpoint.CodeMismatch},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				subnet, err := privatelink.ParseSubnetID(w.Sim.AddVirtualNetwork(simulator.VirtualNetwork{Name: "other", Location: test.region}))
				fixture.Check(t, err)
				w.Spec.SubnetID = subnet
				var fleet endpoint.Fleet
				fixture.Check(t, fleet.Set(w.Spec))
				fixture.Check(t, w.Sim.InjectFault(simulator.Fault{Cloud: "azure", Status: http.StatusForbidden, Times: -1}))
				if got := settleMember(t, w.Client, &fleet).Endpoint.ReadError; got != endpoint.CodePermissionDenied {
					t.Errorf("got the read error %q, want PermissionDenied", got)
				}
				w.Sim.ClearFaults()
				fleet.LookNow()
				if m := settleMember(t, w.Client, &fleet); !errors.Is(m.Err, test.want) || m.Endpoint.ReadError != test.unread {
					t.Errorf("got %v and the read error %q, want %v and %q", m.Err, m.Endpoint.ReadError, test.want, test.unread)
				}
			})
		})
	}
}

func TestFailedMemberHasTheSameStateAfterSaving(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		region string // of the subnet
		want   endpoint.State
	}{
		"denied creation":                 {want: endpoint.StateAbsent},
		"spec that the preflight rejects": {"japaneast", endpoint.StateUnknown},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := fixture.New(t, fixture.Options{})
				subnet, err := privatelink.ParseSubnetID(w.Sim.AddVirtualNetwork(simulator.VirtualNetwork{Name: "other", Location: test.region}))
				fixture.Check(t, err)
				w.Spec.SubnetID = subnet
				fixture.Check(t, w.Sim.InjectFault(simulator.Fault{Cloud: "azure", Method: http.MethodPut, Status: http.StatusForbidden, Times: -1, MayMiss: true}))
				var fleet, loaded endpoint.Fleet
				fixture.Check(t, fleet.Set(w.Spec))
				before := settleMember(t, w.Client, &fleet).Endpoint
				saved, err := json.Marshal(fleet)
				fixture.Check(t, err)
				fixture.Check(t, json.Unmarshal(saved, &loaded))
				after := loaded.Members()[0].Endpoint
				if state := endpoint.StateOf(endpoint.ServiceSnapshot{}, after); after != before || state != test.want {
					t.Errorf("got %s with %+v after loading, want %s with %+v", state, after, test.want, before)
				}
			})
		})
	}
}

func TestMemberKeepsItsLastSnapshotDuringAnOutage(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		var fleet endpoint.Fleet
		fixture.Check(t, fleet.Set(w.Spec))
		want := settleMember(t, w.Client, &fleet).Endpoint
		fixture.Check(t, w.Sim.InjectFault(simulator.Fault{Cloud: "tidbcloud", Status: http.StatusServiceUnavailable, Times: -1}))
		fleet.LookNow()
		if m := settleMember(t, w.Client, &fleet); m.Endpoint != want || !errors.Is(m.Err, endpoint.ErrTemporary) {
			t.Errorf("got %+v and %v, want %+v and the outage", m.Endpoint, m.Err, want)
		}
	})
}

// A large fleet reaches the limit every minute, and its saved state must not grow because of that.
func TestListThatWaitsForTheRateLimitIsNoFailedRead(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := fixture.New(t, fixture.Options{})
		for range 10 {
			_, err := w.Client.TiDB().GetCluster(t.Context(), w.Cluster.ClusterID, nil)
			fixture.Check(t, err)
		}
		var fleet endpoint.Fleet
		fixture.Check(t, fleet.Set(w.Spec))
		step, err := w.Client.StepFleet(t.Context(), &fleet, &endpoint.StepFleetOptions{Reserve: 95})
		fixture.Check(t, err)
		want := endpoint.EndpointSnapshot{ID: w.Spec.ID(), ReadError: endpoint.CodeNotReady} // as for any member that was not read
		if got := fleet.Members()[0].Endpoint; step.Requests != 0 || got != want {
			t.Errorf("got %d requests and %+v, want no request and %+v", step.Requests, got, want)
		}
	})
}

// The context ends as a 404 arrives, first for the shared list and then for the member's own read.
func TestInterruptedFirstReadHasAReadError(t *testing.T) {
	t.Parallel()
	for _, path := range []string{"/v1beta1/clusters/-/**", "/v1beta1/clusters/*"} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			w := fixture.New(t, fixture.Options{Transport: func(sim *simulator.Simulator) policy.Transporter {
				return fixture.TransportFunc(func(r *http.Request) (*http.Response, error) {
					resp, err := sim.Do(r)
					if err == nil && resp.StatusCode == http.StatusNotFound {
						cancel()
					}
					return resp, err
				})
			}})
			fixture.Check(t, w.Sim.InjectFault(simulator.Fault{Path: path, Status: http.StatusNotFound, Body: "<html>No such page</html>", Times: -1}))
			var fleet endpoint.Fleet
			fixture.Check(t, fleet.Set(w.Spec))
			_, err := w.Client.StepFleet(ctx, &fleet, nil)
			if got := endpoint.StateOf(endpoint.ServiceSnapshot{}, fleet.Members()[0].Endpoint); got != endpoint.StateUnknown || !errors.Is(err, context.Canceled) {
				t.Errorf("%s: got %s and %v, want Unknown and the cancellation", path, got, err)
			}
		})
	}
}

// Only as many members as the concurrency allows send a request before the pause.
func TestMembersBehindAPauseHaveAReadError(t *testing.T) {
	t.Parallel()
	for _, path := range []string{"/subscriptions/**", "privateLinkService"} {
		synctest.Test(t, func(t *testing.T) {
			w := fixture.New(t, fixture.Options{})
			var fleet endpoint.Fleet
			for i := range 20 {
				spec := w.Spec
				spec.EndpointID.Name += strconv.Itoa(i)
				fixture.Check(t, fleet.Set(spec))
			}
			fixture.Check(t, w.Sim.InjectFault(simulator.Fault{Path: path, Status: http.StatusTooManyRequests, RetryAfter: 5 * time.Minute, Times: -1}))
			_, err := w.Client.StepFleet(t.Context(), &fleet, &endpoint.StepFleetOptions{Concurrency: 1})
			fixture.Check(t, err)
			for _, m := range fleet.Members() {
				if m.Endpoint.ReadError != endpoint.CodeRateLimited {
					t.Errorf("%s: %s has the read error %q, want RateLimited", path, m.Spec.EndpointID.Name, m.Endpoint.ReadError)
				}
			}
		})
	}
}
