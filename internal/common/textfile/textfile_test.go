package textfile_test

import (
	"bytes"
	"fmt"
	"testing"
	"unicode/utf8"

	"github.com/tidb-azure/tidbprivatelink/internal/common/textfile"
)

func TestDecode(t *testing.T) {
	t.Parallel()
	const want = "a🚀\r\n"
	for name, data := range map[string]string{
		"UTF-8":          want,
		"UTF-8 with BOM": "\ufeff" + want,
		"UTF-16LE":       "\xff\xfea\x00\x3d\xd8\x80\xde\r\x00\n\x00",
		"UTF-16BE":       "\xfe\xff\x00a\xd8\x3d\xde\x80\x00\r\x00\n",
	} {
		if got, err := textfile.Decode([]byte(data)); err != nil || string(got) != want {
			t.Errorf("%s: got %q, %v, want %q", name, got, err, want)
		}
	}
}

func TestDecodeRejectsOtherEncodings(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		data string
		line int
	}{
		"Windows-1252":             {"site:\r\n  M\xfcnchen\r\n", 2},
		"Windows-1252 after a BOM": {"\ufeffM\xfcnchen", 1},
		"UTF-16 without a BOM":     {"p\x00w\x00", 1},
		"UTF-16 appended to UTF-8": {"a\nb\n\xff\xfec\x00", 3},
		"UTF-8 appended to UTF-16": {"\xff\xfep\x00w\x00\n", 1},
		"UTF-32":                   {"\xff\xfe\x00\x00a\x00\x00\x00", 1},
	} {
		want := fmt.Sprintf("line %d is not UTF-8 text; save the file as UTF-8", test.line)
		if got, err := textfile.Decode([]byte(test.data)); got != nil || fmt.Sprint(err) != want {
			t.Errorf("%s: got %q, %v, want the error %q", name, got, err, want)
		}
	}
}

func FuzzDecodeChangesNoUTF8(f *testing.F) {
	for _, seed := range []string{"", "a", "one\r\ntwo\r", "\ufeff\ufeff", "\xff\xfe", "M\xfcnchen"} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		text, err := textfile.Decode(data)
		isText := utf8.Valid(data) && !bytes.ContainsRune(data, 0)
		if !utf8.Valid(text) || isText && (err != nil || !bytes.Equal(text, bytes.TrimPrefix(data, []byte("\ufeff")))) {
			t.Errorf("%q decodes to %q, %v", data, text, err)
		}
	})
}
