package inspect_test

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/endpoint/endpointtest"
	"github.com/tidb-azure/tidbprivatelink/endpoint/internal/test/fixture"
	"github.com/tidb-azure/tidbprivatelink/internal/sim/greeter"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// says is a server that sends some packets, each after it has heard something, and then
// waits for the client to leave.
func says(packets ...string) func(*tls.Config) net.Conn {
	return func(*tls.Config) net.Conn {
		client, server := net.Pipe()
		go func() {
			defer func() { _ = server.Close() }()
			for i, packet := range packets {
				if i > 0 {
					if _, err := server.Read(make([]byte, 100)); err != nil {
						return
					}
				}
				if _, err := io.WriteString(server, packet); err != nil {
					return
				}
			}
			_, _ = io.Copy(io.Discard, server)
		}()
		return client
	}
}

// hangsUp is a server that closes every connection.
func hangsUp(*tls.Config) net.Conn {
	client, server := net.Pipe()
	_ = server.Close()
	return client
}

// What a server shows before a password is told apart, each cause with its remedy.
func TestInspectServer(t *testing.T) {
	t.Parallel()
	greeting := string(greeter.Greeting(greeter.Version, true))
	const otherCluster = "another cluster may be answering"
	for name, test := range map[string]struct {
		server        func(*tls.Config) net.Conn
		names         []string // of its certificate; nil for the host name; CLUSTER stands for the cluster's domain
		otherIssuer   bool
		withoutCA     bool
		outcome       endpoint.Outcome
		found, remedy string
	}{
		"right":                {server: greeter.Dial, outcome: endpoint.OutcomePassed, found: `"8.0.11-TiDB-v8.5.0" with TLS 1.3, a certificate issued by `},
		"right, without a CA":  {server: greeter.Dial, withoutCA: true, outcome: endpoint.OutcomePassed, found: "its issuer is not verified, because no CA certificate was provided"},
		"own domain":           {server: greeter.Dial, names: []string{"*.CLUSTER", "10.0.0.4"}, found: "10.0.0.4, not for tidb-", remedy: "private DNS zone record that maps the name to 10.0.0.4"},
		"own domain, no CA":    {server: greeter.Dial, names: []string{"a", "private-tidb.CLUSTER"}, withoutCA: true, found: "not for tidb-", remedy: "VERIFY_CA"},
		"another cluster":      {server: greeter.Dial, names: []string{"*.privatelink-1.xCLUSTER"}, found: "not for tidb-", remedy: otherCluster},
		"another cluster's CA": {server: greeter.Dial, names: []string{"*.privatelink-1.xCLUSTER"}, otherIssuer: true, found: "fails verification with the specified CA", remedy: otherCluster},
		"all clusters":         {server: greeter.Dial, names: []string{"*.clusters.tidb-cloud.com"}, found: "not for tidb-", remedy: otherCluster},
		"another name":         {server: greeter.Dial, names: []string{"*.example.com", "10.0.0.4"}, found: "for *.example.com, 10.0.0.4, not for tidb-", remedy: otherCluster},
		"another name, no CA":  {server: greeter.Dial, names: []string{"example.com"}, withoutCA: true, found: "not for tidb-", remedy: otherCluster},
		"many names":           {server: greeter.Dial, names: strings.Fields("a b c d e f g"), found: "for a, b, c, d, e, 2 more, not for", remedy: "support ticket"},
		"another issuer":       {server: greeter.Dial, otherIssuer: true, found: "which was not issued by the specified CA", remedy: "bypass 10.0.0.4:4000"},
		"no TLS":               {server: says(string(greeter.Greeting("5.7.0", false))), found: `"5.7.0" does not offer TLS`, remedy: "do not send a password"},
		"TLS is refused":       {server: says(greeting, "HTTP/1.1 400 Bad Request\r\n\r\n"), found: "sends a greeting, but the TLS handshake fails", remedy: "inspects TLS"},
		"TLS is not answered":  {server: says(greeting), found: "sends a greeting, but the TLS handshake fails", remedy: "inspects TLS"},
		"too many":             {server: says("\x17\x00\x00\x00\xff\x10\x04Too many connections"), found: `error 1040: "Too many connections"`, remedy: "limit the size of your connection pools"},
		"blocked":              {server: says("\x0a\x00\x00\x00\xff\x69\x04blocked"), found: `error 1129: "blocked"`, remedy: "check whether another server"},
		"SSH":                  {server: says("SSH-2.0-OpenSSH_9.2\r\n"), found: `responds with "SSH-2.0-OpenSSH_9.2\r\n"`, remedy: "check whether another server"},
		"a cut greeting":       {server: says(greeting[:4] + "\x0a"), found: "sends no MySQL greeting", remedy: "overloaded"},
		"an empty packet":      {server: says("\x00\x00\x00\x00\x0a"), found: "not a MySQL greeting", remedy: "check whether another server"},
		"an empty greeting":    {server: says("\x01\x00\x00\x00\x0a"), found: "not a MySQL greeting", remedy: "check whether another server"},
		"silence":              {server: says(), found: "sends no MySQL greeting", remedy: "overloaded"},
		"closed at once":       {server: hangsUp, found: "closes them without a greeting", remedy: "restarting"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w, m := fixture.New(t, fixture.Options{}), fixture.NearMachine()
				host, authority := w.Connect(t).Snapshot().Connection.Host, simulator.NewAuthority()
				issuer, domain := authority, strings.SplitN(host, ".", 3)[2]
				var names []string
				for _, name := range test.names {
					names = append(names, strings.ReplaceAll(name, "CLUSTER", domain))
				}
				if test.otherIssuer {
					issuer = simulator.NewAuthority()
				}
				if names == nil {
					names = []string{host}
				}
				certificate, err := issuer.Issue(names...)
				if err != nil {
					t.Fatal(err)
				}
				var closed atomic.Int32
				options := m.Options()
				options.Server = true
				if !test.withoutCA {
					options.CA = authority.PEM()
				}
				options.DialContext = func(context.Context, string, string) (net.Conn, error) {
					return closes{test.server(&tls.Config{Certificates: []tls.Certificate{*certificate}}), &closed}, nil
				}
				report, err := w.Client.Inspect(t.Context(), w.Spec, options)
				if err != nil {
					t.Fatal(err)
				}
				want := test.outcome
				if want == "" {
					want = endpoint.OutcomeFailed
				}
				check := report.Checks[len(report.Checks)-1]
				if check.Name != endpoint.CheckNameServer || check.Outcome != want || !strings.Contains(check.Found, test.found) || !strings.Contains(check.Remedy, test.remedy) || (check.Remedy == "") != (want == endpoint.OutcomePassed) {
					t.Errorf("%+v, want %s with %q and the remedy %q", check, want, test.found, test.remedy)
				}
				weakens := strings.Contains(check.Remedy, "VERIFY_CA") || strings.Contains(check.Remedy, "certificate covers")
				if test.remedy == otherCluster && (weakens || !strings.HasPrefix(check.Remedy, otherCluster)) {
					t.Errorf("got the remedy %q, want it to start with %q and to keep the verification", check.Remedy, otherCluster)
				}
				if doubted := strings.Contains(report.String(), "reaches the endpoint: not confirmed"); doubted != (check.Code == endpoint.CodeMismatch) {
					t.Errorf("wrong summary:\n%v", report)
				}
				if !report.ControlPlanesReady() || !report.Reachable() || report.OK() != (want == endpoint.OutcomePassed) || closed.Load() == 0 {
					t.Errorf("ready %v, reachable %v, closed %d times:\n%v", report.ControlPlanesReady(), report.Reachable(), closed.Load(), report)
				}
			})
		})
	}
}

