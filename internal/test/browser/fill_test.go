package browser

import (
	"strconv"
	"testing"
)

// TestFillWhileAttributesChange checks, under the race detector, that tests can type into a field
// whose attributes change. The web UI adds and removes aria-invalid as the user types.
func TestFillWhileAttributesChange(t *testing.T) {
	t.Parallel()
	b := open(t, `data:text/html,<input id="field">`)
	b.eval(`setInterval(() => field.toggleAttribute('aria-invalid'))`, nil)
	for i := range 20 {
		want := strconv.Itoa(i)
		b.fill("#field", want)
		var got string
		if b.eval(`field.value`, &got); got != want {
			t.Fatalf("the field contains %q, want %q", got, want)
		}
	}
}
