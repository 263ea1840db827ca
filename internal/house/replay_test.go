package house

import (
	"go/ast"
	"go/token"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
)

// TestSavedWorldsAreMinded stops whoever gives Azure a type of resource or a refusal. No other test
// can tell that these change how a world plays back that a user has saved. The list has no -update,
// so that the message is read.
func TestSavedWorldsAreMinded(t *testing.T) {
	t.Parallel()
	const list = "internal/house/testdata/minded.txt"
	found := map[string]bool{}
	for _, name := range pure {
		if !strings.HasPrefix(name, "arm") {
			continue
		}
		_, files := parse(t, "simulator/internal/"+name)
		for _, file := range files {
			for node := range ast.Preorder(file) {
				if effect := effectOf(node); effect != "" {
					found[name+" "+effect] = true
				}
			}
		}
	}
	text, err := os.ReadFile(root + "/" + list)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		if line = strings.TrimSpace(line); !found[line] {
			t.Errorf("%q is gone: remove it from %s", line, list)
		}
		delete(found, line)
	}
	if len(found) > 0 {
		t.Errorf(`new in the simulator:
%s
A saved world is its requests, played back. If one that was accepted is refused by this, or has another
effect (a reference that is checked, a resource of a template that is made), add a rule at the end of
simulator/internal/kernel/rules.go and ask Kernel.Has where it applies. Then add these lines to %s.`,
			strings.Join(slices.Sorted(maps.Keys(found)), "\n"), list)
	}
}

// effectOf names the type that a node declares, or the refusal that it makes of a status and a code;
// "" for any other node.
func effectOf(node ast.Node) string {
	switch node := node.(type) {
	case *ast.KeyValueExpr:
		if key, ok := node.Key.(*ast.Ident); ok && key.Name == "Path" && literal(node.Value, token.STRING) != "" {
			return "has " + literal(node.Value, token.STRING)
		}
	case *ast.CallExpr:
		if args := node.Args; len(args) > 2 && strings.HasPrefix(literal(args[0], token.INT), "4") && literal(args[1], token.STRING) != "" {
			return "refuses " + literal(args[1], token.STRING)
		}
	}
	return ""
}

// literal returns the text of a literal of this kind, "" for any other expression.
func literal(expression ast.Expr, kind token.Token) string {
	if value, ok := expression.(*ast.BasicLit); ok && value.Kind == kind {
		return strings.Trim(value.Value, `"`)
	}
	return ""
}
