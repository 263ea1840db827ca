package tolerance

import (
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testsize"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// The JSON fields that the clouds may spell differently.
const (
	azureTarget       = "privateLinkServiceId"
	azureAddress      = "privateIPAddress"
	serviceName       = "serviceName"
	registeredID      = "endpointId"
	registeredAddress = "privateIpAddress"
)

const otherGUID = "7cc71712-a411-4ac1-a58c-4ee66195eae1"

func to(value string) func(string) string    { return func(string) string { return value } }
func prefix(text string) func(string) string { return func(v string) string { return text + v } }
func suffix(text string) func(string) string { return func(v string) string { return v + text } }
func quoted(value string) string             { return `"` + value + `"` }
func withoutFirstSlash(id string) string     { return id[1:] }

func rewrite(pattern, with string) func(string) string {
	re := regexp.MustCompile(pattern)
	return func(v string) string { return re.ReplaceAllString(v, with) }
}

// aliasEnding returns the alias of a service, with the given text after its GUID.
func aliasEnding(end string) func(string) string {
	return func(id string) string { return path.Base(id) + "." + otherGUID + end }
}

var (
	alias             = aliasEnding(".eastus2.azure.privatelinkservice")
	otherSubscription = rewrite(`^/subscriptions/[^/]+`, "/subscriptions/"+otherGUID)
	otherGroup        = rewrite(`/resourceGroups/[^/]+`, "/resourceGroups/other")
	staysPending      = spell("status", rewrite("^Approved$", "Pending"))
)

// A spelling is a lasting difference in how a cloud shows working endpoints.
type spelling struct {
	name   string
	change change
	// harmless means that the client must see no difference at all.
	harmless bool
	// disconnectedBy lists the kinds of operation that still disconnect a working endpoint, because the clouds
	// show values that really differ. Do not add to these lists.
	disconnectedBy []kind
}

var spellings = []spelling{
	{name: "none", change: all(), harmless: true},

	{name: "target in upper case", change: spell(azureTarget, strings.ToUpper), harmless: true},
	{name: "target with a trailing slash", change: spell(azureTarget, suffix("/")), harmless: true},
	{name: "target without a leading slash", change: spell(azureTarget, withoutFirstSlash), harmless: true},
	{name: "target with doubled slashes", change: spell(azureTarget, rewrite("/", "//")), harmless: true},
	{name: "target as an alias", change: spell(azureTarget, alias), harmless: true},
	{name: "target with a trailing space", change: spell(azureTarget, suffix(" "))},
	{name: "target as a URL", change: spell(azureTarget, prefix("https://management.azure.com"))},
	{name: "target as a name", change: spell(azureTarget, path.Base)},
	{name: "target as an alias without a region", change: spell(azureTarget, aliasEnding(".azure.privatelinkservice"))},
	{name: "target as an alias with hyphens", change: spell(azureTarget, aliasEnding(".east-us-2.azure.privatelinkservice"))},
	{name: "target as an alias with another suffix", change: spell(azureTarget, aliasEnding(".eastus2.azure.example"))},
	{name: "target omitted", change: omit(azureTarget)},

	{name: "service in upper case", change: spell(serviceName, strings.ToUpper), harmless: true},
	{name: "service with a trailing slash", change: spell(serviceName, suffix("/")), harmless: true},
	{name: "service without a leading slash", change: spell(serviceName, withoutFirstSlash), harmless: true},
	{name: "service and target with a trailing slash", change: spell(serviceName+"|"+azureTarget, suffix("/")), harmless: true},
	{name: "service and target as an alias", change: spell(serviceName+"|"+azureTarget, alias), harmless: true},
	{name: "service as an alias", change: spell(serviceName, alias)},
	{name: "service as an alias, and no status in Azure", change: all(spell(serviceName, alias), omit("status"))},
	{name: "service as an alias, and address with a prefix length", change: all(spell(serviceName, alias), spell(registeredAddress, suffix("/32")))},
	{name: "service as a name", change: spell(serviceName, path.Base)},
	{name: "service omitted", change: omit(serviceName)},
	{name: "region with hyphens", change: spell("regionId", to("azure-east-us-2")), harmless: true},

	{name: "address with a prefix length", change: spell(registeredAddress, suffix("/32")), harmless: true},
	{name: "address with a trailing space", change: spell(registeredAddress, suffix(" ")), harmless: true},
	{name: "address in quotes", change: spell(registeredAddress, quoted), harmless: true},
	{name: "address mapped to IPv6", change: spell(registeredAddress, prefix("::ffff:")), harmless: true},
	{name: "address omitted", change: omit(registeredAddress)},
	{name: "address in Azure with a prefix length", change: spell(azureAddress, suffix("/32"))},
	{name: "address in Azure is IPv6", change: spell(azureAddress, to("fd00:db8::4"))},
	{name: "address in Azure omitted", change: omit(azureAddress)},

	{name: "endpoint ID in upper case", change: spell(registeredID, strings.ToUpper), harmless: true},
	{name: "endpoint ID with a trailing slash", change: spell(registeredID, suffix("/"))},
	{name: "endpoint ID without a leading slash", change: spell(registeredID, withoutFirstSlash)},
	{name: "endpoint ID with a trailing space", change: spell(registeredID, suffix(" "))},
	{name: "endpoint ID in quotes", change: spell(registeredID, quoted)},
	{name: "endpoint ID as a name", change: spell(registeredID, path.Base)},
	{name: "endpoint ID in a former subscription", change: spell(registeredID, otherSubscription)},
	{name: "registration ID omitted", change: omit(idField)},
	{name: "status in Azure stays Pending", change: staysPending},
	{name: "provisioning state in lower case", change: spell("provisioningState", strings.ToLower)},
	{name: "registration state in lower case", change: spell(stateField, strings.ToLower)},

	{name: "target in a masked subscription", change: spell(azureTarget, otherSubscription), disconnectedBy: everyCleanup},
	{name: "target as an alias with another prefix", change: all(spell(azureTarget, alias), spell(azureTarget, prefix("x"))), disconnectedBy: []kind{cleanupOfHosts}},
	{name: "service in another resource group", change: spell(serviceName, otherGroup), disconnectedBy: []kind{cleanupOfHosts}},
	{name: "service in another subscription", change: spell(serviceName, otherSubscription), disconnectedBy: everyCleanup},
	{name: "service with another name", change: spell(serviceName, suffix("-2")), disconnectedBy: []kind{cleanupOfHosts}},
	{name: "service with another name and subscription", change: all(spell(serviceName, suffix("-2")), spell(serviceName, otherSubscription)), disconnectedBy: everyCleanup},
	{name: "endpoint ID with a GUID", change: spell(registeredID, suffix("."+otherGUID)), disconnectedBy: []kind{cleanupOfHosts}},
	{name: "endpoint ID in a former resource group", change: spell(registeredID, otherGroup), disconnectedBy: []kind{cleanupOfHosts}},
	{
		name:   "endpoint ID in a former resource group, and address with a prefix length",
		change: all(spell(registeredID, otherGroup), spell(registeredAddress, suffix("/32"))), disconnectedBy: []kind{cleanupOfHosts},
	},
	{name: "status in Azure stays Pending, and no registration is listed", change: all(staysPending, unlisted("ACTIVE")), disconnectedBy: []kind{cleanup, cleanupOfHosts}},
	{name: "address with leading zeros", change: spell(registeredAddress, prefix("0")), disconnectedBy: []kind{replacement}},
	{name: "address is masked", change: spell(registeredAddress, to("10.0.*.*")), disconnectedBy: []kind{replacement}},
	{name: "address is unspecified", change: spell(registeredAddress, to("0.0.0.0")), disconnectedBy: []kind{replacement}},
	{name: "address is a NAT address", change: spell(registeredAddress, to("172.16.0.5")), disconnectedBy: []kind{replacement}},
}

func TestSpellings(t *testing.T) {
	t.Parallel()
	cases := testsize.Matrix(t, 4)
	for _, s := range spellings {
		for _, op := range operations {
			cases.Add(s.name+"/"+op.name, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) { checkSpelling(t, s, op) })
			})
		}
	}
	cases.Run()
}

