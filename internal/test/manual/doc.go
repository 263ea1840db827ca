// Package manual tests the documentation: its Go code compiles, its commands print what the
// pages show, its links resolve, and the error messages that it quotes exist.
//
// The commands build examples from other modules, so these tests are not in the root module.
package manual
