package fleetrun

import (
	"fmt"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/internal/clouds/effects"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// changeOf classifies what connecting has done to an endpoint. It returns "" if it did nothing.
func changeOf(did effects.Endpoint) Change {
	switch {
	case did.PrivateEndpoint != effects.NotDeleted:
		return ChangeReplace
	case did.CreationTried:
		return ChangeCreate
	case did.ChangeTried:
		return ChangeUpdate
	}
	return ""
}

var resultLabels = map[Change]string{ChangeDelete: "- deleted", ChangeReplace: "- replaced", ChangeCreate: "+ created", ChangeUpdate: "~ updated"}

// Log returns one line for each endpoint that [Run.Apply] has changed, followed by the counts.
func Log(results []Item) string {
	var text strings.Builder
	for _, item := range ForReview(results) {
		if label := resultLabels[item.Change()]; label != "" {
			fmt.Fprintf(&text, "  %-10s %s\n", label, failure.Plain(item.Spec.EndpointID.String()))
		}
	}
	s := count(results)
	fmt.Fprintf(&text, "Result: %d created, %d updated, %d replaced, %d deleted, %d unchanged", s.Create, s.Update, s.Replace, s.Delete, s.Unchanged)
	if s.Errors > 0 {
		fmt.Fprintf(&text, ", %d not finished", s.Errors)
	}
	return text.String() + ".\n"
}
