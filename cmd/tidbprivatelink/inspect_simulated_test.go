package main

import (
	"bytes"
	"encoding/json"
	"encoding/pem"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/cli/base"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/exit"
	"github.com/tidb-azure/tidbprivatelink/internal/cli/views"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// askedDNS is printed by a test process that attempts a DNS query.
const askedDNS = "a DNS server was asked"

// TestInspectServer checks that inspect, run against a simulator server, reports the state of both
// clouds without querying DNS or dialing a simulated IP address. Any query or connection that it
// does attempt is redirected to this test.
func TestInspectServer(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		fault int  // status of the first reply; 0 for none
		real  bool // the clouds do not say that they are simulated
	}{"simulated": {}, "a fault at first": {fault: http.StatusInternalServerError}, "real": {real: true}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			endpoint, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				t.Skip("no loopback: ", err)
			}
			defer func() { _ = endpoint.Close() }()
			connected := watchConnections(t, endpoint)
			sim, env := serveAs(t, endpoint.Addr().(*net.TCPAddr), test.real)
			if test.fault != 0 {
				if err := sim.InjectFault(simulator.Fault{Kind: simulator.FaultKindRefuse, Status: test.fault}); err != nil {
					t.Fatal(err)
				}
			}
			c := process(t, env, "inspect", "connected", "--resource-group", "network", "-o", "json")
			var log bytes.Buffer
			c.Stderr = &log
			out, err := c.Output()
			code := codeOf(t, err, c)
			var report views.Report
			if err := json.Unmarshal(out, &report); err != nil {
				t.Fatalf("exit code %d, %v:\n%s%s", code, err, out, log.String())
			}
			if asked, dialled := strings.Contains(log.String(), askedDNS), connected(); asked != test.real || dialled != test.real {
				t.Errorf("DNS was asked: %v, the endpoint was dialled: %v, want %v", asked, dialled, test.real)
			}
			if test.real {
				return // without DNS there is nothing more to expect
			}
			if code != exit.Done || !report.OK || !report.ControlPlanesReady || report.Reachable || len(report.Addresses) != 0 {
				t.Errorf("exit code %d with\n%s", code, out)
			}
			for _, check := range report.Checks {
				want := "Passed"
				if check.Name == "HostName" || check.Name == "Reachable" || check.Name == "Server" {
					want = "Skipped"
				}
				if check.Outcome != want || want == "Skipped" && !strings.Contains(check.Found, "/_sim/inspect") {
					t.Errorf("%+v, want %s and how to try it", check, want)
				}
			}
		})
	}
}

// watchConnections closes every connection to a listener, so that no client waits for a greeting.
// Call the returned function once to learn whether anybody has connected.
func watchConnections(t *testing.T, listener net.Listener) func() bool {
	t.Helper()
	first := make(chan string, 1)
	var acceptErr error
	go func() {
		defer close(first)
		for {
			conn, err := listener.Accept()
			if err != nil {
				acceptErr = err
				return
			}
			select {
			case first <- conn.RemoteAddr().String():
			default:
			}
			_ = conn.Close()
		}
	}()
	return func() bool {
		// Connections are accepted in order, so this one is first only if there was no other.
		last, err := net.Dial("tcp", listener.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = last.Close() }()
		address, accepted := <-first
		if !accepted {
			t.Fatal(acceptErr)
		}
		return address != last.LocalAddr().String()
	}
}

// serveAs serves a new simulator over TLS and returns it with the environment variables that point
// to it. Its connected endpoint has the given address. If real is set, responses omit the
// Simulated-By header.
func serveAs(t *testing.T, address *net.TCPAddr, real bool) (*simulator.Simulator, []string) {
	t.Helper()
	sim := newPopulated(t)
	told := strings.NewReplacer("10.0.0.4", address.IP.String(), `"port":4000`, `"port":`+strconv.Itoa(address.Port))
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		reply := httptest.NewRecorder()
		sim.ServeHTTP(reply, r)
		for name, values := range reply.Header() {
			if name != "Content-Length" && (name != "Simulated-By" || !real) {
				w.Header()[name] = values
			}
		}
		w.WriteHeader(reply.Code)
		_, _ = told.WriteString(w, reply.Body.String())
	}))
	t.Cleanup(server.Close)
	authority := filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(authority, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	return sim, append(environmentOf(sim, server.URL), "SSL_CERT_FILE="+authority)
}

// environmentOf returns the environment variables that point the CLI to a simulator at a URL.
func environmentOf(sim *simulator.Simulator, url string) []string {
	account := sim.Account()
	return []string{
		"AZURE_TOKEN_CREDENTIALS=EnvironmentCredential",
		"AZURE_TENANT_ID=" + account.TenantID, "AZURE_CLIENT_ID=" + account.ClientID, "AZURE_CLIENT_SECRET=" + string(account.ClientSecret),
		base.EnvSubscription + "=" + account.SubscriptionID, base.EnvAuthority + "=" + url, base.EnvResourceManager + "=" + url,
		base.EnvPublicKey + "=" + account.APIKey.Public, base.EnvPrivateKey + "=" + string(account.APIKey.Private),
		base.EnvTiDBCloud + "=" + url, base.EnvCluster + "=" + sim.Snapshot().Clusters[0].ID,
	}
}
