package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache/informertest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllertest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// A backup is restored with its status into a second Kubernetes cluster, and the copy is deleted
// after the drill. The copy has its own UID, so the original keeps its endpoint.
func TestDeletingARestoredCopySparesTheOriginal(t *testing.T) {
	for name, backUp := range map[string]func(*PrivateEndpointStatus){
		"whole status":  func(*PrivateEndpointStatus) {},
		"no objectUID":  func(s *PrivateEndpointStatus) { s.ObjectUID = "" },
		"no endpointID": func(s *PrivateEndpointStatus) { s.EndpointID = "" },
	} {
		for _, connect := range []bool{true, false} {
			t.Run(fmt.Sprintf("%s, connect=%t", name, connect), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					production, drill := newOffline(t), newOffline(t)
					drill.clouds, drill.endpoints = production.clouds, production.endpoints
					original := production.create("11111111-0000")
					production.connected(original)

					restored := drill.create("22222222-0000")
					restored.Finalizers = original.Finalizers
					check(t, drill.kube.Update(t.Context(), restored))
					restored.Status = original.DeepCopy().Status
					backUp(&restored.Status)
					check(t, drill.kube.Status().Update(t.Context(), restored))
					left := restored.Status.EndpointID
					if connect {
						drill.connected(restored)
					}
					drill.deleted(restored)
					if now := production.clouds.Simulator.Snapshot().PrivateEndpoints; len(now) != 1 || !production.exists(original.Status.EndpointID) {
						t.Errorf("got the endpoints %+v, want only the original's", now)
					}
					if log := drill.log.String(); !strings.Contains(log, "status of another object. Its endpoint is kept, because it may be in use") || !strings.Contains(log, left) {
						t.Errorf("the log does not report the original's endpoint: %s", log)
					}
				})
			})
		}
	}
}

// Only the state records the endpoint of an object whose subnet is no longer valid. The finalizer deletes
// it even if the status has no objectUID, and stays while a cloud rejects the requests.
func TestFinalizerDeletesTheRecordedEndpointOfAnInvalidSpec(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffline(t)
		object := o.create("11111111-0000")
		o.connected(object)
		id := object.Status.EndpointID
		object.Status.ObjectUID = ""
		check(t, o.kube.Status().Update(t.Context(), object))
		object.Spec.SubnetID = "default"
		check(t, o.kube.Update(t.Context(), object))
		check(t, o.kube.Delete(t.Context(), object))

		check(t, o.clouds.Simulator.InjectFault(simulator.Fault{Kind: simulator.FaultKindRefuse, Cloud: "tidbcloud", Status: http.StatusBadRequest}))
		_, err := o.Reconcile(t.Context(), ctrl.Request{NamespacedName: client.ObjectKeyFromObject(object)})
		check(t, err)
		check(t, o.kube.Get(t.Context(), client.ObjectKeyFromObject(object), object))
		if c := meta.FindStatusCondition(object.Status.Conditions, conditionReady); c.Reason != string(endpoint.CodeInvalidArgument) {
			t.Errorf("got the condition %+v, want the error from TiDB Cloud", c)
		}
		if o.run(object) || o.exists(id) {
			t.Errorf("the object or its endpoint remains: %+v", object.Status.Conditions)
		}
		if log := o.log.String(); !strings.Contains(log, "only the recorded endpoints") {
			t.Errorf("the log does not warn that the spec's endpoint was not checked: %s", log)
		}
	})
}

// Reconcile rejects an object's spec and creates nothing. The subnet is then edited into something
// that is not a resource ID. The object can still be deleted.
func TestObjectThatCreatedNothingLosesItsFinalizer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffline(t)
		object := o.create("11111111-0000")
		object.Spec.SubnetID += "-typo"
		check(t, o.kube.Update(t.Context(), object))
		o.run(object)
		object.Spec.SubnetID = "default"
		check(t, o.kube.Update(t.Context(), object))
		o.deleted(object)
		if log := o.log.String(); !strings.Contains(log, "invalid: check subnet") {
			t.Errorf("the log does not report the subnet: %s", log)
		}
	})
}

