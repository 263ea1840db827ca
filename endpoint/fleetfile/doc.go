// Package fleetfile reads, plans, applies and exports fleet files, as the fleet and export commands do.
// A fleet file is a YAML or JSON list of private endpoints. If it has a name, the endpoints that it creates
// get the owner "fleetfile/NAME", so that those it no longer lists can be pruned without a state file.
//
// Call [Read], then [NewPlan], then [Plan.Apply]. The package reads no environment variables or profiles,
// so every entry needs a cluster and a subnet, set either in the entry or in the file's defaults. The fleet command
// also requires a resource group. If that command gets a value from a flag, set the value in [File].Defaults.
// Unlike a flag, a default does not limit deletions, so also give each environment its own [File].Name.
//
// Deletions follow these rules:
//
//   - A fleet deletes only endpoints that it owns, in clusters that its file uses.
//   - It deletes only the endpoints that its plan showed, and checks their owner again first.
//   - Pruning comes last, and runs only if every listed endpoint is connected.
//   - Pruning deletes at most half of the fleet, or [PlanOptions].MaxDeletions.
//
// Use errors.As to get an [endpoint.Error] with a code and a remedy. Its advice has the terms of package
// endpoint, and the names of this package's fields, such as "PlanOptions.MaxDeletions".
//
// To keep endpoints connected from a long-running process, use [endpoint.Fleet] instead.
package fleetfile
