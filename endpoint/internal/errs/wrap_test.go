package errs_test

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

func TestWrapRepeatsNothingAndKeepsEveryID(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ op, resource, innerOp, innerResource, want string }{
		{"list projects", "", "ListProjects", "projects", "list projects"},
		{"audit", "", "ListProjects", "projects", "audit: list projects"},
		{"audit", "", "GetCluster", "clusters/1", "audit: get cluster clusters/1"},
		{"audit", "", "ListNodeGroups", "clusters/1/tidbNodeGroups", "audit: list node groups clusters/1"},
		{"audit", "clusters/1", "ListNodeGroups", "clusters/1/tidbNodeGroups", "audit clusters/1: list node groups"},
		{"audit", "clusters/12", "GetCluster", "clusters/1", "audit clusters/12: get cluster clusters/1"},
		{"audit", "", "find cluster", "prod", "audit: find cluster prod"},
	} {
		inner := &failure.Error{Op: test.innerOp, Origin: failure.OriginTiDBCloud, Resource: test.innerResource, Found: "503"}
		if got, want := errs.Wrap(test.op, test.resource, inner).Error(), "tidbcloud: "+test.want+": 503"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