// watches is a cache whose events the test sends itself.
type watches struct {
	informertest.FakeInformers
	objects, secrets *controllertest.FakeInformer
}

func (w *watches) GetInformer(_ context.Context, object client.Object, _ ...cache.InformerGetOption) (cache.Informer, error) {
	if _, ok := object.(*PrivateEndpoint); ok {
		return w.objects, nil
	}
	return w.secrets, nil
}

type noNetwork struct{}

func (noNetwork) RoundTrip(*http.Request) (*http.Response, error) {
	return nil, errors.New("this test has no API server")
}

// "kubectl replace" with an unchanged spec drops the finalizer and keeps the generation. The controller
// adds the finalizer again, so deleting the object ten minutes later deletes the endpoint.
func TestFinalizerReturnsAfterAReplace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffline(t)
		w := &watches{objects: controllertest.NewFakeInformer(controllertest.Synced), secrets: controllertest.NewFakeInformer(controllertest.Synced)}
		options, err := managerOptions()
		check(t, err)
		options.Logger, options.Controller.SkipNameValidation = logr.Discard(), new(true)
		options.NewCache = func(*rest.Config, cache.Options) (cache.Cache, error) { return w, nil }
		options.NewClient = func(*rest.Config, client.Options) (client.Client, error) { return o.kube, nil }
		manager, err := ctrl.NewManager(&rest.Config{Host: "kubernetes.invalid", Transport: noNetwork{}}, options)
		check(t, err)
		check(t, addReconciler(manager, o.endpoints, time.Hour))
		ctx, cancel := context.WithCancel(t.Context())
		stopped := make(chan error)
		go func() { stopped <- manager.Start(ctx) }()
		defer func() { cancel(); check(t, <-stopped); time.Sleep(time.Hour) }()
		time.Sleep(time.Minute)
		synctest.Wait() // the fake informer has no lock around its handlers

		object := o.create("11111111-0000")
		key := client.ObjectKeyFromObject(object)
		w.objects.Add(object.DeepCopy())
		time.Sleep(15 * time.Minute)
		check(t, o.kube.Get(ctx, key, object))
		if !meta.IsStatusConditionTrue(object.Status.Conditions, "Ready") {
			t.Fatalf("the object is not ready: %+v", object.Status.Conditions)
		}

		replaced := object.DeepCopy()
		replaced.Finalizers = nil
		check(t, o.kube.Update(ctx, replaced))
		w.objects.Update(object, replaced)
		time.Sleep(10 * time.Minute)

		check(t, o.kube.Delete(ctx, replaced.DeepCopy()))
		deleting := &PrivateEndpoint{}
		if err := o.kube.Get(ctx, key, deleting); apierrors.IsNotFound(err) {
			w.objects.Delete(replaced)
		} else {
			check(t, err)
			deleting.Generation++ // as the API server does when it sets the deletion timestamp
			w.objects.Update(replaced, deleting)
		}
		time.Sleep(2 * time.Hour)
		if o.exists(object.Status.EndpointID) {
			t.Error("the object was deleted, but its endpoint remains")
		}
	})
}

// The finalizer deletes the private endpoint, but the response is lost, and then Azure throttles the
// controller. The object does not report the deleted endpoint as ready.
func TestDeletedEndpointIsNotReadyAfterALostResponse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffline(t)
		object := o.create("11111111-0000")
		o.connected(object)
		key, sim := client.ObjectKeyFromObject(object), o.clouds.Simulator
		check(t, sim.InjectFault(simulator.Fault{Cloud: "azure", Method: http.MethodDelete, Kind: simulator.FaultKindLoseReply}))
		check(t, o.kube.Delete(t.Context(), object))
		_, err := o.Reconcile(t.Context(), ctrl.Request{NamespacedName: key})
		check(t, err)
		check(t, sim.InjectFault(simulator.Fault{Cloud: "azure", Kind: simulator.FaultKindRefuse, Status: http.StatusTooManyRequests, RetryAfter: time.Minute, For: time.Hour}))
		if !o.run(object) || o.exists(object.Status.EndpointID) {
			t.Fatal("want an object that still exists and a private endpoint that is deleted")
		}
		if meta.IsStatusConditionTrue(object.Status.Conditions, conditionReady) {
			t.Errorf("the deleted endpoint is reported as ready: %+v", object.Status.Conditions)
		}
	})
}

