package decide

import (
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
)

// DeniedRead describes a removal that Azure does not allow to read its private endpoint.
type DeniedRead struct {
	Err error
	// Connection is the registration that TiDB Cloud shows now.
	Connection model.Connection
	// NeverCreated means that the caller's records show no sign of the endpoint.
	NeverCreated bool
	// Recorded is what the caller has recorded about the endpoint, or nil.
	Recorded *RecordedRegistration
}

// RecordedRegistration is a registration as it was while its private endpoint existed.
type RecordedRegistration struct {
	ID         string
	HadMessage bool
}

// ShowsGone reports whether the private endpoint counts as deleted. A role assignment is deleted with its
// resource group, after which Azure responds with 403 instead of 404 (documented). The two cases look the
// same in Azure, so only TiDB Cloud can show that the endpoint is gone. An unknown subscription may only have
// moved to another tenant, so a recorded endpoint never counts as gone there.
func (d DeniedRead) ShowsGone() bool {
	c := d.Connection
	if d.Recorded == nil || !errs.NoRole(d.Err) {
		return d.NeverCreated && c == model.Connection{}
	}
	// A working registration can have a message (documented), so only a new message counts (assumed).
	newMessage := c.Message != "" && !d.Recorded.HadMessage
	broken := c.ID == d.Recorded.ID && (newMessage || c.Status == model.StatusDeleting)
	unlisted := c.ID == "" && c.Status.Acceptable()
	return unlisted || broken
}
