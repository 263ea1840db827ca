package errs

import (
	"github.com/tidb-azure/tidbprivatelink/internal/failure"
)

// OfCode returns an error that matches the same sentinels as the error that a code was taken from.
func OfCode(code failure.Code) error {
	if code == failure.CodeRateLimited {
		return failure.Mark(failure.ErrTemporary, code)
	}
	return code
}
