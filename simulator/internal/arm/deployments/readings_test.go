package deployments_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/alloctest"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/armtest"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

const (
	readNetwork = `reference('$NET/virtualNetworks/net', '2024-05-01')`
	readSubnet  = `reference('$NET/virtualNetworks/net/subnets/first', '2024-05-01')`
	serially    = `,"mode":"serial","batchSize":1`
)

// worldWithNetwork has the virtual network net with the subnet first, and a storage account for endpoints.
func worldWithNetwork(t *testing.T) *armtest.World {
	t.Helper()
	w := world()
	w.Run(t, []armtest.Step{
		{Do: "PUT virtualNetworks/net", Status: 201, Body: `{"location":"eastus2","properties":{"addressSpace":{"addressPrefixes":["10.0.0.0/16"]},
			"subnets":[{"name":"first","properties":{"addressPrefix":"10.0.0.0/20"}}]}}`},
		{Do: "PUT Microsoft.Storage/storageAccounts/data", Body: `{"location":"eastus2","kind":"StorageV2","sku":{"name":"Standard_LRS"}}`, Status: 202},
		{Do: "GET virtualNetworks/net", Status: 200, Wait: ended},
	})
	return w
}

// endpointIn returns a private endpoint in the subnet that an expression selects. more has further
// properties of the resource, each with a trailing comma.
func endpointIn(name, more, subnetID string) string {
	return `{"type":"Microsoft.Network/privateEndpoints","apiVersion":"2024-05-01","name":"` + name + `","location":"eastus2",` + more +
		`"properties":{"subnet":{"id":"[` + subnetID + `]"},"privateLinkServiceConnections":[{"name":"c","properties":
		{"privateLinkServiceId":"$G/providers/Microsoft.Storage/storageAccounts/data","groupIds":["blob"]}}]}}`
}

// subnetAt returns a subnet whose range is computed from the network's address space.
func subnetAt(name, more, index string) string {
	return `{"type":"Microsoft.Network/virtualNetworks/subnets","apiVersion":"2024-05-01","name":"` + name + `",` + more +
		`"properties":{"addressPrefix":"[cidrSubnet(` + readNetwork + `.addressSpace.addressPrefixes[0], 24, ` + index + `)]"}}`
}

func subnetNamed(name string) string {
	return `first(filter(` + readNetwork + `.subnets, lambda('s', equals(lambdaVariables('s').name, ` + name + `))))`
}

// withOutput returns a template with the output o, which contains the value of an expression in an array.
func withOutput(expression string, list ...string) string {
	return `{"outputs":{"o":{"type":"array","value":["[` + expression + `]"]}},` + resources(list...)[1:]
}

func hasOutput(name, want string) armtest.Step {
	return shows("Microsoft.Resources/deployments/"+name, "properties.outputs.o.value", "["+want+"]")
}

// copies returns the copy property of a resource, with a trailing comma.
func copies(count int, mode string) string {
	return fmt.Sprintf(`"copy":{"name":"all","count":%d%s},`, count, mode)
}

