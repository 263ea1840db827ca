package architecture

import (
	"go/ast"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// shared are the types that several public packages have in common under names of their
// own. The comment of such a name stands in for the fields and methods, which no
// documentation shows.
var shared = []string{"internal/plumbing/failure.Error", "internal/common/secret.Text"}

// TestAliasesCanBeRead checks that the documentation of every exported type shows what it
// holds: no alias leads to a struct of an internal package, and the comments of aliases
// of shared types name every exported field and method.
func TestAliasesCanBeRead(t *testing.T) {
	t.Parallel()
	seen := map[string]bool{}
	for _, folder := range append(slices.Clone(packages), "simulator/sqlbackend") {
		for _, alias := range typesOf(t, folder) {
			if !alias.spec.Assign.IsValid() || !alias.spec.Name.IsExported() {
				continue
			}
			target := alias.target(t)
			if slices.Contains(shared, target.String()) {
				seen[target.String()] = true
				for _, member := range target.members(t) {
					if !regexp.MustCompile(`\b` + member + `\b`).MatchString(alias.comment) {
						t.Errorf("the comment of %s does not name %s, which %s has", alias, member, target)
					}
				}
				continue
			}
			if _, isStruct := target.spec.Type.(*ast.StructType); isStruct && slices.Contains(strings.Split(target.folder, "/"), "internal") {
				t.Errorf("%s is an alias of %s, whose fields no documentation shows: define the struct in %s and convert", alias, target, folder)
			}
		}
	}
	if len(seen) != len(shared) {
		t.Errorf("found aliases of %v only, want %q", seen, shared)
	}
}

// declared is a type declaration.
type declared struct {
	folder  string
	file    *ast.File
	spec    *ast.TypeSpec
	comment string
}

func (d declared) String() string { return d.folder + "." + d.spec.Name.Name }

// typesOf returns the type declarations of a package.
func typesOf(t *testing.T, folder string) (all []declared) {
	t.Helper()
	_, files := parse(t, folder)
	for _, file := range files {
		for _, declaration := range file.Decls {
			group, ok := declaration.(*ast.GenDecl)
			if !ok {
				continue
			}
			for _, spec := range group.Specs {
				if spec, ok := spec.(*ast.TypeSpec); ok {
					all = append(all, declared{folder, file, spec, group.Doc.Text() + spec.Doc.Text()})
				}
			}
		}
	}
	return all
}

// target follows aliases to the type that they stand for, as long as they lead to a
// name in this module.
func (d declared) target(t *testing.T) declared {
	t.Helper()
	if !d.spec.Assign.IsValid() {
		return d
	}
	folder, name := d.folder, ""
	switch to := d.spec.Type.(type) {
	case *ast.Ident:
		name = to.Name
	case *ast.SelectorExpr:
		name = to.Sel.Name
		folder = d.imported(to.X.(*ast.Ident).Name)
	}
	if name == "" || folder == "" {
		return d
	}
	for _, other := range typesOf(t, folder) {
		if other.spec.Name.Name == name {
			return other.target(t)
		}
	}
	return d // a predeclared type
}

// imported returns the folder of an imported package of this module, or "".
func (d declared) imported(name string) string {
	for _, spec := range d.file.Imports {
		folder, ours := strings.CutPrefix(strings.Trim(spec.Path.Value, `"`), module)
		if ours && (spec.Name == nil && path.Base(folder) == name || spec.Name != nil && spec.Name.Name == name) {
			return folder
		}
	}
	return ""
}

// members returns the exported fields and methods of a type.
func (d declared) members(t *testing.T) (names []string) {
	t.Helper()
	add := func(name *ast.Ident) {
		if name.IsExported() {
			names = append(names, name.Name)
		}
	}
	if fields, ok := d.spec.Type.(*ast.StructType); ok {
		for _, field := range fields.Fields.List {
			for _, name := range field.Names {
				add(name)
			}
		}
	}
	_, files := parse(t, d.folder)
	for _, file := range files {
		for _, declaration := range file.Decls {
			method, ok := declaration.(*ast.FuncDecl)
			if !ok || method.Recv == nil {
				continue
			}
			receiver := method.Recv.List[0].Type
			if pointer, ok := receiver.(*ast.StarExpr); ok {
				receiver = pointer.X
			}
			if receiver, ok := receiver.(*ast.Ident); ok && receiver.Name == d.spec.Name.Name {
				add(method.Name)
			}
		}
	}
	return names
}
