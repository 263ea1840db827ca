package command

import (
	"io"
	"testing"
)

func TestOnlyAnEmptyStateFileIsCalledEmpty(t *testing.T) {
	t.Parallel()
	const empty = "the state file is empty; to start with a new state, pass a path that does not exist yet"
	const truncated = "simulator: load: not a saved state: unexpected end of JSON input: use a complete file that the simulator has saved"
	for text, cause := range map[string]string{"": empty, " \r\n": empty, "{": truncated} {
		file := writeScenario(t, text)
		err := run(t.Context(), "privatelinksim", Options{}, []string{"-state", file}, io.Discard, io.Discard)
		if want := "-state " + file + ": " + cause; err == nil || err.Error() != want {
			t.Errorf("%q: got %v, want %s", text, err, want)
		}
	}
}
