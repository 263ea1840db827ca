package privatelink

import (
	"fmt"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/ownertag"
)

func TestTagLimitMentionsTheOwnershipTags(t *testing.T) {
	t.Parallel()
	tags := map[string]string{ownertag.Fleet: "shop", ownertag.Cluster: "1"}
	for i := range 48 {
		tags[fmt.Sprint("tag", i)] = ""
	}
	if err := checkTags(tags); err != nil {
		t.Fatal(err)
	}
	tags["another"] = ""
	const want = "use at most 48 tags, because an owner, such as a named fleet, adds two ownership tags"
	if err := checkTags(tags); !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}