func TestReferenceShowsEarlierWrites(t *testing.T) {
	t.Parallel()
	const (
		afterAdd  = `"dependsOn":["add"],`
		numbered  = "[format('m{0}', copyIndex(100))]"
		ownNumber = `int(skip(deployment().name, 1))`
		count     = `length(` + readNetwork + `.subnets)`
		readOther = `reference('$G/providers/Microsoft.Resources/deployments/other', '2022-09-01').outputs.o.value[0]`
	)
	add := innerModule("add", ``, ``, resources(subnetAt("net/added", ``, "200")))
	ownSubnet := subnetAt("[format('net/{0}', deployment().name)]", ``, ownNumber)
	update := `{"type":"Microsoft.Network/virtualNetworks","apiVersion":"2024-05-01","name":"net","location":"eastus2",
		"properties":{"addressSpace":"[` + readNetwork + `.addressSpace]","subnets":"[` + readNetwork + `.subnets]"}}`
	afterPrevious := `if(equals(copyIndex(), 0), 100, add(1, int(split(` + subnetNamed(`format('s{0}', sub(copyIndex(), 1))`) + `.properties.addressPrefix, '.')[2])))`
	chained := `"dependsOn":["[if(equals(copyIndex(), 0), 'start', format('m{0}', copyIndex(99)))]"],`

	// What-if reads the network as it is, so it cannot look up a subnet that does not exist yet.
	deploys := func(template string, then ...armtest.Step) []armtest.Step { return succeeds(template, then...)[1:] }
	armtest.RunAll(t, worldWithNetwork, map[string][]armtest.Step{
		"an update keeps a new subnet": succeeds(resources(add, innerModule("update", afterAdd, ``, resources(update))),
			shows("virtualNetworks/net/subnets/added", "properties.addressPrefix", `"10.0.200.0/24"`)),
		"a module finds a new subnet": deploys(resources(add, innerModule("use", afterAdd, ``, resources(endpointIn("e", ``, subnetNamed(`'added'`)+".id")))),
			shows("privateEndpoints/e", "properties.subnet.id", `"$NET/virtualNetworks/net/subnets/added"`)),
		"outputs": succeeds(withOutput(count, subnetAt("net/added", ``, "200")), hasOutput("d", "2")),
		"a serial loop": deploys(resources(subnetAt("[format('net/s{0}', copyIndex())]", copies(3, serially), afterPrevious)),
			shows("virtualNetworks/net/subnets/s2", "properties.addressPrefix", `"10.0.102.0/24"`)),
		"serial modules": succeeds(resources(innerModule(numbered, copies(3, serially), `"n":{"value":"[`+count+`]"}`, `{"parameters":{"n":{"type":"int"}},`+withOutput(`parameters('n')`, ownSubnet)[1:])),
			hasOutput("m100", "1"), hasOutput("m102", "3")),
		"chained modules": succeeds(resources(table("start", ``), innerModule(numbered, copies(3, ``)+chained, `"n":{"value":"[`+count+`]"}`, `{"parameters":{"n":{"type":"int"}},`+withOutput(`parameters('n')`, ownSubnet)[1:])),
			hasOutput("m100", "1"), hasOutput("m102", "3")),
		"a parallel module's own write": deploys(resources(innerModule(numbered, copies(2, ``), ``, withOutput(subnetNamed(`deployment().name`)+".name", ownSubnet))),
			hasOutput("m100", `"m100"`), hasOutput("m101", `"m101"`)),
		"a module that only has outputs": append(
			deploys(resources(innerModule("other", ``, ``, withOutput(`'old'`)))),
			armtest.Step{Do: "PUT " + deployment, Status: 200, Body: sent(resources(
				innerModule("before", ``, ``, withOutput(readOther)),
				innerModule("other", `"dependsOn":["before"],`, ``, withOutput(`'new'`)),
				innerModule("after", `"dependsOn":["other"],`, ``, withOutput(readOther))), ``)},
			armtest.Step{Do: "GET " + deployment, Status: 200, Wait: ended}, hasOutput("before", `"old"`), hasOutput("after", `"new"`)),
	})
}

// Each expression is evaluated before and after an endpoint is added, which is no write to the network.
func TestReferenceShowsTheUsersOfASubnet(t *testing.T) {
	t.Parallel()
	const properties = readNetwork + `.subnets[0].properties`
	tests := map[string][]armtest.Step{}
	for name, hasEndpoint := range map[string]string{
		"safe access":     `not(empty(tryGet(` + properties + `, 'privateEndpoints')))`,
		"other case":      `not(empty(tryGet(` + properties + `, 'IPCONFIGURATIONS')))`,
		"subnet":          `equals(tryGet(` + readSubnet + `, 'purpose'), 'PrivateEndpoints')`,
		"full":            `contains(reference('$NET/virtualNetworks/net', '2024-05-01', 'Full').properties.subnets[0].properties, 'purpose')`,
		"fallback":        `greater(length(coalesce(tryGet(` + readSubnet + `, 'privateEndpoints'), createArray())), 0)`,
		"contains":        `contains(` + properties + `, 'privateEndpoints')`,
		"keys":            `contains(objectKeys(` + readSubnet + `), 'privateEndpoints')`,
		"text":            `contains(string(` + readNetwork + `), 'ipConfigurations')`,
		"lambda":          `not(empty(filter(` + readNetwork + `.subnets, lambda('s', contains(lambdaVariables('s').properties, 'purpose')))))`,
		"copy":            `contains(union(` + properties + `, createObject()), 'purpose')`,
		"part of a value": `contains(createObject('a', ` + readSubnet + `).a, 'purpose')`,
	} {
		tests[name] = succeeds(resources(
			innerModule("before", ``, ``, withOutput(hasEndpoint)),
			endpointIn("e", `"dependsOn":["before"],`, readNetwork+".subnets[0].id"),
			innerModule("after", `"dependsOn":["e"],`, ``, withOutput(hasEndpoint)),
		), hasOutput("before", "false"), hasOutput("after", "true"))
	}
	armtest.RunAll(t, worldWithNetwork, tests)
}

