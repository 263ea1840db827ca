package regression

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// A saved removal is canceled at a restart. The resumed step sees a working endpoint. Another Remove
// is canceled before any step. No deletion was ever sent.
func TestSecondCanceledRemovalDeletesNothing(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		mine := fleet.Members()[0].Endpoint
		fleet.Remove(w.Spec.EndpointID)
		reload(t, fleet)
		check(t, fleet.Set(w.Spec))
		w.resume(fleet)
		fleet.Remove(w.Spec.EndpointID)
		check(t, fleet.Set(w.Spec))
		if w.deletions() != 0 {
			t.Fatal("a deletion has begun")
		}
		finishSaved(t, w.Client, fleet)
		w.wantWorking(mine)
		wantMembers(t, fleet, "tidb: ready")
	})
}

// Terraform replaces a member's endpoint. A removal is canceled before any step.
func TestCanceledRemovalSparesTerraformsEndpoint(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, name := range []string{"seen missing", "restart"} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec := w.Spec
			fleet := fleetOf(t, spec)
			finishSaved(t, w.Client, fleet)
			w.deleteInAzure(spec.EndpointID)
			if name == "seen missing" {
				fleet.LookNow()
				finishSaved(t, w.Client, fleet)
			}
			theirs := w.createInAzure(spec, w.ServiceID)
			time.Sleep(time.Hour)
			fleet.Remove(spec.EndpointID)
			if name == "restart" {
				reload(t, fleet)
			}
			check(t, fleet.Set(spec))
			if name == "restart" {
				w.resume(fleet)
			}
			finishSaved(t, w.Client, fleet)
			now, err := w.Azure.GetPrivateEndpoint(t.Context(), spec.EndpointID, nil)
			if err != nil || now.NetworkInterfaceID != theirs.NetworkInterfaceID {
				t.Errorf("Terraform's endpoint was deleted, although the removal was canceled before any step (%v)", err)
			}
			wantMembers(t, fleet, "tidb: Unusable")
			w.wantClouds("tidb: Pending ACTIVE")
		})
	}
	cases.Run()
}

// Remove and Set come before any step. The new spec also names the address that the endpoint has.
func TestCanceledRemovalWithASpecThatDescribesTheEndpoint(t *testing.T) {
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		mine, pinned := w.connect(w.Spec), w.Spec
		pinned.PrivateIPAddress = mine.PrivateIPAddress
		fleet := fleetOf(t, w.Spec)
		fleet.Remove(w.Spec.EndpointID)
		check(t, fleet.Set(pinned))
		finishSaved(t, w.Client, fleet)
		w.wantWorking(mine)
		wantMembers(t, fleet, "tidb: ready")
	})
}

// The reply to the deletion is lost, the next read is 30 seconds old, and the retry is throttled.
func TestLostDeletionSurvivesAStaleRead(t *testing.T) {
	start := func(t *testing.T) (testbed, *endpoint.Fleet) {
		w := newTestbed(t, simulator.Options{Record: true})
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 30 * time.Second, Steady: true}))
		time.Sleep(5 * time.Minute)
		check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "azure", Method: http.MethodDelete, Kind: simulator.FaultKindLoseReply}))
		fleet.Remove(w.Spec.EndpointID)
		time.Sleep(time.Until(stepOnce(t, w.Client, fleet)))
		check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "azure", Method: http.MethodDelete, Kind: simulator.FaultKindRefuse, Status: http.StatusTooManyRequests, Code: "TooManyRequests", RetryAfter: 10 * time.Second}))
		stepOnce(t, w.Client, fleet)
		return w, fleet
	}
	cases := testsize.Table(t)
	addBubble(cases, "Release", func(t *testing.T) {
		w, fleet := start(t)
		wantReleaseIgnored(t, fleet, w.Spec.EndpointID)
		finishSaved(t, w.Client, fleet)
		time.Sleep(time.Hour)
		wantNoMembers(t, fleet)
		w.wantNothingLeft()
	})
	addBubble(cases, "Set", func(t *testing.T) {
		w, fleet := start(t)
		check(t, fleet.Set(w.Spec))
		finishSaved(t, w.Client, fleet)
		time.Sleep(time.Hour)
		m := fleet.Members()[0]
		w.wantWorking(m.Endpoint)
		wantMembers(t, fleet, "tidb: ready")
	})
	cases.Run()
}

