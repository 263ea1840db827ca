// Package recovery tests that a long-lived client recovers when the clouds do. The load is open-loop, as in a
// service: each call starts on schedule, even if earlier calls have not returned.
package recovery
