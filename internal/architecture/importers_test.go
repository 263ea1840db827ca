package architecture

import (
	"go/types"
	"strings"
	"testing"
)

// TestImportersCompileNoMethods checks that no field or method of the packages leads to a
// generic type of ours that has methods, also an unexported one: every importer would
// compile them all again, for each type argument.
func TestImportersCompileNoMethods(t *testing.T) {
	t.Parallel()
	seen := map[types.Type]bool{}
	found := 0
	var reach func(types.Type)
	reach = func(reached types.Type) {
		reached = types.Unalias(reached)
		if reached == nil || seen[reached] {
			return
		}
		seen[reached] = true
		switch reached := reached.(type) {
		case *types.Named:
			if from := reached.Obj().Pkg(); from == nil || !strings.HasPrefix(from.Path()+"/", module) {
				return
			}
			found++
			if reached.TypeArgs().Len() > 0 && reached.NumMethods() > 0 {
				t.Errorf("%v has methods: make them functions", reached)
			}
			for method := range reached.Methods() {
				reach(method.Type())
			}
			reach(reached.Underlying())
		case *types.Struct:
			for field := range reached.Fields() {
				reach(field.Type())
			}
		case *types.Interface:
			for method := range reached.Methods() {
				reach(method.Type())
			}
		case *types.Signature:
			for _, tuple := range []*types.Tuple{reached.Params(), reached.Results()} {
				for variable := range tuple.Variables() {
					reach(variable.Type())
				}
			}
		case *types.Map:
			reach(reached.Key())
			reach(reached.Elem())
		case interface{ Elem() types.Type }:
			reach(reached.Elem())
		}
	}
	scope := exportData(t, module+"endpoint/endpointtest").Scope()
	for _, name := range scope.Names() {
		reach(scope.Lookup(name).Type())
	}
	if found < 100 {
		t.Errorf("only %d types are reached", found)
	}
}
