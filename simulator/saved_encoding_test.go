package simulator_test

import (
	"bytes"
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// Windows PowerShell changes the encoding of a state that it redirects to a file.
func TestLoadDecodesTheStateFile(t *testing.T) {
	t.Parallel()
	sim := simulator.New(&simulator.Options{Record: true, Clock: simulator.Manual()})
	sim.AddResourceGroup("München", "eastus2")
	var want strings.Builder
	if err := sim.Save(&want); err != nil {
		t.Fatal(err)
	}
	for name, form := range map[string]encoding.Encoding{
		"UTF-8 with BOM": unicode.UTF8BOM,
		"UTF-16LE":       unicode.UTF16(unicode.LittleEndian, unicode.UseBOM),
		"UTF-16BE":       unicode.UTF16(unicode.BigEndian, unicode.UseBOM),
	} {
		file, err := form.NewEncoder().Bytes([]byte(strings.ReplaceAll(want.String(), "\n", "\r\n")))
		if err != nil {
			t.Fatal(err)
		}
		loaded, err := simulator.Load(bytes.NewReader(file), &simulator.Options{Clock: simulator.Manual()})
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		var got strings.Builder
		if err := loaded.Save(&got); err != nil || got.String() != want.String() {
			t.Errorf("%s: saved again as %s, %v, want %s", name, &got, err, &want)
		}
	}
}

func TestLoadRejectsWindows1252(t *testing.T) {
	t.Parallel()
	const want = "simulator: load: not a saved state: line 1 is not UTF-8 text; save the file as UTF-8"
	if _, err := simulator.Load(strings.NewReader("{\"Format\":\"M\xfcnchen\"}"), nil); err == nil || err.Error() != want {
		t.Errorf("got %v, want %s", err, want)
	}
}
