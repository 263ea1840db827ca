package model

import (
	"fmt"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore/arm"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// Target returns what a new private endpoint connects to. TiDB Cloud shows the service's resource ID (described),
// but an alias works too. For any other value, Target returns an error about the endpoint with the given ID.
func (s ServiceSnapshot) Target(op string, id privatelink.PrivateEndpointID) (privatelink.Service, error) {
	if service, err := privatelink.ParsePrivateLinkServiceID(s.ResourceID); err == nil {
		return service, nil
	}
	if alias, err := privatelink.ParseAlias(s.ResourceID); err == nil {
		return alias, nil
	}
	return nil, &failure.Error{
		Op: op, Origin: failure.OriginTiDBCloud, Resource: id.String(), Err: failure.ErrInvalidArgument,
		Found:  fmt.Sprintf("TiDB Cloud shows the endpoint service as %q, which is neither the resource ID nor the alias of a private link service", s.ResourceID),
		Remedy: SupportTicket(s.NodeGroup),
	}
}

// Targets reports whether an Azure connection to target, a resource ID or an alias, connects to the
// service. TiDB Cloud does not show a service's alias, and an alias contains only the service's name
// (recorded), which need not be unique. So an alias also needs evidence that the connection is no
// other service's working one: TiDB Cloud lists the endpoint at this service, or the connection is dead.
func Targets(target string, status privatelink.ConnectionStatus, service ServiceSnapshot, listed bool) bool {
	if service.ResourceID == "" {
		return false
	}
	evidence := listed || Dead(status)
	return strings.EqualFold(target, service.ResourceID) || evidence && AliasOf(target, service)
}

// TargetsOther reports whether target is provably not the service. Use it instead of a false [Targets] to justify
// a deletion, because the clouds may spell one service in two ways. A value that cannot be parsed proves nothing.
func TargetsOther(target string, service ServiceSnapshot) bool {
	own, err := privatelink.ParsePrivateLinkServiceID(service.ResourceID)
	if err != nil {
		return false
	}
	if alias, err := privatelink.ParseAlias(target); err == nil {
		return !strings.EqualFold(alias.Name, own.Name)
	}
	other, err := arm.ParseResourceID(failure.Pasted(target)) // a target can have any resource type
	return err == nil && !strings.EqualFold(other.String(), own.String())
}

// AliasOf reports whether target is an alias with the name of the service.
func AliasOf(target string, service ServiceSnapshot) bool {
	alias, err := privatelink.ParseAlias(target)
	return err == nil && strings.EqualFold(alias.Name, failure.LastSegment(service.ResourceID))
}

// ConnectionTo returns the endpoint's connection to the service, or else its first connection.
func ConnectionTo(azure privatelink.PrivateEndpoint, service ServiceSnapshot) privatelink.Connection {
	for _, connection := range azure.Connections {
		if Targets(connection.ServiceID, connection.Status, service, true) {
			return connection
		}
	}
	if len(azure.Connections) > 0 {
		return azure.Connections[0]
	}
	return privatelink.Connection{}
}
