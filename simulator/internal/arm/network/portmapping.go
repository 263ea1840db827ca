package network

import (
	"cmp"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// portMapping is the frontend port that an inbound NAT rule forwards to one address in a backend
// pool (recorded).
type portMapping struct {
	Rule     string `json:"inboundNatRuleName"`
	Protocol any    `json:"protocol,omitzero"` // only in the response of listPortMappings
	Frontend int    `json:"frontendPort"`
	Backend  int    `json:"backendPort"`
}

// portMappings returns the ports that forward to the pool address with this index. Each rule
// assigns its frontend ports to the addresses in order (recorded for one address, documented for
// more).
func (child *balancerChild) portMappings(place int) []portMapping {
	var list []portMapping
	for _, rule := range arm.PartsOf[*balancerChild](child.Parent) {
		if rule.Type.Path != "loadBalancers/inboundNatRules" || !rule.refersTo("backendAddressPool", child.ID) {
			continue
		}
		first, _ := rule.properties["frontendPortRangeStart"].(float64)
		last, _ := rule.properties["frontendPortRangeEnd"].(float64)
		backend, _ := rule.properties["backendPort"].(float64)
		if port := int(first) + place; port <= int(last) {
			list = append(list, portMapping{Rule: rule.Name, Protocol: cmp.Or(rule.properties["protocol"], ruleDefaults["protocol"]), Frontend: port, Backend: int(backend)})
		}
	}
	return list
}

var _ = Provider.Add(&arm.Type{Path: "loadBalancers/backendAddressPools/queryInboundNatRulePortMapping", All: map[string]arm.Handler{"POST": listPortMappings}, Partial: true})

// listPortMappings returns the port mappings of an IP address or IP configuration in the pool. The
// request is synchronous (recorded).
func listPortMappings(c *arm.Call) kernel.Reply {
	pool, _ := c.State.Resources[kernel.Lower(c.Key[:strings.LastIndexByte(c.Key, '/')])].(*balancerChild)
	if pool == nil || pool.Type != backendAddressPools.Type {
		return c.Fail(c.Missing())
	}
	var body struct {
		Address       string  `json:"ipAddress"`
		Configuration arm.Ref `json:"ipConfiguration"`
	}
	if err := c.DecodeBody(&body); err != nil {
		return c.Fail(err)
	}
	reply := struct {
		Mappings []portMapping `json:"inboundNatRulePortMappings"`
	}{[]portMapping{}}
	place := -1
	addresses, _ := pool.properties[backendAddresses].([]any)
	for i, element := range addresses {
		fields, _ := element.(map[string]any)
		sent, _ := fields["properties"].(map[string]any)
		if sent["ipAddress"] == body.Address && body.Address != "" {
			place = i
		}
	}
	for i, member := range pool.members() {
		if kernel.Lower(member.ID) == kernel.Lower(body.Configuration.ID) {
			place = len(addresses) + i
		}
	}
	if place >= 0 {
		reply.Mappings = append(reply.Mappings, pool.portMappings(place)...)
	}
	return c.Reply(200, reply)
}