// Each expression is evaluated before and after a write to the network or one of its parts.
func TestReferenceShowsTheSettingsAndPartsOfANetwork(t *testing.T) {
	t.Parallel()
	const (
		afterRead = `"dependsOn":["before"],`
		full      = `reference('$NET/virtualNetworks/NET', '2024-05-01', 'Full')`
		update    = `{"type":"Microsoft.Network/virtualNetworks","apiVersion":"2024-05-01","name":"net","location":"eastus2","tags":{"team":"billing"},
			"properties":{"addressSpace":{"addressPrefixes":["10.0.0.0/16","10.1.0.0/16"]}}}`
	)
	add := subnetAt("net/added", ``, "200")
	tests := map[string][]armtest.Step{}
	for name, test := range map[string]struct{ write, showsWrite string }{
		"address space": {update, `equals(length(` + readNetwork + `.addressSpace.addressPrefixes), 2)`},
		"other case":    {update, `equals(length(` + full + `.properties.addressSpace.addressPrefixes), 2)`},
		"tags":          {update, `not(empty(tryGet(` + full + `, 'tags')))`},
		"subnets":       {add, `equals(length(` + full + `.properties.subnets), 2)`},
		"safe access":   {add, `not(empty(tryGet(tryGet(` + readNetwork + `, 'subnets'), 1)))`},
		"text":          {add, `contains(string(` + readNetwork + `), 'added')`},
		"peerings":      {spoke("'spoke'", "1"), `not(empty(` + readNetwork + `.virtualNetworkPeerings))`},
	} {
		tests[name] = succeeds(resources(
			innerModule("before", ``, ``, withOutput(test.showsWrite)),
			innerModule("write", afterRead, ``, resources(test.write)),
			innerModule("after", `"dependsOn":["write"],`, ``, withOutput(test.showsWrite)),
		), hasOutput("before", "false"), hasOutput("after", "true"))
	}
	armtest.RunAll(t, worldWithNetwork, tests)
}

// spoke returns a virtual network that uses the DNS servers of net, and a peering from net to it. The arguments
// are expressions.
func spoke(name, index string) string {
	return `{"type":"Microsoft.Network/virtualNetworks","apiVersion":"2024-05-01","name":"[` + name + `]","location":"eastus2","properties":{
		"addressSpace":{"addressPrefixes":["[cidrSubnet('172.16.0.0/12', 24, ` + index + `)]"]},"dhcpOptions":"[tryGet(` + readNetwork + `, 'dhcpOptions')]"}},
		{"type":"Microsoft.Network/virtualNetworks/virtualNetworkPeerings","apiVersion":"2024-05-01","name":"[format('net/{0}', ` + name + `)]",
		"dependsOn":["[resourceId('Microsoft.Network/virtualNetworks', ` + name + `)]"],
		"properties":{"remoteVirtualNetwork":{"id":"[resourceId('Microsoft.Network/virtualNetworks', ` + name + `)]"}}}`
}

