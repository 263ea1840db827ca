package simulator_test

import (
	"strings"
	"testing"
	"time"
)

// restart saves and loads the simulator twice, and checks that the state does not contain the secret.
func (u azureUser) restart(secret string) azureUser {
	u.t.Helper()
	for range 2 {
		state := saved(u.t, u.sim)
		if secret != "" && strings.Contains(state, secret) {
			u.t.Errorf("the state contains %s: %s", secret, state)
		}
		loaded, err := loadText(state)
		if err != nil {
			u.t.Fatal(err)
		}
		u.sim = loaded
	}
	return u
}

func networkResource(typ, name, properties string) string {
	return `{"type":"Microsoft.Network/` + typ + `","apiVersion":"2024-05-01","name":"` + name + `","location":"eastus2",` + properties + `}`
}

func securityGroup(port, sources string) string {
	return networkResource("networkSecurityGroups", "db", `"properties":{"securityRules":[{"name":"sql","properties":{"priority":100,"access":"Allow",
		"direction":"Inbound","protocol":"Tcp","sourcePortRange":"*","destinationPortRange":"`+port+`","sourceAddressPrefixes":["`+sources+`"],"destinationAddressPrefix":"*"}}]}`)
}

func TestSecureValuesAreSavedOnlyWhereAzureShowsThem(t *testing.T) {
	t.Parallel()
	const password, p = "Zq7-vvk2-Hh93xw", "[parameters('p')]"
	table := func(name, tags string) string { return networkResource("routeTables", name, `"tags":`+tags) }
	for name, test := range map[string]struct{ typ, value, resource, secret, path, shown string }{
		"port": {"securestring", `"43817"`, securityGroup(p, "10.1.0.0/16"), "", "networkSecurityGroups/db", `"destinationPortRange":"43817"`},
		"address in an object": {"secureObject", `{"range":"10.7.0.0/16","key":"` + password + `"}`, securityGroup("80", "[parameters('p').range]"),
			password, "networkSecurityGroups/db", `["10.7.0.0/16"]`},
		"number": {"secureObject", `{"minutes":17}`, networkResource("natGateways", "n", `"sku":{"name":"Standard"},"properties":{"idleTimeoutInMinutes":"[parameters('p').minutes]"}`),
			"", "natGateways/n", `"idleTimeoutInMinutes":17`},
		"unused address":    {"securestring", `"198.51.100.77"`, table("t", `{}`), "198.51.100.77", "routeTables/t", "Succeeded"},
		"unused key":        {"secureObject", `{"a":[{"` + password + `":1}]}`, table("a", `{}`), password, "routeTables/a", "Succeeded"},
		"name by chance":    {"securestring", `"staging1"`, table("[format('t-{0}{1}', 'staging', 1)]", `{}`), "staging1", "routeTables/t-staging1", "Succeeded"},
		"value of a tag":    {"securestring", `"` + password + `"`, table("t", `{"a":"`+p+`"}`), password, "routeTables/t", `"a":"REDACTED"`},
		"names of the tags": {"secureObject", `{"costCenter":"` + password + `"}`, table("t", `"`+p+`"`), password, "routeTables/t", `"costCenter":"REDACTED"`},
		"tags in JSON text": {"securestring", `"{\"tags\":{\"team\":\"` + password + `\"}}"`, table("t", `"[json(parameters('p')).tags]"`),
			password, "routeTables/t", `"tags":{"team":"REDACTED"}`},
		"tags from a list": {"secureObject", `{"l":[{"k":"team","v":"` + password + `"}]}`,
			table("t", `"[toObject(parameters('p').l, lambda('x', lambdaVariables('x').k), lambda('x', lambdaVariables('x').v))]"`),
			password, "routeTables/t", `"tags":{"team":"REDACTED"}`},
		"name of a tag":          {"securestring", `"team"`, table("t", `{"`+p+`":"v"}`), "", "routeTables/t", `"tags":{"team":"v"}`},
		"computed name of a tag": {"securestring", `"team"`, table("t", `"[createObject(parameters('p'), 'v')]"`), "", "routeTables/t", `"tags":{"team":"v"}`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			u := newAzureUser(t)
			u.begin(`"p":{"value":`+test.value+`}`, `"parameters":{"p":{"type":"`+test.typ+`"}},"resources":[`+test.resource+`]`)
			u.sim.Advance(time.Hour)
			u.restart(test.secret).send("GET", "$NET/"+test.path, "", 200, test.shown)
		})
	}
}

