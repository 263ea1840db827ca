package reconcile

import (
	"slices"
	"strconv"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/owner"
)

// removalState is the part of a reconcileState that says what to delete.
type removalState struct {
	// Owned contains the endpoints that Reconcile created or reused, the most recent first.
	Owned owner.Ledger `json:",omitempty"`
	// Removing is the fingerprint of the spec that the state's run deletes; "" if the run connects.
	Removing string `json:",omitempty"`
	// Begun is the spec's endpoint, if it is not in Owned and the removal has found it or begun to delete it.
	Begun *owner.Record `json:",omitempty"`
	// Removed contains the spec's key once its endpoint is deleted, and Warning what may be left of any endpoint.
	Removed []string `json:",omitempty"`
	Warning string   `json:",omitempty"`
	// RemovedFrom is the node group from which the spec's endpoint was deleted.
	RemovedFrom model.NodeGroupID `json:",omitzero"`
	// Skipped is the key in Removed whose endpoint was not checked, because the spec had no cluster.
	Skipped string `json:",omitempty"`
	// Moved is the spec's key if its endpoint was deleted at another node group. Only a registration
	// can be left at the spec's node group, so a failure there is a warning.
	Moved string `json:",omitempty"`
	// HadOwned means that a removal has emptied Owned, so an invalid spec is no reason to fail.
	HadOwned bool `json:",omitempty"`
	// Incomplete means that the removal began with a state that may omit an endpoint.
	Incomplete bool `json:",omitempty"`
}

// pending returns the endpoints that must be deleted even if the spec changes.
func (s removalState) pending() owner.Ledger {
	if s.Begun == nil {
		return s.Owned
	}
	return append(owner.Ledger{*s.Begun}, s.Owned...)
}

// own stores a list of records, and warns if the oldest do not fit.
func (s *removalState) own(list owner.Ledger) {
	warning := "older endpoints were not deleted, because the state records only the last " + strconv.Itoa(owner.MaxRecords) + ". Run an audit to find them"
	if s.Owned = list[:min(len(list), owner.MaxRecords)]; len(list) > owner.MaxRecords && !strings.Contains(s.Warning, warning) {
		s.warn(warning)
	}
}

// removed reports whether nothing is left to delete.
func (s removalState) removed(spec model.Spec) bool {
	if len(s.Owned) > 0 {
		return false
	}
	return slices.Contains(s.Removed, spec.Key()) || s.HadOwned && spec.ValidateNames() != nil
}

// warn adds a warning to the final result.
func (s *removalState) warn(text string) {
	s.Warning = strings.TrimPrefix(s.Warning+"; "+text, "; ")
}

// keepRegistration warns about a registration that a successor of its endpoint may use.
func (s *removalState) keepRegistration(id, endpoint string) {
	s.warn("registration " + id + " was not deleted, because another private endpoint now has the ID " +
		endpoint + ". Delete the registration in TiDB Cloud unless that endpoint needs it")
}

// warningsExcept returns the warnings without one of them.
func (s removalState) warningsExcept(text string) string {
	return strings.Trim(strings.Replace(s.Warning+"; ", text+"; ", "", 1), "; ")
}

// withWarning adds the warnings to the error that ends a removal.
func (s removalState) withWarning(err error) error {
	others := s.warningsExcept(errs.Problem(err)) // an earlier attempt may have warned of the same
	if others == "" {
		return err
	}
	return errs.WithNote(err, "in addition, "+others)
}
