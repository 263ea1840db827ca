package regression

import (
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
		w.deleteInAzure(w.Spec.EndpointID)
		other, _ := w.another(simulator.Cluster{})
		w.connect(other)
		check(t, fleet.Set(other))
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
		w.deleteInAzure(w.Spec.EndpointID)
		other, _ := w.another(simulator.Cluster{})
		working := w.connect(other)
		check(t, fleet.Set(other))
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
			w.deleteInAzure(w.Spec.EndpointID)
			other, _ := w.another(simulator.Cluster{})
			w.connect(other)
			check(t, fleet.Set(other))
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
