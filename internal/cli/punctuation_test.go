package cli

import (
	"io/fs"
	"os"
	"regexp"
	"testing"
)

// touchingCommand matches a command that a reader may paste, unquoted and directly followed by punctuation.
// A command's name without its required argument, such as "tidbprivatelink disconnect", cannot be pasted anyway.
var touchingCommand = regexp.MustCompile(`\b(tidbprivatelink (status|clusters|service|audit)|az login|` +
	`(tidbprivatelink|az|privatelinksim)( [^\s'"]*[^\s'".,;:)]){0,3}( --?[a-z-]+( [$<A-Z/]\S*[^\s'".,;:)])?)+)[.,;:)](\s|$)`)

// The golden files show every remedy and hint that the tests reach.
func TestPrintedCommandsDoNotTouchPunctuation(t *testing.T) {
	t.Parallel()
	files := 0
	err := fs.WalkDir(os.DirFS("testdata"), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		text, err := os.ReadFile("testdata/" + name)
		for _, command := range touchingCommand.FindAll(text, -1) {
			t.Errorf("%s: %q", name, command)
		}
		files++
		return err
	})
	if err != nil || files == 0 {
		t.Errorf("read %d files: %v", files, err)
	}
}
