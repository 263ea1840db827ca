package regression

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Release at every step of a removal that must also clean up at a former cluster.
func TestReleaseBetweenRemovalAndCleanup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		other, _ := w.moveToAnotherCluster(fleet)
		stepOnce(t, w.Client, fleet)
		fleet.Remove(other.EndpointID)
		for fleet.Len() > 0 {
			time.Sleep(time.Until(stepOnce(t, w.Client, fleet)))
			if fleet.Release(other.EndpointID) > 0 && w.deletions() > 1 && w.remains() != "" {
				t.Errorf("released after deletion; remains %s", w.remains())
			}
		}
	})
}

// A member that is cleaning up at its former cluster is removed, and released before any step.
func TestReleaseAfterRemoveDuringACleanup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		other, working := w.moveToAnotherCluster(fleet)
		for fleet.Members()[0].Action != endpoint.ActionWaitForUnregistration {
			time.Sleep(time.Until(stepOnce(t, w.Client, fleet)))
		}
		fleet.Remove(other.EndpointID)
		n := fleet.Release(other.EndpointID)
		if finishSaved(t, w.Client, fleet); !w.works(working) {
			t.Errorf("the working endpoint was deleted: Release returned %d before its deletion had begun", n)
		}
	})
}

// The reply to a deletion is lost, Set cancels the removal, and an outage stops the member.
func TestErrorMentionsACanceledRemoval(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "azure", Method: http.MethodDelete, Kind: simulator.FaultKindLoseReply}))
		fleet.Remove(w.Spec.EndpointID)
		stepOnce(t, w.Client, fleet)
		check(t, fleet.Set(w.Spec))
		check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "azure", Kind: simulator.FaultKindRefuse, Status: 503, For: 20 * time.Minute}))
		finishSaved(t, w.Client, fleet)
		if err := fleet.Members()[0].Err; err == nil || !strings.Contains(err.Error(), "left its registration") {
			t.Errorf("%s remain, but the error is %v", w.remains(), err)
		}
	})
}

// Like TestReleaseBetweenRemovalAndCleanup, but a spec is set while the removal is under way.
func TestReleaseBetweenRemovalAndCleanupWithANextSpec(t *testing.T) {
	for name, removeAgain := range map[string]bool{"Set": false, "SetAndRemove": true} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			fleet := fleetOf(t, w.Spec)
			finishSaved(t, w.Client, fleet)
			other, _ := w.moveToAnotherCluster(fleet)
			stepOnce(t, w.Client, fleet)
			fleet.Remove(other.EndpointID)
			for w.deletions() < 2 {
				time.Sleep(time.Until(stepOnce(t, w.Client, fleet)))
			}
			check(t, fleet.Set(other))
			for fleet.Len() > 0 && fleet.Members()[0].Removing {
				time.Sleep(time.Until(stepOnce(t, w.Client, fleet)))
				if m, ok := fleet.Member(other.EndpointID); ok && removeAgain && m.Spec.NodeGroup == w.Spec.NodeGroup {
					fleet.Remove(other.EndpointID)
				}
				if m, _ := fleet.Member(other.EndpointID); m.Removing && fleet.Release(other.EndpointID) > 0 {
					t.Errorf("the member was released after its deletion had begun, and %s remain", w.remains())
				}
			}
		})
	}
}

// A lost step retries a failed removal and deletes the private endpoint. The caller then does what the
// manual says: one step with Resumed, and Release.
func TestReleaseAfterALostRetryOfAFailedRemoval(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		lock, err := w.Simulator.AddLock(w.Spec.EndpointID.String(), "CanNotDelete")
		check(t, err)
		fleet.Remove(w.Spec.EndpointID)
		finishSaved(t, w.Client, fleet)
		check(t, w.Simulator.RemoveLock(lock))
		time.Sleep(time.Hour)
		saved, err := json.Marshal(fleet)
		check(t, err)
		_, err = w.process().StepFleet(t.Context(), fleet, &endpoint.StepFleetOptions{LookAgainAfter: time.Hour})
		check(t, err)
		check(t, json.Unmarshal(saved, fleet))
		time.Sleep(time.Minute)
		w.resume(fleet)
		told := fleet.Members()[0].Err
		if fleet.Release(w.Spec.EndpointID) > 0 && len(w.Simulator.Snapshot().PrivateEndpoints) == 0 && w.registrations() > 0 {
			t.Errorf("the member was released, %s remain, and its last error was: %v", w.remains(), told)
		}
	})
}