// A removal deletes the private endpoint and fails to delete the registration. Somebody creates the
// endpoint again, and then the caller sets the spec again.
func TestHalfFinishedRemovalContinuesAfterTheEndpointIsRecreated(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, retry := range map[string]bool{"at once": false, "after a denied retry": true} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			fleet := fleetOf(t, w.Spec)
			finishSaved(t, w.Client, fleet)
			old := fleet.Members()[0].Endpoint
			check(t, w.Simulator.InjectFault(simulator.Fault{Kind: simulator.FaultKindRefuse, Cloud: "tidbcloud", Method: "DELETE", Status: 400, Times: -1}))
			fleet.Remove(w.Spec.EndpointID)
			finishSaved(t, w.Client, fleet)
			w.clearFaults()
			service, err := privatelink.ParsePrivateLinkServiceID(old.ServiceID)
			check(t, err)
			w.createInAzure(w.Spec, service)
			if retry {
				fleet.LookNow()
				finishSaved(t, w.client(w.Simulator.AddAPIKey(simulator.RoleProjectViewer, w.Simulator.Account().ProjectID)), fleet)
				if err := fleet.Members()[0].Err; !errors.Is(err, endpoint.ErrPermission) || !strings.Contains(err.Error(), old.Connection.ID) {
					t.Errorf("the error is %v, want ErrPermission and the ID of the remaining registration", err)
				}
			}
			check(t, fleet.Set(w.Spec))
			fleet.LookNow()
			finishSaved(t, w.Client, fleet)
			if m := fleet.Members()[0]; m.Err != nil || !w.works(m.Endpoint) || m.Endpoint.Connection.ID == old.Connection.ID {
				t.Errorf("the member has registration %s and the error %v, want a working endpoint with a new registration", m.Endpoint.Connection.ID, m.Err)
			}
			wantMembers(t, fleet, "tidb: ready")
			w.wantClouds("tidb: Approved ACTIVE")
		})
	}
	cases.Run()
}

// A lock stops a removal. The retry deletes the endpoint, and a crash loses that step. The next process
// sets the spec again while reads lag.
func TestLostRetryOfAFailedRemoval(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{Record: true}, func(t *testing.T, w testbed) {
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		lock, err := w.Simulator.AddLock(w.Spec.EndpointID.String(), simulator.LockLevelCanNotDelete)
		check(t, err)
		fleet.Remove(w.Spec.EndpointID)
		finishSaved(t, w.Client, fleet)
		wantMembers(t, fleet, "tidb: removing Locked")
		check(t, w.Simulator.RemoveLock(lock))
		check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 30 * time.Second, TiDBCloud: 30 * time.Second, Steady: true}))
		time.Sleep(time.Hour)

		saved, err := json.Marshal(fleet)
		check(t, err)
		_, err = w.Client.StepFleet(t.Context(), fleet, &endpoint.StepFleetOptions{LookAgainAfter: time.Hour})
		if check(t, err); w.deletions() != 1 {
			t.Fatalf("the lost step sent %d deletions, want 1", w.deletions())
		}
		check(t, json.Unmarshal(saved, fleet))
		time.Sleep(15 * time.Second)

		check(t, fleet.Set(w.Spec))
		w.resume(fleet)
		finishSaved(t, w.Client, fleet)
		time.Sleep(30 * time.Minute)
		if m := fleet.Members()[0]; m.Err != nil || !w.works(m.Endpoint) {
			t.Errorf("the member has the error %v and %s remain, want a working endpoint", m.Err, w.remains())
		}
		wantMembers(t, fleet, "tidb: ready")
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

// Only a registration is left, and the caller cancels its removal. The application then sets its
// unchanged specs every minute.
func TestRepeatedSetLetsARemovalFinish(t *testing.T) {
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		fleet.Remove(w.Spec.EndpointID)
		w.loseStep(fleet)
		check(t, fleet.Set(w.Spec))
		w.resume(fleet)
		set := time.Now()
		for end := set.Add(2 * time.Hour); time.Now().Before(end); {
			if time.Since(set) >= time.Minute {
				set = time.Now()
				check(t, fleet.Set(w.Spec))
			}
			next := stepOnce(t, w.Client, fleet)
			if next.IsZero() {
				break
			}
			time.Sleep(time.Until(next))
		}
		wantMembers(t, fleet, "tidb: ready")
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

// A member that names its cluster alone is removed and, before
// any step, set again with the ID of the default node group. The endpoint fits, so it must be kept.
func TestRemovalIsTakenBackWithTheGroupsID(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		short := w.Spec
		short.NodeGroup.ID = ""
		fleet := fleetOf(t, short)
		finishSaved(t, w.Client, fleet)
		before := fleet.Members()[0].Endpoint
		fleet.Remove(short.EndpointID)
		check(t, fleet.Set(w.Spec))
		finishSaved(t, w.Client, fleet)
		w.wantWorking(before)
		wantMembers(t, fleet, "tidb: ready")
	})
}

