package nearest

import (
	"fmt"
	"testing"
)

func TestHint(t *testing.T) {
	t.Parallel()
	valid := []string{"method", "path", "status", "PUT", "POST"}
	for name, want := range map[string]string{
		"methd": "method", "METHODS": "method", "PTU": "PUT", "statusCode": "status", "meth": "method", "limit": "", "p": "", "": "",
	} {
		if want != "" {
			want = fmt.Sprintf(" (did you mean %q?)", want)
		}
		if got := Hint(name, valid); got != want {
			t.Errorf("Hint(%q) = %q, want %q", name, got, want)
		}
	}
}
