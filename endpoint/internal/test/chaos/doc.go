// Package chaos plays worlds in which several faults meet the clients at once, and other users are
// at work, and checks that every verb of endpoint keeps its promises.
package chaos
