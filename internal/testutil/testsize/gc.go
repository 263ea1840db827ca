package testsize

import (
	"os"
	"runtime/debug"
)

// Large tests create thousands of small simulators and keep none. With such a small heap, the default
// setting spends a quarter of their time on garbage collection.
func init() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(400)
	}
}
