package remote

import (
	"cmp"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/privatelink"
)

// Settings returns the optional settings in the last read. See [model.SettingsOf].
func (e *Endpoint) Settings() model.Spec {
	e.mu.Lock()
	defer e.mu.Unlock()
	return settings(e.snapshot, e.azure)
}

// HasSettings reports whether this process has read the private endpoint. A restored snapshot has no settings.
func (e *Endpoint) HasSettings() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.azure.ID.Name != ""
}

// Inherited returns what a replacement with the spec takes from the last read, or nil if the endpoint has no settings.
func (e *Endpoint) Inherited(spec model.Spec) *model.Inherited {
	if !e.HasSettings() {
		return nil
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	return new(model.Inherit(e.azure, e.link, spec))
}

func settings(read model.EndpointSnapshot, azure privatelink.PrivateEndpoint) model.Spec {
	azure.NetworkInterfaceID = read.NetworkInterfaceID // a detached endpoint has only a snapshot
	return model.SettingsOf(azure)
}

// FullSpec implements endpoint.Endpoint.FullSpec. It ignores the last read, which may show another endpoint
// that has reused the name.
func (e *Endpoint) FullSpec() model.Spec {
	e.mu.Lock()
	defer e.mu.Unlock()
	spec := settings(e.identified, e.identifiedAzure)
	spec.NodeGroup = e.snapshot.Connection.NodeGroup
	if e.Service != nil {
		spec.NodeGroup = e.Service.Group
	}
	spec.EndpointID = cmp.Or(e.identifiedAzure.ID, e.snapshot.ID) // prefer Azure's letter case
	spec.SubnetID = cmp.Or(e.known.Subnet, e.identified.SubnetID)
	return spec
}

// RemovalSpec returns the spec with which Delete checks the endpoint. It matches no successor with another network
// interface. Azure gives each interface a unique name, unless the caller has chosen the name.
func (e *Endpoint) RemovalSpec() model.Spec {
	spec := e.FullSpec().IdentityAt(e.Service.Group)
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.known.OnlyRegistration() {
		return model.Spec{NodeGroup: spec.NodeGroup, EndpointID: e.ID}
	}
	spec.EndpointID, spec.CustomNetworkInterfaceName = e.ID, failure.LastSegment(e.identified.NetworkInterfaceID)
	return spec
}
