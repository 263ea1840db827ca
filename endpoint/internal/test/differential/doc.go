// Package differential runs seeded random scripts against package endpoint, and checks the results
// against what the simulated clouds really contain.
//
// A script has slow responses, other teams that reuse endpoint names, changing specs, tags and owners,
// crashes and restarts. Six drivers run each script and must agree: a fleet in memory, a fleet that a new
// client reloads at every step, single calls of Connect and Disconnect, the four steps with SetOwner and
// Disconnect, Reconcile with Disconnect, and Reconcile with ReconcileDisconnect.
//
//	go test ./endpoint/internal/test/differential -first 1 -seeds 2000
//
// Add -shrink 1 to reduce a failing script, and -journal 500 to print the simulator's journal.
package differential
