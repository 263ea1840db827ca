package statuscmd

import (
	"maps"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/ownertag"
)

// detailsView says whose endpoint it is. It is empty if Azure did not show the endpoint.
type detailsView struct {
	SubnetID string            `json:"subnetId"`
	Owner    string            `json:"owner"`
	Tags     map[string]string `json:"tags"` // without the ownership tags; null only if they are unknown
}

func detailsOf(e endpoint.Listed) detailsView {
	subnet := e.Endpoint.Snapshot().SubnetID.String()
	if subnet == "" {
		return detailsView{}
	}
	view := detailsView{subnet, e.Endpoint.Snapshot().Owner, map[string]string{}}
	maps.Copy(view.Tags, ownertag.Without(e.Tags))
	return view
}

// withDetails appends the columns of --wide to a table that has a header and one row for each endpoint. The tags
// come last, because they can contain spaces.
func withDetails(table [][]string, all []endpoint.Listed) [][]string {
	wide := [][]string{slices.Concat(table[0], []string{"OWNER", "SUBNET", "TAGS"})}
	for i, e := range all {
		view, subnet := detailsOf(e), ""
		if id := e.Endpoint.Snapshot().SubnetID; view.SubnetID != "" {
			subnet = id.VirtualNetworkName + "/" + id.Name
		}
		var tags []string
		for _, name := range slices.Sorted(maps.Keys(view.Tags)) {
			tags = append(tags, name+"="+view.Tags[name])
		}
		wide = append(wide, slices.Concat(table[i+1], []string{view.Owner, subnet, strings.Join(tags, ",")}))
	}
	return wide
}
