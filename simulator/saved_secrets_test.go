package simulator_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// deployer deploys templates to a simulator with one cluster and one subnet.
type deployer struct {
	caller
	subnet, service string
}

func newDeployer(t *testing.T) deployer {
	t.Helper()
	sim := simulator.New(&simulator.Options{Clock: simulator.Manual(), Record: true})
	return deployer{newCaller(t, sim), sim.AddVirtualNetwork(simulator.VirtualNetwork{}), sim.AddCluster(simulator.Cluster{}).ServiceID}
}

// begin starts a deployment. The arguments are the members of its parameter values and of its template.
func (d deployer) begin(values, template string) {
	d.t.Helper()
	path := "/subscriptions/" + d.sim.Account().SubscriptionID + "/resourceGroups/network/providers/Microsoft.Resources/deployments/main?api-version=2025-04-01"
	if status, response := newCaller(d.t, d.sim).call(http.MethodPut, path, `{"properties":{"mode":"Incremental","parameters":{`+values+`},"template":{`+template+`}}}`); status >= http.StatusBadRequest {
		d.t.Fatal(status, response)
	}
}

// endpoint returns the template resource of a private endpoint.
func (d deployer) endpoint(name, tags string) string {
	return `{"type":"Microsoft.Network/privateEndpoints","apiVersion":"2024-05-01","name":"` + name + `","location":"eastus2","tags":{` + tags + `},
		"properties":{"subnet":{"id":"` + d.subnet + `"},"manualPrivateLinkServiceConnections":[{"name":"tidb","properties":{"privateLinkServiceId":"` + d.service + `"}}]}}`
}

// module returns a nested deployment that takes the name of its endpoint as a parameter, as a Bicep module does.
func (d deployer) module(name string) string {
	return `{"type":"Microsoft.Resources/deployments","apiVersion":"2022-09-01","name":"endpoint","properties":{"mode":"Incremental",
		"expressionEvaluationOptions":{"scope":"inner"},"parameters":{"name":{"value":"` + name + `"}},
		"template":{"parameters":{"name":{"type":"string"}},"resources":[` + d.endpoint("[parameters('name')]", "") + `]}}}`
}

// finalEndpoints lets all operations finish, and returns the names of the private endpoints.
func finalEndpoints(sim *simulator.Simulator) string {
	sim.Advance(time.Hour)
	var names []string
	for _, e := range sim.Snapshot().PrivateEndpoints {
		names = append(names, e.ID[strings.LastIndex(e.ID, "/")+1:])
	}
	return strings.Join(names, " ")
}

// wantRestored checks that the deployments have created the named endpoints, and that a saved state has them too.
func (d deployer) wantRestored(t *testing.T, want string) {
	t.Helper()
	if got := finalEndpoints(d.sim); got != want {
		t.Fatalf("the deployment created %q, want %q", got, want)
	}
	loaded, err := loadText(saved(t, d.sim))
	if err != nil {
		t.Fatal(err)
	}
	if got := finalEndpoints(loaded); got != want {
		t.Errorf("the loaded state has %q, want %q", got, want)
	}
}

// The manual supports copying a secret parameter into a name. That must also work if a module creates the resource.
func TestStateIsSavedAfterAModuleCopiesASecretIntoAName(t *testing.T) {
	t.Parallel()
	d := newDeployer(t)
	d.begin(`"resourceToken":{"value":"k3x7q2"}`,
		`"parameters":{"resourceToken":{"type":"string"}},"resources":[`+d.module("[format('pe-{0}', parameters('resourceToken'))]")+`]`)
	d.wantRestored(t, "pe-k3x7q2")
}

// A template without parameters copies the variable resourceToken into a name. The state must be saved.
func TestStateIsSavedAfterAVariableIsCopiedIntoAName(t *testing.T) {
	t.Parallel()
	d := newDeployer(t)
	d.begin("", `"variables":{"resourceToken":"k3x7q2"},"resources":[`+d.endpoint("[format('pe-{0}', variables('resourceToken'))]", "")+`]`)
	d.wantRestored(t, "pe-k3x7q2")
}

func TestStateIsSavedAfterASecureParameterIsCopiedIntoAReference(t *testing.T) {
	t.Parallel()
	d := newDeployer(t)
	values := `"service":{"value":"` + d.service + `"}`
	d.service = "[parameters('service')]"
	d.begin(values, `"parameters":{"service":{"type":"securestring"}},"resources":[`+d.endpoint("orders", "")+`]`)
	d.wantRestored(t, "orders")
}

