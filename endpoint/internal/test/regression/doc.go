// Package regression tests, through the public API of package endpoint, fixed sequences in which an
// endpoint could be deleted by mistake, saved state could be lost, or work could fail to end.
//
// The files follow the fault model in docs/reference/limits.md. A test with several faults is filed
// under the one that it is mainly about. Large groups are split by API, where "handle" means the
// methods of Endpoint and EndpointService.
//
//	fault1_requests    failed, throttled and lost requests
//	fault2_restarts    crashes, canceled contexts and saved state
//	fault3_lag         stale reads
//	fault4_denied      permissions, locks, policies, and paused or deleted clusters
//	fault5_responses   one wrong or incomplete response, and proxies
//	fault6_others      somebody else uses the name or changes the endpoint
//	fault7_edits       edited specs, mistyped IDs and canceled removals
//	outside_*          existing defenses outside the model, which get no new cases
//	faultless          sequences without a fault
//	testbed_*          setup, faults and assertions
//
// A test asserts one outcome: the error code, warning, findings or fleet members, and what remains in
// the clouds. It fails if one of its faults never fires. Inject faults with Simulator.InjectFault or
// testbed.on, and end the simulator's faults with testbed.clearFaults.
package regression
