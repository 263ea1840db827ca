package regression

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// pipeBackend stands for a cluster that accepts every connection.
func pipeBackend(context.Context, simulator.Destination) (net.Conn, error) {
	client, server := net.Pipe()
	return client, server.Close()
}

// reaches reports whether an application in the testbed's subnet can connect to a registration's host name.
func (w testbed) reaches(c endpoint.Connection) bool {
	w.t.Helper()
	conn, err := w.Simulator.Network(w.Spec.SubnetID.String()).DialContext(w.t.Context(), "tcp", net.JoinHostPort(c.Host, strconv.Itoa(c.Port)))
	if err != nil {
		return false
	}
	check(w.t, conn.Close())
	return true
}

// stateOf returns the state of a registration, or "" if it is gone.
func (w testbed) stateOf(registration string) string {
	for _, c := range w.Simulator.Snapshot().Connections {
		if c.ID == registration {
			return c.State
		}
	}
	return ""
}

// works reports whether the connection that was seen is still there and ready in both clouds.
func (w testbed) works(seen endpoint.EndpointSnapshot) bool {
	now, approved := w.Simulator.Snapshot(), false
	for _, pe := range now.PrivateEndpoints {
		if strings.EqualFold(pe.ID, seen.ID.String()) && strings.EqualFold(pe.Target, seen.ServiceID) {
			approved = pe.ConnectionStatus == "Approved" && pe.ProvisioningState == "Succeeded"
		}
	}
	for _, connection := range now.Connections {
		if connection.ID == seen.Connection.ID && connection.State == "ACTIVE" {
			return approved
		}
	}
	return false
}

// deletions counts the requests that deleted something in either cloud.
func (w testbed) deletions() (n int) {
	for _, entry := range w.Simulator.Journal().Requests() {
		if entry.Method == http.MethodDelete && entry.Status < 300 {
			n++
		}
	}
	return n
}

// activeService waits for the endpoint service of a spec and returns it.
func (w testbed) activeService(spec endpoint.Spec) privatelink.Service {
	w.t.Helper()
	service, err := w.process().Service(w.t.Context(), spec.NodeGroup, nil)
	check(w.t, err)
	check(w.t, service.WaitUntilActive(w.t.Context(), nil))
	id, err := privatelink.ParsePrivateLinkServiceID(service.Snapshot().ResourceID)
	check(w.t, err)
	return id
}

// remains describes what both clouds still have, or returns "".
func (w testbed) remains() string {
	now := w.Simulator.Snapshot()
	if len(now.PrivateEndpoints) == 0 && w.registrations() == 0 {
		return ""
	}
	return fmt.Sprintf("%d private endpoints and %d registrations", len(now.PrivateEndpoints), w.registrations())
}

// registrations counts the registrations that are not merely discovered.
func (w testbed) registrations() (n int) {
	for _, c := range w.Simulator.Snapshot().Connections {
		if c.State != "DISCOVERED" {
			n++
		}
	}
	return n
}

func (w testbed) service() endpoint.ServiceSnapshot {
	w.t.Helper()
	service, err := w.Client.Service(w.t.Context(), w.Spec.NodeGroup, nil)
	check(w.t, err)
	return service.Snapshot()
}

// privateEndpoint reads the testbed's private endpoint.
func (w testbed) privateEndpoint() privatelink.PrivateEndpoint {
	w.t.Helper()
	read, err := w.Azure.GetPrivateEndpoint(w.t.Context(), w.Spec.EndpointID, nil)
	check(w.t, err)
	return read
}