// The name is reused at the former cluster while a removed member cleans up there.
func TestCleanupAfterARemovalReportsItsRegistration(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		old := fleet.Members()[0].Endpoint.Connection.ID
		other, _ := w.moveToAnotherCluster(fleet)
		stepOnce(t, w.Client, fleet)
		fleet.Remove(other.EndpointID)
		for fleet.Members()[0].Spec.NodeGroup != w.Spec.NodeGroup {
			time.Sleep(time.Until(stepOnce(t, w.Client, fleet)))
		}
		w.createInAzure(w.Spec, w.ServiceID)
		finishSaved(t, w.Client, fleet)
		if fleet.Len() == 0 && w.stateOf(old) != "" {
			t.Errorf("the removal succeeded, but the member's registration %s is %s", old, w.stateOf(old))
		}
	})
}

// The fleet replaces a broken endpoint and has sent the first deletion. Release ignores a member whose
// deletion is under way, so the fleet finishes the replacement.
func TestReleaseKeepsAMemberThatIsBeingReplaced(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		spec, client := w.failAcceptance(), w.process()
		fleet := fleetOf(t, spec)
		for next := stepOnce(t, client, fleet); w.deletions() == 0; next = stepOnce(t, client, fleet) {
			if next.IsZero() {
				t.Fatal("the fleet replaces nothing")
			}
			time.Sleep(time.Until(next))
		}
		if fleet.Release(spec.ID()) != 0 {
			time.Sleep(10 * time.Minute)
			now := w.Simulator.Snapshot()
			t.Errorf("the member was released, which left %d private endpoints and %d registrations", len(now.PrivateEndpoints), len(now.Connections))
		}
	})
}

// The tags of a member change after its replacement has begun to delete. Release must still ignore it.
func TestReleaseKeepsAMemberWhoseTagsChangeDuringAReplacement(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		spec := w.failAcceptance()
		fleet := fleetOf(t, spec)
		for i := 0; w.deletions() == 0; i++ {
			if i == 100 {
				t.Fatal("the replacement does not begin")
			}
			time.Sleep(time.Until(stepOnce(t, w.Client, fleet)))
		}
		if fleet.Release(spec.EndpointID) != 0 {
			t.Fatal("the member was released before its tags changed")
		}
		spec.Tags = map[string]string{"team": "sales"}
		check(t, fleet.Set(spec))
		if fleet.Release(spec.EndpointID) != 0 {
			time.Sleep(time.Hour)
			t.Errorf("Release dropped a half-deleted member, and leaves %q", w.remains())
		}
	})
}

// A step begins to replace a rejected endpoint, and its result is lost. The resumed step sees the
// deletion in progress, so Release ignores the member and the replacement finishes.
func TestReleaseKeepsAMemberWhoseReplacementALostStepBegan(t *testing.T) {
	t.Parallel()
	for _, downtime := range []time.Duration{0, 5 * time.Minute} {
		bubble(t, fmt.Sprint("after ", downtime), func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			spec := w.Spec
			spec.MaxReplacements = 1
			fleet := fleetOf(t, spec)
			finishSaved(t, w.Client, fleet)
			check(t, w.Simulator.RejectConnection(spec.EndpointID.String(), "no"))
			fleet.LookNow()
			for i := 0; ; i++ {
				if w.loseStep(fleet); w.deletions() > 0 {
					break
				} else if i == 100 {
					t.Fatal("the replacement does not begin")
				}
				time.Sleep(time.Until(stepOnce(t, w.Client, fleet)))
			}
			time.Sleep(downtime)
			w.resume(fleet)
			if fleet.Release(spec.EndpointID) != 0 {
				time.Sleep(time.Hour)
				t.Errorf("Release dropped a half-deleted member, which leaves %d private endpoints and %d registrations", len(w.Simulator.Snapshot().PrivateEndpoints), w.registrations())
			}
		})
	}
}