// The network's response lists every subnet and peering. Azure adds those only one at a time.
func TestSerialLoopsThatExtendTheirNetworkTakeLinearWork(t *testing.T) {
	testsize.SkipIfShortUnlessSelected(t)
	const numbered, ownNumber = "[format('m{0}', copyIndex(300))]", `int(skip(deployment().name, 1))`
	small := strings.NewReplacer(", 24, ", ", 28, ").Replace
	for shape, template := range map[string]func(n int) string{
		"subnets": func(n int) string {
			return resources(small(subnetAt("[format('net/m{0}', copyIndex(300))]", copies(n, serially), "copyIndex(300)")))
		},
		"modules with subnets": func(n int) string {
			return resources(innerModule(numbered, copies(n, serially), ``, resources(small(subnetAt("[format('net/{0}', deployment().name)]", ``, ownNumber)))))
		},
		"modules with peerings": func(n int) string {
			return resources(innerModule(numbered, copies(n, serially), ``, resources(spoke("deployment().name", ownNumber))))
		},
	} {
		t.Run(shape, func(t *testing.T) {
			allocated := func(n int) float64 {
				w, steps := worldWithNetwork(t), succeeds(template(n))
				steps = append(steps, steps[0], armtest.Step{Do: steps[1].Do, Body: steps[1].Body, Status: 200}, steps[2])
				return float64(alloctest.Bytes(func() { w.Run(t, steps) }))
			}
			if growth := allocated(240) / allocated(30); growth > 12 {
				t.Errorf("8 times the iterations allocated %.1f times the memory", growth)
			}
		})
	}
}

// The network's response lists every endpoint.
func TestEndpointsThatReadTheirNetworkTakeLinearWork(t *testing.T) {
	testsize.SkipIfShortUnlessSelected(t)
	const name, firstSubnet = "[format('orders-production-{0}', copyIndex())]", readNetwork + ".subnets[0].id"
	inner := resources(endpointIn("[deployment().name]", ``, firstSubnet))
	for shape, template := range map[string]func(n int) string{
		"parallel loop":    func(n int) string { return resources(endpointIn(name, copies(n, ``), firstSubnet)) },
		"serial loop":      func(n int) string { return resources(endpointIn(name, copies(n, serially), firstSubnet)) },
		"subnet by name":   func(n int) string { return resources(endpointIn(name, copies(n, ``), subnetNamed(`'first'`)+".id")) },
		"parallel modules": func(n int) string { return resources(innerModule(name, copies(n, ``), ``, inner)) },
		"separate modules": func(n int) string {
			modules := make([]string, n)
			for i := range modules {
				modules[i] = innerModule(fmt.Sprint("orders-production-", i), ``, ``, inner)
			}
			return resources(modules...)
		},
	} {
		t.Run(shape, func(t *testing.T) {
			allocated := func(n int) float64 {
				w, steps := worldWithNetwork(t), succeeds(template(n))
				last := fmt.Sprint("privateEndpoints/orders-production-", n-1)
				steps = append(steps, steps[0],
					armtest.Step{Do: "GET $Location", Status: 200, Wait: ended, Has: last + `","changeType":"NoChange"`},
					armtest.Step{Do: steps[1].Do, Body: steps[1].Body, Status: 200}, steps[2])
				return float64(alloctest.Bytes(func() { w.Run(t, steps) }))
			}
			if growth := allocated(790) / allocated(100); growth > 12 {
				t.Errorf("8 times the endpoints allocated %.1f times the memory", growth)
			}
		})
	}
}

func TestOlderStateFilesKeepTheirTemplateFailures(t *testing.T) {
	t.Parallel()
	kindless := strings.NewReplacer(`"kind":"BlobStorage",`, ``, `"data"`, `"logs"`).Replace(account)
	lookUp := resources(
		innerModule("add", ``, ``, resources(subnetAt("net/added", ``, "200"))),
		innerModule("use", `"dependsOn":["add"],`, ``, resources(endpointIn("e", ``, readNetwork+".subnets[1].id"))))
	w := worldWithNetwork(t)
	w.State.Under(kernel.FreshReads-1, func() {
		w.Run(t, []armtest.Step{
			{Do: "PUT " + deployment, Body: sent(withOutput(`coalesce(1, div(1, 0))`), ``), Status: 400, Code: "InvalidTemplate"},
			{Do: "PUT " + deployment, Body: sent(lookUp, ``), Status: 201},
			{Do: "GET " + deployment, Status: 200, Wait: ended, Has: `"provisioningState":"Failed" & out of bounds`},
			{Do: "PUT " + deployment, Body: sent(resources(kindless), ``), Status: 200},
			{Do: "GET " + deployment, Status: 200, Wait: ended, Code: "MissingRequiredAccountProperty"},
		})
	})
}
