package owner

import (
	"cmp"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// Record is the record of an endpoint that a spec has described.
type Record struct {
	Spec model.Spec // only what identifies the endpoint, with the ID of the node group
	// Given is the whole spec as the caller wrote it. Only fleets use it, and they save it in their own form.
	Given        model.Spec `json:"-"`
	Interface    string     `json:",omitempty"` // the name of its network interface
	Registration string     `json:",omitempty"`
	Default      bool       `json:",omitempty"` // the spec asked for the default node group
	// HadMessage means that the ACTIVE registration had a message while its private endpoint existed.
	HadMessage bool `json:",omitempty"`
	// Cleanup means that only the registration is left. Any private endpoint with this ID is somebody else's.
	Cleanup bool `json:",omitempty"`
	// Target is the resource ID of the service, for an endpoint that no read has shown.
	Target string `json:",omitempty"`
	// Missing is when a read first missed an endpoint that no read has ever shown.
	Missing time.Time `json:",omitzero"`
}

// NewRecord returns the record of a spec's endpoint at a node group, before any read has shown it.
func NewRecord(spec model.Spec, group model.NodeGroupID) Record {
	return Record{Spec: spec.IdentityAt(group), Given: spec, Default: spec.NodeGroup.ID == ""}
}

// FullSpec returns the spec as the caller wrote it, with the network interface if the record is pinned to it.
func (o Record) FullSpec() model.Spec {
	spec := o.Given
	spec.CustomNetworkInterfaceName = o.Spec.CustomNetworkInterfaceName
	return spec
}

// Record returns the record of a spec's endpoint at the run's node group. It takes the interface and the registration from
// the last read, unless that read shows somebody else's endpoint.
func (ev Evidence) Record(spec model.Spec) Record {
	now := ev.Now
	record := NewRecord(spec, now.Service.NodeGroup)
	record.Default = record.Default || ev.IsDefault
	if len(now.Verdict(spec).Differences()) == 0 {
		record.Interface = failure.LastSegment(now.Endpoint.NetworkInterfaceID)
		if now.Endpoint.Connection.Status.Registered() {
			record.Registration = now.Endpoint.Connection.ID
			record.HadMessage = now.Verdict(spec).Ready && now.Endpoint.Connection.Message != ""
		}
	}
	if record.Interface == "" && ev.Created {
		record.Target = now.Service.ResourceID
	}
	return record
}

// Former reports whether the current spec no longer refers to the endpoint. Somebody else may then
// have reused its name.
func (o Record) Former(current model.Spec) bool {
	return current.Key() != o.Spec.Key() || !o.AtGroupOf(current) || !model.SameShape(current, o.Spec)
}

// RemovalSpec returns the spec that deletes the endpoint. For a former endpoint, the spec also requires
// the recorded network interface.
func (o Record) RemovalSpec(current model.Spec) model.Spec {
	spec := o.Spec
	if o.Former(current) {
		spec.CustomNetworkInterfaceName = cmp.Or(spec.CustomNetworkInterfaceName, o.Interface)
	}
	return spec
}

// AtGroupOf reports whether the endpoint is known to be at the node group of a spec.
func (o Record) AtGroupOf(spec model.Spec) bool {
	if spec.NodeGroup.Cluster == "" || !spec.SameGroup(o.Spec.NodeGroup) {
		return false
	}
	return spec.NodeGroup.ID != "" || o.Default
}
