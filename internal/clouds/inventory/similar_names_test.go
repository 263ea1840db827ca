package inventory

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestSimilarNames(t *testing.T) {
	t.Parallel()
	const meant = "prod-billing-eastus"
	var names []string
	for i := range 120 {
		names = append(names, fmt.Sprintf("prod-customer%d-eastus", i))
	}
	for _, typed := range []string{"billing", "billing-prod", "prod-biling-eastus", "PROD-BILLING"} {
		listed, rest, _ := strings.Cut(similarNames(append(slices.Clone(names), meant), typed), " and ")
		if got := strings.Split(listed, ", "); len(got) != 20 || got[0] != meant || rest != "101 more" {
			t.Errorf("%s: got %s and %s, want %s, 19 other names and 101 more", typed, listed, rest, meant)
		}
	}
	if got := similarNames(append(slices.Clone(names), "customer"), "custome"); !strings.HasPrefix(got, "customer, ") {
		t.Errorf("got %s, want the shortest of the equally similar names first", got)
	}
	if got, want := similarNames(names[:20], ""), strings.Join(names[:20], ", "); got != want {
		t.Errorf("got %s, want all 20 names", got)
	}
}
