package shape

import "reflect"

// Versioned holds the fields of a struct that only some api-versions show.
type Versioned []versionedField

// versionedField is a field that is shown from api-version since until, but not including,
// api-version until.
type versionedField struct {
	index        []int
	since, until string
}

// VersionedFields returns the fields of a struct that have a since or until tag. It returns nil for
// other types.
func VersionedFields(of any) Versioned {
	var list Versioned
	t := reflect.TypeOf(of)
	if t.Kind() != reflect.Struct {
		return nil
	}
	for _, f := range reflect.VisibleFields(t) {
		if since, until := f.Tag.Get("since"), f.Tag.Get("until"); since != "" || until != "" {
			list = append(list, versionedField{f.Index, since, until})
		}
	}
	return list
}

// Hide clears the fields of *p that the api-version does not show. An empty version shows all
// fields.
func (v Versioned) Hide(p any, version string) {
	for _, f := range v {
		if version != "" && (version < f.since || f.until != "" && version >= f.until) {
			reflect.ValueOf(p).Elem().FieldByIndex(f.index).SetZero()
		}
	}
}
