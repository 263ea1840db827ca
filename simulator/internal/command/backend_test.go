package command

import (
	"bytes"
	"crypto/tls"
	"io"
	"net"
	"strings"
	"testing"

	"github.com/tidb-azure/tidbprivatelink/internal/sim/greeter"
	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testport"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestInvalidBackend(t *testing.T) {
	t.Parallel()
	const login = "invalid -backend: users, passwords and options belong in the client's connection string"
	for value, want := range map[string]string{
		"mysql://root:s3cret@127.0.0.1:3306":     login,
		"root:s3cret@tcp(127.0.0.1:3306)/test":   login,
		"mysql://127.0.0.1:3306?password=s3cret": login,
		"mysql://127.0.0.1":                      `invalid -backend "mysql://127.0.0.1": address 127.0.0.1: missing port in address`,
		"mysql://127.0.0.1:3306/test":            `invalid -backend "mysql://127.0.0.1:3306/test": "3306/test" is not a port`,
		"mysql://127.0.0.1:0":                    `invalid -backend "mysql://127.0.0.1:0": "0" is not a port`,
		"mysql://127.0.0.1:65536":                `invalid -backend "mysql://127.0.0.1:65536": "65536" is not a port`,
		"tcp://127.0.0.1:3306":                   `invalid -backend "tcp://127.0.0.1:3306": address tcp://127.0.0.1:3306: too many colons in address`,
	} {
		want += "; use mysql://HOST:PORT, such as mysql://127.0.0.1:3306"
		if _, err := parseFlags("privatelinksim", Options{}, []string{"-backend", value}, io.Discard); err == nil || err.Error() != want {
			t.Errorf("-backend %s: %v, want %s", value, err, want)
		}
	}
}

// dialBackend opens a connection as an endpoint does.
func dialBackend(t *testing.T, value string) net.Conn {
	t.Helper()
	backend, err := parseBackend(value)
	if err != nil {
		t.Fatal(err)
	}
	conn, err := backend(t.Context(), simulator.Destination{TLS: &tls.Config{}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	return conn
}

func TestOnlyAMySQLBackendAddsTLS(t *testing.T) {
	t.Parallel()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()
	for scheme, offersTLS := range map[string]bool{"": false, "mysql://": true} {
		client := dialBackend(t, scheme+listener.Addr().String())
		server, err := listener.Accept()
		if err != nil {
			t.Fatal(err)
		}
		_, _ = server.Write(greeter.Greeting(greeter.Version, false))
		want := greeter.Greeting(greeter.Version, offersTLS)
		got := make([]byte, len(want))
		if _, err := io.ReadFull(client, got); err != nil || !bytes.Equal(got, want) {
			t.Errorf("with the scheme %q, the greeting is %q, %v; want %q", scheme, got, err, want)
		}
		_ = server.Close()
	}
}

func TestMySQLBackendReportsAStoppedServer(t *testing.T) {
	t.Parallel()
	address := testport.Reserve(t)
	got, err := io.ReadAll(dialBackend(t, "mysql://"+address))
	start := "\x00\xff\x13\x04simulator: cannot connect to the database server: dial tcp " + address
	if text := string(got); err != nil || !strings.Contains(text, start) || !strings.HasSuffix(text, "; start it, or correct -backend") {
		t.Errorf("the client received %q, %v", got, err)
	}
}