// closes is a connection that counts how often it is closed.
type closes struct {
	net.Conn
	count *atomic.Int32 // TLS may close it as well
}

func (c closes) Close() error {
	c.count.Add(1)
	return c.Conn.Close()
}

// The whole way through a simulated endpoint, and what is said if there is none.
func TestInspectServerSimulated(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		clouds := endpointtest.ForTest(t, &endpointtest.Options{Simulator: simulator.Options{
			Backend: func(_ context.Context, to simulator.Destination) (net.Conn, error) { return greeter.Dial(to.TLS), nil },
		}})
		network := clouds.Simulator.Network(clouds.Spec.SubnetID.String())
		options := &endpoint.InspectOptions{LookupHost: network.LookupHost, DialContext: network.DialContext, CA: clouds.Simulator.Authority().PEM()}
		server := func() endpoint.Check {
			report, err := clouds.Client.Inspect(t.Context(), clouds.Spec, options)
			if err != nil {
				t.Fatal(err)
			}
			return report.Checks[len(report.Checks)-1]
		}
		if check := server(); check.Name != endpoint.CheckNameServer || check.Outcome != endpoint.OutcomeSkipped || !strings.Contains(check.Found, "no such private endpoint") {
			t.Errorf("without an endpoint: %+v", check)
		}
		if _, err := clouds.Client.Connect(t.Context(), clouds.Spec, nil); err != nil {
			t.Fatal(err)
		}
		if check := server(); check.Outcome != endpoint.OutcomePassed {
			t.Errorf("%+v", check)
		}
		options.DialContext = nil
		if check := server(); check.Outcome != endpoint.OutcomeSkipped || !strings.Contains(check.Found, "simulated") {
			t.Errorf("without a dialer: %+v", check)
		}
		options.DialContext = (&fixture.Machine{DialErr: errors.New("no route")}).Options().DialContext
		if check := server(); check.Outcome != endpoint.OutcomeSkipped || !strings.HasSuffix(check.Found, "see Reachable") {
			t.Errorf("unreachable: %+v", check)
		}
		options.CA = []byte("ca.pem")
		if _, err := clouds.Client.Inspect(t.Context(), clouds.Spec, options); !errors.Is(err, endpoint.ErrInvalidArgument) {
			t.Errorf("a CA that is none: %v", err)
		}
	})
}