// The controller replaces a rejected endpoint, and the response to its first deletion is lost. The
// object is not ready from then on, even if throttling hides the result of the deletion.
func TestReplacedEndpointIsNotReadyAfterALostResponse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffline(t)
		object := o.create("11111111-0000")
		object.Spec.MaxReplacements = 1
		check(t, o.kube.Update(t.Context(), object))
		o.connected(object)
		key, sim := client.ObjectKeyFromObject(object), o.clouds.Simulator
		check(t, sim.RejectConnection(object.Status.EndpointID, "rejected"))
		check(t, sim.InjectFault(simulator.Fault{Method: http.MethodDelete, Kind: simulator.FaultKindLoseReply}))
		for end := time.Now().Add(time.Hour); ; {
			result, err := o.Reconcile(t.Context(), ctrl.Request{NamespacedName: key})
			check(t, err)
			if len(sim.UnfiredFaults()) == 0 {
				break
			}
			if time.Sleep(result.RequeueAfter); time.Now().After(end) {
				t.Fatal("the controller deleted nothing")
			}
		}
		check(t, o.kube.Get(t.Context(), key, object))
		if meta.IsStatusConditionTrue(object.Status.Conditions, conditionReady) {
			t.Error("the object is ready after the controller has sent the deletion")
		}
		check(t, sim.InjectFault(simulator.Fault{Cloud: "azure", Kind: simulator.FaultKindRefuse, Status: http.StatusTooManyRequests, RetryAfter: time.Minute, For: time.Hour}))
		if o.run(object); meta.IsStatusConditionTrue(object.Status.Conditions, conditionReady) {
			t.Errorf("the object is ready half an hour later, with %d registrations", len(sim.Snapshot().Connections))
		}
	})
}

// The controller is shut down while it waits for the response to the first deletion of a replacement.
// The object is not ready from then on, even if the restarted controller is throttled.
func TestReplacedEndpointIsNotReadyAfterAShutdown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffline(t)
		object := o.create("11111111-0000")
		object.Spec.MaxReplacements = 1
		check(t, o.kube.Update(t.Context(), object))
		o.connected(object)
		key, sim := client.ObjectKeyFromObject(object), o.clouds.Simulator
		check(t, sim.RejectConnection(object.Status.EndpointID, "rejected"))
		check(t, sim.InjectFault(simulator.Fault{Method: http.MethodDelete, Kind: simulator.FaultKindDelayReply, Delay: 20 * time.Second, Times: -1}))
		for end := time.Now().Add(time.Hour); len(sim.UnfiredFaults()) > 0; {
			ctx, cancel := context.WithCancel(t.Context())
			shutdown := time.AfterFunc(10*time.Second, cancel)
			result, err := o.Reconcile(ctx, ctrl.Request{NamespacedName: key})
			shutdown.Stop()
			cancel()
			check(t, err)
			if time.Sleep(result.RequeueAfter); time.Now().After(end) {
				t.Fatal("the controller deleted nothing")
			}
		}
		check(t, o.kube.Get(t.Context(), key, object))
		if meta.IsStatusConditionTrue(object.Status.Conditions, conditionReady) {
			t.Error("the object is ready after the controller has sent the deletion")
		}
		check(t, sim.InjectFault(simulator.Fault{Cloud: "azure", Kind: simulator.FaultKindRefuse, Status: http.StatusTooManyRequests, RetryAfter: time.Minute, For: time.Hour}))
		if o.run(object); meta.IsStatusConditionTrue(object.Status.Conditions, conditionReady) {
			t.Errorf("the object is ready half an hour later, with the registrations %+v", sim.Snapshot().Connections)
		}
	})
}

// An object that created nothing has a malformed node group. It can still be deleted.
func TestObjectWithAMalformedNodeGroupLosesItsFinalizer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffline(t)
		object := o.create("11111111-0000")
		object.Spec.NodeGroupID = "my group/1"
		check(t, o.kube.Update(t.Context(), object))
		o.run(object)
		o.deleted(object)
	})
}
