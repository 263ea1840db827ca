// Package alloctest measures allocated memory. Unlike elapsed time, it does not depend on the
// machine's load.
package alloctest

import "runtime"

// Bytes returns how many bytes f allocates, including garbage. Allocations by other goroutines are
// counted too, so the calling test must not run in parallel.
func Bytes(f func()) uint64 {
	before, after := measure(f)
	return after.TotalAlloc - before.TotalAlloc
}

// Objects is like [Bytes], but returns the number of allocations.
func Objects(f func()) uint64 {
	before, after := measure(f)
	return after.Mallocs - before.Mallocs
}

func measure(f func()) (before, after runtime.MemStats) {
	runtime.ReadMemStats(&before)
	f()
	runtime.ReadMemStats(&after)
	return before, after
}
