package ownertag

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/failure"
)

// maxOwner is the number of characters that Azure allows in the value of a tag (documented).
const maxOwner = 256

// Check returns an error unless the text is a Spec.Owner, or "". The slash keeps a program's owner from being
// the name of a fleet file, which would prune the program's endpoints.
func Check(owner string) error {
	parts := strings.Split(owner, "/")
	var found string
	switch {
	case owner == "":
		return nil
	case strings.EqualFold(owner, Nobody):
		return failure.InvalidArgument("owner", owner, "an owner has the form PROGRAM/NAME", "for no owner, omit the owner or leave it empty")
	case len(parts) == 1:
		return failure.InvalidArgument("owner", owner, "an owner has the form PROGRAM/NAME",
			"put the name of your program and a slash first. The owner of a fleet file's endpoints is "+filePrefix+"NAME, as in "+strconv.Quote(Named(owner)))
	case slices.ContainsFunc(parts, func(part string) bool { return part == "" || part != strings.TrimSpace(part) }):
		found = "a part of it is empty, or begins or ends with a space"
	case !utf8.ValidString(owner) || strings.ContainsFunc(owner, func(r rune) bool { return !unicode.IsPrint(r) }):
		found = "it contains a character that cannot be printed"
	case utf8.RuneCountInString(owner) > maxOwner:
		found = "it has more than " + strconv.Itoa(maxOwner) + " characters"
	case IsFile(owner) && len(parts) > 2:
		found = "the name of a fleet file has no slash"
	default:
		return nil
	}
	return failure.InvalidArgument("owner", owner, found, `specify an owner such as "portal/payments"`)
}

// CheckChange returns an error unless from and to are different owners. One of them may be "".
func CheckChange(from, to string) error {
	if strings.EqualFold(from, to) {
		return failure.InvalidArgument("owner", to, "the current owner and the new owner are the same", "specify two different owners")
	}
	return cmp.Or(Check(from), Check(to))
}
