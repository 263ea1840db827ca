package extension_test

import (
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/armtest"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/deployments"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/traffic"
)

// TestLockedDeployment checks that locks also block the writes of a deployment.
func TestLockedDeployment(t *testing.T) {
	t.Parallel()
	const groups, template = "Microsoft.Network/applicationSecurityGroups/", `{"$schema":"https://schema.management.azure.com/schemas/2019-04-01/deploymentTemplate.json#","contentVersion":"1.0.0.0",
		"resources":[{"type":"Microsoft.Network/applicationSecurityGroups","apiVersion":"2024-05-01","name":"a","location":"eastus2","tags":{"new":"one"},"properties":{}}]}`
	armtest.New(traffic.Provider, deployments.Provider).Run(t, []armtest.Step{
		{Do: "PUT " + groups + "a", Body: `{"location":"eastus2"}`, Status: 201},
		{Do: "PUT " + groups + "a/providers/Microsoft.Authorization/locks/keep", Body: `{"properties":{"level":"ReadOnly"}}`, Status: 201, Wait: time.Minute},
		{Do: "PUT Microsoft.Resources/deployments/d", Body: `{"properties":{"mode":"Incremental","template":` + template + `}}`, Status: 201},
		{Do: "GET Microsoft.Resources/deployments/d", Status: 200, Has: `"provisioningState":"Failed" & ScopeLocked`, Wait: time.Hour},
		{Do: "GET " + groups + "a", Status: 200, Lacks: `"new"`},
	})
}

// TestLocksEndWithTheirScope checks that a re-created resource does not inherit the locks of the
// deleted resource.
func TestLocksEndWithTheirScope(t *testing.T) {
	t.Parallel()
	const group, locks = "Microsoft.Network/applicationSecurityGroups/a", "/providers/Microsoft.Authorization/locks"
	armtest.New(traffic.Provider).Run(t, []armtest.Step{
		{Do: "PUT " + group, Body: `{"location":"eastus2"}`, Status: 201},
		{Do: "DELETE " + group, Status: 202, Wait: time.Minute},
		{Do: "PUT " + group + locks + "/late", Body: `{"properties":{"level":"CanNotDelete"}}`, Status: 201},
		{Do: "PUT " + group, Body: `{"location":"eastus2"}`, Status: 201, Wait: time.Minute},
		{Do: "GET " + group + locks, Status: 200, Has: `"value":[]`},
	})
}
