package command

import (
	"io"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/icholy/digest"
)

func writeScenario(t *testing.T, text string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "scenario.yaml")
	if err := os.WriteFile(file, []byte(text), 0o400); err != nil {
		t.Fatal(err)
	}
	return file
}

// withAPIKey returns a client that signs in to TiDB Cloud with the exported key.
func withAPIKey(t *testing.T, env map[string]string) *http.Client {
	t.Helper()
	return &http.Client{Transport: &digest.Transport{Username: env["TIDBCLOUD_PUBLIC_KEY"], Password: env["TIDBCLOUD_PRIVATE_KEY"], Transport: trusting(t, env).Transport}}
}

func TestResetReturnsToTheScenario(t *testing.T) {
	t.Parallel()
	file := writeScenario(t, `
subscriptionId: 11111111-2222-3333-4444-555555555555
apiKey: {public: mine, private: secret}
clusters: [{id: 1234}]
networks: [{name: app}]
endpoints: [{name: broken, state: Failed}]
faults: [{cloud: azure, status: 503}]
`)
	state := filepath.Join(t.TempDir(), "state.json")
	t.Run("save", func(t *testing.T) { serving(t, "-quiet", "-scenario", file, "-state", state) })
	// The servers run at the same time and share the file.
	for _, env := range []map[string]string{serving(t, "-quiet", "-scenario", file), serving(t, "-quiet", "-scenario", file, "-state", state)} {
		const want = "1234 mine /subscriptions/11111111-2222-3333-4444-555555555555/resourceGroups/network/providers/Microsoft.Network/virtualNetworks/app/subnets/default"
		if got := env["TIDBCLOUD_CLUSTER_ID"] + " " + env["TIDBCLOUD_PUBLIC_KEY"] + " " + env["AZURE_SUBNET_ID"]; got != want {
			t.Errorf("got the variables %s, want %s", got, want)
		}
		client, url := trusting(t, env), env["PRIVATELINKSIM_URL"]
		call(t, client, "POST", url+"/_sim/commands/AddCluster", `{"displayName":"extra"}`)
		call(t, client, "DELETE", url+"/_sim/faults", "")
		call(t, client, "POST", url+"/_sim/reset", "")
		_, snapshot := call(t, client, "GET", url+"/_sim/snapshot", "")
		_, faults := call(t, client, "GET", url+"/_sim/faults", "")
		if strings.Contains(snapshot, "extra") || !strings.Contains(snapshot, `"FAILED"`) || !strings.Contains(faults, `"status":503`) {
			t.Errorf("after a reset:\n%s\n%s", snapshot, faults)
		}
		if response, text := call(t, withAPIKey(t, env), "GET", url+"/v1beta1/clusters/1234", ""); response.StatusCode != http.StatusOK {
			t.Errorf("the scenario's key and cluster after a reset: %s", text)
		}
	}
}

func TestInvalidFixtureFlags(t *testing.T) {
	t.Parallel()
	for want, args := range map[string][]string{
		"scenario.yaml: line 3: private endpoint a already exists": {"-scenario", writeScenario(t, "endpoints:\n- name: a\n- name: a\n")},
		"-scenario: open missing.yaml":                             {"-scenario", "missing.yaml"},
		"invalid -env-mode":                                        {"-env-mode", "rw"},
		"invalid -response-latency":                                {"-response-latency", "-1s"},
	} {
		if err := run(t.Context(), "privatelinksim", Options{}, args, io.Discard, io.Discard); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", args, err, want)
		}
	}
}

