package decide

import "github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"

// FirstRead describes the read with which a handle begins to delete its registration.
type FirstRead struct {
	// Before and After are the handle's snapshots before and after the read.
	Before, After model.EndpointSnapshot
	// Slow means that the read took longer than a confirmation.
	Slow bool
}

// Believed returns the snapshot that identifies the caller's endpoint. The call spares any registration
// that is newer than this snapshot.
func (r FirstRead) Believed() model.EndpointSnapshot {
	switch {
	case r.Slow:
		return r.Before // the endpoint may have been replaced during the read
	case r.After.ProvisioningState == "" && r.After.Connection.ID == "":
		r.Before.Connection = model.Connection{}
		return r.Before // the read may be older than the endpoint
	}
	return r.After
}
