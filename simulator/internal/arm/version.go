package arm

import (
	"cmp"
	"slices"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
)

// Recent reports whether an api-version shows what Azure changed in all versions at once in
// 2022. Of the earlier ones few were recorded later: the others are simulated as they were
// last seen.
func Recent(version string) bool {
	return version >= "2021-08-01" || slices.Contains([]string{"2015-06-15", "2017-10-01", "2018-11-01", "2020-11-01", "2021-05-01"}, version)
}

// checkTypeVersion returns an error for an api-version that the type never had. A
// version later than all known ones counts as the latest, so that future clients work;
// so does a preview.
func (c *Call) checkTypeVersion() *Error {
	t := cmp.Or(c.extension, c.Type)
	if t == nil || t.Provider.Versions == nil {
		return nil // the versions of Microsoft.Resources differ in nothing that is simulated
	}
	known := t.versions()
	if strings.HasSuffix(c.Version, "-preview") || c.Version > known[len(known)-1] {
		return nil
	}
	if _, found := slices.BinarySearch(known, c.Version); found {
		return nil
	}
	location := ""
	if c.ID.Group != "" {
		if g := c.State.Groups[c.GroupKey()]; g != nil {
			location = g.location
		}
	}
	return errNoProviderFound(location, c.Version, t.Path, known)
}

// describedVersion returns the api-version by which a body is checked. A version that is newer than the
// description can have unknown fields. A replayed request must get the check that it got when it was saved.
func (c *Call) describedVersion() string {
	const earlierDescription, newerThanAnyDescription = "2026-01-01", "9999-12-31"
	if c.Version > earlierDescription && !c.State.Has(kernel.DescribedToMay2026) {
		return newerThanAnyDescription
	}
	return c.Version
}
