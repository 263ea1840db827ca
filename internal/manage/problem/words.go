package problem

import (
	"cmp"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// Words are the names that a command has for what the library advises.
type Words map[endpoint.Term]string

// Report returns a report whose remedies have these words.
func (w Words) Report(r endpoint.Report) endpoint.Report {
	r.Checks = slices.Clone(r.Checks)
	for i, check := range r.Checks {
		r.Checks[i].Remedy = check.RemedyIn(w)
		r.Checks[i].Found = WithoutGoNames(check.Found)
		if check.Name == endpoint.CheckNameProvisioned && unreadable(check.Code) {
			r.Checks[i].Remedy = w.OrWithoutAzure(r.Checks[i].Remedy)
		}
	}
	return r
}

// Audit returns an audit whose remedies have these words; nil stays nil.
func (w Words) Audit(a *endpoint.Audit) *endpoint.Audit {
	if a == nil {
		return nil
	}
	told := *a
	told.Findings = slices.Clone(a.Findings)
	for i, f := range told.Findings {
		told.Findings[i].Remedy = f.RemedyIn(w)
	}
	return &told
}

// ListOrNone joins names for an error message.
func ListOrNone(names []string) string { return cmp.Or(strings.Join(names, ", "), "none") }
