// Package integration tests the three client packages together against the simulator, through their
// public APIs. It covers error codes, the uncertain behaviors of the real services, and tracing.
package integration
