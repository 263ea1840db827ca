package network

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/armtest"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

const subnetPath = "virtualNetworks/net/subnets/s"

// subnetWith returns the body of a subnet with one more property.
func subnetWith(property string) string {
	return `{"name":"s","properties":{"addressPrefix":"10.0.0.0/24",` + property + `}}`
}

func networkWith(subnet string) string {
	return `{"location":"eastus2","properties":{"addressSpace":{"addressPrefixes":["10.0.0.0/16"]},"subnets":[` + subnet + `]}}`
}

func worldWithProtectedSubnet(t *testing.T) *armtest.World {
	t.Helper()
	w := newWorld()
	w.Run(t, []armtest.Step{
		{Do: "PUT networkSecurityGroups/filter", Body: `{"location":"eastus2"}`, Status: 201},
		{Do: "PUT virtualNetworks/net", Body: networkWith(subnetWith(`"networkSecurityGroup":{"id":"$NET/networkSecurityGroups/filter"}`)), Status: 201},
	})
	return w
}

func TestReferenceWithoutID(t *testing.T) {
	t.Parallel()
	nic := func(own, ofConfiguration string) string {
		return `{"location":"eastus2","properties":{` + own + `"ipConfigurations":[{"name":"c","properties":{` + ofConfiguration + `"subnet":{"id":"$NET/` + subnetPath + `"}}}]}}`
	}
	tests := map[string][]armtest.Step{}
	for _, empty := range []string{`{}`, `{"id":null}`} {
		for name, test := range map[string]struct{ path, body, property string }{
			"security group":    {subnetPath, subnetWith(`"networkSecurityGroup":` + empty), "networkSecurityGroup"},
			"route table":       {subnetPath, subnetWith(`"routeTable":` + empty), "routeTable"},
			"NAT gateway":       {subnetPath, subnetWith(`"natGateway":` + empty), "natGateway"},
			"inline subnet":     {"virtualNetworks/net", networkWith(subnetWith(`"networkSecurityGroup":` + empty)), "networkSecurityGroup"},
			"interface's group": {"networkInterfaces/n", nic(`"networkSecurityGroup":`+empty+`,`, ``), "networkSecurityGroup"},
			"public IP address": {"networkInterfaces/n", nic(``, `"publicIPAddress":`+empty+`,`), "publicIPAddress"},
		} {
			tests[name+" "+empty] = []armtest.Step{
				{Do: "PUT " + test.path, Body: test.body, Status: 400, Code: "InvalidRequestFormat", Has: "MissingJsonReferenceId & Path properties." + test.property + "."},
				{Do: "GET " + subnetPath, Status: 200, Shows: map[string]string{"properties.networkSecurityGroup.id": `"$NET/networkSecurityGroups/filter"`}},
			}
		}
	}
	for name, none := range map[string]string{"null": `null`, "empty string": `""`, "inline definition": `{"properties":{"securityRules":[]}}`} {
		tests[name] = []armtest.Step{
			{Do: "PUT " + subnetPath, Body: subnetWith(`"networkSecurityGroup":` + none), Status: 200, Hides: []string{"properties.networkSecurityGroup"}},
		}
	}
	tests["empty ID"] = []armtest.Step{{Do: "PUT " + subnetPath, Body: subnetWith(`"networkSecurityGroup":{"id":""}`), Status: 400, Code: "LinkedInvalidPropertyId"}}
	armtest.RunAll(t, worldWithProtectedSubnet, tests)
}

func TestOlderStateFilesAcceptAReferenceWithoutID(t *testing.T) {
	t.Parallel()
	w := worldWithProtectedSubnet(t)
	w.State.Under(kernel.ReferencesNeedIDs-1, func() {
		w.Run(t, []armtest.Step{
			{Do: "PUT " + subnetPath, Body: subnetWith(`"networkSecurityGroup":{}`), Status: 200, Hides: []string{"properties.networkSecurityGroup"}},
		})
	})
}
