package output

import "testing"

func TestJSONEscapesUnprintableCharacters(t *testing.T) {
	const text, want = "é \x7f\u009b\u202e\U000e0001\n", `"é \u007f\u009b\u202e\udb40\udc01\n"` + "\n"
	if got, err := FormatJSON.Render(&Document{Data: text}); got != want || err != nil {
		t.Errorf("got %q and %v, want %q", got, err, want)
	}
}
