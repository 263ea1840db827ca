package remote

import "github.com/tidb-azure/tidbprivatelink/endpoint/internal/errs"

// RereadIfNotShown repeats a read once if it finds nothing. Use it where a missing resource counts as empty and no
// confirmation follows, because one 404 may be wrong.
func RereadIfNotShown[T any](read func() (T, error)) (T, error) {
	if v, err := read(); !errs.NotShown(err) {
		return v, err
	}
	return read()
}
