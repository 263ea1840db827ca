package ownertag_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/ownertag"
)

var validity = map[string]bool{
	"":                                   true,
	"portal/payments":                    true,
	"k8s/prod/default/db":                true,
	"portal/Zahlungen Süd":               true,
	"FleetFile/shop":                     true,
	"portal/" + strings.Repeat("é", 249): true,
	"portal/" + strings.Repeat("é", 250): false,
	"shop":                               false,
	"portal/":                            false,
	"/payments":                          false,
	"portal//payments":                   false,
	"portal/ payments":                   false,
	"portal/payments\n":                  false,
	"portal/a\x1bb":                      false,
	"portal/\xff":                        false,
	"fleetfile/":                         false,
	"fleetfile/portal/payments":          false,
}

func TestCheck(t *testing.T) {
	t.Parallel()
	for owner, valid := range validity {
		if err := ownertag.Check(owner); valid && err != nil || !valid && !errors.Is(err, failure.ErrInvalidArgument) {
			t.Errorf("%q: got %v, want valid = %t", owner, err, valid)
		}
	}
}

// The tags of a valid owner show that owner, and only a fleet file's tag is a name that a file can have.
func FuzzOwnerHasOneSpelling(f *testing.F) {
	for owner := range validity {
		f.Add(owner)
	}
	f.Fuzz(func(t *testing.T, owner string) {
		if owner == "" || ownertag.Check(owner) != nil {
			return
		}
		tags := ownertag.For(owner, "1", "").AddTo(nil)
		if got := ownertag.In(tags); !strings.EqualFold(got, owner) {
			t.Errorf("the tags %v show the owner %q, want %q", tags, got, owner)
		}
		if hasSlash := strings.Contains(tags[ownertag.Fleet], "/"); hasSlash == ownertag.IsFile(owner) {
			t.Errorf("the owner %q is stored as %q", owner, tags[ownertag.Fleet])
		}
	})
}
