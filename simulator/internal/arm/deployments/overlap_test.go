package deployments_test

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/armtest"
)

func TestSubnetsWithoutAnOrderConflict(t *testing.T) {
	t.Parallel()
	network := func(name string) string {
		return `"` + name + `":{"type":"Microsoft.Network/virtualNetworks","apiVersion":"2024-05-01","name":"` + name + `","location":"eastus2",
			"properties":{"addressSpace":{"addressPrefixes":["10.0.0.0/16"]}}},`
	}
	subnet := func(symbol, name, index, more string) string {
		return `"` + symbol + `":{"type":"Microsoft.Network/virtualNetworks/subnets","apiVersion":"2024-05-01","name":"` + name + `",
			"properties":{"addressPrefix":"[format('10.0.{0}.0/24', ` + index + `)]"}` + more + `}`
	}
	const afterNetworks = `,"dependsOn":["v","w"]`
	networks, first := network("v")+network("w"), subnet("a", "v/a", "1", afterNetworks)+","
	loop := func(mode, more string) string {
		return symbolic(networks + subnet("all", "[format('v/s{0}', copyIndex())]", "copyIndex()", afterNetworks+`,"copy":{"name":"all","count":2`+mode+`}`+more))
	}
	armtest.RunAll(t, newWorld, map[string][]armtest.Step{
		"two subnets":   fails(symbolic(networks+first+subnet("b", "v/b", "2", afterNetworks)), "AnotherOperationInProgress"),
		"parallel loop": fails(loop(``, ``), "AnotherOperationInProgress"),
		"serial loop":   succeeds(loop(`,"mode":"serial","batchSize":1`, ``)),
		"retryOn":       succeeds(loop(``, option("retryOn", `["AnotherOperationInProgress"],3`))),
		"dependsOn":     succeeds(symbolic(networks + first + subnet("b", "v/b", "2", `,"dependsOn":["a"]`))),
		"two networks":  succeeds(symbolic(networks + first + subnet("b", "w/b", "2", afterNetworks))),
	})
}
