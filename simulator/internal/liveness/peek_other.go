//go:build !unix

package liveness

// peek finds nothing, because go-sql-driver/mysql does not check a real socket on these systems either.
func peek(uintptr) error { return nil }
