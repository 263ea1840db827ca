package privatedns

import (
	"strconv"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/arm"
)

// recordForm is code and message without "error" around them (recorded).
var recordForm = arm.ErrorForm{Body: func(e *arm.Error) any { return arm.ErrorDetail{Code: e.Code, Message: e.Message} }}

// recordError is an error about record sets.
func recordError(status int, code, message string) *arm.Error {
	return &arm.Error{Status: status, Code: code, Message: message, Form: &recordForm}
}

// errBadRecordSet has a recorded code; its texts are assumed where nothing else is said.
func errBadRecordSet(text string) *arm.Error { return recordError(400, "BadRequest", text) }

// failure is an error with which the operation of a zone or a link ends.
func failure(status int, code, message string) *arm.Error {
	err := arm.GatewayError(status, code, message)
	err.Later = true
	return err
}

// errOverlappingZones has a text that is reported by users; that it is the operation
// which fails is assumed.
func errOverlappingZones(linked, zone string) *arm.Error {
	return failure(400, "BadRequest", "A virtual network cannot be linked to multiple zones with overlapping namespaces. You tried to link virtual network with '"+linked+"' and '"+zone+"' zones.")
}

// errAlreadyLinked is the error of the operation that links a zone to a network a second time
// (reported).
func errAlreadyLinked(zone, network string) *arm.Error {
	return failure(409, "Conflict", "Private zone '"+zone+"' is already linked to the virtual network '"+network+"'.")
}

// errSecondRegistration has a code and a text that are reported by users; that it is the operation
// which fails is assumed.
func errSecondRegistration(zone string) *arm.Error {
	return failure(409, "Conflict", "A virtual network can only be linked to 1 Private DNS zone(s) with auto-registration enabled; conflicting Private DNS zone is '"+zone+"'.")
}

// errSecondZoneGroup is reported by users.
func errSecondZoneGroup(endpoint string) *arm.Error {
	return arm.ProviderError(400, "MoreThanOnePrivateDnsZoneGroupPerPrivateEndpointNotAllowed", "Cannot create more than one private dns zone groups in the private endpoint "+endpoint+".")
}

// errTooManyZones is assumed; the limit is documented.
func errTooManyZones(group string) *arm.Error {
	return arm.ProviderError(400, "PrivateDnsZoneConfigsLimitReached", "Private dns zone group "+group+" cannot have more than "+strconv.Itoa(mostZones)+" private dns zones.")
}

// errNoPolicy has a code that is reported by users and an assumed text. The rule is documented.
func errNoPolicy(zone string) *arm.Error {
	return arm.GatewayError(400, "BadRequest", "The resolution policy is not supported for links of the private DNS zone '"+zone+"'. Only links of Private Link zones can have a resolution policy.")
}

// errNoLinkedNetwork and errBadZone are assumed.
func errNoLinkedNetwork(network, link string) *arm.Error {
	return arm.GatewayError(400, "BadRequest", "The virtual network '"+network+"' of the virtual network link '"+link+"' does not exist.")
}

func errBadZone(name string) *arm.Error {
	return arm.GatewayError(400, "BadRequest", "The zone name '"+name+"' is not valid: it needs at least two labels of up to 63 letters, digits, '-' and '_'.")
}

// errNestedResources is ARM's error for the deletion of a resource with children (recorded).
func errNestedResources(nested string) *arm.Error {
	return arm.GatewayError(409, "CannotDeleteResource", "Cannot delete resource while nested resources exist. Some existing nested resource IDs include: '"+nested+"'. Please delete all nested resources before deleting this resource.")
}

// errZoneChanged has a code that is reported by users. Its status and text are assumed.
func errZoneChanged(config string) *arm.Error {
	return arm.ProviderError(400, "UpdatingPrivateDnsZoneIdOnPrivateDnsZoneConfigNotAllowed", "The private DNS zone of "+config+" cannot be changed. Delete the zone group and create it again.")
}
