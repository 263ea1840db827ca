package errs

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

func TestExtendingAnErrorKeepsTheOriginal(t *testing.T) {
	t.Parallel()
	for want, extend := range map[string]func(error) error{
		"read: denied; nothing was deleted; sign in": func(err error) error { return WithNote(err, "nothing was deleted") },
		"read: denied; sign in; try again":           func(err error) error { return WithAdvice(err, "try again") },
		"read: denied; try again":                    func(err error) error { return WithRemedy(err, "try again") },
	} {
		original := failure.Error{Op: "read", Found: "denied", Remedy: "sign in", Err: failure.ErrPermission}
		shared := original
		if got := extend(fmt.Errorf("wrapped: %w", &shared)); got.Error() != want || !errors.Is(got, failure.ErrPermission) {
			t.Errorf("got %q, want %q with the original's cause", got, want)
		}
		if shared != original {
			t.Errorf("%s: the original has become %q", want, &shared)
		}
		for _, other := range []error{nil, context.Canceled} {
			if got := extend(other); got != other {
				t.Errorf("%s: got %v for %v, want no change", want, got, other)
			}
		}
	}
}
