package network

import (
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm/traffic"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// delegation is the right of a service to a subnet. A delegated subnet has no private
// endpoints.
type delegation struct{ name, service string }

type delegationProperties struct {
	arm.StateWire
	Service string   `json:"serviceName"`
	Actions []string `json:"actions"`
}

type delegationBody struct {
	Name       string `json:"name"`
	Properties struct {
		Service string `json:"serviceName"`
	} `json:"properties"`
}

func (sn *subnet) delegationWires() []*arm.Envelope {
	list := []*arm.Envelope{}
	for _, d := range sn.delegations {
		list = append(list, arm.ShowPart(sn, "delegations", d.name, &delegationProperties{arm.StateWire{ProvisioningState: "Succeeded"}, d.service, traffic.DelegationActions(d.service)}))
	}
	return list
}

func newDelegations(c *arm.Call, requests []delegationBody, id string) ([]delegation, *arm.Error) {
	var list []delegation
	for _, r := range requests {
		if r.Name == "" { // any other name will do, such as that of a service with its slash (recorded)
			return nil, arm.ErrBadName(r.Name)
		}
		delegationID := id + "/delegations/" + r.Name
		if r.Properties.Service == "" {
			return nil, arm.ErrMissingProperty("serviceName", delegationID)
		}
		if !traffic.CanBeDelegatedTo(r.Properties.Service) && c.State.Has(kernel.DelegationsChecked) {
			return nil, errNoService(r.Properties.Service, delegationID)
		}
		list = append(list, delegation{r.Name, r.Properties.Service})
	}
	return list, nil
}

// firstWithDelegations is the first api-version that has delegations.
const firstWithDelegations = "2018-04-01"

// checkDelegations returns an error if an older api-version would erase the delegations, or if a subnet
// in use would be delegated to other services (reported for the interface of a machine, assumed for
// other users).
func (sn *subnet) checkDelegations(c *arm.Call, old *subnet) *arm.Error {
	if old == nil || !c.State.Has(kernel.DelegationsChecked) {
		return nil
	}
	erases := len(old.delegations) > 0 && len(sn.delegations) == 0
	if erases && !c.View().Shows(firstWithDelegations) && c.RejectsMistakes() {
		return errDelegationErased(sn.ID)
	}
	users, before, after := old.users(), old.delegatedTo(), sn.delegatedTo()
	if len(users) == 0 || strings.EqualFold(before, after) {
		return nil
	}
	return errDelegationInUse(sn.ID, before, after, users[0].configuration)
}

// delegatedTo lists the services as errors show them.
func (sn *subnet) delegatedTo() string {
	var names []string
	for _, d := range sn.delegations {
		names = append(names, d.service)
	}
	return "[" + strings.Join(names, ", ") + "]"
}

// errDelegationInUse is reported by users.
func errDelegationInUse(subnet, before, after, by string) *arm.Error {
	return arm.ProviderError(400, "SubnetDelegationsCannotChangeWhenSubnetUsedByResource", "Delegations of subnet "+subnet+" cannot be changed from "+before+" to "+after+" because it is being used by the resource "+by+".")
}

// errDelegationErased is reported in Azure/Moodle pull request 295. Its status, code and text are assumed.
func errDelegationErased(subnet string) *arm.Error {
	return arm.ProviderError(400, "BadRequest", "Subnet "+subnet+" has a delegation, so only API version "+firstWithDelegations+" or later can update it.")
}

// errNoService is reported by users.
func errNoService(service, delegation string) *arm.Error {
	return arm.ProviderError(400, "InvalidServiceNameOnDelegation", "The service name "+service+" specified on delegation "+delegation+" is not valid. Valid value(s) are: "+strings.Join(traffic.DelegatedServices(), ",")+".")
}

// errDelegated is documented.
func errDelegated(endpoint, subnet string) *arm.Error {
	return arm.ProviderError(400, "PrivateEndpointCreationNotAllowedAsSubnetIsDelegated", "Private endpoint "+endpoint+" cannot be created as subnet "+subnet+" is delegated.")
}
