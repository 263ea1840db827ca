package architecture

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// layers are the packages inside package endpoint, from the bottom up. docs/project/design.md has the diagram.
var layers = [][]string{
	{"errs", "connstring"}, {"model"}, {"decide"}, {"owner"}, {"remote"},
	{"runner", "inspect", "audit", "listing"},
	{"planner", "reconcile", "fleet"},
	{"cleanup", "pruning"},
}

// TestLayersDependDownward checks that no package depends on its own layer or a higher one. In
// particular, inspect and audit cannot reach runner, which sends all changes.
func TestLayersDependDownward(t *testing.T) {
	t.Parallel()
	for i, layer := range layers {
		for _, name := range layer {
			for _, path := range dependsOn(t, "endpoint/internal/"+name) {
				if slices.Contains(slices.Concat(layers[i:]...), strings.TrimPrefix(path, engine)) {
					t.Errorf("%s depends on %s", name, path)
				}
			}
		}
	}
}

func TestOnlyRunnerSendsChanges(t *testing.T) {
	t.Parallel()
	reads := regexp.MustCompile(`^(Get|List|NewList|Validate|Tracer)`)
	remote := exportData(t, engine+"remote").Scope()
	for _, name := range []string{"AzureReader", "TiDBReader"} {
		for method := range remote.Lookup(name).Type().Underlying().(*types.Interface).Methods() {
			if !reads.MatchString(method.Name()) {
				t.Errorf("remote.%s has the method %s, which is not a read", name, method.Name())
			}
		}
	}
	for _, name := range slices.Concat(layers...) {
		_, info := typeCheck(t, name)
		hasClient := false
		for _, value := range info.Types {
			switch strings.TrimPrefix(value.Type.String(), "*"+module) {
			case "privatelink.Client", "tidbcloud.Client":
				hasClient = true
			}
		}
		if want := name == "runner"; hasClient != want {
			t.Errorf("%s has a client that can write: got %t, want %t", name, hasClient, want)
		}
	}
}

// TestRunHasNoExportedField lets the compiler keep fleet and reconcile from assigning to a run.
func TestRunHasNoExportedField(t *testing.T) {
	t.Parallel()
	for field := range exportData(t, engine+"runner").Scope().Lookup("Run").Type().Underlying().(*types.Struct).Fields() {
		if field.Exported() || field.Embedded() {
			t.Errorf("other packages can assign to runner.Run.%s", field.Name())
		}
	}
}

// TestOnlyDecideRecordsChanges checks who writes the fields of decide.State. They are exported because they
// are saved, so the compiler cannot check that. Package runner may record what it has read, but not what
// it has or may have changed.
func TestOnlyDecideRecordsChanges(t *testing.T) {
	t.Parallel()
	decide := exportData(t, engine+"decide").Scope()
	fieldsOf := func(structs ...string) (names []string) {
		for _, name := range structs {
			names = append(names, name)
			for field := range decide.Lookup(name).Type().Underlying().(*types.Struct).Fields() {
				names = append(names, field.Name())
			}
		}
		return names
	}
	for _, name := range slices.Concat(layers...) {
		protected := fieldsOf("Changes", "History", "Memory")
		if name == "runner" {
			protected = append(fieldsOf("Changes", "History"), "MaybeSent", "Action")
		}
		files, info := typeCheck(t, name)
		var writes []string
		for _, target := range written(files) {
			for part, ok := target.(*ast.SelectorExpr); ok; part, ok = part.X.(*ast.SelectorExpr) {
				if field := info.Uses[part.Sel]; slices.Contains(protected, field.Name()) && field.Pkg().Path() == engine+"decide" {
					writes = append(writes, types.ExprString(target))
				}
			}
		}
		if len(writes) > 0 != (name == "decide") {
			t.Errorf("%s assigns to %q, but decide must be the one package that does", name, writes)
		}
	}
}

// written returns the expressions that are assigned to or incremented, or whose address is taken.
func written(files []*ast.File) (targets []ast.Expr) {
	for _, file := range files {
		for node := range ast.Preorder(file) {
			switch node := node.(type) {
			case *ast.AssignStmt:
				targets = append(targets, node.Lhs...)
			case *ast.IncDecStmt:
				targets = append(targets, node.X)
			case *ast.UnaryExpr:
				if node.Op == token.AND {
					targets = append(targets, node.X)
				}
			}
		}
	}
	return targets
}

// typeCheck returns the source files of a layer and their types.
func typeCheck(t *testing.T, name string) ([]*ast.File, *types.Info) {
	t.Helper()
	fset, files := parse(t, "endpoint/internal/"+name)
	config := types.Config{Importer: compiledImporter(t, fset)}
	info := &types.Info{Types: map[ast.Expr]types.TypeAndValue{}, Uses: map[*ast.Ident]types.Object{}}
	if _, err := config.Check(engine+name, fset, files, info); err != nil {
		t.Fatal(err)
	}
	return files, info
}
