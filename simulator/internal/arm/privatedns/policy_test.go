package privatedns_test

import (
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/armtest"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/network"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/privatedns"
)

func TestZonesWithResolutionPolicy(t *testing.T) {
	t.Parallel()
	for zone, status := range map[string]int{
		"privatelink.blob.core.windows.net":    202,
		"privatelink-global.wvd.microsoft.com": 202,
		"eastus2.privatelink.afs.azure.net":    202,
		"db.example":                           400,
	} {
		w := armtest.New(network.Provider, privatedns.Provider)
		w.Pause = time.Minute
		w.Run(t, []armtest.Step{
			{Do: "PUT virtualNetworks/v", Status: 201, Body: `{"location":"eastus2","properties":{"addressSpace":{"addressPrefixes":["10.0.0.0/16"]}}}`},
			{Do: "PUT privateDnsZones/" + zone + "?2024-06-01", Status: 202, Body: `{"location":"global"}`},
			{Do: "PUT privateDnsZones/" + zone + "/virtualNetworkLinks/l?2024-06-01", Status: status,
				Body: `{"location":"global","properties":{"registrationEnabled":false,"resolutionPolicy":"Default","virtualNetwork":{"id":"$NET/virtualNetworks/v"}}}`},
		})
	}
}