// A removal has deleted the private endpoint, and ends because TiDB Cloud is
// down. Then the endpoint is wanted again. Fleet.Remove promises that an endpoint whose deletion has
// begun is created again once it is gone.
func TestSetAfterHalfARemoval(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		check(t, w.Simulator.InjectFault(simulator.Fault{
			Cloud: "tidbcloud", Method: http.MethodDelete, Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable, For: 10 * time.Minute,
		}))
		fleet.Remove(w.Spec.EndpointID)
		finishSaved(t, w.Client, fleet)
		time.Sleep(10 * time.Minute)
		check(t, fleet.Set(w.Spec))
		fleet.LookNow()
		finishSaved(t, w.Client, fleet)
		wantMembers(t, fleet, "tidb: ready")
		w.wantClouds("tidb: Approved ACTIVE")
	})
}

// A member's endpoint has lost its connection, and the spec
// allows no replacement. Remove and Set follow, with the default node group spelled the other way. The
// endpoint fits the spec and its deletion has not begun, so it is kept, as it is with the same spelling.
func TestRemovalOfAnUnregisteredEndpointIsTakenBack(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		ep, err := w.Client.Connect(t.Context(), w.Spec, nil)
		check(t, err)
		check(t, ep.Unregister(t.Context(), nil))
		fleet, again := fleetOf(t, w.Spec), w.Spec
		finishSaved(t, w.Client, fleet)
		before := w.deletions()
		fleet.Remove(w.Spec.EndpointID)
		again.NodeGroup.ID = ""
		check(t, fleet.Set(again))
		if finishSaved(t, w.Client, fleet); w.deletions() > before {
			t.Error("the fleet has deleted an endpoint whose removal was taken back")
		}
		wantMembers(t, fleet, "tidb: Unusable")
		w.wantClouds("tidb: Disconnected")
	})
}

// The reply to a deletion is lost, Set cancels the removal, and an outage stops the member.
func TestErrorMentionsACanceledRemoval(t *testing.T) {
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "azure", Method: http.MethodDelete, Kind: simulator.FaultKindLoseReply}))
		fleet.Remove(w.Spec.EndpointID)
		stepOnce(t, w.Client, fleet)
		check(t, fleet.Set(w.Spec))
		check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "azure", Kind: simulator.FaultKindRefuse, Status: 503, For: 20 * time.Minute}))
		finishSaved(t, w.Client, fleet)
		err := fleet.Members()[0].Err
		wantCode(t, err, endpoint.CodeUnavailable)
		wantText(t, err, "left its registration")
		wantMembers(t, fleet, "tidb: Unavailable")
		w.wantClouds("tidb: ACTIVE")
	})
}

// A lost step re-creates a missing endpoint, which deletes nothing. When the new endpoint is deleted too,
// a canceled removal must not be taken for one that has begun, because the spec allows no replacement.
func TestLostCreationDoesNotCountAsADeletion(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		spec := w.Spec
		spec.MaxReplacements = 1
		fleet := fleetOf(t, spec)
		finishSaved(t, w.Client, fleet)
		w.deleteInAzure(spec.EndpointID)
		check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "tidbcloud", Method: http.MethodDelete, Kind: simulator.FaultKindRefuse, Status: http.StatusBadRequest, Times: -1}))
		fleet.LookNow()
		for w.loseStep(fleet); len(w.Simulator.Snapshot().PrivateEndpoints) == 0; w.loseStep(fleet) {
			time.Sleep(time.Until(stepOnce(t, w.Client, fleet)))
		}
		w.resume(fleet)
		finishSaved(t, w.Client, fleet)
		w.clearFaults()

		w.deleteInAzure(spec.EndpointID)
		time.Sleep(10 * time.Minute)
		fleet.Remove(spec.EndpointID)
		check(t, fleet.Set(w.Spec))
		finishSaved(t, w.Client, fleet)
		wantMembers(t, fleet, "tidb: Unusable")
		w.wantClouds("tidb: ACTIVE")
	})
}

