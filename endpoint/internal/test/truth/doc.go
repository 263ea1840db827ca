// Package truth tests one rule for every public call that reads a cloud. If one of the call's requests fails, or gets
// a wrong 404 or an empty list, the call returns what it would have returned, or an error, or a result that says that
// it is incomplete. In particular, no snapshot shows a working endpoint as missing, even beside an error.
// exceptions_test.go lists the exceptions.
//
// By default, each call runs in one situation with single 503 responses and wrong responses, and each remaining
// situation gets one call.
// With TIDBPRIVATELINK_SLOW_TESTS=1, a call gets every kind of fault in its own situation, and the kinds take turns
// in the other situations. This command tries every combination:
//
//	go test ./endpoint/internal/test/truth -run . -timeout 0 -exhaustive
package truth
