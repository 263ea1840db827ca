package fleetrun

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/clouds/effects"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// checkTags fails an entry of the fleet whose tags differ, unless the file specifies which side is right. Applying the
// file could revert somebody else's change, and a success would hide that an edit has no effect.
func (r *Run) checkTags(item *Item, difference string) {
	undecided := r.file.UpdateTags == nil && item.Spec.Owner != ""
	if undecided && difference != "" && item.Err == nil {
		item.Err = &endpoint.Error{
			Op: "check tags", Found: difference, Err: endpoint.ErrMismatch,
			Remedy: `set "updateTags: true" in the file to apply its tags, or "updateTags: false" to keep the tags in Azure. The difference does not keep a run from connecting or adopting the endpoint`,
		}
		item.Warnings = slices.DeleteFunc(item.Warnings, func(warning string) bool { return warning == difference })
	}
}

// plannedTagDifference describes the tags of the spec that the plan does not apply, or returns "". It has the
// wording of [effects.Endpoint].TagDifference, so that a plan and its result fail alike.
func (item *Item) plannedTagDifference() string {
	planned := map[string]string{}
	for name, value := range item.Tags {
		planned[strings.ToLower(name)] = value // Azure ignores the letter case of tag names
	}
	var differences []string
	for _, name := range slices.Sorted(maps.Keys(item.Spec.Tags)) {
		switch value, has := planned[strings.ToLower(name)]; {
		case !has:
			differences = append(differences, name+" is missing")
		case value != item.Spec.Tags[name]:
			differences = append(differences, fmt.Sprintf("%s is %q, not %q", name, value, item.Spec.Tags[name]))
		}
	}
	if differences == nil {
		return ""
	}
	return "the tags in Azure differ from the spec: " + strings.Join(differences, "; ")
}

func (r *Run) warnOfTags(entries []Item, record *effects.Record) {
	const differ = "the tags in Azure differ from the tags in the fleet file; "
	var names []string
	for _, item := range entries {
		if item.Err == nil && record.Of(item.Spec.EndpointID).TagDifference != "" {
			names = append(names, item.Spec.EndpointID.Name)
		}
	}
	remedy := failure.Advice("to see the differences, use {NewPlan}; to apply the file's tags, use {File.UpdateTags}")
	if r.file.UpdatesTags() {
		remedy = "Azure may not show the update yet, so apply the file again in 2 minutes; if the warning remains, check whether an Azure Policy assignment overrides the tags"
	}
	r.warnOf(names, differ+remedy)
}
