package deployments_test

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/armtest"
)

func TestWhatIfOfAnExistingResourceOutsideAGroup(t *testing.T) {
	t.Parallel()
	const (
		path       = "/subscriptions/$S/providers/" + deployment
		assignment = `{"type":"Microsoft.Authorization/roleAssignments","apiVersion":"2022-04-01","name":"42222222-1111-1111-1111-111111111111","properties":{
			"principalId":"11111111-1111-1111-1111-111111111111",
			"roleDefinitionId":"[subscriptionResourceId('Microsoft.Authorization/roleDefinitions', 'acdd72a7-3385-48ef-bd42-f606fba81ae7')]"}}`
	)
	request := `{"location":"eastus2",` + sent(resources(assignment), ``)[1:]
	world().Run(t, []armtest.Step{
		{Do: "PUT " + path, Body: request, Status: 201},
		{Do: "GET " + path, Status: 200, Wait: ended, Has: `"provisioningState":"Succeeded"`},
		{Do: "POST " + path + "/whatIf", Body: request, Status: 202},
		{Do: "GET $Location", Status: 200, Wait: ended, Has: `111111111111","changeType":"NoChange"`},
	})
}
