// Package version provides the version strings for the User-Agent header and the commands.
package version

import "runtime/debug"

// Module is the version that the clients send in their User-Agent header.
const Module = "v0.1.0"

// Command returns the version of the module that the running command was built from: a
// release, the pseudo-version of a commit, or "(devel)" where the build knew neither.
func Command() string {
	if info, ok := debug.ReadBuildInfo(); ok && info.Main.Version != "" {
		return info.Main.Version
	}
	return "(devel)"
}
