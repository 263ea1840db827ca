package cli

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/base"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/exit"
)

func TestEmptyValuesAreRejected(t *testing.T) {
	t.Parallel()
	for _, c := range commands() {
		if c.HasSubCommands() || builtIn(c) {
			continue
		}
		line := strings.Fields(c.CommandPath())[1:]
		for _, argument := range strings.Fields(c.Use)[1:] {
			if !strings.HasPrefix(argument, "[") {
				line = append(line, "subnet") // valid as an endpoint, a setting and a value
			}
		}
		check := func(f *pflag.Flag) {
			if slices.Contains([]string{"ip", "nic", "message", "since", "user", "database", "trust-store"}, f.Name) {
				return
			}
			for _, value := range []string{"", " \r"} {
				if r := invoke(t, nil, "", append(slices.Clone(line), "--simulator", "--"+f.Name+"="+value)...); r.code != exit.Usage || !strings.Contains(r.log, "--"+f.Name) {
					t.Errorf("%v --%s=%q: %+v", line, f.Name, value, r)
				}
			}
		}
		c.LocalFlags().VisitAll(check)
		c.InheritedFlags().VisitAll(check)
	}
	for _, line := range [][]string{{"disconnect", "", "--yes", "--simulator"}, {"status", "", "--simulator"}} {
		if r := invoke(t, nil, "", line...); r.code != exit.Usage || !strings.Contains(r.log, "is empty") {
			t.Errorf("%q: %+v", line, r)
		}
	}
}

// A new flag must reject a second value, be repeatable, or be listed here.
func TestSecondValuesAreRejected(t *testing.T) {
	t.Parallel()
	// An alias can set these flags, and its user can override them. None selects among a cloud's resources.
	overridable := []string{
		"profile", "simulator", "scenario", "output", "format", "message", "since", "user", "database",
		"ca", "trust-store", "password-file", "trust-store-password-file",
	}
	for _, c := range commands() {
		if c.HasSubCommands() || builtIn(c) {
			continue
		}
		check := func(f *pflag.Flag) {
			if slices.Contains(overridable, f.Name) || slices.Contains([]string{"bool", "int", "duration", "stringArray"}, f.Value.Type()) {
				return
			}
			line := append(strings.Fields(c.CommandPath())[1:], "--simulator", "--"+f.Name, "a", "--"+f.Name)
			if r := invoke(t, nil, "", append(line, "b")...); r.code != exit.Usage || !strings.Contains(r.log, "run the command once for each") {
				t.Errorf("%v b: %+v", line, r)
			}
			if r := invoke(t, nil, "", append(line, "a", "--help")...); r.code != exit.Done {
				t.Errorf("%v a: %+v", line, r)
			}
		}
		c.LocalFlags().VisitAll(check)
		c.InheritedFlags().VisitAll(check)
	}
}

func TestEmptyOptionalValuesAreIgnored(t *testing.T) {
	t.Parallel()
	for line, flags := range map[string][]string{
		"connect orders":    {"--ip", "--nic", "--message"},
		"plan orders":       {"--ip", "--nic", "--message"},
		"inspect connected": {"--ip", "--nic", "--since"},
		"verify forgotten":  {"--ip"},
		"accept forgotten":  {"--ip"},
		"connection-string connected --format jdbc": {"--user", "--database", "--trust-store"},
	} {
		args := append(strings.Fields(line), "--simulator", "-q")
		want := invoke(t, nil, "", args...)
		for _, flag := range flags {
			if got := invoke(t, nil, "", append(slices.Clone(args), flag, "")...); got.code == exit.Usage || got.code != want.code || got.out != want.out {
				t.Errorf("%s %s \"\": got %+v, want %+v", line, flag, got, want)
			}
		}
	}
}

func TestSimulatorSwitch(t *testing.T) {
	t.Chdir(t.TempDir())
	for value, want := range map[string]string{
		"false": base.EnvPublicKey, "FALSE": base.EnvPublicKey, "0": base.EnvPublicKey, "no": "use true or false", "off": "use true or false", "true": "simulated", "1": "simulated",
	} {
		if r := invoke(t, nil, "", "status", "-q", "--simulator="+value); (r.code == exit.Done) != (want == "simulated") || strings.Count(r.log, want) != 1 {
			t.Errorf("%s: got %+v, want %q once", value, r, want)
		}
	}
	if files, err := os.ReadDir("."); err != nil || len(files) > 0 {
		t.Errorf("files were written: %v, %v", files, err)
	}
}

func TestWideIsATableEverywhere(t *testing.T) {
	t.Parallel()
	for _, line := range []string{"version", "config list", "config profiles"} {
		if r := invoke(t, nil, "", append(strings.Fields(line), "-o", "wide")...); r.code != exit.Done || strings.Contains(r.out, "{") {
			t.Errorf("%s: %+v", line, r)
		}
	}
}

// A blank value is a damaged one. Ignoring it would skip the comparison that the flag asks for.
func TestBlankIPAddressIsRejected(t *testing.T) {
	t.Parallel()
	for _, line := range []string{"connect orders", "plan orders", "accept forgotten"} {
		for _, value := range []string{" ", "\r", `""`} {
			if r := invoke(t, nil, "", append(strings.Fields(line), "--simulator", "--ip", value)...); r.code != exit.Usage || !strings.Contains(r.log, "IPv4") {
				t.Errorf("%s --ip %q: got exit code %d and %q", line, value, r.code, r.log)
			}
		}
	}
}
