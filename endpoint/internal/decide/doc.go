// Package decide chooses the next action of a run, and keeps the run's record of what it has done.
// It is pure: it has no client, clock or lock.
//
// [Next] is the entry point. The rules of a [Goal] derive an action from one [Situation] (rules.go),
// the guard checks each change (guard.go), and repeated reads confirm a doubtful decision (wait.go).
// Package runner carries out the action and reports the outcome to the [State] (changes.go).
//
// Three rules interpret a read before it becomes a Situation: whether an unreadable endpoint is gone
// (denied_read.go), which snapshot identifies a handle's endpoint (first_read.go), and which private
// endpoint a registration was made for (pairing.go).
package decide
