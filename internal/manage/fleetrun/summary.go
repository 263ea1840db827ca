package fleetrun

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/manage/problem"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/ownertag"
)

// Change classifies the plan or the result of an item. Its values appear in the CLI's JSON output.
type Change string

// Package fleetfile documents the changes.
const (
	ChangeNone    Change = "none"
	ChangeCreate  Change = "create"
	ChangeUpdate  Change = "update"
	ChangeReplace Change = "replace"
	ChangeDelete  Change = "delete"
	ChangeError   Change = "error"
)

// Change classifies the item's plan or result.
func (item *Item) Change() Change {
	switch {
	case item.Err != nil:
		return ChangeError
	case item.deletion:
		return ChangeDelete
	case item.does(endpoint.ActionDeleteEndpoint):
		return ChangeReplace
	case item.does(endpoint.ActionCreateEndpoint):
		return ChangeCreate
	case len(item.Actions) > 0:
		return ChangeUpdate
	}
	return cmp.Or(item.applied, ChangeNone)
}

// TagChange is a planned change to a tag of an existing endpoint.
type TagChange struct {
	Name  string `json:"name"`
	Old   string `json:"old"`
	New   string `json:"new"`
	Added bool   `json:"added"`
}

func tagChanges(before, after map[string]string) (changes []TagChange) {
	for _, name := range slices.Sorted(maps.Keys(after)) {
		if old, had := before[name]; !had || old != after[name] {
			changes = append(changes, TagChange{name, old, after[name], !had})
		}
	}
	return changes
}

func (c TagChange) String() string {
	label := "tag " + c.Name
	if strings.EqualFold(c.Name, ownertag.Fleet) {
		label, c.Old, c.New = "owner", ownertag.Named(c.Old), ownertag.Named(c.New)
	}
	old := strconv.Quote(c.Old)
	if c.Added {
		old = "(none)"
	}
	return fmt.Sprintf("%s: %s -> %q", label, old, c.New)
}

// Summary counts the items of a plan.
type Summary struct {
	Create    int `json:"create"`
	Update    int `json:"update"`
	Replace   int `json:"replace"`
	Delete    int `json:"delete"`
	Unchanged int `json:"unchanged"`
	Errors    int `json:"errors"`
}

// Summarize counts planned items. An outage of the search counts as an error, so that an incomplete plan never looks clean.
func (r *Run) Summarize(items []Item) Summary {
	s := count(items)
	if r.deletions.Outage != nil {
		s.Errors++
	}
	return s
}

func count(items []Item) Summary {
	n := map[Change]int{}
	for _, item := range items {
		n[item.Change()]++
	}
	return Summary{n[ChangeCreate], n[ChangeUpdate], n[ChangeReplace], n[ChangeDelete], n[ChangeNone], n[ChangeError]}
}

func (s Summary) String() string {
	text := fmt.Sprintf("%d to create, %d to update, ", s.Create, s.Update)
	if s.Replace > 0 {
		text += fmt.Sprintf("%d to replace, ", s.Replace)
	}
	text += fmt.Sprintf("%d to delete, %d unchanged", s.Delete, s.Unchanged)
	if s.Errors > 0 {
		text += ", " + problem.Counted(s.Errors, "error")
	}
	return text
}

// changeOrder puts the changes that drop connections first.
var changeOrder = []Change{ChangeDelete, ChangeReplace, ChangeError, ChangeCreate, ChangeUpdate, ChangeNone}

var changeLabels = map[Change]string{ChangeDelete: "- DELETE", ChangeReplace: "- REPLACE", ChangeError: "! error", ChangeCreate: "+ create", ChangeUpdate: "~ update"}

// ForReview returns the items that have an action, a warning or an error, the most consequential first.
func ForReview(items []Item) []Item {
	items = slices.DeleteFunc(slices.Clone(items), Unremarkable)
	slices.SortStableFunc(items, func(a, b Item) int {
		return slices.Index(changeOrder, a.Change()) - slices.Index(changeOrder, b.Change())
	})
	return items
}

// Unremarkable reports whether an item has no action, warning or error.
func Unremarkable(item Item) bool { return item.Change() == ChangeNone && len(item.Warnings) == 0 }

// Overview returns one line for each planned change, and for each tag that it changes.
func Overview(items []Item) string {
	var text strings.Builder
	for _, item := range ForReview(items) {
		note := ""
		if n := len(item.Warnings); n > 0 {
			note = " (" + problem.Counted(n, "warning") + ")"
		}
		if label := changeLabels[item.Change()]; label != "" {
			fmt.Fprintf(&text, "  %-10s %s%s\n", label, failure.Plain(item.Spec.EndpointID.String()), note)
		}
		for _, change := range item.TagChanges {
			fmt.Fprintf(&text, "      %s\n", failure.Plain(change.String()))
		}
	}
	return text.String()
}

// OverviewWithReasons is like [Overview], but also has a line for each error and warning.
func OverviewWithReasons(items []Item) string {
	var text strings.Builder
	for _, item := range ForReview(items) {
		if item.Change() == ChangeNone {
			fmt.Fprintf(&text, "  %-10s %s\n", "unchanged", failure.Plain(item.Spec.EndpointID.String()))
		}
		text.WriteString(Overview([]Item{item}))
		if item.Err != nil {
			fmt.Fprintf(&text, "      %s: %s\n", problem.Code(item.Err), failure.Plain(failure.Plainly(item.Err)))
		}
		for _, warning := range item.Warnings {
			fmt.Fprintf(&text, "      warning: %s\n", failure.Plain(warning))
		}
	}
	return text.String()
}
