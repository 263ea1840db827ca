package fleetfile

import (
	"github.com/tidb-azure/tidbprivatelink/internal/manage/fleetrun"
)

// Change classifies the plan of an [Item]. More values may be added.
type Change string

const (
	// ChangeNone means that the endpoint needs no action.
	ChangeNone Change = "none"
	// ChangeCreate means that the private endpoint is created.
	ChangeCreate Change = "create"
	// ChangeUpdate means that an existing endpoint gets new tags or a new owner, or finishes connecting.
	ChangeUpdate Change = "update"
	// ChangeReplace means that a broken endpoint is deleted and created again.
	ChangeReplace Change = "replace"
	// ChangeDelete means that the endpoint is deleted.
	ChangeDelete Change = "delete"
	// ChangeError means that the item has an error instead of a plan.
	ChangeError Change = "error"
)

// TagChange is a planned change to a tag of an existing endpoint.
type TagChange struct {
	// Name is the name of the tag. Old and New are its values before and after the change.
	Name, Old, New string
	// Added means that the endpoint does not have the tag yet.
	Added bool
}

// Summary counts the items of a plan.
type Summary struct {
	// Create, Update, Replace, Delete, Unchanged and Errors are the numbers of items with each [Change].
	// Errors also counts an outage that prevents pruning.
	Create, Update, Replace, Delete, Unchanged, Errors int
}

// String returns a text such as "1 to create, 2 to update, 1 to delete, 296 unchanged".
func (s Summary) String() string { return fleetrun.Summary(s).String() }
