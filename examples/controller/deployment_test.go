package main

import (
	"context"
	"net/http"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testport"
)

// deploy checks that the API server accepts the Deployment, and that the controller passes its probes.
func (b *testbed) deploy(t *testing.T) {
	deployment := &appsv1.Deployment{}
	check(t, yaml.UnmarshalStrict([]byte(readFile(t, "config/deployment.yaml")), deployment))
	check(t, appsv1.AddToScheme(b.kube.Scheme()))
	check(t, b.kube.Create(t.Context(), deployment))

	b.probeAddress = testport.Reserve(t)
	b.restart(t, time.Hour)
	container := deployment.Spec.Template.Spec.Containers[0]
	for _, probe := range []*corev1.Probe{container.LivenessProbe, container.ReadinessProbe} {
		await(t, probe.HTTPGet.Path, func(ctx context.Context) bool {
			request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+b.probeAddress+probe.HTTPGet.Path, nil)
			check(t, err)
			response, err := http.DefaultClient.Do(request)
			check(t, err)
			check(t, response.Body.Close())
			return response.StatusCode == http.StatusOK
		})
	}
}
