//go:build unix

package simulator_test

import (
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/simtest"
)

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// acceptOne returns both ends of a connection that dial opens to a loopback address.
func acceptOne(t *testing.T, dial func(address string) net.Conn) (client, server net.Conn) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	noError(t, err)
	defer func() { _ = listener.Close() }()
	client = dial(listener.Addr().String())
	server, err = listener.Accept()
	noError(t, err)
	t.Cleanup(func() { _ = server.Close() })
	noError(t, errors.Join(client.SetDeadline(time.Now().Add(time.Minute)), server.SetDeadline(time.Now().Add(time.Minute))))
	return client, server
}

func socketBehindEndpoint(t *testing.T, backendAt func(string) simulator.Backend) (sim *simulator.Simulator, client, server net.Conn) {
	t.Helper()
	client, server = acceptOne(t, func(address string) net.Conn {
		w := simtest.With(t, &simulator.Options{Backend: backendAt(address)})
		sim = w.Sim
		addActiveEndpoint(t, sim, w.Subnet)
		return dialFirstEndpoint(t, sim, w.Subnet)
	})
	return sim, client, server
}

// driverCheck returns the check that a driver makes before it reuses conn.
func driverCheck(t *testing.T, conn net.Conn) func() error {
	t.Helper()
	raw, err := conn.(syscall.Conn).SyscallConn()
	noError(t, err)
	return func() error {
		return raw.Read(func(uintptr) bool {
			t.Error("the driver got a descriptor, with which it can bypass the simulator")
			return true
		})
	}
}

// awaitFailure repeats a check until it fails.
func awaitFailure(t *testing.T, check func() error) error {
	t.Helper()
	for ticks, limit := time.Tick(time.Millisecond), time.After(time.Minute); ; {
		if err := check(); err != nil {
			return err
		}
		select {
		case <-ticks:
		case <-limit:
			t.Fatal("the connection still looks idle and open")
		}
	}
}

func TestDriverCheckFindsTheServersDataAndEnd(t *testing.T) {
	t.Parallel()
	_, client, server := socketBehindEndpoint(t, simulator.BackendAt)
	check := driverCheck(t, client)
	noError(t, check())

	_, err := io.WriteString(server, "bye")
	noError(t, err)
	if err := awaitFailure(t, check); err.Error() != "the server has sent data on an idle connection" {
		t.Errorf("with unread data, the check returns %v", err)
	}
	noError(t, server.Close())
	if got, err := io.ReadAll(client); string(got) != "bye" || err != nil {
		t.Errorf("after the check, the client reads %q, %v; want bye", got, err)
	}
	if err := check(); !errors.Is(err, io.EOF) {
		t.Errorf("after the server has left, the check returns %v, want EOF", err)
	}
}

func TestDriverCheckPassesWithoutASocket(t *testing.T) {
	t.Parallel()
	w := simtest.With(t, &simulator.Options{Backend: bufferedBackend(func() {})})
	addActiveEndpoint(t, w.Sim, w.Subnet)
	noError(t, driverCheck(t, dialFirstEndpoint(t, w.Sim, w.Subnet))())
}

func TestDriverCheckSeesOnlyAnImmediateReset(t *testing.T) {
	t.Parallel()
	for kind, want := range map[simulator.CutKind]error{
		simulator.CutKindReset: syscall.ECONNRESET, simulator.CutKindResetLater: nil, simulator.CutKindSilence: nil,
	} {
		sim, client, server := socketBehindEndpoint(t, simulator.BackendAt)
		check := driverCheck(t, client)
		noError(t, server.Close())
		_ = awaitFailure(t, check) // the cut must hide even this
		_, err := sim.CutIdleConnections(0, kind)
		noError(t, err)
		if err := check(); !errors.Is(err, want) {
			t.Errorf("%s: the check returns %v, want %v", kind, err, want)
		}
	}
}

// kernelCopyEnds open what io.Copy can connect to a socket without calling Read or Write. Each end yields text, and
// accepts writes.
var kernelCopyEnds = map[string]func(t *testing.T, text string) io.ReadWriter{
	"file": func(t *testing.T, text string) io.ReadWriter {
		name := filepath.Join(t.TempDir(), "data")
		noError(t, os.WriteFile(name, []byte(text), 0o600))
		file, err := os.OpenFile(name, os.O_RDWR, 0)
		noError(t, err)
		t.Cleanup(func() { _ = file.Close() })
		return file
	},
	"socket": func(t *testing.T, text string) io.ReadWriter {
		far, near := acceptOne(t, func(address string) net.Conn {
			conn, err := net.Dial("tcp", address)
			noError(t, err)
			t.Cleanup(func() { _ = conn.Close() })
			return conn
		})
		_, err := io.WriteString(far, text)
		noError(t, errors.Join(err, far.(*net.TCPConn).CloseWrite()))
		return near
	},
}

func TestCopyPassesNoSilentCut(t *testing.T) {
	t.Parallel()
	for name, open := range kernelCopyEnds {
		t.Run(name, func(t *testing.T) {
			sim, client, server := socketBehindEndpoint(t, simulator.BackendAt)
			_, err := io.WriteString(server, "response")
			noError(t, err)
			_ = awaitFailure(t, driverCheck(t, client)) // the response has reached the socket
			_, err = sim.CutIdleConnections(0, simulator.CutKindSilence)
			noError(t, err)

			if n, err := io.Copy(client, open(t, "query")); n != 5 || err != nil {
				t.Errorf("the copy to the server = %d, %v; want 5, nil", n, err)
			}
			until := time.Now().Add(20 * time.Millisecond)
			noError(t, client.SetReadDeadline(until))
			if n, err := io.Copy(open(t, ""), client); n != 0 || !errors.Is(err, os.ErrDeadlineExceeded) || time.Now().Before(until) {
				t.Errorf("the copy from the server = %d, %v; want nothing until the deadline", n, err)
			}
			noError(t, client.Close())
			if got, _ := io.ReadAll(server); len(got) > 0 {
				t.Errorf("the server received %q", got)
			}
		})
	}
}

func TestCopyPassesTheRelay(t *testing.T) {
	t.Parallel()
	packet := func(sequence byte, payload string) string {
		return string([]byte{byte(len(payload)), 0, 0, sequence}) + payload
	}
	greeting := packet(0, "\x0a8.0.0\x00\x01\x00\x00\x0012345678\x00\x00\x82")
	login, ok := packet(1, "\x00\x82\x00\x00 a login"), packet(2, "\x00\x00\x00\x02\x00\x00\x00")
	for name, open := range kernelCopyEnds {
		t.Run(name, func(t *testing.T) {
			_, client, server := socketBehindEndpoint(t, simulator.MySQLAt)
			_, err := io.WriteString(server, greeting+ok)
			noError(t, err)
			_, err = io.CopyN(open(t, ""), client, int64(len(greeting)))
			noError(t, err)
			_, err = io.Copy(client, open(t, login))
			noError(t, err)
			// The relay passes the verdict on only after it has seen the login.
			var got strings.Builder
			if _, err := io.CopyN(&got, client, int64(len(ok))); got.String() != ok || err != nil {
				t.Errorf("the client read %q, %v; want %q", got.String(), err, ok)
			}
		})
	}
}