// secureModule returns the module m, which receives a value as its secure parameter p.
func secureModule(value, sections string) string {
	return `{"type":"Microsoft.Resources/deployments","apiVersion":"2022-09-01","name":"m","properties":{"mode":"Incremental","expressionEvaluationOptions":{"scope":"inner"},
		"parameters":{"p":{"value":"` + value + `"}},"template":{"parameters":{"p":{"type":"securestring"}},` + sections + `}}}`
}

func TestSecureIDIsSavedOnlyIfAResourceShowsIt(t *testing.T) {
	t.Parallel()
	const p = "[parameters('p')]"
	network := networkResource("virtualNetworks", "v", `"properties":{"addressSpace":{"addressPrefixes":["10.9.0.0/16"]},
		"subnets":[{"name":"a","properties":{"addressPrefix":"10.9.1.0/24","routeTable":{"id":"`+p+`"}}}]}`)
	for name, test := range map[string]struct {
		resource string
		want     bool
	}{
		"unused":      {"", false},
		"in a tag":    {networkResource("routeTables", "t", `"tags":{"a":"`+p+`"}`), false},
		"only read":   {networkResource("routeTables", "t", `"tags":{"a":"[reference(parameters('p'), '2024-05-01').provisioningState]"}`), false},
		"in a subnet": {network, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			u := newAzureUser(t)
			u.create("$NET/routeTables/hidden", `{"location":"eastus2"}`)
			id := u.providers + "Microsoft.Network/routeTables/hidden"
			before := strings.Count(saved(t, u.sim), id)
			u.begin(`"p":{"value":"`+id+`"}`, `"parameters":{"p":{"type":"securestring"}},"resources":[`+secureModule(p, `"resources":[`+test.resource+`]`)+`]`)
			u.sim.Advance(time.Hour)
			if got := strings.Count(saved(t, u.sim), id) > before; got != test.want {
				t.Errorf("the ID is saved with the deployment: got %t, want %t", got, test.want)
			}
			u.restart("").send("GET", u.providers+"Microsoft.Resources/deployments/main?api-version=2025-04-01", "", 200, `"provisioningState":"Succeeded"`)
		})
	}
}

func TestOutputThatFailsWithASecureValueIsSaved(t *testing.T) {
	t.Parallel()
	const late = "if(empty(reference('a')), '', parameters('p'))"
	for name, test := range map[string]struct{ secret, output, want string }{
		"the placeholder would succeed":        {"k~", "substring(" + late + ", 0, 5)", "omits the original message"},
		"the placeholder fails in another way": {"/subscriptions/s/resourceGroups/hidden", "reference(" + late + ", '2024-05-01').a", `"code":"NotSimulated"`},
		"the placeholder fails validation":     {"10.77.0.0/16", "concat(cidrHost(parameters('p'), 1), reference('a').missing)", `"code":"InvalidTemplate"`},
		"another cause keeps its message":      {"Zq7-vvk2", "reference('a').missing", "'missing'"},
	} {
		sections := `"resources":[` + networkResource("routeTables", "a", `"tags":{}`) + `],"outputs":{"o":{"type":"string","value":"[` + test.output + `]"}}`
		for deployment, sections := range map[string]string{
			"main": sections,
			"m":    `"resources":[` + secureModule("[parameters('p')]", sections) + "," + networkResource("routeTables", "after", `"dependsOn":["m"]`) + `]`,
		} {
			t.Run(name+" in "+deployment, func(t *testing.T) {
				t.Parallel()
				u := newAzureUser(t)
				u.begin(`"p":{"value":"`+test.secret+`"}`, `"parameters":{"p":{"type":"securestring"}},`+sections)
				running := u.restart(test.secret)
				running.sim.Advance(time.Hour)
				u.sim.Advance(time.Hour)
				for _, u := range []azureUser{running, u.restart(test.secret)} {
					for _, want := range []string{`"error":{"code":"DeploymentOutputEvaluationFailed"`, test.want} {
						u.send("GET", u.providers+"Microsoft.Resources/deployments/"+deployment+"?api-version=2025-04-01", "", 200, want)
					}
					u.send("GET", "$NET/routeTables/after", "", 404, "")
				}
			})
		}
	}
}

