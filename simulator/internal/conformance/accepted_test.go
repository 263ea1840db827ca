package conformance

import (
	"regexp"
	"strings"
	"testing"
)

type acceptedDifference struct {
	request, path *regexp.Regexp // match "METHOD URL" and the leaf
	reason        string
	when          func(want, got string) bool // nil: always
}

// acceptedDifferences are leaves in which the simulator differs on purpose.
var acceptedDifferences = []acceptedDifference{
	{
		regexp.MustCompile(`^GET .*/availablePrivateEndpointTypes`), regexp.MustCompile(`^body\.value`),
		"only what a private endpoint can reach here is listed", nil,
	},
	{
		regexp.MustCompile(`/publicIP(Addresses|Prefixes)`), regexp.MustCompile(`\.properties\.(ipAddress|ipPrefix)$`),
		"the simulator gives out addresses that nobody has", nil,
	},
	{
		regexp.MustCompile(`/backendAddressPools`), regexp.MustCompile(`\.loadBalancerBackendAddresses\[\d+\]\.properties\.ipAddress$`),
		"the address of a frontend is one that nobody has", func(_, got string) bool { return strings.HasPrefix(got, "198.18.") },
	},
	{
		regexp.MustCompile(`^GET [^?]*/resources\?`), regexp.MustCompile(`^body\.nextLink$`),
		"Azure's pages may be empty, the simulator has one page", nil,
	},
	{
		regexp.MustCompile(`/deployments/mock-deployment`), regexp.MustCompile(`^(body\.id|body\.name|Azure-Asyncoperation)$`),
		"the recorder renamed the deployment in requests alone", nil,
	},
	{
		regexp.MustCompile(`^GET .*/autoApprovedPrivateLinkServices`), regexp.MustCompile(`^body\.value`),
		"the services of everybody's subscriptions are listed", nil,
	},
	{
		regexp.MustCompile(`/virtualNetworks/`), regexp.MustCompile(`ipConfigurations\[\d+\]\.id$`),
		"Azure began to show a subnet's users in upper case in the course of 2023, under the same api-versions", strings.EqualFold,
	},
	{
		regexp.MustCompile(`/virtualNetworks`), regexp.MustCompile(`\.ipamPoolPrefixAllocations$`),
		"Azure showed it in the summer of 2024, and no more since October", nil,
	},
	{
		regexp.MustCompile(`(?i)^GET [^?]*/resourcegroups/[^/]+\?`), regexp.MustCompile(`^body\.tags\.(Creator|DateCreated)$`),
		"a policy of the subscription that was recorded tags its groups, some time after they were made", nil,
	},
	{
		regexp.MustCompile(`Microsoft.Network/`), regexp.MustCompile(`^(Azure-Asyncoperation|Location)$`),
		"some regions' servers were of another version at the time", otherVersion,
	},
	{
		regexp.MustCompile(`^GET .*/virtualNetworks/[^/]+\?`), regexp.MustCompile(`^Etag$`),
		"a virtual network had an ETag header until spring 2026, in all api-versions", onlyRecorded,
	},
	{
		regexp.MustCompile(`^PUT .*/networkInterfaces/`), regexp.MustCompile(`^Azure-Asyncn?o(peration|tification)$`),
		"an interface that was ready at once named an operation until 2024, in all api-versions", onlyRecorded,
	},
	{
		regexp.MustCompile(`^DELETE `), regexp.MustCompile(`^(body\.error\.(code|message)|Content-Type)$`),
		"below a group that is gone ARM names the group or the parent, as its caches have it; the simulator names the group",
		func(want, got string) bool {
			return strings.Contains(got, "ResourceGroupNotFound") || strings.HasPrefix(got, "Resource group ")
		},
	},
	{
		regexp.MustCompile(`^GET [^?]*/locations\?api-version=2022-12-01`), regexp.MustCompile(`^body\.value`),
		"Azure has more regions since, in another order, and each subscription has zones of its own", nil,
	},
	{
		regexp.MustCompile(`^GET [^?]*/resources\?`), regexp.MustCompile(`^body\.value`),
		"ARM's list lags behind, and has what is not simulated",
		func(want, got string) bool {
			return want == "[]" || want == "nothing" || got == "[]" || got == "nothing"
		},
	},
	{
		regexp.MustCompile(`/virtualNetworks`), regexp.MustCompile(`\.privateEndpointVNetPolicies$`), "Azure has shown it since autumn 2024", onlySimulated,
	},
	{
		regexp.MustCompile(`/virtualNetworks`), regexp.MustCompile(`\.enableVmProtection$`), "Azure showed it until 2021", onlyRecorded,
	},
	{
		regexp.MustCompile(`.`), regexp.MustCompile(`\.(fqdn|fqdns\[\d+\]|groupId|requiredMemberName|groupIds\[\d+\])$`),
		"a private endpoint leads to a storage account in place of a service that is not simulated",
		func(_, got string) bool { return strings.Contains(got, "transplanted") || got == "blob" },
	},
	{
		regexp.MustCompile(`/networkInterfaces`), regexp.MustCompile(`\.(macAddress|primary|virtualMachine\.id|hostedWorkloads(\[\d+\])?|enableAcceleratedNetworking)$`),
		"machines are not simulated", onlyRecorded,
	},
	{
		regexp.MustCompile(`/networkInterfaces`), regexp.MustCompile(`\.(auxiliarySku|disableTcpStateTracking)$`), "Azure has shown it since 2024, in all api-versions", onlySimulated,
	},
	{
		regexp.MustCompile(`api-version=2019-07-01`), regexp.MustCompile(`^body\.type$`), "the recorder has rewritten some api-versions", onlySimulated,
	},
	{
		regexp.MustCompile(`/virtualNetworkPeerings/.*api-version=2018`), regexp.MustCompile(`\.(doNotVerifyRemoteGateways|resourceGuid)$`), "Azure has shown it since 2020, in all api-versions", onlySimulated,
	},
	{
		regexp.MustCompile(`/(privateEndpoints|networkInterfaces)/`), regexp.MustCompile(`\.(customDnsConfigs|ipConfigurations)\[[1-9]\]\.`),
		"the service of the endpoint has more members than the storage account in its place", onlyRecorded,
	},
	{
		regexp.MustCompile(`.`), regexp.MustCompile(`^body(\.value\[\d+\])?\.tags\.(created|Created)`), "a policy of the subscription that was recorded tags what is made", onlyRecorded,
	},
	{
		regexp.MustCompile(`/natGateways`), regexp.MustCompile(`\.properties\.(type|scope)$`), "Azure named the scope of a NAT gateway type until spring 2026", nil,
	},
	{
		regexp.MustCompile(`/(routeTables|natGateways)`), regexp.MustCompile(`\.(disablePeeringRoute|privateIPAddresses)$`), "some regions show it", onlyRecorded,
	},
	{
		regexp.MustCompile(`Microsoft.Storage/`), regexp.MustCompile(`\.networkAcls\.bypass$`), "new accounts have had None since summer 2026 in some subscriptions", func(want, _ string) bool { return want == "None" },
	},
	{
		regexp.MustCompile(`/operationresults/|Microsoft.Storage/`), regexp.MustCompile(`^(Location|Content-Type)$`), "it was cut from some recordings", onlySimulated,
	},
	{
		regexp.MustCompile(`[0-9]/providers/Microsoft.Authorization/locks\?`), regexp.MustCompile(`^body\.value`), "the subscription has other locks, and the recorder has renamed this one", nil,
	},
	{
		regexp.MustCompile(`/roleDefinitions\?api-version|/roleAssignments\?`), regexp.MustCompile(`^body\.value`), "Azure has more roles, and the subscription has given some to others", nil,
	},
	{
		regexp.MustCompile(`/roleDefinitions\?`), regexp.MustCompile(`\.(description|id|name)$`), "roles have no description, and the recorder has replaced their names", nil,
	},
	{
		regexp.MustCompile(`/deployments/`), regexp.MustCompile(`^body\.properties\.parameters\..*\.value$`), "null is shown until the deployment is stored", func(want, got string) bool { return want == "null" && got == "nothing" },
	},
	{
		regexp.MustCompile(`/(deployments/|resourcegroups)\?`), regexp.MustCompile(`^body\.nextLink$`), "Azure's pages may be empty, the simulator has one page", onlyRecorded,
	},
	{
		regexp.MustCompile(`^GET [^?]*[0-9]/providers/Microsoft.Network/networkInterfaces\?`), regexp.MustCompile(`^body\.value`),
		"the subscription's list did not have an interface that was seven minutes old", nil,
	},
	{
		regexp.MustCompile(`^GET .*/virtualNetworkLinks\?`), regexp.MustCompile(`^body\.value\[\d\]\.(id|name|properties\.virtualNetwork\.id)$`),
		"the list is in the order of names, which the recorder replaced",
		func(want, got string) bool { return strings.Contains(want, "00000") },
	},
	{
		regexp.MustCompile(`Microsoft.Storage/`), regexp.MustCompile(`^body\.properties\.(allowBlobPublicAccess|allowCrossTenantReplication|minimumTlsVersion)$`),
		"accounts made before 2024, and before 2025, do not have what has become the default since", nil,
	},
	{
		regexp.MustCompile(`^(GET|POST) [^?]*[0-9]/providers/[^/?]+(/register)?\?`), regexp.MustCompile(`^body\.(resourceTypes|authorizations|managedByAuthorization)`),
		"a provider shows the types that are simulated", nil,
	},
	{
		regexp.MustCompile(`^GET [^?]*/v1beta1/clusters`), regexp.MustCompile(`\.(createdBy|version)$`),
		"who made the recorded cluster, and of which version it is", nil,
	},
	{
		regexp.MustCompile(`^GET [^?]*/v1beta1/clusters`), regexp.MustCompile(`\.endpoints\[\d+\]\.host$`),
		"a node group can have its private host name from a registration that the recording omits",
		func(want, got string) bool { return want == "<host>" && got == "" },
	},
}

