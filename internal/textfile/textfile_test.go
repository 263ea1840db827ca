package textfile_test

import (
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/textfile"
)

func TestDecode(t *testing.T) {
	t.Parallel()
	const want = "a🚀\n"
	for name, data := range map[string]string{
		"UTF-8":                want,
		"UTF-8 with BOM":       "\ufeffa🚀\r\n",
		"UTF-16LE":             "\xff\xfea\x00\x3d\xd8\x80\xde\r\x00\n\x00",
		"UTF-16BE":             "\xfe\xff\x00a\xd8\x3d\xde\x80\x00\n",
		"UTF-16LE without BOM": "a\x00\x3d\xd8\x80\xde\n\x00",
		"UTF-16BE without BOM": "\x00a\xd8\x3d\xde\x80\x00\n",
	} {
		if got, err := textfile.Decode([]byte(data)); err != nil || string(got) != want {
			t.Errorf("%s: got %q, %v, want %q", name, got, err, want)
		}
	}
	if got, err := textfile.Decode([]byte("\xff\xfea\x00b")); err == nil {
		t.Errorf("truncated UTF-16: got %q, want an error", got)
	}
}
