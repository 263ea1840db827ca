package main

import (
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// readyForHelm reports whether a tool that uses kstatus stops waiting for an object that has a Ready condition.
func readyForHelm(object *PrivateEndpoint) bool {
	return object.Status.ObservedGeneration == object.Generation && meta.IsStatusConditionTrue(object.Status.Conditions, conditionReady)
}

func TestMistypedSubnetNeverCountsAsReady(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffline(t)
		object := o.create("11111111-0000")
		o.connected(object)
		object.Spec.SubnetID += "x"
		object.Generation++
		check(t, o.kube.Update(t.Context(), object))
		for steps := range 10 {
			if readyForHelm(object) {
				t.Fatalf("after %d steps, the object counts as ready: %+v", steps, object.Status)
			}
			time.Sleep(o.step(object).RequeueAfter)
		}
		if ready := meta.FindStatusCondition(object.Status.Conditions, conditionReady); ready.Reason != "Mismatch" || object.Status.ObservedGeneration != 2 {
			t.Errorf("got %+v, want Mismatch for generation 2", object.Status)
		}
	})
}

func TestStatusWithoutGenerationStaysReadyDuringThrottling(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffline(t)
		object := o.create("11111111-0000")
		o.connected(object)
		object.Status.ObservedGeneration = 0
		check(t, o.kube.Status().Update(t.Context(), object))
		check(t, o.clouds.Simulator.InjectFault(simulator.Fault{Cloud: "tidbcloud", Status: http.StatusTooManyRequests, For: time.Minute}))
		if o.step(object); !readyForHelm(object) {
			t.Errorf("the object does not count as ready: %+v", object.Status)
		}
		if !meta.IsStatusConditionTrue(object.Status.Conditions, conditionProgressing) {
			t.Errorf("the check was not throttled: %+v", object.Status.Conditions)
		}
	})
}