func TestHostOfOmittedRegistration(t *testing.T) {
	t.Parallel()
	const host = "body.tidbNodeSetting.tidbNodeGroups[0].endpoints[2].host"
	known := acceptedIn(&interaction{Method: "GET", URL: "https://dedicated.tidbapi.com/v1beta1/clusters/1"})
	for _, test := range []struct {
		path, recorded, simulated string
		want                      bool
	}{
		{host, "<host>", "", true},
		{host, "", "<host>", false},
		{host, "nothing", "", false},
		{"body.privateEndpointConnections[0].host", "<host>", "", false},
	} {
		if got := known.has(test.path, test.recorded, test.simulated); got != test.want {
			t.Errorf("%+v: got %v", test, got)
		}
	}
}

// onlyRecorded reports whether the simulator does not have the leaf.
func onlyRecorded(_, got string) bool { return got == "nothing" }

// onlySimulated reports whether the recorded reply does not have the leaf.
func onlySimulated(want, _ string) bool { return want == "nothing" }

var apiVersion = regexp.MustCompile(`api-version=[0-9-]+`)

// otherVersion reports whether two URLs differ in nothing but the api-version.
func otherVersion(want, got string) bool {
	return apiVersion.ReplaceAllString(want, "") == apiVersion.ReplaceAllString(got, "")
}

// acceptedIn returns the differences that are accepted in a reply.
func acceptedIn(i *interaction) (list accepted) {
	for _, a := range acceptedDifferences {
		if a.request.MatchString(i.Method + " " + i.URL) {
			list = append(list, a)
		}
	}
	return list
}

type accepted []acceptedDifference

func (list accepted) has(path, want, got string) bool {
	for _, a := range list {
		if a.path.MatchString(path) && (a.when == nil || a.when(want, got)) {
			return true
		}
	}
	return false
}
