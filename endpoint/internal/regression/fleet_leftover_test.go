package regression

import (
	"encoding/json"
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// wantOnlyARegistration stops the test unless the private endpoint is gone and its registration remains.
func (w testbed) wantOnlyARegistration() {
	w.t.Helper()
	if len(w.Simulator.Snapshot().PrivateEndpoints) != 0 || w.registrations() != 1 {
		w.t.Fatalf("%q remain, want only a registration", w.remains())
	}
}

// A lost step deletes the private endpoint, and an outage of TiDB Cloud stops the resumed removal. The
// error must mention the remaining registration, and must not say that nothing was deleted.
func TestErrorOfAResumedRemovalAllowsForTheLostDeletion(t *testing.T) {
	t.Parallel()
	for name, throttled := range map[string]bool{"first step is lost": false, "step after throttling is lost": true} {
		bubble(t, name, func(t *testing.T) {
			w := newTestbed(t, simulator.Options{})
			fleet := fleetOf(t, w.Spec)
			finishSaved(t, w.Client, fleet)
			fleet.Remove(w.Spec.EndpointID)
			if throttled {
				check(t, w.Simulator.InjectFault(simulator.Fault{
					Cloud: "azure", Method: http.MethodDelete, Kind: simulator.FaultKindRefuse, Status: http.StatusTooManyRequests, Code: "TooManyRequests", RetryAfter: 10 * time.Second,
				}))
				time.Sleep(time.Until(stepOnce(t, w.Client, fleet)))
			}
			w.loseStep(fleet)
			time.Sleep(5 * time.Minute)
			check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "tidbcloud", Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable, For: time.Hour}))
			w.resume(fleet)
			finishSaved(t, w.Client, fleet)
			w.wantOnlyARegistration()
			err := fleet.Members()[0].Err
			if !errors.Is(err, endpoint.ErrTemporary) {
				t.Fatalf("the error is %v, want ErrTemporary", err)
			}
			if text := err.Error(); strings.Contains(text, "nothing was deleted") || !strings.Contains(text, "its registration") {
				t.Errorf("the fleet has deleted the private endpoint and left its registration, but the error is: %v", err)
			}
		})
	}
}

// A lock stops a removal, and the process is restarted. Later, a lost step retries the removal and
// deletes the private endpoint. After one step with Resumed, Release must not drop the member on the
// strength of its outdated error.
func TestReleaseAfterARestartAndALostRetry(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		lock, err := w.Simulator.AddLock(w.Spec.EndpointID.String(), "CanNotDelete")
		check(t, err)
		fleet.Remove(w.Spec.EndpointID)
		reload(t, fleet)
		w.resume(fleet)
		finishSaved(t, w.Client, fleet)
		check(t, w.Simulator.RemoveLock(lock))
		time.Sleep(time.Hour)
		saved, err := json.Marshal(fleet)
		check(t, err)
		_, err = w.process().StepFleet(t.Context(), fleet, &endpoint.StepFleetOptions{LookAgainAfter: time.Hour})
		check(t, err)
		check(t, json.Unmarshal(saved, fleet))
		time.Sleep(5 * time.Minute)
		w.wantOnlyARegistration()
		w.resume(fleet)
		told := fleet.Members()[0].Err
		if fleet.Release(w.Spec.EndpointID) > 0 {
			t.Errorf("the member was released, %s remain, and its last error was: %v", w.remains(), told)
		}
	})
}

// A removal has deleted the member's endpoint, and an outage stops the cleanup at its former cluster.
// The error must say that a registration remains, because the member can now be released.
func TestErrorOfACleanupMentionsTheFormerRegistration(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestbed(t, simulator.Options{})
		fleet := fleetOf(t, w.Spec)
		finishSaved(t, w.Client, fleet)
		other, _ := w.moveToAnotherCluster(fleet)
		stepOnce(t, w.Client, fleet)
		fleet.Remove(other.EndpointID)
		for fleet.Members()[0].Spec.NodeGroup != w.Spec.NodeGroup {
			time.Sleep(time.Until(stepOnce(t, w.Client, fleet)))
		}
		check(t, w.Simulator.InjectFault(simulator.Fault{Cloud: "tidbcloud", Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable, For: time.Hour}))
		finishSaved(t, w.Client, fleet)
		w.wantOnlyARegistration()
		err := fleet.Members()[0].Err
		if !errors.Is(err, endpoint.ErrTemporary) {
			t.Fatalf("the error is %v, want ErrTemporary", err)
		}
		if !strings.Contains(err.Error(), "registration") {
			t.Errorf("the private endpoint is deleted and a registration remains, but the error is: %v", err)
		}
	})
}