func TestRateLimitFlag(t *testing.T) {
	t.Parallel()
	state := filepath.Join(t.TempDir(), "state.json")
	for _, test := range []struct{ args, want string }{
		{"", "100"},
		{"-rate-limit -1", ""},
		{"-latency instant", ""},
		{"-latency instant -rate-limit 7", "7"},
		{"-state STATE -rate-limit 8", "8"},
		{"-state STATE", "8"},
		{"-state STATE -latency instant", ""},
	} {
		t.Run(test.args, func(t *testing.T) {
			args := strings.Fields("-quiet " + test.args)
			for i := range args {
				args[i] = strings.ReplaceAll(args[i], "STATE", state)
			}
			env := serving(t, args...)
			response, _ := call(t, withAPIKey(t, env), "GET", env["PRIVATELINKSIM_URL"]+"/v1beta1/clusters", "")
			if got := response.Header.Get("X-Ratelimit-Limit-Minute"); response.StatusCode != http.StatusOK || got != test.want {
				t.Errorf("got status %d and the limit %q, want %q", response.StatusCode, got, test.want)
			}
		})
	}
}

func TestResponseLatencyIsRealTime(t *testing.T) {
	t.Parallel()
	env := serving(t, "-quiet", "-latency", "1000", "-response-latency", "100ms")
	start := time.Now()
	call(t, trusting(t, env), "GET", env["PRIVATELINKSIM_URL"]+"/v1beta1/clusters", "")
	if took := time.Since(start); took < 100*time.Millisecond {
		t.Errorf("the response took %v, want at least 100ms", took)
	}
}

func TestRestartKeepsTheCACertificate(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		args []string
		same bool
	}{
		"state":   {[]string{"-state", filepath.Join(t.TempDir(), "state.json")}, true},
		"seed":    {[]string{"-seed", "0"}, true},
		"neither": {nil, false},
	} {
		var certificates [2]string
		for i := range certificates {
			t.Run(name, func(t *testing.T) {
				env := serving(t, append(test.args, "-quiet")...)
				call(t, trusting(t, env), "GET", env["PRIVATELINKSIM_URL"]+"/_sim/health", "")
				text, err := os.ReadFile(env["SSL_CERT_FILE"])
				if err != nil {
					t.Fatal(err)
				}
				certificates[i] = string(text)
			})
		}
		if same := certificates[0] == certificates[1]; same != test.same {
			t.Errorf("%s: the certificates are equal: %v, want %v", name, same, test.same)
		}
	}
}

func TestEnvironmentFileMode(t *testing.T) {
	t.Parallel()
	if runtime.GOOS == "windows" {
		t.Skip("Windows has no permission bits")
	}
	file := filepath.Join(t.TempDir(), "sim.env")
	serving(t, "-quiet", "-env", file, "-env-mode", "644")
	if info, err := os.Stat(file); err != nil || info.Mode().Perm() != 0o644 {
		t.Errorf("got %v, %v, want mode 0644", info, err)
	}
}

func TestCASurvivesAKilledServer(t *testing.T) {
	t.Parallel()
	read := func(file string) []byte {
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		return data
	}
	state, copied := filepath.Join(t.TempDir(), "state.json"), filepath.Join(t.TempDir(), "state.json")
	first := serving(t, "-quiet", "-state", state)
	// A killed server leaves the file as it was while the server ran.
	if err := os.WriteFile(copied, read(state), 0o600); err != nil {
		t.Fatal(err)
	}
	second := serving(t, "-quiet", "-state", copied)
	if string(read(first["SSL_CERT_FILE"])) != string(read(second["SSL_CERT_FILE"])) {
		t.Error("the CA certificate changed")
	}
}

func TestInvalidFlagDoesNotPrintTheHelp(t *testing.T) {
	t.Parallel()
	for args, want := range map[string]string{
		"-response-latency 200": "use a duration with a unit",
		"-scenarios a.yaml":     "-scenarios; run with -help",
	} {
		var log strings.Builder
		_, err := parseFlags("privatelinksim", Options{}, strings.Fields(args), &log)
		if err == nil || !strings.Contains(err.Error(), want) || log.Len() > 0 {
			t.Errorf("%s: got %v and %d bytes of output, want only an error with %q", args, err, log.Len(), want)
		}
	}
}
