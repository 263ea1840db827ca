package fleetfile_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"

	"github.com/tidb-azure/tidbprivatelink/endpoint/fleetfile"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func (f fixture) addSecurityGroup(name string) {
	f.Helper()
	id := f.Spec.EndpointID
	url := "https://management.azure.com/subscriptions/" + id.SubscriptionID + "/resourceGroups/" + id.ResourceGroupName +
		"/providers/Microsoft.Network/applicationSecurityGroups/" + name + "?api-version=2024-05-01"
	request, err := http.NewRequestWithContext(f.Context(), http.MethodPut, url, strings.NewReader(`{"location":"eastus2"}`))
	f.check(err)
	token, err := f.Simulator.Credential().GetToken(f.Context(), policy.TokenRequestOptions{Scopes: []string{"https://management.azure.com/.default"}})
	f.check(err)
	request.Header.Set("Authorization", "Bearer "+token.Token)
	response, err := f.Simulator.Do(request)
	f.check(err)
	f.check(response.Body.Close())
	f.equal(http.StatusCreated, response.StatusCode)
}

func TestLargeFleetInASecurityGroup(t *testing.T) {
	testsize.SkipIfShort(t)
	test(t, simulator.Options{}, func(f fixture) {
		f.addSecurityGroup("db")
		file := f.shop()
		file.Defaults.ApplicationSecurityGroups = []string{"db"}
		for i := range 51 {
			file.Endpoints = append(file.Endpoints, fleetfile.Entry{Endpoint: fmt.Sprint("e", i)})
		}
		warnings := func() int {
			return strings.Count(f.plan(file, fleetfile.PlanOptions{}).String(), "would have at least 51 members")
		}
		f.equal(51, warnings())
		f.apply(file, fleetfile.PlanOptions{})

		// The warnings remain, but must not make Apply read each connected endpoint.
		file.Defaults.ApplicationSecurityGroups = []string{"DB"}
		f.equal(51, warnings())
		plan := f.plan(file, fleetfile.PlanOptions{})
		from := len(f.Simulator.Journal())
		_, err := plan.Apply(f.Context(), nil)
		f.check(err)
		for _, entry := range f.Simulator.Journal()[from:] {
			if strings.Contains(entry.Path, "/privateEndpoints/") {
				f.Fatalf("Apply sent %s %s for a connected endpoint", entry.Method, entry.Path)
			}
		}
	})
}
