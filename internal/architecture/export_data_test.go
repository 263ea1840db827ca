package architecture

import (
	"go/ast"
	"slices"
	"strings"
	"testing"
)

// TestArmnetworkStaysInside checks that what the compiler reads of a package for each
// importer does not mention armnetwork. One such type in a field or a method, also in an
// unexported one, makes every importer compile the pollers of all its operations again.
func TestArmnetworkStaysInside(t *testing.T) {
	t.Parallel()
	for _, folder := range []string{"privatelink", "endpoint", "endpoint/endpointtest"} {
		t.Run(folder, func(t *testing.T) {
			t.Parallel()
			var seen []string
			for _, used := range exportData(t, module+folder).Imports() {
				seen = append(seen, used.Path())
			}
			if !slices.Contains(seen, "github.com/Azure/azure-sdk-for-go/sdk/azcore") {
				t.Fatalf("the export data names %q, not azcore: it is not read as it should be", seen)
			}
			for _, path := range seen {
				if strings.Contains(path, "/armnetwork") {
					t.Errorf("a field, method or inlined function of %s names a type of %s; use an unexported function or an interface", folder, path)
				}
			}
		})
	}
}

// TestOneClientAtATime checks that privatelink makes armnetwork's clients one by one. Their
// factory names the operations of all, which every program with privatelink would then link.
func TestOneClientAtATime(t *testing.T) {
	t.Parallel()
	fset, files := parse(t, "privatelink")
	clients := 0
	for _, file := range files {
		ast.Inspect(file, func(n ast.Node) bool {
			if used, ok := n.(*ast.SelectorExpr); ok && strings.HasSuffix(used.Sel.Name, "Client") {
				clients++
			} else if ok && strings.HasSuffix(used.Sel.Name, "ClientFactory") {
				t.Errorf("%s: %s", fset.Position(used.Pos()), used.Sel.Name)
			}
			return true
		})
	}
	if clients == 0 {
		t.Error("privatelink uses no client")
	}
}
