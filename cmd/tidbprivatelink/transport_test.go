package main

import (
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// TestPlainHTTP checks that the CLI signs in and completes an operation against a loopback server
// without TLS. Every environment variable ends with a newline, as values from Kubernetes secrets
// often do.
func TestPlainHTTP(t *testing.T) {
	t.Parallel()
	sim := newPopulated(t)
	server := httptest.NewServer(sim)
	t.Cleanup(server.Close)
	env := environmentOf(sim, server.URL)
	for i := range env {
		env[i] += "\r\n"
	}
	c := process(t, env, "disconnect", forgottenName, "--resource-group", worldGroup, "--yes")
	if out, err := c.CombinedOutput(); codeOf(t, err, c) != exitDone || !strings.Contains(string(out), "disconnected /subscriptions/") {
		t.Errorf("%v\n%s", err, out)
	}
}

// newPopulated returns the initial state of --simulator, for use outside a synctest bubble.
func newPopulated(t *testing.T) *simulator.Simulator {
	t.Helper()
	m, _, _ := machineFor(nil, "")
	m.clock = simulator.Speed(500)
	sim := simulator.New(&simulator.Options{Clock: m.clock, Seed: worldSeed})
	if err := (&app{machine: m}).populate(t.Context(), sim); err != nil {
		t.Fatal(err)
	}
	return sim
}

func TestPlainHTTPRequiresLoopback(t *testing.T) {
	t.Parallel()
	for _, variable := range []string{envResourceManager, envAuthority, envTiDBCloud} {
		m, _, _ := machineFor(map[string]string{envPublicKey: "public", envPrivateKey: "private", variable: "http://example.invalid"}, "")
		if _, err := (&app{machine: m}).cloudConfig(t.Context()); exitOf(err) != exitUsage || !strings.Contains(err.Error(), variable) {
			t.Errorf("%s: got %v, want a usage error that names it", variable, err)
		}
	}
}

// TestPastedIDs checks that quotes and white space around an ID are ignored, in flags and in
// environment variables.
func TestPastedIDs(t *testing.T) {
	t.Parallel()
	m, _, _ := machineFor(map[string]string{envCluster: " 1\r", envNodeGroup: "\"2\""}, "")
	d, err := (&app{machine: m}).environment()
	if err != nil || d.cluster != "1" || d.nodeGroup != "2" {
		t.Errorf("from the environment: %+v, %v", d, err)
	}
	id := worldDefaults(newPopulated(t)).cluster
	if r := invoke(t, nil, "", "status", "--simulator", "--cluster", "'"+id+"'\r"); r.code != exitDone || !strings.Contains(r.out, connectedName) {
		t.Errorf("from a flag: %+v", r)
	}
}
