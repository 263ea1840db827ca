package base

import (
	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
)

// FleetWords returns the fleet command's names for the terms that only fleet files use.
func FleetWords() problem.Words {
	return problem.Words{
		"PlanOptions.Prune":           "--prune",
		"PlanOptions.Delete":          "--delete",
		"PlanOptions.AllClusters":     "--all-clusters",
		"PlanOptions.MaxDeletions":    "--max-deletions",
		"PlanOptions.Adopt":           "--adopt",
		"PlanOptions.AdoptFrom":       "--adopt-from",
		"PlanOptions.Concurrency":     "--concurrency",
		"File.UpdateTags":             "--update-tags",
		"File.Defaults.Cluster":       "--cluster (or " + EnvCluster + ")",
		"Entry.Cluster":               "--cluster",
		"File.Defaults.Subscription":  "--subscription (or " + EnvSubscription + ")",
		"File.Defaults.ResourceGroup": "--resource-group",
		"File.Defaults.Subnet":        "--subnet",
		"NewPlan":                     "--dry-run",
		"Client.Audit":                problem.Program + " audit",
		"the context's timeout":       "--timeout",
	}
}
