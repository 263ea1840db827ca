package page

import (
	"bytes"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// The scripts are separate modules for editors and the type checker, but are served as one file,
// because 30 requests would cost more than their content. So top-level names must be unique, and
// each import must be on one line and rename nothing. The tests check both rules.
var (
	imports = regexp.MustCompile(`(?m)^import \{ (.+) \} from '([^']+)';\n`)
	exports = regexp.MustCompile(`(?m)^export `)
	comment = regexp.MustCompile(`(?ms)^/\*\* .*? \*/\n|^/\*\*\n.*?\n \*/\n|^ *// [^\n]*\n| // [^\n]*|/\*\* @[^\n]*? \*/`)
)

const (
	library = "../preact-htm.js" // the only import that is not inlined
	last    = "main.js"          // renders the UI, so it must follow all declarations
)

// script joins the scripts into one module and removes the type annotations and the comments.
// So no string may contain two slashes between spaces.
func script(files map[string][]byte) []byte {
	var joined bytes.Buffer
	used := map[string]bool{}
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(files)), func(name string) bool { return name == last })
	for _, name := range append(names, last) {
		for _, m := range imports.FindAllSubmatch(files[name], -1) {
			if string(m[2]) == library {
				for symbol := range strings.SplitSeq(string(m[1]), ", ") {
					used[symbol] = true
				}
			}
		}
		text := imports.ReplaceAll(files[name], nil)
		joined.Write(comment.ReplaceAll(exports.ReplaceAll(text, nil), nil))
	}
	head := "import { " + strings.Join(slices.Sorted(maps.Keys(used)), ", ") + " } from './preact-htm.js';\n"
	return append([]byte(head), joined.Bytes()...)
}

var styleComment = regexp.MustCompile(`(?m)^/\*[^*\n]*\*/\n`)

// styles joins the styles in the order of their names, so that base.css comes first. It removes the
// lines that contain only a comment.
func styles(files map[string][]byte) []byte {
	var joined []byte
	for _, name := range slices.Sorted(maps.Keys(files)) {
		joined = append(joined, files[name]...)
	}
	return styleComment.ReplaceAll(joined, nil)
}
