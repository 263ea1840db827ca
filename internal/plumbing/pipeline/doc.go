// Package pipeline protects the Azure and TiDB Cloud clients from malformed or malicious responses.
// It provides a transport that wraps the caller's transport, and policies for the azcore pipeline.
//
// [Call] describes how an operation's requests behave, and [ThrottlePolicy] explains who waits after a 429.
// Each client lists its policies in order in its own policies.go.
package pipeline
