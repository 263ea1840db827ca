package remote

import (
	"cmp"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
)

// Settings returns the optional settings in the last read. See [model.SettingsOf].
func (e *Endpoint) Settings() model.Spec {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.settings()
}

func (e *Endpoint) settings() model.Spec {
	azure := e.azure
	azure.NetworkInterfaceID = e.snapshot.NetworkInterfaceID // a detached endpoint has only a snapshot
	return model.SettingsOf(azure)
}

// FullSpec implements endpoint.Endpoint.FullSpec.
func (e *Endpoint) FullSpec() model.Spec {
	location := e.Spec()
	e.mu.Lock()
	defer e.mu.Unlock()
	spec := e.settings()
	spec.NodeGroup = location.NodeGroup
	spec.EndpointID = cmp.Or(e.azure.ID, location.EndpointID) // prefer Azure's letter case
	spec.SubnetID = location.SubnetID
	spec.PrivateIPAddress = cmp.Or(e.snapshot.PrivateIPAddress, e.snapshot.Connection.PrivateIPAddress)
	return spec
}
