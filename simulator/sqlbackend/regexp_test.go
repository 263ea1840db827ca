//go:build gms_pure_go

package sqlbackend_test

import "testing"

// If an upgrade of the engine makes this test fail, update the table in docs/testing/sql.md.
func TestRegexpWithoutICU(t *testing.T) { runScripts(t, "regexp.txt") }
