// Package live runs one suite of steps against the real clouds and reports which of the
// client's assumptions hold. It also records the traffic, so that the simulator can be
// compared with it. It is a test with a switch:
//
//	TIDBPRIVATELINK_LIVE=record go test . -count=1 -run 'TestLive$' -v -timeout 3h
//
// Without -count=1, go test would show what an earlier run printed. Without the switch
// the same steps run against the simulator behind TLS, and the recording that they make
// is replayed by the simulator's TestConformance.
//
// The suite makes one resource group with a random name and a tag, works within it, and
// deletes it at the end, also after a failure and an interrupt. What a killed run left
// behind is removed by the next one six hours later, or at once with
// TIDBPRIVATELINK_LIVE=clean. The steps stop early enough to clean up and report before
// the timeout of go test.
//
// Each assumption is either a step, see assume, or an entry in uncheckable. Every check
// needs a cloud in TestEachCheckCanFail that refutes it. An error that is no evidence
// against the assumption must leave it undecided, see isUndecided.
//
// A recording holds nothing but what an allow-list names, see scrubber, and is not
// written if it holds a value of the environment's secrets, see guard.
package live
