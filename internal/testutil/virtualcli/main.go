// Command virtualcli is tidbprivatelink in virtual time. With --simulator, its waits and timeouts take
// no real time, and its results do not depend on the machine's speed. .ci/behavior also builds
// this file in the source tree of an earlier release, unless that release has its own version.
package main

import (
	"os"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/internal/cli"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/base"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/profiles"
)

func main() {
	args := os.Args[1:]
	os.Args = os.Args[:1] // package testing must not parse the CLI's flags
	machine := base.Machine{In: os.Stdin, Out: os.Stdout, Log: os.Stderr, Getenv: os.Getenv, Profiles: profiles.Path()}

	// Virtual time is only available inside a test.
	run := func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) { os.Exit(cli.Run(t.Context(), args, machine)) })
	}
	testing.Main(nil, []testing.InternalTest{{Name: "CLI", F: run}}, nil, nil)
}
