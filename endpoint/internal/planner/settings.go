package planner

import (
	"slices"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/model"
)

// settingWarnings returns a warning for each application security group that an existing endpoint would not get.
func (r dryRun) settingWarnings(plan Plan) (warnings []string) {
	if r.Goal().Removes() || slices.Contains(plan.Actions, model.ActionCreateEndpoint) {
		return nil
	}
	for _, id := range model.Missing(r.Spec().ApplicationSecurityGroupIDs, r.Endpoint().Settings().ApplicationSecurityGroupIDs) {
		warnings = append(warnings, "the endpoint is not in application security group "+id+
			"; groups apply only to a new endpoint, so attach it in Azure")
	}
	return warnings
}