// A parameter whose name ends in "Token" is not saved, so a name that is computed from it cannot be rebuilt.
// Save must fail, even before the deployment has reached that resource.
func TestSaveRejectsAStateThatDependsOnASecret(t *testing.T) {
	t.Parallel()
	d := newDeployer(t)
	second := `{"dependsOn":["orders"],` + d.endpoint("[concat('pe-', take(parameters('resourceToken'), 6))]", "")[1:]
	d.begin(`"resourceToken":{"value":"k3x7q2mzp4w6a"}`, `"parameters":{"resourceToken":{"type":"string"}},"resources":[`+d.endpoint("orders", "")+`,`+second+`]`)
	for _, elapsed := range []time.Duration{5 * time.Second, time.Hour} {
		d.sim.Advance(elapsed)
		var state strings.Builder
		if err := d.sim.Save(&state); err == nil || state.Len() > 0 || strings.Contains(err.Error(), "k3x7q2") {
			t.Errorf("after %v, Save wrote %d bytes and returned %v, want no output and an error without the secret", elapsed, state.Len(), err)
		}
	}
}

// The replay of a rotation generates fewer IDs. That must not stop Save while TiDB Cloud has yet to generate a host name.
func TestStateIsSavedAfterASecretIsRotatedDuringAnAcceptance(t *testing.T) {
	t.Parallel()
	d := newDeployer(t)
	template := `"parameters":{"key":{"type":"securestring"}},"resources":[` + d.endpoint("orders", `"key":"[parameters('key')]"`) + `]`
	d.begin(`"key":{"value":"first-value"}`, template)
	d.sim.Advance(time.Hour)
	if _, err := d.sim.AddEndpoint(simulator.Endpoint{Name: "reports", SubnetID: d.subnet, State: "Pending"}); err != nil {
		t.Fatal(err)
	}
	d.begin(`"key":{"value":"second-value"}`, template)
	d.sim.Advance(time.Minute)
	if _, err := loadText(saved(t, d.sim)); err != nil {
		t.Error(err)
	}
}

// moduleWithLoop returns a template that passes a module the equivalent of the Bicep parameter
// "names: [for app in apps: 'pe-${app}']". It contains no secret.
func moduleWithLoop(resource string) string {
	return `"variables":{"apps":["orders"]},"resources":[{"type":"Microsoft.Resources/deployments","apiVersion":"2022-09-01","name":"module",
		"properties":{"mode":"Incremental","expressionEvaluationOptions":{"scope":"inner"},
		"parameters":{"names":{"copy":[{"name":"value","count":"[length(variables('apps'))]","input":"[format('pe-{0}', variables('apps')[copyIndex('value')])]"}]}},
		"template":{"parameters":{"names":{"type":"array"}},"resources":[` + resource + `]}}}]`
}

func TestStateIsSavedAfterALoopIsPassedToAModule(t *testing.T) {
	t.Parallel()
	d := newDeployer(t)
	d.begin("", moduleWithLoop(d.endpoint("[parameters('names')[0]]", "")))
	d.wantRestored(t, "pe-orders")
}

// REDACTED is not a valid principal, so the role assignment would be missing after Load.
func TestSaveRejectsARoleAssignmentWithASecurePrincipal(t *testing.T) {
	t.Parallel()
	const name, reader = "11111111-1111-4111-8111-111111111111", "acdd72a7-3385-48ef-bd42-f606fba81ae7"
	d := newDeployer(t)
	d.begin(`"principalId":{"value":"22222222-2222-4222-8222-222222222222"}`, `"parameters":{"principalId":{"type":"securestring"}},"resources":[
		{"type":"Microsoft.Authorization/roleAssignments","apiVersion":"2022-04-01","name":"`+name+`","properties":{"principalType":"ServicePrincipal",
		"principalId":"[parameters('principalId')]","roleDefinitionId":"[subscriptionResourceId('Microsoft.Authorization/roleDefinitions', '`+reader+`')]"}}]`)
	if d.sim.Save(new(strings.Builder)) == nil {
		t.Error("Save succeeded, want an error")
	}
}

func TestSecretInALoopForAModuleIsNotSaved(t *testing.T) {
	t.Parallel()
	d := newDeployer(t)
	d.begin("", strings.NewReplacer(`"names"`, `"password"`, "[format('pe-{0}', variables('apps')[copyIndex('value')])]", "k3x7q2").Replace(moduleWithLoop(d.endpoint("orders", ""))))
	if d.wantRestored(t, "orders"); strings.Contains(saved(t, d.sim), "k3x7q2") {
		t.Error("the state contains the secret")
	}
}