// Each deployment creates the route table "before", and fails before it creates "after".
func TestFailedDeploymentWithASecureValueIsSaved(t *testing.T) {
	t.Parallel()
	const p, unsupported = "[parameters('p')]", "SecurityRuleParameterContainsUnsupportedValue"
	module := func(parameter, resources string) string {
		return `{"type":"Microsoft.Resources/deployments","apiVersion":"2022-09-01","name":"m","properties":{"mode":"Incremental","expressionEvaluationOptions":{"scope":"inner"},
			"parameters":{"p":{"value":"[if(empty(reference('before')), '', parameters('p'))]"}},"template":{"parameters":{"p":` + parameter + `},"resources":[` + resources + `]}}}`
	}
	missingSubnet := deployer{subnet: p, service: "/subscriptions/s/resourceGroups/g/providers/Microsoft.Network/privateLinkServices/s"}.endpoint("orders", "")
	for name, test := range map[string]struct{ secret, resource, output, want string }{
		"the placeholder would succeed": {"Internet", securityGroup("80", p), "", unsupported},
		"in a module":                   {"Internet", module(`{"type":"securestring"}`, securityGroup("80", p)), "", unsupported},
		"a module's constraint":         {"k3~x7", module(`{"type":"securestring","minLength":6}`, ""), "", "InvalidTemplate"},
		"the placeholder fails in another way": {"10.9.0.7/24", networkResource("virtualNetworks", "v",
			`"properties":{"addressSpace":{"addressPrefixes":["10.9.0.0/16"]},"subnets":[{"name":"a","properties":{"addressPrefix":"`+p+`"}}]}`), "", "InvalidCIDRNotation"},
		"a missing resource":                {"/subscriptions/s/resourceGroups/g/providers/Microsoft.Network/virtualNetworks/hidden/subnets/a", missingSubnet, "", "InvalidResourceReference"},
		"another cause keeps its message":   {"Zq7-vvk2", securityGroup("80", "*"), "", "Unsupported value used: *"},
		"an output that was only validated": {"10.77.0.0/16", securityGroup("80", "*"), "[concat(cidrHost(parameters('p'), 1), reference('after').provisioningState)]", unsupported},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			u := newAzureUser(t)
			u.begin(`"p":{"value":"`+test.secret+`"}`, `"parameters":{"p":{"type":"securestring"}},"outputs":{"o":{"type":"string","value":"`+test.output+`"}},"resources":[`+
				networkResource("routeTables", "before", `"tags":{}`)+","+test.resource+","+networkResource("routeTables", "after", `"tags":{}`)+`]`)
			running := u.restart(test.secret)
			running.sim.Advance(time.Hour)
			u.sim.Advance(time.Hour)
			for _, u := range []azureUser{u, running, u.restart(test.secret)} {
				u.send("GET", u.providers+"Microsoft.Resources/deployments/main?api-version=2025-04-01", "", 200, test.want)
				u.send("GET", "$NET/routeTables/before", "", 200, "Succeeded")
				u.send("GET", "$NET/routeTables/after", "", 404, "")
			}
		})
	}
}
