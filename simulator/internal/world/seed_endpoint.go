package world

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/network"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/backdoor"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/tidbcloud"
)

// Endpoint is simulator.Endpoint, which describes its fields. The json tags are part of the
// state file format.
type Endpoint struct {
	Name             string            `json:"name"`
	SubnetID         string            `json:"subnetId"`
	ClusterID        string            `json:"clusterId,omitzero"`
	State            string            `json:"state,omitzero"`
	PrivateIPAddress string            `json:"privateIpAddress,omitzero"`
	Message          string            `json:"message,omitzero"`
	Tags             map[string]string `json:"tags,omitzero"`
	NodeGroupID      string            `json:"nodeGroupId,omitzero"`
	ResourceGroup    string            `json:"resourceGroup,omitzero"`
}

// EndpointResult identifies a private endpoint.
type EndpointResult struct {
	EndpointID string `json:"endpointId"`
}

// The values of Endpoint.State.
const (
	creating     = "Creating"
	discovered   = "Discovered"
	pending      = "Pending"
	active       = "Active"
	failed       = "Failed"
	rejected     = "Rejected"
	disconnected = "Disconnected"
	deleting     = "Deleting"
	gone         = "Gone"
	wrongAddress = "WrongAddress"
)

var endpointStates = []string{creating, discovered, pending, active, failed, rejected, disconnected, deleting, gone, wrongAddress}

// unusedAddress is reserved for documentation (RFC 5737), so it does not point to another endpoint.
const unusedAddress = "192.0.2.1"

// addEndpoint creates a private endpoint and takes it to the requested state at once. It uses the
// same code as client requests, with zero durations for the steps that must be complete.
func (s *State) addEndpoint(now time.Time, e Endpoint) (endpointID string, err error) {
	i := slices.IndexFunc(endpointStates, func(state string) bool { return strings.EqualFold(state, cmp.Or(strings.TrimSpace(e.State), active)) })
	if i < 0 {
		return "", backdoor.Invalid(fmt.Sprintf("endpoint state %q is unknown", e.State), "use one of "+strings.Join(endpointStates, ", "))
	}
	state := endpointStates[i]
	group, err := s.tidb.ConnectableGroup(e.ClusterID, strings.TrimSpace(e.NodeGroupID))
	if err != nil {
		return "", err
	}

	// Failures that a test has scripted are meant for its own requests.
	durations, operations, acceptances := s.kernel.Durations, s.arm.Failing, s.tidb.FailingAcceptances
	defer func() {
		s.kernel.Durations, s.arm.Failing, s.tidb.FailingAcceptances = durations, operations, acceptances
	}()
	s.arm.Failing, s.tidb.FailingAcceptances = nil, nil

	d := &s.kernel.Durations
	if state != creating {
		d.PrivateEndpoint, d.Discovery = 0, 0
	}
	if state != pending {
		d.Approval, d.Acceptance = 0, 0
	}
	pe, err := s.createEndpoint(now, e, group)
	if err != nil {
		return "", err
	}
	s.kernel.Settle(now)
	switch state {
	case creating, discovered:
		return pe.ID, nil
	case rejected:
		return pe.ID, s.reject(now, pe.ID, e.Message)
	case failed:
		s.tidb.FailingAcceptances.Add(group.Cluster.ID, kernel.Failure{Message: cmp.Or(e.Message, acceptanceFailed)})
	}
	conn := s.tidb.ConnectionTo(group, pe.ID)
	address := pe.Address().String()
	if state == wrongAddress {
		address = unusedAddress
	}
	s.tidb.Register(now, conn, address)
	s.kernel.Settle(now)
	switch state {
	case disconnected:
		network.Disconnect(s.arm, now, pe.Connection)
	case deleting:
		s.tidb.BeginDeletion(now, conn)
	case gone:
		s.arm.Remove(now, pe)
	}
	return pe.ID, nil
}

// createEndpoint sends the request that creates the endpoint, as the account's application.
func (s *State) createEndpoint(now time.Time, e Endpoint, group *tidbcloud.NodeGroup) (*network.PrivateEndpoint, error) {
	subnet := s.arm.Resources[kernel.Lower(strings.TrimSpace(e.SubnetID))]
	if subnet == nil || subnet.Base().Group == nil {
		return nil, backdoor.Missing("subnet", e.SubnetID, "add it first with AddVirtualNetwork or AddSubnet")
	}
	if err := checkName("private endpoint", e.Name); err != nil {
		return nil, err
	}
	resourceGroup := subnet.Base().Group
	if name := strings.TrimSpace(e.ResourceGroup); name != "" {
		if resourceGroup = s.arm.Groups[kernel.Lower(path.Dir(resourceGroup.ID)+"/"+name)]; resourceGroup == nil {
			return nil, backdoor.Missing("resource group", name, "add it first with AddResourceGroup")
		}
	}
	id, location := network.ID(resourceGroup.ID, "privateEndpoints", e.Name), subnet.Base().Location
	switch {
	case s.arm.Resources[kernel.Lower(id)] != nil, s.tidb.ConnectionTo(group, id) != nil:
		return nil, backdoor.Conflict("private endpoint "+e.Name+" already exists or is still registered", "use another name")
	case location != group.Location():
		return nil, backdoor.Conflict(fmt.Sprintf("the subnet is in %s, but cluster %s is in %s", location, group.Cluster.Name, group.Location()), "use a virtual network in the cluster's region")
	}

	type object = map[string]any
	properties := object{
		"subnet":                              arm.Ref{ID: subnet.Base().ID},
		"manualPrivateLinkServiceConnections": []object{{"name": e.Name, "properties": object{"privateLinkServiceId": group.Service.ID}}},
	}
	if e.PrivateIPAddress != "" {
		properties["ipConfigurations"] = []object{{"name": "static", "properties": object{"privateIPAddress": e.PrivateIPAddress}}}
	}
	body := object{"location": location, "properties": properties}
	if len(e.Tags) > 0 {
		body["tags"] = e.Tags
	}
	response := s.arm.Answer(now, &kernel.Request{
		As: s.backDoor.customer.ClientID, Method: "PUT", BaseURL: "https://management.azure.com", Path: id, Query: "api-version=2024-05-01",
		ContentType: "application/json", Body: kernel.Encode(body),
	})
	if response.Status >= 400 {
		var found struct {
			Error struct{ Code, Message string }
		}
		_ = json.Unmarshal(response.Body, &found) // every error of the simulated Azure has this format
		return nil, backdoor.Conflict("Azure rejected the private endpoint with "+found.Error.Code+": "+found.Error.Message, "")
	}
	return s.endpointNamed(id)
}
