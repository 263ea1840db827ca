package yamlfile

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"
	"go.yaml.in/yaml/v3"
)

// FuzzYAML: whatever text a cloud sends, YAML says the same as JSON, and what looks
// like a number, a date or a yes stays text.
func FuzzYAML(f *testing.F) {
	for _, text := range []string{"", "1078", "1e3", "0x1f", "0123", "1_000", "no", "yes", "on", "null", "~", "2026-01-02", "12:30:45", "a: b", "- x", "#x", "'", "\"", "\t", "a\nb", "\u0085", "\x7f", "\u2028", "é", "😀", "*a", "&a", "!t", "%", "@", "`", " lead", "trail ", "<<", "=", "{", "[", "\x00", "\xff"} {
		f.Add(text, 4000)
	}
	f.Fuzz(func(t *testing.T, text string, number int) {
		value := map[string]any{"text": text, text: []any{text, number, true, nil, map[string]any{}, []any{}}}
		encoded, err := json.Marshal(value)
		if err != nil {
			t.Skip(err)
		}
		got, err := FromJSON(encoded)
		if err != nil {
			t.Fatal(err)
		}
		var want, same any
		if err := json.Unmarshal(encoded, &want); err != nil {
			t.Fatal(err)
		}
		if err := yaml.Unmarshal([]byte(got), &same); err != nil {
			t.Fatalf("%v in\n%s", err, got)
		}
		if diff := cmp.Diff(want, asJSON(t, same)); diff != "" {
			t.Errorf("(-json +yaml):\n%s\n%s", diff, got)
		}
	})
}

// TestYAMLText: texts of a few characters that mean something to YAML read back as they were.
func TestYAMLText(t *testing.T) {
	t.Parallel()
	characters := []string{"\t", "\n", " ", "a", ":", "#", "-", "\r", "\u0085", "\u2028", "\ufeff", "'", "\"", "|"}
	texts := []string{""}
	for i := 0; i < len(texts) && len(texts) < 4000; i++ {
		for _, c := range characters {
			texts = append(texts, texts[i]+c)
		}
	}
	encoded, err := json.Marshal(texts)
	if err != nil {
		t.Fatal(err)
	}
	var same []string
	text, err := FromJSON(encoded)
	if err == nil {
		err = yaml.Unmarshal([]byte(text), &same)
	}
	if diff := cmp.Diff(texts, same); err != nil || diff != "" {
		t.Errorf("%v (-want +got):\n%s", err, diff)
	}
}

// asJSON gives a value the types that package json decodes to.
func asJSON(t *testing.T, value any) (same any) {
	t.Helper()
	text, err := json.Marshal(value)
	if err == nil {
		err = json.Unmarshal(text, &same)
	}
	if err != nil {
		t.Fatal(err)
	}
	return same
}

func TestYAMLEscapesUnprintableCharacters(t *testing.T) {
	got, err := FromJSON([]byte(`{"k\u202e": "é\u202e\n\u009b\u007f\u200b"}`))
	if want := `"k\u202e": "é\u202e\n\x9B\x7F\u200b"` + "\n"; got != want || err != nil {
		t.Errorf("got %q and %v, want %q", got, err, want)
	}
}
