package live

import (
	_ "embed"
	"fmt"
	"strings"
)

// usualWords are the words of a recording of the simulator. TestReport regenerates them.
//
//go:embed testdata/words.txt
var usualWords string

const collisionRemedy = "If a variable is harmless, run the suite without it, for example with env -u NAME. " +
	"If a claim is harmless, sign in as another identity. Otherwise, report that the scrubber has missed a secret."

// checkEnvironment finds the variables that would discard the recording because their values are ordinary words,
// such as "cache". It sends no request. The variables have the form of os.Environ.
func checkEnvironment(variables []string) error {
	secrets := guard{}
	secrets.addEnvironment(variables)
	return collisionError(keys(secrets.find([]byte(usualWords))))
}

func collisionError(found []string) error {
	if len(found) == 0 {
		return nil
	}
	return fmt.Errorf("the recording would be discarded, because it would contain the value of %s\n%s", strings.Join(found, ", "), collisionRemedy)
}

// collisionWatch applies the guard to a recording while it grows.
type collisionWatch struct {
	tape     *recorder
	secrets  guard
	reported map[string]bool
}

// check returns an error for the values that have appeared for the first time since the last call.
func (w *collisionWatch) check() error {
	var found []string
	for _, what := range keys(w.secrets.find(encode(w.tape.latest()))) {
		if !w.reported[what] {
			w.reported[what] = true
			found = append(found, what)
		}
	}
	return collisionError(found)
}
