package network

import (
	"maps"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/traffic"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

type privateEndpointBody struct {
	arm.CommonBody
	Properties *struct {
		Subnet           arm.Ref              `json:"subnet"`
		Automatic        []connectionBody     `json:"privateLinkServiceConnections"`
		Manual           []connectionBody     `json:"manualPrivateLinkServiceConnections"`
		CustomNIC        string               `json:"customNetworkInterfaceName"`
		SecurityGroups   []arm.Ref            `json:"applicationSecurityGroups"`
		IPConfigurations []endpointConfigBody `json:"ipConfigurations"`
		IPVersionType    string               `json:"ipVersionType"`
		BillingSKU       string               `json:"billingSku"`
	} `json:"properties"`
}

type connectionBody struct {
	Name       string `json:"name"`
	Properties *struct {
		Service        string   `json:"privateLinkServiceId"`
		GroupIDs       []string `json:"groupIds"`
		RequestMessage string   `json:"requestMessage"`
	} `json:"properties"`
}

// definePrivateEndpoint defines a private endpoint. Its subnet, target and NIC never
// change.
func definePrivateEndpoint(c *arm.Call, pe *PrivateEndpoint, body *privateEndpointBody, old *PrivateEndpoint) *arm.Error {
	request, manual, err := onlyConnection(body, pe.ID)
	if err != nil {
		return err
	}
	p := body.Properties
	pe.requestMessage = request.Properties.RequestMessage
	if c.State.Has(kernel.SettingsObeyed) {
		if err := checkIPVersion(p.IPVersionType); err != nil {
			return err
		}
		pe.fixedPrice = hasFixedPrice(p.BillingSKU, old)
	}
	if old != nil {
		err = pe.keep(c, old, p.Subnet.ID, p.CustomNIC, request, manual)
	} else {
		err = pe.place(c, p.Subnet.ID, p.CustomNIC, request, manual)
	}
	if err != nil {
		return err
	}
	if pe.securityGroups, err = traffic.FindApplicationGroups(c, p.SecurityGroups, pe.ID, pe.Location); err != nil {
		return err
	}
	var joined []*traffic.ApplicationGroup
	if old != nil {
		joined = old.securityGroups
	}
	if err := checkGroups(c, &pe.Meta, pe.Subnet, pe.securityGroups, joined); err != nil {
		return err
	}
	return pe.defineAddresses(c, old, p.IPConfigurations)
}

// checkIPVersion returns an error for an endpoint that would have an IPv6 address.
func checkIPVersion(version string) *arm.Error {
	if version == "" || strings.EqualFold(version, "IPv4") {
		return nil
	}
	return arm.GatewayError(501, "NotSimulated", "The ipVersionType '"+version+"' is not simulated. Use IPv4.")
}

// hasFixedPrice reports whether a PUT results in the billing SKU Fixed. A request without a SKU keeps
// the current SKU (assumed), which older api-versions cannot specify.
func hasFixedPrice(sku string, old *PrivateEndpoint) bool {
	if sku == "" {
		return old != nil && old.fixedPrice
	}
	return strings.EqualFold(sku, "Fixed")
}

// onlyConnection returns the one connection of the body.
func onlyConnection(body *privateEndpointBody, id string) (request connectionBody, manual bool, err *arm.Error) {
	if body.Properties == nil || body.Properties.Subnet.ID == "" {
		return request, false, arm.ErrMissingProperty("subnet", id)
	}
	automatic, byHand := body.Properties.Automatic, body.Properties.Manual
	if len(automatic)+len(byHand) != 1 {
		return request, false, arm.ErrMissingProperty("exactly one of privateLinkServiceConnections and manualPrivateLinkServiceConnections", id)
	}
	request = append(automatic[:len(automatic):len(automatic)], byHand...)[0]
	if !arm.ValidName(request.Name) {
		return request, false, arm.ErrBadName(request.Name)
	}
	if request.Properties == nil || request.Properties.Service == "" {
		return request, false, arm.ErrMissingProperty("privateLinkServiceId", id)
	}
	return request, len(byHand) == 1, nil
}

// place finds the subnet and the target of a new endpoint and makes its NIC.
func (pe *PrivateEndpoint) place(c *arm.Call, subnetID, customNIC string, request connectionBody, manual bool) (err *arm.Error) {
	if c.State.EndpointNames.Taken(c.Now, pe.Key) {
		return errEndpointNameTaken(pe.ID)
	}
	if pe.Subnet, err = findSubnet(c, subnetID, pe.ID, pe.Location); err != nil {
		return err
	}
	if err := checkEndpointLimit(c.State, pe.Subnet.network()); err != nil {
		return err
	}
	if len(pe.Subnet.delegations) > 0 {
		return errDelegated(pe.ID, pe.Subnet.ID)
	}
	if pe.Connection, err = connect(c, pe, request, manual); err != nil {
		return err
	}
	pe.customNIC = customNIC
	name := customNIC
	if name == "" {
		name = pe.Name + ".nic." + c.State.IDs.GUID()
	} else if !arm.ValidName(name) {
		return arm.ErrBadName(name)
	}
	pe.nic = &networkInterface{Meta: c.NewMeta(networkInterfaces.Type, nil, name, pe.Location, nil), endpoint: pe}
	pe.nic.Kind, pe.nic.ManagedBy = "Regular", pe.ID
	if len(pe.Tags) > 0 && c.State.Has(kernel.InterfacesInheritTags) {
		// Azure copies the tags only at creation (reported: hashicorp/terraform-provider-azurerm#21292).
		pe.nic.Tags = maps.Clone(pe.Tags)
	}
	if c.State.Resources[pe.nic.Key] != nil {
		return errInterfaceNameTaken(pe.ID, name)
	}
	return nil
}

// customInterfaces is the first api-version in which an endpoint can name its NIC (described).
const customInterfaces = "2021-05-01"

// keep copies what a PUT cannot change from the existing endpoint, or returns an error if the
// request changes it.
func (pe *PrivateEndpoint) keep(c *arm.Call, old *PrivateEndpoint, subnetID, customNIC string, request connectionBody, manual bool) *arm.Error {
	if kernel.Lower(subnetID) != old.Subnet.Key {
		return errSubnetChanged(old.ID, old.Subnet.ID, subnetID)
	}
	conn := old.Connection
	if manual != conn.Manual || kernel.Lower(request.Properties.Service) != kernel.Lower(conn.Target) || request.Name != conn.name {
		return errConnectionChanged(old.ID, conn.ID)
	}
	if !c.State.Has(kernel.TemplateConformance) {
		pe.requestMessage = old.requestMessage
	} else if groups := request.Properties.GroupIDs; len(groups) > 0 && !slices.EqualFunc(groups, conn.GroupIDs, strings.EqualFold) {
		return errConnectionChanged(old.ID, conn.ID)
	}
	unnamed := customNIC == "" && (old.customNIC == "" || c.Version < customInterfaces)
	if !unnamed && !strings.EqualFold(customNIC, old.nic.Name) && c.State.Has(kernel.EndpointInterfaceKeepsName) {
		return errInterfaceRenamed(old.ID, old.nic.Name, customNIC)
	}
	if conn.Status == disconnected && c.RejectsMistakes() {
		return errDisconnected(old.ID)
	}
	nic := *old.nic
	pe.Parts = slices.Clone(old.Parts) // the zone groups
	pe.Subnet, pe.Connection, pe.customNIC, pe.nic = old.Subnet, conn, old.customNIC, &nic
	return nil
}
