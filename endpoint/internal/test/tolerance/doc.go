// Package tolerance runs the main jobs against clouds that each differ from the simulator in one plausible way.
//
// The client and the simulator share their assumptions about TiDB Cloud, so other tests cannot show what a wrong
// assumption costs. Here, a transport edits the simulator's responses. Each job must either finish or fail with the
// listed error code. No job may change another endpoint or report a false success.
//
// TestSpellings runs every operation that can delete an endpoint without being asked to, while the clouds spell a
// value differently. Add each new operation of that kind to its table.
package tolerance