// A removal is canceled before any step. Saving the fleet in between must not change the outcome.
func TestCanceledRemovalOfADeadEndpointSurvivesAReload(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, saved := range []bool{false, true} {
		addBubble(cases, fmt.Sprint("saved ", saved), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			fleet := fleetOf(t, w.Spec)
			finish(t, w.Client, fleet)
			w.reject(w.Spec)
			if fleet.Remove(w.Spec.EndpointID); saved {
				reload(t, fleet)
			}
			check(t, fleet.Set(w.Spec))
			finish(t, w.Client, fleet)
			w.wantDeletions(0)
			wantMembers(t, fleet, "tidb: Unusable")
			w.wantClouds("tidb: Rejected ACTIVE")
		})
	}
	cases.Run()
}

// A removal is canceled before any step, and then the spec gets another subnet. That is a mismatch,
// and the endpoint keeps working, whether or not the fleet was saved after Remove.
func TestChangedSpecAfterACanceledRemovalKeepsTheEndpoint(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for _, saved := range []bool{false, true} {
		addBubble(cases, fmt.Sprint("saved ", saved), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			fleet, changed := fleetOf(t, w.Spec), w.Spec
			changed.SubnetID = w.subnet(simulator.VirtualNetwork{Name: "second", AddressPrefix: "10.9.0.0/16"})
			finish(t, w.Client, fleet)
			before := fleet.Members()[0].Endpoint
			if fleet.Remove(w.Spec.EndpointID); saved {
				reload(t, fleet)
			}
			check(t, fleet.Set(w.Spec))
			check(t, fleet.Set(changed))
			finish(t, w.Client, fleet)
			w.wantWorking(before)
			wantMembers(t, fleet, "tidb: Mismatch")
		})
	}
	cases.Run()
}

// A step deletes the private endpoint, and either its result or Azure's response is lost. Set is too late to
// cancel that removal, so the fleet must finish it and create the endpoint again.
func TestSetAfterALostDeletion(t *testing.T) {
	t.Parallel()
	cases := testsize.Table(t)
	for name, test := range map[string]struct{ lag, lostResponse, twice bool }{
		"lost step":                     {},
		"lost step while reads lag":     {lag: true},
		"lost step, canceled twice":     {lag: true, twice: true},
		"lost response while reads lag": {lag: true, lostResponse: true},
	} {
		addBubble(cases, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{Record: true})
			fleet := fleetOf(t, w.Spec)
			finish(t, w.Client, fleet)
			if test.lag {
				check(t, w.Simulator.SetReadLag(simulator.ReadLag{Azure: 30 * time.Second, Steady: true}))
				time.Sleep(5 * time.Minute)
			}
			fleet.Remove(w.Spec.EndpointID)
			if test.lostResponse {
				stepOnce(t, w.process(w.on(deletes).replace(connectionReset)), fleet)
			} else {
				w.loseStep(fleet)
			}
			w.wantDeletions(1)
			check(t, fleet.Set(w.Spec))
			if test.twice {
				fleet.Remove(w.Spec.EndpointID)
				check(t, fleet.Set(w.Spec))
			}
			run := finish
			if !test.lostResponse {
				w.resume(fleet)
				run = finishSaved
			}
			for range 2 {
				run(t, w.process(), fleet)
				time.Sleep(time.Hour)
				wantMembers(t, fleet, "tidb: ready")
				w.wantWorking(fleet.Members()[0].Endpoint)
				fleet.LookNow()
			}
		})
	}
	cases.Run()
}

func TestCanceledRemovalKeepsAnUnregisteredEndpoint(t *testing.T) {
	t.Parallel()
	withTestbed(t, simulator.Options{}, func(t *testing.T, w testbed) {
		created := w.createInAzure(w.Spec, w.ServiceID)
		time.Sleep(time.Hour)
		fleet := fleetOf(t, w.Spec)
		fleet.Remove(w.Spec.EndpointID)
		w.refuseOneDeletion()
		w.stepUntil(fleet, func() bool { return len(w.Simulator.UnfiredFaults()) == 0 })
		check(t, fleet.Set(w.Spec))
		finishSaved(t, w.Client, fleet)
		w.wantConnected(fleet, true)
		w.wantKept(created)
	})
}
