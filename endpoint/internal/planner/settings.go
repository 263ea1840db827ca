package planner

import (
	"slices"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
)

// settingWarnings returns a warning for each setting that a replacement would lose, or for each application
// security group that an existing endpoint would not get.
func (r dryRun) settingWarnings(plan Plan) (warnings []string) {
	existing := r.Endpoint().Settings()
	switch {
	case r.Goal().Removes():
	case !slices.Contains(plan.Actions, model.ActionCreateEndpoint):
		for _, id := range model.Missing(r.Spec().ApplicationSecurityGroupIDs, existing.ApplicationSecurityGroupIDs) {
			warnings = append(warnings, "the endpoint is not in application security group "+id+
				"; groups apply only to a new endpoint, so attach it in Azure")
		}
	case slices.Contains(plan.Actions, model.ActionDeleteEndpoint):
		for _, setting := range model.LostSettings(existing, r.Spec()) {
			warnings = append(warnings, "the replacement will lose the "+setting+" unless you specify it")
		}
	}
	return warnings
}
