package network

import (
	"strconv"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/armtest"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

func TestApplicationGroupLimits(t *testing.T) {
	t.Parallel()
	const otherNetwork, tooMany = "ApplicationSecurityGroupInDifferentVirtualNetwork", "ApplicationSecurityGroupsPerIpConfigurationLimitReached"
	for kind, properties := range map[string]string{
		"privateEndpoints":  `{MEMBER,"privateLinkServiceConnections":[{"name":"c","properties":{"privateLinkServiceId":"$NET/privateLinkServices/p"}}]}`,
		"networkInterfaces": `{"ipConfigurations":[{"name":"c","properties":{MEMBER}}]}`,
	} {
		// join puts a member into the groups with the numbers from first to last.
		join := func(name, network string, first, last, status int, code string) armtest.Step {
			var groups []string
			for i := first; i <= last; i++ {
				groups = append(groups, `{"id":"$NET/applicationSecurityGroups/g`+strconv.Itoa(i)+`"}`)
			}
			member := `"subnet":{"id":"$NET/virtualNetworks/` + network + `/subnets/n"},"applicationSecurityGroups":[` + strings.Join(groups, ",") + `]`
			body := `{"location":"eastus2","properties":` + strings.Replace(properties, "MEMBER", member, 1) + `}`
			return armtest.Step{Do: "PUT " + kind + "/" + name, Body: body, Status: status, Code: code}
		}
		setup := withService(armtest.Step{Do: "PUT virtualNetworks/w", Status: 201, Body: `{"location":"eastus2","properties":{` +
			`"addressSpace":{"addressPrefixes":["10.9.0.0/16"]},"subnets":[{"name":"n","properties":{"addressPrefix":"10.9.0.0/24"}}]}}`})
		for i := 1; i <= 22; i++ {
			setup = append(setup, armtest.Step{Do: "PUT applicationSecurityGroups/g" + strconv.Itoa(i), Body: `{"location":"eastus2"}`, Status: 201})
		}
		t.Run(kind, func(t *testing.T) {
			newWorld().Run(t, append(setup,
				join("a", "v", 1, 21, 400, tooMany),
				join("a", "v", 1, 20, 201, ""),
				join("b", "v", 1, 1, 201, ""),
				join("c", "w", 20, 21, 400, otherNetwork),
				join("a", "v", 1, 19, 200, ""),
				join("c", "w", 20, 21, 201, ""),
			))
		})
		t.Run(kind+" before the limits", func(t *testing.T) {
			w := newWorld()
			w.State.Under(kernel.ApplicationGroupsLimited-1, func() {
				w.Run(t, append(setup, join("a", "v", 1, 21, 201, ""), join("b", "w", 1, 1, 201, "")))
			})
			w.Run(t, []armtest.Step{join("a", "v", 1, 21, 200, ""), join("b", "w", 1, 1, 200, ""), join("a", "v", 1, 22, 400, tooMany)})
		})
	}
}
