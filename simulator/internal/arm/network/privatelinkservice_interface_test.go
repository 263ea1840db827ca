package network

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/armtest"
)

func TestInterfaceOfAService(t *testing.T) {
	t.Parallel()
	for _, withGroup := range []bool{false, true} {
		w := newWorld()
		w.Run(t, withService())
		service := arm.AllOf[*PrivateLinkService](w.State, "privateLinkServices")[0]
		deletion := "DELETE " + service.ID
		if withGroup {
			deletion = "DELETE " + service.Group.ID
		}
		const configs = "properties.ipConfigurations."
		w.Run(t, []armtest.Step{
			{Do: "GET " + service.nicID, Status: 200, Shows: map[string]string{
				configs + "0.name": `"one"`, configs + "0.properties.privateIPAddress": `"10.0.1.4"`, "properties.privateLinkService.id": `"` + service.ID + `"`,
			}},
			putService(200, "one", "two=10.0.1.9*"),
			{Do: "GET networkInterfaces", Status: 200, Shows: map[string]string{
				"value.0." + configs + "0.properties.privateIPAddress": `"10.0.1.9"`, "value.0." + configs + "0.properties.privateIPAllocationMethod": `"Static"`,
				"value.0." + configs + "1.properties.privateIPAddress": `"10.0.1.4"`, "value.0." + configs + "1.properties.primary": `false`,
			}},
			{Do: "PUT " + service.nicID, Body: `{"location":"eastus2"}`, Status: 400, Code: "CannotModifyNicAttachedToPrivateLinkService"},
			{Do: "DELETE " + service.nicID, Status: 400, Code: "NicInUseWithPrivateLinkService"},
			{Do: deletion, Status: 202},
			{Do: "GET " + service.nicID, Status: 404},
		})
	}
}
