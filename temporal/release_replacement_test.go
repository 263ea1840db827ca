package temporal

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// requireReleaseIsNotSilent releases an endpoint that the fleet has begun to delete. The call must be
// rejected, or the status must report a failure.
func (d *drivenFleet) requireReleaseIsNotSilent() {
	d.t.Helper()
	if d.release() != nil {
		return
	}
	d.settle()
	time.Sleep(10 * time.Minute)
	if status, now := d.status(time.Time{}), d.clouds.Simulator.Snapshot(); status.Failed == 0 {
		d.t.Errorf("Release left %d private endpoints and %d registrations, and the status is %q", len(now.PrivateEndpoints), len(now.Connections), status)
	}
}

// A step begins to replace an endpoint. Set changes only its tags, and one more step finishes. The
// deletion has begun, so Release is rejected or reported, even if the result of the first step is lost.
func TestReleaseAfterALostReplacementAndATagChange(t *testing.T) {
	t.Parallel()
	for name, lost := range map[string]bool{"finished": false, "lost": true} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				d := rejectedWithReplacement(t)
				if out := d.attemptUntilDeletion(); lost {
					d.lose()
				} else {
					d.finish(out, time.Now())
					d.running = false
				}
				tagged := d.clouds.Spec
				tagged.MaxReplacements, tagged.Tags = 1, map[string]string{"team": "sales"}
				d.setSpec(tagged)
				time.Sleep(30 * time.Second)
				d.stepOnce()
				d.requireReleaseIsNotSilent()
			})
		})
	}
}

// A replacement is confirmed, but the read before its first deletion is throttled. The next step
// deletes the registration. Release is rejected or reported, even if the result of that step is lost.
func TestReleaseAfterAThrottledAndLostReplacement(t *testing.T) {
	t.Parallel()
	for name, lost := range map[string]bool{"finished": false, "lost": true} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				d := rejectedWithReplacement(t)
				for start := time.Now(); time.Since(start) < 2*time.Minute; {
					time.Sleep(time.Until(d.stepOnce().Next))
				}
				d.must(d.clouds.Simulator.InjectFault(simulator.Fault{
					Cloud: "tidbcloud", Kind: simulator.FaultKindRefuse, Status: http.StatusTooManyRequests, RetryAfter: 20 * time.Second, Skip: 2,
				}))
				if out := d.attemptUntilDeletion(); lost {
					d.lose()
				} else {
					d.finish(out, time.Now())
					d.running = false
				}
				if unfired := d.clouds.Simulator.UnfiredFaults(); len(unfired) > 0 {
					t.Fatalf("no request was throttled: %v", unfired)
				}
				d.requireReleaseIsNotSilent()
			})
		})
	}
}

// A replacement deletes the registration. The endpoint is then removed, in a step that cannot read Azure.
// The deletion has begun and has not failed, so Release is rejected.
func TestReleaseAfterARemoveDuringAReplacementIsRejected(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		d := rejectedWithReplacement(t)
		d.finish(d.attemptUntilDeletion(), time.Now())
		d.running = false
		if d.release() == nil {
			t.Fatal("Release was accepted before Remove")
		}
		d.must(d.clouds.Simulator.InjectFault(simulator.Fault{Cloud: "azure", Kind: simulator.FaultKindRefuse, Status: http.StatusServiceUnavailable, For: time.Minute}))
		d.remove()
		d.stepOnce()
		if d.release() != nil {
			return
		}
		d.settle()
		time.Sleep(time.Hour)
		if status, now := d.status(time.Time{}), d.clouds.Simulator.Snapshot(); status.Failed == 0 {
			t.Errorf("Release left %d private endpoints and %d registrations, and the status is %q", len(now.PrivateEndpoints), len(now.Connections), status)
		}
	})
}

// An endpoint was deleted in Azure, and its re-creation is throttled once. The next step creates it and
// deletes the old registration. Release is rejected or reported, even if the result of that step is lost.
func TestReleaseAfterAThrottledAndLostRecreation(t *testing.T) {
	t.Parallel()
	for name, lost := range map[string]bool{"finished": false, "lost": true} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				d := drive(t)
				wanted := d.clouds.Spec
				wanted.MaxReplacements = 1
				d.setSpec(wanted)
				d.settle()
				poller, err := d.clouds.Azure.BeginDeletePrivateEndpoint(t.Context(), d.ids[0], nil)
				d.must(err)
				_, err = poller.PollUntilDone(t.Context(), nil)
				d.must(err)
				d.must(d.clouds.Simulator.InjectFault(simulator.Fault{
					Method: http.MethodPut, Kind: simulator.FaultKindRefuse, Status: http.StatusTooManyRequests, Code: "TooManyRequests", RetryAfter: time.Minute,
				}))
				d.accept(change{LookAll: true})
				before := d.deletions()
				out := d.attempt()
				for ; d.deletions() == before; out = d.attempt() {
					if out.Step.Working == 0 {
						t.Fatal("no step deleted the registration")
					}
					d.finish(out, time.Now())
					time.Sleep(time.Until(out.Step.Next))
				}
				if lost {
					d.lose()
				} else {
					d.finish(out, time.Now())
					d.running = false
				}
				if err = d.release(); errors.Is(err, endpoint.ErrInvalidArgument) {
					return
				}
				d.must(err)
				d.settle()
				time.Sleep(time.Hour)
				if status, now := d.status(time.Time{}), d.clouds.Simulator.Snapshot(); status.Failed == 0 {
					t.Errorf("Release was accepted in the middle of a replacement, and the status is %q; the private endpoint is %s", status, now.PrivateEndpoints[0].ConnectionStatus)
				}
			})
		})
	}
}

// A long step takes a spec that allows a replacement, and confirms that the endpoint is broken. It must
// leave the deletion to the next step, because nothing would record the deletion if this step were lost.
func TestLongStepDoesNotBothConfirmAndReplace(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		d := drive(t)
		wanted, slow := d.clouds.Spec, d.clouds.Spec
		d.setSpec(wanted)
		d.settle()
		d.must(d.clouds.Simulator.RejectConnection(d.ids[0].String(), "rejected"))
		d.accept(change{LookAll: true})
		d.settle()
		wanted.MaxReplacements, slow.EndpointID.Name = 1, "slow"
		d.setSpec(wanted)
		d.setSpec(slow)
		d.newWorker(func(r *http.Request) (*http.Response, error) {
			for i := 0; i < 240 && d.deletions() == 0 && strings.HasSuffix(r.URL.Path, "/slow"); i++ {
				time.Sleep(time.Second) // slow responses for another member keep the step running
			}
			return d.clouds.Simulator.Do(r)
		})
		d.begin()
		resolve := func(context.Context, string) (*endpoint.Client, error) { return d.worker, nil }
		out, err := run(t, resolve, stepInput{Config: Config{MaxStep: 5 * time.Minute}, Fleet: d.Fleet, Changes: d.taken})
		d.must(err)
		if d.end(out, false); d.deletions() > 0 {
			t.Fatal("the step that confirmed the failure also began the replacement")
		}
		d.newWorker(d.clouds.Simulator.Do)
		if d.stepOnce(); d.deletions() == 0 {
			t.Error("the next step did not begin the replacement")
		}
	})
}
