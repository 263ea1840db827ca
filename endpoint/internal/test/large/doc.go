// Package large tests organizations with many projects and clusters: that a teardown ends, and that one part which
// fails or does not respond delays the others only briefly. With -v, the tests print the figures in
// docs/project/benchmarks.md.
package large
