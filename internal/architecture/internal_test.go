package architecture

import (
	"go/ast"
	"go/types"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestChangesGoThroughEndpoint checks that the CLI and the packages that it shares with the library neither
// use a method that changes a cloud nor build a request. It compares names, so an interface cannot hide a use.
func TestChangesGoThroughEndpoint(t *testing.T) {
	t.Parallel()
	harmless := regexp.MustCompile(`^(Get|List|NewList|Validate|Tracer|MayRead|BeginWait|Format)`)
	sends := []string{"NewRequest", "NewRequestWithContext", "NewRequestFromRequest", "Post", "PostForm"}
	for _, name := range []string{"privatelink", "tidbcloud"} {
		for method := range exportData(t, module+name).Scope().Lookup("Client").Type().(*types.Named).Methods() {
			if method.Exported() && !harmless.MatchString(method.Name()) {
				sends = append(sends, method.Name())
			}
		}
	}
	for _, path := range within(dependsOn(t, "cmd/tidbprivatelink"), []string{module + "internal"}) {
		fset, files := parse(t, strings.TrimPrefix(path, module))
		for _, file := range files {
			for node := range ast.Preorder(file) {
				if use, ok := node.(*ast.SelectorExpr); ok && slices.Contains(sends, use.Sel.Name) {
					t.Errorf("%s uses %s, but only package endpoint may send a change", fset.Position(use.Pos()), use.Sel.Name)
				}
			}
		}
	}
}

// TestDesignShowsInternalPackages compares the diagram of the design notes with the imports.
func TestDesignShowsInternalPackages(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile(filepath.Join(root, "docs", "project", "design.md"))
	if err != nil {
		t.Fatal(err)
	}
	directories := func(pattern string) (names []string) {
		for _, path := range within(dependsOn(t, pattern), []string{module + "internal"}) {
			names = append(names, strings.Split(strings.TrimPrefix(path, module), "/")[1])
		}
		slices.Sort(names)
		return slices.Compact(names)
	}
	nodes := map[string][]string{"below": directories("endpoint")}
	for _, name := range directories("cmd/tidbprivatelink") {
		if slices.Contains(dependsOn(t, "internal/"+name+"/..."), module+"endpoint") {
			nodes["above"] = append(nodes["above"], name)
		}
	}
	for node, names := range nodes {
		if want := node + "[internal: " + strings.Join(names, ", ") + "]"; !strings.Contains(string(page), want) {
			t.Errorf("the diagram lacks %s", want)
		}
	}
}
