package main

import (
	"maps"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// restore connects an object, and copies it without its status into a new Kubernetes cluster, together
// with its Secret.
func (o *offline) restore(editSecret func(*corev1.Secret)) (original, restored *PrivateEndpoint) {
	original, secret := o.create("11111111-0000"), &corev1.Secret{}
	o.connected(original)
	check(o.t, o.kube.Get(o.t.Context(), secretKey, secret))
	secret.ResourceVersion = ""
	editSecret(secret)
	o.kube = newOffline(o.t).kube
	check(o.t, o.kube.Create(o.t.Context(), secret))
	return original, o.create("22222222-0000")
}

func TestRestoreWithoutStatus(t *testing.T) {
	for name, editSecret := range map[string]func(*corev1.Secret){
		"no owner":       func(s *corev1.Secret) { s.OwnerReferences = nil },
		"original owner": func(*corev1.Secret) {},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				o, secret := newOffline(t), &corev1.Secret{}
				original, restored := o.restore(editSecret)
				o.connected(restored)
				check(t, o.kube.Get(t.Context(), secretKey, secret))
				if host := restored.Status.Host; string(secret.Data["host"]) != host || !strings.Contains(string(secret.Data["dsn"]), host) || !metav1.IsControlledBy(secret, restored) {
					t.Errorf("got a Secret with the host %s and the owners %v, want %s and the restored object", secret.Data["host"], secret.OwnerReferences, host)
				}
				o.connected(restored)
				want := "may be in use. Delete it only if the original object no longer exists in any Kubernetes cluster: " + original.Status.EndpointID
				if n := len(o.recorder.Events); n != 1 || !strings.HasSuffix(<-o.recorder.Events, want) {
					t.Errorf("got %d events, want one that ends with %q", n, want)
				}

				o.deleted(restored)
				id, err := privatelink.ParsePrivateEndpointID(original.Status.EndpointID)
				check(t, err)
				kept, err := o.clouds.Azure.GetPrivateEndpoint(t.Context(), id, nil)
				check(t, err)
				if want := map[string]string{tagNamespace: "default", tagName: "orders"}; !maps.Equal(kept.Tags, want) {
					t.Errorf("the original's endpoint has the tags %v, want %v", kept.Tags, want)
				}
			})
		})
	}
}

func TestForeignSecretIsKept(t *testing.T) {
	for name, editSecret := range map[string]func(*corev1.Secret){
		"written by hand":          func(s *corev1.Secret) { s.OwnerReferences, s.Annotations = nil, nil },
		"copied from other object": func(s *corev1.Secret) { s.OwnerReferences, s.Annotations[annotationObject] = nil, "billing" },
		"other controller":         func(s *corev1.Secret) { s.OwnerReferences[0].Kind = "ExternalSecret" },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				o, secret := newOffline(t), &corev1.Secret{}
				original, restored := o.restore(editSecret)
				o.run(restored)
				check(t, o.kube.Get(t.Context(), secretKey, secret))
				if ready := meta.FindStatusCondition(restored.Status.Conditions, conditionReady); ready.Reason != "SecretNotWritten" || string(secret.Data["host"]) != original.Status.Host {
					t.Errorf("got the reason %s and the host %s, want SecretNotWritten and %s", ready.Reason, secret.Data["host"], original.Status.Host)
				}
			})
		})
	}
}

func TestTagsStayWithinTheLimit(t *testing.T) {
	for own, want := range map[int]int{0: 2, 48: 50, 49: 49} {
		object := &PrivateEndpoint{Spec: PrivateEndpointSpec{Tags: map[string]string{strings.ToUpper(tagName): "other"}}}
		for i := range own {
			object.Spec.Tags[strconv.Itoa(i)] = "value"
		}
		if got := len(tagsOf(object)); got != want {
			t.Errorf("with %d other tags in the spec: got %d tags, want %d", own, got, want)
		}
	}
}
