package browser

import (
	"fmt"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// The User-Agents of the programs that people use.
const (
	terraform = "HashiCorp Terraform/1.11.0 (+https://www.terraform.io) terraform-provider-azurerm/4.38.1"
	azureCLI  = "AZURECLI/2.67.0 azsdk-python-azure-mgmt-core Python/3.11.2"
	goSDK     = "azsdk-go-armnetwork/v7.0.0 (go1.25.0; linux)"
	pageAgent = "privatelinksim-page"
)

// company is a simulator with three teams and two days of endpoint history.
type company struct {
	*world
	clusters map[string]simulator.ClusterIDs
	subnets  map[string]string
}

func newCompany(t *testing.T) *company {
	w := newWorld(t, &simulator.Options{Clock: simulator.Manual(), Seed: 7, Record: true, RateLimit: -1})
	w.send("DELETE", "/v1beta1/clusters/"+w.cluster.ClusterID, "null")
	c := &company{w, map[string]simulator.ClusterIDs{}, map[string]string{}}
	for _, name := range []string{"orders-prod", "billing-prod", "analytics-dev"} {
		c.clusters[name] = w.sim.AddCluster(simulator.Cluster{DisplayName: name})
	}
	for i, name := range []string{"vnet-prod", "vnet-data", "vnet-dev"} {
		c.subnets[name] = w.sim.AddVirtualNetwork(simulator.VirtualNetwork{Name: name, AddressPrefix: fmt.Sprintf("10.%d.0.0/16", 20+10*i)})
	}
	return c
}

// by creates an endpoint as the given client.
func (c *company) by(agent, name, cluster, network string) {
	c.Helper()
	c.agent, c.subnet = agent, c.subnets[network]
	c.create(name, c.clusters[cluster].ServiceID)
}

// accepts accepts an endpoint as the given client. An empty address means the endpoint's real
// address.
func (c *company) accepts(agent, name, cluster, address string) {
	c.Helper()
	if address == "" {
		address = c.address(name)
	}
	c.agent = agent
	c.accept(name, c.clusters[cluster], address)
}

// twenty returns a company with 20 endpoints, some of which need attention.
func twenty(t *testing.T) *world {
	c := newCompany(t)
	advance := func(d time.Duration) { c.sim.Advance(d) }
	old := []struct{ name, cluster, network, agent string }{
		{"orders-api", "orders-prod", "vnet-prod", terraform}, {"orders-worker", "orders-prod", "vnet-prod", terraform}, {"checkout", "orders-prod", "vnet-prod", terraform},
		{"inventory", "orders-prod", "vnet-prod", goSDK}, {"mailer", "orders-prod", "vnet-data", terraform}, {"cron", "orders-prod", "vnet-data", goSDK},
		{"billing-api", "billing-prod", "vnet-prod", terraform}, {"payouts", "billing-prod", "vnet-prod", goSDK}, {"invoices", "billing-prod", "vnet-data", terraform},
		{"ledger", "billing-prod", "vnet-data", terraform}, {"tax-report", "billing-prod", "vnet-data", goSDK},
		{"notebooks", "analytics-dev", "vnet-dev", azureCLI}, {"dashboards", "analytics-dev", "vnet-dev", terraform}, {"etl", "analytics-dev", "vnet-dev", goSDK}, {"reports", "analytics-dev", "vnet-dev", azureCLI},
	}
	for _, e := range old {
		c.by(e.agent, e.name, e.cluster, e.network)
	}
	advance(2 * time.Minute)
	for _, e := range old {
		address := ""
		switch e.name {
		case "mailer":
			address = "10.30.0.99"
		case "payouts":
			c.must(c.sim.FailNextAcceptance(c.clusters[e.cluster].ClusterID, "quota of endpoints exceeded"))
		}
		c.accepts(e.agent, e.name, e.cluster, address)
	}
	c.settle()
	advance(43 * time.Hour)
	c.by(azureCLI, "old-demo", "analytics-dev", "vnet-dev")
	advance(10 * time.Minute)
	c.accepts(goSDK, "old-demo", "analytics-dev", "")
	advance(8 * time.Minute)
	c.by(azureCLI, "spike-test", "analytics-dev", "vnet-dev")
	advance(3 * time.Hour)
	c.deletes("old-demo")
	advance(100 * time.Minute)
	c.agent = pageAgent
	c.post("commands/DisconnectConnection", `{"endpointId":"`+c.endpointID("notebooks")+`"}`)
	advance(22 * time.Minute)
	c.by(goSDK, "refunds", "billing-prod", "vnet-prod")
	advance(4 * time.Minute)
	c.accepts(goSDK, "refunds", "billing-prod", "")
	advance(3 * time.Minute)
	c.agent = pageAgent
	c.post("commands/RejectConnection", `{"endpointId":"`+c.endpointID("checkout")+`"}`)
	advance(2 * time.Minute)
	c.post("faults", `{"kind":"refuse","status":503,"cloud":"azure","for":"1m"}`)
	c.agent = terraform
	for range 3 {
		c.post("requests", `{"method":"GET","path":"`+c.endpointID("billing-api")+`?api-version=2025-09-01"}`)
		advance(5 * time.Second)
	}
	advance(75 * time.Second)
	c.by(pageAgent, "returns", "orders-prod", "vnet-prod")
	advance(220 * time.Second)
	c.by(terraform, "loyalty", "orders-prod", "vnet-prod")
	advance(14 * time.Second)
	return c.world
}

// threeHundred makes a company with 300 endpoints in every state.
func threeHundred(t *testing.T) *world {
	c := newCompany(t)
	teams, apps := []string{"orders-prod", "billing-prod", "analytics-dev"}, []string{"auth", "cart", "etl", "ledger", "mailer", "mobile-api", "search", "web"}
	networks := []string{"vnet-prod", "vnet-data", "vnet-dev"}
	name := func(i int) string { return fmt.Sprintf("pe-%s-prod-eastus2-%03d", apps[i%len(apps)], i) }
	for i := range 300 {
		c.by([]string{terraform, goSDK, azureCLI}[i%3], name(i), teams[i%3], networks[i%7%3])
	}
	c.settle()
	addresses := map[string]string{}
	for _, e := range c.sim.Snapshot().PrivateEndpoints {
		addresses[e.ID] = e.PrivateIPAddress
	}
	for i := range 300 {
		address := addresses[c.endpointID(name(i))]
		if i%23 == 7 {
			address = "10.99.0.14"
		}
		if i%13 != 5 {
			c.accepts(terraform, name(i), teams[i%3], address)
		}
	}
	c.settle()
	c.agent = pageAgent
	for i := range 300 {
		switch {
		case i%13 == 5:
		case i%17 == 1:
			c.post("commands/RejectConnection", `{"endpointId":"`+c.endpointID(name(i))+`"}`)
		case i%29 == 3:
			c.deletes(name(i))
		}
	}
	c.settle()
	c.sim.Advance(9 * time.Hour)
	c.by(terraform, "loyalty", "orders-prod", "vnet-prod")
	return c.world
}
