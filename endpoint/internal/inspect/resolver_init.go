package inspect

import (
	"context"
	"net"
	"os"
	"runtime/debug"
	"slices"
	"strings"
)

// Package net creates some channels during the first lookup of a process. If that happens in a
// synctest bubble, a lookup anywhere else crashes the process. These two lookups create the channels
// before any bubble exists. Neither sends a query.
//
// The first lookup also reads GODEBUG=netdns for good, so other programs must not make it here.
func init() {
	var mainPackage string
	if info, ok := debug.ReadBuildInfo(); ok {
		mainPackage = info.Path
	}
	if !isTestProgram(mainPackage, os.Args) {
		return
	}
	ended, cancel := context.WithCancel(context.Background())
	cancel()
	// Go's resolver creates the channels that guard the DNS configuration.
	_, _ = (&net.Resolver{PreferGo: true}).LookupHost(ended, "tidb.invalid")
	// The system's resolver creates the channel that limits its threads. A percent sign selects
	// that resolver, and a name with a NUL character is rejected before the system sees it.
	_, _ = new(net.Resolver).LookupHost(context.Background(), "%\x00")
}

// isTestProgram replaces testing.Testing, which would link package testing into every program. No single
// sign is enough: the test of a command has the command's import path, and a compiled test can have any
// name and no flags. Bazel's names end in _test.
func isTestProgram(mainPackage string, args []string) bool {
	if strings.HasSuffix(mainPackage, ".test") {
		return true
	}
	if len(args) == 0 {
		return false
	}
	name := strings.TrimSuffix(args[0], ".exe")
	isTestFlag := func(arg string) bool { return strings.HasPrefix(arg, "-test.") || strings.HasPrefix(arg, "--test.") }
	return strings.HasSuffix(name, ".test") || strings.HasSuffix(name, "_test") || slices.ContainsFunc(args[1:], isTestFlag)
}
