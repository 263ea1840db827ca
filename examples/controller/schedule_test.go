package main

import (
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/handler"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestEarlyChecksAreLimited(t *testing.T) {
	for _, test := range []struct {
		objects       int
		checkInterval time.Duration
		wantPause     time.Duration // the longest pause once the checks are spread out
		wantPerHour   int           // the number of early checks
	}{
		{1, time.Hour, 5 * time.Minute, 12},
		{50, time.Hour, 5 * time.Minute, 600},
		{100, time.Hour, 10 * time.Minute, 600},
		{300, 24 * time.Hour, 30 * time.Minute, 600},
		{1000, time.Hour, 66 * time.Minute, 600},
		{10, time.Minute, 66 * time.Second, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			var (
				checks  earlyChecks
				objects sync.WaitGroup
				mu      sync.Mutex
				pauses  []time.Duration
			)
			start := time.Now()
			for range test.objects {
				objects.Go(func() {
					for time.Since(start) < 3*time.Hour {
						pause := checks.schedule(test.checkInterval)
						time.Sleep(pause)
						if time.Since(start).Truncate(time.Hour) == 2*time.Hour {
							mu.Lock()
							pauses = append(pauses, pause)
							mu.Unlock()
						}
					}
				})
			}
			objects.Wait()
			longest := slices.Max(pauses)
			early := slices.DeleteFunc(pauses, func(pause time.Duration) bool { return pause >= test.checkInterval })
			if longest > test.wantPause || len(early) != test.wantPerHour {
				t.Errorf("%+v: the third hour had %d early checks, and pauses of up to %v", test, len(early), longest)
			}
		})
	}
}

func TestReadyReturnsSoonAfterTheClusterResumes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffline(t)
		object := o.create("11111111-0000")
		o.connected(object)
		_, err := o.clouds.TiDB.BeginPauseCluster(t.Context(), object.Spec.ClusterID, nil)
		check(t, err)
		time.Sleep(10 * time.Minute)
		if result := o.step(object); result.RequeueAfter != 5*time.Minute || readyForHelm(object) {
			t.Fatalf("got the pause %v and %+v, want five minutes for an object that is not ready", result.RequeueAfter, object.Status.Conditions)
		}
		_, err = o.clouds.TiDB.BeginResumeCluster(t.Context(), object.Spec.ClusterID, nil)
		check(t, err)
		time.Sleep(5 * time.Minute)
		if result := o.step(object); result.RequeueAfter < time.Hour || !readyForHelm(object) {
			t.Errorf("got the pause %v and %+v, want the check interval for a ready object", result.RequeueAfter, object.Status.Conditions)
		}
	})
}

func TestOnlyARecentChangeWithQuickStepsKeepsItsPriority(t *testing.T) {
	for _, test := range []struct {
		progressing metav1.ConditionStatus
		age, step   time.Duration
		want        *int
	}{
		{metav1.ConditionTrue, 29 * time.Minute, 9 * time.Second, nil},
		{metav1.ConditionTrue, 30 * time.Minute, 0, new(handler.LowPriority)},
		{metav1.ConditionTrue, 0, 10 * time.Second, new(handler.LowPriority)},
		{metav1.ConditionFalse, 0, 0, new(handler.LowPriority)},
	} {
		synctest.Test(t, func(t *testing.T) {
			object := &PrivateEndpoint{}
			setCondition(object, conditionProgressing, test.progressing, "Any", "")
			time.Sleep(test.age)
			if got := nextPriority(object, test.step); !reflect.DeepEqual(got, test.want) {
				t.Errorf("%+v: got the priority %v", test, got)
			}
		})
	}
}

// startWorker runs controller-runtime's worker and queue. It returns a function that adds an object to the queue.
func (o *offline) startWorker() (enqueue func(object *PrivateEndpoint, priority int)) {
	queue := priorityqueue.New[ctrl.Request]("")
	worker, err := controller.NewUnmanaged("test", controller.Options{
		Reconciler: o.reconciler, SkipNameValidation: new(true),
		LogConstructor: func(*ctrl.Request) logr.Logger { return logr.Discard() },
		NewQueue: func(string, workqueue.TypedRateLimiter[ctrl.Request]) workqueue.TypedRateLimitingInterface[ctrl.Request] {
			return queue
		},
	})
	check(o.t, err)
	stopped := make(chan error)
	go func() { stopped <- worker.Start(o.t.Context()) }()
	o.t.Cleanup(func() { check(o.t, <-stopped) })
	return func(object *PrivateEndpoint, priority int) {
		queue.AddWithOpts(priorityqueue.AddOpts{Priority: &priority}, ctrl.Request{NamespacedName: client.ObjectKeyFromObject(object)})
	}
}

func TestSlowObjectsDoNotBlockOlderObjectsAfterARestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffline(t)
		rejected, deleted := o.createNamed("rejected", "11111111-0000"), o.createNamed("deleted", "22222222-0000")
		o.connected(rejected)
		o.connected(deleted)
		check(t, o.clouds.Simulator.RejectConnection(rejected.Status.EndpointID, "withdrawn"))
		check(t, o.kube.Delete(t.Context(), deleted))
		check(t, o.clouds.Simulator.InjectFault(simulator.Fault{
			Method: http.MethodGet, Path: "privateEndpoints/slow*", Kind: simulator.FaultKindResetBefore, Delay: -1, Times: -1,
		}))

		enqueue := o.startWorker()
		for i := range 2 {
			enqueue(o.createNamed(fmt.Sprint("slow", i), "33333333-0000"), 0)
		}
		enqueue(rejected, handler.LowPriority)
		enqueue(deleted, handler.LowPriority)
		time.Sleep(29 * time.Minute)

		check(t, o.kube.Get(t.Context(), client.ObjectKeyFromObject(rejected), rejected))
		if ready := meta.FindStatusCondition(rejected.Status.Conditions, conditionReady); ready.Status != metav1.ConditionFalse {
			t.Errorf("the rejected object has the condition %+v, want False", ready)
		}
		if err := o.kube.Get(t.Context(), client.ObjectKeyFromObject(deleted), deleted); !apierrors.IsNotFound(err) {
			t.Errorf("the deleted object remains: %v, %+v", err, deleted.Status.Conditions)
		}
	})
}

func TestNewObjectKeepsItsPriorityUntilItIsReady(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffline(t)
		object := o.create("11111111-0000")
		result := o.step(object)
		for start := time.Now(); result.Priority == nil; result = o.step(object) {
			if time.Since(start) > time.Hour {
				t.Fatalf("the object still has its priority after an hour: %+v", object.Status.Conditions)
			}
			time.Sleep(result.RequeueAfter)
		}
		if !readyForHelm(object) || *result.Priority != handler.LowPriority {
			t.Errorf("the priority changed to %d with %+v, want low priority for a ready object", *result.Priority, object.Status.Conditions)
		}
	})
}