// checkSpelling runs an operation on two working endpoints, one of which has a static IP address.
func checkSpelling(t *testing.T, s spelling, op operation) {
	w := newLoneWorld(t, difference{}, simulator.EndpointStateActive)
	w.Spec.MaxReplacements = 1
	static := w.Spec
	static.EndpointID.Name, static.PrivateIPAddress = "static", "10.9.0.50"
	// An audit would report two endpoints in one subnet.
	subnet, err := privatelink.ParseSubnetID(w.Simulator.AddVirtualNetwork(simulator.VirtualNetwork{Name: "static", AddressPrefix: "10.9.0.0/16"}))
	check(t, err)
	static.SubnetID = subnet
	_, err = w.Simulator.AddEndpoint(simulator.Endpoint{Name: "static", SubnetID: static.SubnetID.String(), PrivateIPAddress: static.PrivateIPAddress})
	check(t, err)
	specs := []endpoint.Spec{w.Spec, static}
	before := []truth{w.truth(w.Spec), w.truth(static)}

	err = op.run(w, specs, func() { w.cloud.change = s.change })

	after := []truth{w.truth(w.Spec), w.truth(static)}
	if got, want := !slices.Equal(before, after), slices.Contains(s.disconnectedBy, op.kind); got != want {
		t.Errorf("disconnected = %t, want %t; the endpoints went from %v to %v; error: %v", got, want, before, after, err)
	}
	if s.harmless && err != nil {
		t.Errorf("a harmless spelling caused an error: %v", err)
	}
}
