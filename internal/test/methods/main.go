// Command methods fails if an exported type has gained a method that other packages call by name.
// apidiff considers such a method compatible, but it changes how existing code prints, encodes or
// compares the type, and every struct that embeds the type. .ci/api runs this command.
//
//	methods EARLIER_MODULE_DIR CURRENT_MODULE_DIR
package main

import (
	"errors"
	"fmt"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"
)

// callers maps the name of a method to the packages that look for it.
var callers = map[string]string{
	"Error": "fmt", "Format": "fmt", "GoString": "fmt", "Scan": "fmt", "String": "fmt",

	"AppendText": "encoding", "MarshalText": "encoding", "UnmarshalText": "encoding",
	"AppendBinary": "encoding", "MarshalBinary": "encoding", "UnmarshalBinary": "encoding",
	"MarshalJSON": "json", "UnmarshalJSON": "json", "MarshalJSONTo": "json", "UnmarshalJSONFrom": "json",
	"MarshalXML": "xml", "UnmarshalXML": "xml", "MarshalXMLAttr": "xml", "UnmarshalXMLAttr": "xml",
	"GobEncode": "gob", "GobDecode": "gob",
	"MarshalYAML": "yaml", "UnmarshalYAML": "yaml",
	"IsZero": "json and yaml",

	"LogValue": "slog",
	"As":       "errors", "Is": "errors", "Unwrap": "errors",
	"Equal": "go-cmp",
}

func main() {
	if len(os.Args) != 3 {
		fmt.Fprintln(os.Stderr, "usage: methods EARLIER_MODULE_DIR CURRENT_MODULE_DIR")
		os.Exit(2)
	}
	if err := check(os.Args[1], os.Args[2]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// check returns an error with one line for each method in callers that an earlier type has gained.
func check(earlierDir, currentDir string) error {
	earlier, err := exportedTypes(earlierDir)
	if err != nil {
		return err
	}
	current, err := exportedTypes(currentDir)
	if err != nil {
		return err
	}
	var gains []error
	for _, name := range slices.Sorted(maps.Keys(earlier)) {
		before, after := earlier[name], current[name]
		if after == nil {
			continue // apidiff reports removed types
		}
		for _, method := range slices.Sorted(maps.Keys(callers)) {
			// A value also gains a method if the receiver stops being a pointer.
			if gained(before, after, method) || gained(types.NewPointer(before), types.NewPointer(after), method) {
				gains = append(gains, fmt.Errorf("- %s: gained the method %s, which changes its behavior in %s", name, method, callers[method]))
			}
		}
	}
	return errors.Join(gains...)
}

func gained(before, after types.Type, method string) bool {
	return types.NewMethodSet(before).Lookup(nil, method) == nil && types.NewMethodSet(after).Lookup(nil, method) != nil
}

// exportedTypes returns the types that users can import from the module in dir, by qualified name.
func exportedTypes(dir string) (map[string]types.Type, error) {
	libraries, err := list(dir, "-f", `{{if and .GoFiles (ne .Name "main")}}{{.ImportPath}}{{end}}`, "./...")
	if err != nil {
		return nil, err
	}
	libraries = slices.DeleteFunc(libraries, func(path string) bool { return strings.Contains(path+"/", "/internal/") })
	if len(libraries) == 0 {
		return nil, fmt.Errorf("%s has no public packages", dir)
	}
	files, err := list(dir, append([]string{"-export", "-f", "{{.Export}}"}, libraries...)...)
	if err != nil {
		return nil, err
	}
	compiled := importer.ForCompiler(token.NewFileSet(), "gc", func(path string) (io.ReadCloser, error) {
		return os.Open(files[slices.Index(libraries, path)])
	})

	all := map[string]types.Type{}
	for _, path := range libraries {
		pkg, err := compiled.Import(path)
		if err != nil {
			return nil, err
		}
		for _, name := range pkg.Scope().Names() {
			if declared, ok := pkg.Scope().Lookup(name).(*types.TypeName); ok && declared.Exported() {
				all[path+"."+name] = declared.Type()
			}
		}
	}
	return all, nil
}

// list runs go list and returns the lines of its output.
func list(dir string, args ...string) ([]string, error) {
	var stderr strings.Builder
	command := exec.Command("go", append([]string{"list"}, args...)...)
	command.Dir, command.Stderr = dir, &stderr
	out, err := command.Output()
	if err != nil {
		return nil, fmt.Errorf("list the packages in %s: %w\n%s", dir, err, &stderr)
	}
	return strings.FieldsFunc(string(out), func(r rune) bool { return r == '\n' }), nil
}
