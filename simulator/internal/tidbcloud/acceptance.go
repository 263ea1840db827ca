package tidbcloud

import (
	"cmp"
	"slices"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// azure is what TiDB Cloud needs of Azure.
type azure interface {
	// IsEndpointID reports whether id is the resource ID of a private endpoint.
	IsEndpointID(id string) bool
	// HasEndpoint reports whether a private endpoint exists, in any state.
	HasEndpoint(id string) bool
	// Publish creates the private link service of a node group, Withdraw deletes it.
	Publish(now time.Time, g *NodeGroup, location string) (serviceID string)
	Withdraw(at time.Time, g *NodeGroup)
	// Find finds the connection of an endpoint to the group's service.
	Find(g *NodeGroup, endpointID string) (a AzureConnection, found bool)
	// Approve and Disconnect change a connection that Find returns.
	Approve(at time.Time, g *NodeGroup, endpointID string)
	Disconnect(at time.Time, g *NodeGroup, endpointID string)
}

// AzureConnection is what TiDB Cloud sees of Azure's connection between a private endpoint and
// the private link service of a node group. TiDB Cloud's own record of it is a [Connection].
type AzureConnection struct {
	EndpointID, EndpointName, Location string
	Number                             int // differs for an endpoint that was deleted and created again
	Approved, Rejected                 bool
}

// ConnectionListed tells TiDB Cloud that a connection became visible on a group's service.
// TiDB Cloud discovers the endpoint a little later.
func (s *State) ConnectionListed(at time.Time, g *NodeGroup, a AzureConnection) {
	s.Plan(at.Add(s.Durations.Discovery), func(at time.Time) {
		if now, found := s.azure.Find(g, a.EndpointID); !found || now.Number != a.Number {
			return
		}
		if s.ConnectionTo(g, a.EndpointID) == nil {
			s.setEndpointState(at, s.addConnection(g, a), EndpointDiscovered, "")
		}
	})
}

// EndpointDeleted tells TiDB Cloud that a private endpoint was deleted in Azure. A
// DISCOVERED connection goes with it, a PENDING one fails. An ACTIVE one stays ACTIVE
// with a message (assumed).
func (s *State) EndpointDeleted(at time.Time, g *NodeGroup, endpointID string) {
	conn := s.ConnectionTo(g, endpointID)
	if conn == nil {
		return
	}
	gone := "The private endpoint '" + conn.EndpointID + "' does not exist"
	switch conn.State {
	case EndpointDiscovered:
		s.forgetConnection(at, conn)
	case EndpointPending:
		s.setEndpointState(at, conn, EndpointFailed, gone)
	case EndpointActive:
		conn.Message = gone
	}
}

// ConnectionRemoved tells TiDB Cloud that a connection was removed on the service's side. A
// DISCOVERED one goes with it.
func (s *State) ConnectionRemoved(at time.Time, g *NodeGroup, endpointID string) {
	if conn := s.ConnectionTo(g, endpointID); conn != nil && conn.State == EndpointDiscovered {
		s.forgetConnection(at, conn)
	}
}

// accept begins the acceptance of an endpoint: TiDB Cloud approves the connection first, then
// creates the DNS record.
func (s *State) accept(now time.Time, conn *Connection) {
	s.setEndpointState(now, conn, EndpointPending, "")
	failure, _ := s.FailingAcceptances.Take(conn.Group.Cluster.ID)
	conn.failMessage = failure.Message
	conn.due = now.Add(s.Durations.Acceptance)
	s.planFor(conn, now.Add(min(s.Durations.Approval, s.Durations.Acceptance)), s.approveConnection)
	s.planFor(conn, conn.due, s.completeAcceptance)
}

// planFor schedules do for the connection. It does not run if the connection's state
// has changed by then.
func (s *State) planFor(conn *Connection, at time.Time, do func(at time.Time, conn *Connection)) {
	generation := conn.generation
	s.Plan(at, func(at time.Time) {
		if s.connection[conn.ID] == conn && conn.generation == generation {
			do(at, conn)
		}
	})
}

// inAzure returns Azure's side of a connection, unless it is gone.
func (s *State) inAzure(conn *Connection) (a AzureConnection, found bool) {
	a, found = s.azure.Find(conn.Group, conn.EndpointID)
	return a, found && a.Number == conn.number
}

func (s *State) approveConnection(at time.Time, conn *Connection) {
	if a, found := s.inAzure(conn); !found || a.Rejected {
		s.setEndpointState(at, conn, EndpointFailed, "The connection of private endpoint '"+conn.EndpointID+"' was removed or rejected before it could be approved")
		return
	}
	s.azure.Approve(at, conn.Group, conn.EndpointID)
}

func (s *State) completeAcceptance(at time.Time, conn *Connection) {
	a, found := s.inAzure(conn)
	switch {
	case conn.failMessage != "":
		s.setEndpointState(at, conn, EndpointFailed, conn.failMessage)
		return
	case !found || !a.Approved:
		s.setEndpointState(at, conn, EndpointFailed, "The connection of private endpoint '"+conn.EndpointID+"' is not approved")
		return
	}
	s.setEndpointState(at, conn, EndpointActive, "")
	// The host is <endpoint name>-<hash>.<zone> (described), in lower case for DNS.
	conn.Host = kernel.Lower(a.EndpointName) + "-" + s.IDs.Hash(8) + "." + conn.Group.Service.Zone
	if conn.Group.Service.host == "" {
		conn.Group.Service.host = conn.Host
	}
}

// removeConnection ends the deletion of a connection, and removes it in Azure.
func (s *State) removeConnection(at time.Time, conn *Connection) {
	if _, found := s.inAzure(conn); found {
		s.azure.Disconnect(at, conn.Group, conn.EndpointID)
	}
	s.forgetConnection(at, conn)
	if a, found := s.azure.Find(conn.Group, conn.EndpointID); found {
		s.ConnectionListed(at, conn.Group, a) // the endpoint was created again in the meantime
	}
}

// forgetConnection removes a connection.
func (s *State) forgetConnection(at time.Time, conn *Connection) {
	s.Changed(at, kernel.TiDBCloud, conn.name(), string(conn.State), "deleted")
	if i, ok := slices.BinarySearchFunc(s.Connections, conn.order, func(conn *Connection, order uint64) int { return cmp.Compare(conn.order, order) }); ok {
		s.Connections = slices.Delete(s.Connections, i, i+1)
	}
	delete(s.connection, conn.ID)
	delete(s.registered, conn.registration())
	if service := conn.Group.Service; service.host == conn.Host {
		service.host = ""
		for _, other := range s.Connections {
			if other.Group == conn.Group {
				service.host = cmp.Or(service.host, other.Host)
			}
		}
	}
}
