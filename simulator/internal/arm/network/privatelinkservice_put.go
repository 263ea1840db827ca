package network

import (
	"cmp"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

type serviceBody struct {
	arm.CommonBody
	Properties *struct {
		FQDNs            []string           `json:"fqdns"`
		Visibility       *subscriptionsWire `json:"visibility"`
		AutoApproval     *subscriptionsWire `json:"autoApproval"`
		AccessMode       string             `json:"accessMode"`
		ProxyProtocol    bool               `json:"enableProxyProtocol"`
		Destination      string             `json:"destinationIPAddress"`
		Frontends        []arm.Ref          `json:"loadBalancerFrontendIpConfigurations"`
		IPConfigurations []struct {
			Name       string `json:"name"`
			Properties *struct {
				Subnet  arm.Ref `json:"subnet"`
				Address string  `json:"privateIPAddress"`
				Method  string  `json:"privateIPAllocationMethod"`
				Primary any     `json:"primary"` // a boolean, except in the replay of an older request
			} `json:"properties"`
		} `json:"ipConfigurations"`
	} `json:"properties"`
}

// fewestSources is the fewest IP configurations of a service without a load balancer. Users report
// that one is refused; of the number that is needed they say two and three.
const fewestSources = 2

// mostSources is the maximum number of IP configurations of a service (documented).
const mostSources = 8

// defineService defines a private link service. A dynamic IP configuration keeps its address while
// its name and subnet stay the same. The frontends are looked up first (recorded).
func defineService(c *arm.Call, pls *PrivateLinkService, body *serviceBody, old *PrivateLinkService) *arm.Error {
	p := body.Properties
	switch {
	case p == nil || len(p.IPConfigurations) == 0:
		return arm.ErrMissingProperty("ipConfigurations", pls.ID)
	case len(p.Frontends) == 0 && p.Destination == "":
		return arm.ErrMissingProperty("loadBalancerFrontendIpConfigurations", pls.ID)
	case len(p.Frontends) == 0:
		if _, err := netip.ParseAddr(p.Destination); err != nil {
			return arm.ErrBadProperty("destinationIPAddress", p.Destination, pls.ID)
		}
		if len(p.IPConfigurations) < fewestSources {
			return errFewSources(pls.ID, fewestSources)
		}
	}
	pls.fqdns, pls.proxy, pls.access = p.FQDNs, p.ProxyProtocol, arm.Spelled(cmp.Or(p.AccessMode, "Default"), accessModes)
	pls.destination, pls.visibility, pls.autoApproval = p.Destination, subscriptionsOf(p.Visibility), subscriptionsOf(p.AutoApproval)
	for _, r := range p.Frontends {
		lb, f, err := resolveFrontend(c, r.ID, pls.ID, pls.Location)
		if err != nil {
			return err
		}
		if lb.basic() && c.State.Has(kernel.StandardBalancers) {
			return errBasicBalancer(pls.ID, lb.ID)
		}
		pls.frontends = append(pls.frontends, f.id) // shown as the load balancer spells it (recorded)
		pls.balancers = append(pls.balancers, lb)
	}
	if err := pls.configure(c, body); err != nil {
		return err
	}
	if old != nil && !c.State.Has(kernel.TemplateConformance) {
		if !slices.EqualFunc(pls.configs, old.configs, func(next, config serviceConfig) bool {
			return next.name == config.name && next.subnet == config.subnet &&
				(next.static == "" || next.static == old.holding.at(old.configID(config.name), config.subnet))
		}) {
			return arm.ErrBadProperty("ipConfigurations", "a change of the existing ones", pls.ID)
		}
		pls.holding = old.holding
		return nil
	}
	var held holding
	if old == nil {
		pls.nameParts(c.State)
		if c.State.Has(kernel.ServicesHaveInterfaces) {
			pls.nic = pls.newInterface(c)
		}
	} else {
		pls.ID, held = old.ID, old.holding // the request can spell the ID differently
	}
	var all []wanted
	for _, config := range pls.configs {
		w := wanted{subnet: config.subnet, address: config.static, configuration: pls.configID(config.name)}
		if current := held.at(w.configuration, w.subnet); w.address == "" && !slices.ContainsFunc(pls.configs, func(other serviceConfig) bool { return other.static == current }) {
			w.address = current
		}
		all = append(all, w)
	}
	var err *arm.Error
	pls.holding, err = held.choose(all)
	return err
}

// checkConfigs returns an error for too many IP configurations, a repeated name or a second
// primary configuration (the errors are assumed).
func (pls *PrivateLinkService) checkConfigs() *arm.Error {
	if len(pls.configs) > mostSources {
		return arm.ErrBadProperty("ipConfigurations", "more than "+strconv.Itoa(mostSources)+" IP configurations", pls.ID)
	}
	for i, config := range pls.configs {
		for _, earlier := range pls.configs[:i] {
			switch {
			case strings.EqualFold(earlier.name, config.name):
				return arm.ErrSameName(pls.ID, config.name)
			case earlier.primary && config.primary:
				return arm.ErrBadProperty("ipConfigurations", "more than one primary IP configuration", pls.ID)
			}
		}
	}
	return nil
}

// configure adds the IP configurations. Each needs a subnet whose private link service
// policies are disabled.
func (pls *PrivateLinkService) configure(c *arm.Call, body *serviceBody) *arm.Error {
	conforms := c.State.Has(kernel.TemplateConformance)
	for _, request := range body.Properties.IPConfigurations {
		if !arm.ValidName(request.Name) {
			return arm.ErrBadName(request.Name)
		}
		if request.Properties == nil || request.Properties.Subnet.ID == "" {
			return arm.ErrMissingProperty("subnet", pls.configID(request.Name))
		}
		sn, err := findSubnet(c, request.Properties.Subnet.ID, pls.ID, pls.Location)
		if err != nil {
			return err
		}
		if sn.servicePolicies != "Disabled" {
			return errSubnetPolicies(pls.ID, sn.ID)
		}
		config := serviceConfig{name: request.Name, subnet: sn, primary: conforms && request.Properties.Primary == true}
		if strings.EqualFold(request.Properties.Method, "Static") {
			if config.static = request.Properties.Address; config.static == "" {
				return arm.ErrMissingProperty("privateIPAddress", pls.configID(request.Name))
			}
		}
		pls.configs = append(pls.configs, config)
	}
	if !slices.ContainsFunc(pls.configs, func(config serviceConfig) bool { return config.primary }) {
		pls.configs[0].primary = true // recorded
	}
	if !conforms {
		return nil
	}
	return pls.checkConfigs()
}

func subscriptionsOf(w *subscriptionsWire) []string {
	if w == nil {
		return nil
	}
	return append([]string{}, w.Subscriptions...)
}
