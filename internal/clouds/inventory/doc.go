// Package inventory finds what exists in both clouds: projects, clusters, node groups and registrations
// in TiDB Cloud, and private endpoints in Azure. Lists, plans, audits, pruning and the CLI share it.
// It only reads.
//
// A function that lists something returns the entries that it has read even if it returns an error.
package inventory
