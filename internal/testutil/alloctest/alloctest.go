// Package alloctest measures allocated memory. Unlike elapsed time, it does not depend on the
// machine's load.
package alloctest

import (
	"math"
	"runtime"
	"testing"
)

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

// Linear fails the test if ten times the work allocates more than 15 times the bytes. allocated returns the
// bytes that n units of work allocate.
func Linear(t *testing.T, n int, allocated func(n int) uint64) {
	t.Helper()
	allocated(1) // fills caches
	factor := float64(allocated(10*n)) / float64(allocated(n))
	t.Logf("figure: %d instead of %d units of work allocate %.1f times the bytes", 10*n, n, factor)
	if math.IsNaN(factor) || factor > 15 { // NaN means that nothing was allocated
		t.Errorf("ten times the work allocates %.1f times the bytes, want at most 15", factor)
	}
}

func measure(f func()) (before, after runtime.MemStats) {
	runtime.ReadMemStats(&before)
	f()
	runtime.ReadMemStats(&after)
	return before, after
}
