package pemfile_test

import (
	"bytes"
	"encoding/pem"
	"slices"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/pemfile"
)

func block(label, content string) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: label, Bytes: []byte(content)}))
}

// contents returns what encoding/pem reads from text.
func contents(text []byte) (all []string) {
	for b, rest := pem.Decode(text); b != nil; b, rest = pem.Decode(rest) {
		all = append(all, string(b.Bytes))
	}
	return all
}

func TestNormalizeSeparatesJoinedFiles(t *testing.T) {
	t.Parallel()
	unended, second := strings.TrimSpace(block("CERTIFICATE", "a")), block("CERTIFICATE", "b")
	commented := "# " + strings.ReplaceAll(unended, "\n", "\n# ")
	for name, test := range map[string]struct {
		file string
		want []string
	}{
		"line break":        {unended + "\r\n" + second, []string{"a", "b"}},
		"no line break":     {unended + second, []string{"a", "b"}},
		"carriage return":   {unended + "\r" + second, []string{"a", "b"}},
		"three files":       {unended + unended + second, []string{"a", "a", "b"}},
		"trailing space":    {unended + " " + second, []string{"a", "b"}},
		"byte order mark":   {unended + "\ufeff" + second, []string{"a", "b"}},
		"leading comment":   {unended + "subject=CN=b\n" + second, []string{"a", "b"}},
		"after a key":       {strings.TrimSpace(block("EC PRIVATE KEY", "key")) + second, []string{"key", "b"}},
		"commented out":     {commented + second, []string{"b"}},
		"commented, second": {unended + commented, []string{"a"}},
	} {
		if got := contents(pemfile.Normalize([]byte(test.file))); !slices.Equal(got, test.want) {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func FuzzNormalizeKeepsEveryBlock(f *testing.F) {
	f.Add([]byte("a"), []byte("b"), "")
	f.Add([]byte("-----END X-----"), []byte{0, 0xff}, "\ufeff")
	f.Fuzz(func(t *testing.T, first, second []byte, comment string) {
		comment = "# " + strings.NewReplacer("-", "", "\n", "").Replace(comment) + "\n"
		file := []byte(strings.TrimSpace(block("CERTIFICATE", string(first))) + comment + block("CERTIFICATE", string(second)))
		original := bytes.Clone(file)
		if got, want := contents(pemfile.Normalize(file)), []string{string(first), string(second)}; !slices.Equal(got, want) {
			t.Errorf("%q reads as %q, want %q", original, got, want)
		}
		if !bytes.Equal(file, original) {
			t.Errorf("the argument changed from %q to %q", original, file)
		}
	})
}
