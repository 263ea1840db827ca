package extension_test

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/armtest"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/privatedns"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/traffic"
)

const (
	dnsRoleID   = "/b12aa53e-6015-4669-85d0-8515ebb3ae7f"
	dnsRoleName = "Private DNS Zone Contributor"
	dnsRoles    = "GET $G" + definitions + "?api-version=2022-04-01&$filter=roleName%20eq%20'Private%20DNS%20Zone%20Contributor'"
)

// defineReader returns the step that creates a custom role which can only read.
func defineReader(id, name string, status int) armtest.Step {
	return armtest.Step{Do: "PUT $G" + definitions + id, Status: status,
		Body: `{"properties":{"roleName":"` + name + `","assignableScopes":["/subscriptions/$S"],"permissions":[{"actions":["*/read"]}]}}`}
}

func TestDNSZoneContributor(t *testing.T) {
	t.Parallel()
	only := func(id, typ string) armtest.Step {
		return armtest.Step{Do: dnsRoles, Status: 200, Hides: []string{"value.1"},
			Shows: map[string]string{"value.0.name": `"` + id[1:] + `"`, "value.0.properties.type": `"` + typ + `"`}}
	}
	for name, test := range map[string]struct {
		setup      []armtest.Step
		assigned   string
		zoneStatus int
	}{
		"built in": {[]armtest.Step{
			only(dnsRoleID, "BuiltInRole"),
			{Do: "GET $G" + definitions + dnsRoleID, Status: 200, Shows: map[string]string{"properties.roleName": `"` + dnsRoleName + `"`}},
			{Do: "GET $G" + definitions + second, Status: 404, Code: "RoleDefinitionDoesNotExist"},
		}, dnsRoleID, 202},
		"replaced by name": {[]armtest.Step{
			defineReader(second, dnsRoleName, 201), only(second, "CustomRole"), defineReader(first, dnsRoleName, 409),
		}, second, 403},
		"replaced by name in another case": {[]armtest.Step{defineReader(second, "Private Dns Zone Contributor", 201), only(second, "CustomRole")}, second, 403},
		"replaced by name and ID":          {[]armtest.Step{defineReader(dnsRoleID, dnsRoleName, 201), only(dnsRoleID, "CustomRole")}, dnsRoleID, 403},
		"replaced by ID": {[]armtest.Step{
			defineReader(dnsRoleID, "Zones", 201), {Do: dnsRoles, Status: 200, Hides: []string{"value.0"}},
		}, dnsRoleID, 403},
		"restored": {[]armtest.Step{
			defineReader(second, dnsRoleName, 201), {Do: "DELETE $G" + definitions + second, Status: 200}, only(dnsRoleID, "BuiltInRole"),
		}, dnsRoleID, 202},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := armtest.New(traffic.Provider, privatedns.Provider)
			caller := w.State.Entra.Principals[w.State.Entra.AddPrincipal().ClientID]
			w.Run(t, append(test.setup, armtest.Step{Do: "PUT $G" + assignments + first, Status: 201,
				Body: `{"properties":{"roleDefinitionId":"` + definitions + test.assigned + `","principalId":"` + caller.ObjectID + `"}}`}))
			w.Owner = caller.ClientID
			w.Run(t, []armtest.Step{
				{Do: "PUT privateDnsZones/db.example?api-version=2024-06-01", Body: `{"location":"global"}`, Status: test.zoneStatus},
				{Do: "PUT routeTables/a", Body: `{"location":"eastus2"}`, Status: 403},
			})
		})
	}
}

// The manual advises defining a missing built-in role as a custom role with its name and ID.
func TestCustomRoleStandsInForAMissingBuiltInRole(t *testing.T) {
	t.Parallel()
	const id = "/17d1049b-9a84-46fb-8f53-869881c3d3ab"
	armtest.New().Run(t, []armtest.Step{
		{Do: "GET $G" + definitions + id, Status: 404},
		defineReader(id, "Storage Account Contributor", 201),
		{Do: "GET $G" + definitions + id, Status: 200, Shows: map[string]string{"properties.roleName": `"Storage Account Contributor"`}},
		defineReader(second, "Reader", 409),
	})
}
