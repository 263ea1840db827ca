package main

import (
	"bytes"
	"context"
	"fmt"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/tidbcloud"
)

// writeSecret stores the connection string in the Secret NAME-connection. Kubernetes deletes the Secret
// together with its owner.
func (r *reconciler) writeSecret(ctx context.Context, object *PrivateEndpoint, snapshot endpoint.EndpointSnapshot) error {
	database, source := object.Spec.Database, &corev1.Secret{}
	if err := r.kube.Get(ctx, client.ObjectKey{Namespace: object.Namespace, Name: database.PasswordSecretName}, source); err != nil {
		return fmt.Errorf("read the database password: %w", err)
	}
	// A Secret that was created from a file usually ends with a line break.
	password := tidbcloud.Password(bytes.TrimRight(source.Data["password"], "\r\n"))
	if password == "" {
		return fmt.Errorf(`read the database password: Secret %s has no value for the key "password"`, source.Name)
	}
	dsn, err := snapshot.ConnectionString(endpoint.FormatGoDriver, &endpoint.ConnectionStringOptions{User: database.User, Password: password, Database: database.Name})
	if err != nil {
		return err
	}
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: object.Namespace, Name: object.Name + "-connection"}}
	_, err = controllerutil.CreateOrUpdate(ctx, r.kube, secret, func() error {
		if secret.UID != "" && !metav1.IsControlledBy(secret, object) {
			return fmt.Errorf("write Secret %s: the Secret exists but was not created for this object; delete it, or use another name for the PrivateEndpoint", secret.Name)
		}
		secret.Data = map[string][]byte{
			"dsn":  []byte(dsn),
			"host": []byte(snapshot.Connection.Host),
			"port": []byte(strconv.Itoa(snapshot.Connection.Port)),
		}
		return controllerutil.SetControllerReference(object, secret, r.kube.Scheme())
	})
	return err
}
