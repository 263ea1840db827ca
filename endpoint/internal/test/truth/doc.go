// Package truth tests one rule for every public call that reads a cloud. If one of the call's requests fails,
// the call returns what it would have returned, or an error, or a result that says that it is incomplete.
//
// By default, each call runs in one situation. With TIDBPRIVATELINK_SLOW_TESTS=1, it runs in every situation,
// and the kinds of fault take turns. This command tries every kind of fault on each of those requests:
//
//	go test ./endpoint/internal/test/truth -run . -timeout 0 -exhaustive
package truth
