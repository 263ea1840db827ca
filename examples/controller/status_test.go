package main

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// slowEndpoints runs a function before each call of Reconcile returns.
type slowEndpoints struct {
	endpointClient
	meanwhile func()
}

func (s slowEndpoints) Reconcile(ctx context.Context, spec endpoint.Spec, options *endpoint.ReconcileOptions) (endpoint.Reconciliation, error) {
	defer s.meanwhile()
	return s.endpointClient.Reconcile(ctx, spec, options)
}

// A user keeps an endpoint by removing the finalizer before deleting the object, and creates another
// object with the same name. Both happen while the controller waits for a cloud. The new object does not
// get the old state, so deleting it spares the first endpoint.
func TestStatusIsNotWrittenToASuccessor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffline(t)
		first := o.create("11111111-0000")
		o.connected(first)
		kept := first.Status.EndpointID
		first.Spec.Tags = map[string]string{"managed-by": "terraform"}
		check(t, o.kube.Update(t.Context(), first))

		var second *PrivateEndpoint
		o.endpoints = slowEndpoints{o.clouds.Client, func() {
			first.Finalizers = nil
			check(t, o.kube.Update(t.Context(), first))
			check(t, o.kube.Delete(t.Context(), first))
			second = o.create("22222222-0000")
		}}
		_, err := o.Reconcile(t.Context(), ctrl.Request{NamespacedName: client.ObjectKeyFromObject(first)})
		if err != nil && !apierrors.IsConflict(err) && !apierrors.IsInvalid(err) {
			t.Fatal(err)
		}
		o.endpoints = o.clouds.Client
		o.connected(second)
		if o.deleted(second); !o.exists(kept) {
			t.Error("the finalizer of the second object deleted the first object's endpoint")
		}
	})
}

// The finalizer deletes the private endpoint, and the controller then fails to write the status. The
// stored object does not report the deleted endpoint as ready.
func TestDeletedEndpointIsNotReadyAfterAFailedStatusUpdate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffline(t)
		object := o.create("11111111-0000")
		o.connected(object)
		key, unavailable := client.ObjectKeyFromObject(object), errors.New("the API server is unavailable")
		o.kube = interceptor.NewClient(o.kube.(client.WithWatch), interceptor.Funcs{
			SubResourcePatch: func(ctx context.Context, c client.Client, name string, object client.Object, patch client.Patch, options ...client.SubResourcePatchOption) error {
				for _, request := range o.clouds.Simulator.Journal().Requests() {
					if request.Method == http.MethodDelete {
						return unavailable
					}
				}
				return c.SubResource(name).Patch(ctx, object, patch, options...)
			},
		})
		check(t, o.kube.Delete(t.Context(), object))
		for range 10 {
			if _, err := o.Reconcile(t.Context(), ctrl.Request{NamespacedName: key}); !errors.Is(err, unavailable) {
				check(t, err)
			}
			time.Sleep(10 * time.Second)
		}
		check(t, o.kube.Get(t.Context(), key, object))
		if o.exists(object.Status.EndpointID) {
			t.Fatal("the private endpoint was not deleted")
		}
		if meta.IsStatusConditionTrue(object.Status.Conditions, conditionReady) {
			t.Error("the deleted endpoint is reported as ready")
		}
	})
}

// An object is backed up while it is connecting, so its status has a state but no endpointID. The backup
// tool restores that status into a copy while the controller waits for a cloud, in a call that changes
// only the copy's conditions. Deleting the copy spares the original's endpoint.
func TestStatusRestoredDuringACallIsStillForeign(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		production, drill := newOffline(t), newOffline(t)
		drill.clouds, drill.endpoints = production.clouds, production.endpoints
		original := production.create("11111111-0000")
		request := ctrl.Request{NamespacedName: client.ObjectKeyFromObject(original)}
		_, err := production.Reconcile(t.Context(), request)
		check(t, err)
		check(t, production.kube.Get(t.Context(), request.NamespacedName, original))
		backup := original.DeepCopy().Status
		production.connected(original)

		restored := drill.create("22222222-0000")
		restored.Spec.Database.PasswordSecretName = "not-restored-yet"
		check(t, drill.kube.Update(t.Context(), restored))
		drill.run(restored)
		restored.Spec.Database.PasswordSecretName = "password"
		check(t, drill.kube.Update(t.Context(), restored))
		drill.endpoints = slowEndpoints{production.endpoints, func() {
			restored.Status = backup
			check(t, drill.kube.Status().Update(t.Context(), restored))
		}}
		if _, err := drill.Reconcile(t.Context(), request); !apierrors.IsConflict(err) {
			check(t, err)
		}
		drill.endpoints = production.endpoints
		if drill.deleted(restored); !production.exists(original.Status.EndpointID) {
			t.Error("the finalizer of the copy deleted the original's endpoint")
		}
	})
}

// A status that was backed up while its object was connecting has no endpointID. The log has the ID anyway.
func TestForeignStatusWithoutEndpointIDIsLoggedWithTheID(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		production, drill := newOffline(t), newOffline(t)
		original, restored := production.create("11111111-0000"), drill.create("22222222-0000")
		production.connected(original)
		restored.Status = PrivateEndpointStatus{State: original.Status.State, ObjectUID: original.UID}
		check(t, drill.kube.Status().Update(t.Context(), restored))
		if drill.connected(restored); !strings.Contains(drill.log.String(), original.Status.EndpointID) {
			t.Errorf("the log does not report %s: %s", original.Status.EndpointID, &drill.log)
		}
	})
}

// hangingEndpoints returns when the step's context ends.
type hangingEndpoints struct{ endpointClient }

func (h hangingEndpoints) Reconcile(ctx context.Context, spec endpoint.Spec, options *endpoint.ReconcileOptions) (endpoint.Reconciliation, error) {
	<-ctx.Done()
	return h.endpointClient.Reconcile(ctx, spec, options)
}

// A step that times out has not shown that the endpoint is broken.
func TestTimedOutStepLeavesReadinessUnknown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffline(t)
		object := o.create("11111111-0000")
		o.connected(object)
		options, err := managerOptions()
		check(t, err)
		ctx, cancel := context.WithTimeout(t.Context(), options.Controller.ReconciliationTimeout)
		defer cancel()

		o.endpoints = hangingEndpoints{o.clouds.Client}
		start := time.Now()
		o.connect(ctx, object)
		ready := meta.FindStatusCondition(object.Status.Conditions, conditionReady)
		if took := time.Since(start); ready.Status != "Unknown" || took != 10*time.Minute {
			t.Errorf("got %+v after %v, want Unknown after 10 minutes", ready, took)
		}
	})
}
