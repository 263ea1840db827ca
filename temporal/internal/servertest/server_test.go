package servertest

import (
	"bytes"
	"net"
	"os"
	"os/exec"
	"testing"
	"time"

	"go.temporal.io/sdk/client"
)

// namespace is the one that a server has from the start.
const namespace = "default"

// server is Temporal's development server, a process whose state is a SQLite file.
type server struct {
	address string // host and port, on loopback
	process *exec.Cmd
	ended   chan struct{}
}

// startServer runs a server on a file, which it creates if there is none, and waits until it
// answers.
func startServer(t *testing.T, file, address string, flags ...string) *server {
	t.Helper()
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		t.Fatal(err)
	}
	var said bytes.Buffer
	s := &server{address: address, ended: make(chan struct{}), process: exec.Command("temporal", "server", "start-dev",
		"--headless", "--log-level", "error", "--ip", host, "--port", port, "--db-filename", file)}
	s.process.Args = append(s.process.Args, "--sqlite-pragma", "synchronous=off") // the file need not survive a power failure
	s.process.Args = append(s.process.Args, flags...)
	s.process.Env = append(os.Environ(), "TEMPORAL_VERSION_CHECK_DISABLED=1") // it would ask the Internet
	s.process.Env = append(s.process.Env, "GOMAXPROCS=1")
	s.process.Stdout, s.process.Stderr = &said, &said
	if err := s.process.Start(); err != nil {
		t.Fatal(err)
	}
	go func() {
		_ = s.process.Wait()
		close(s.ended)
	}()
	t.Cleanup(s.stop)
	for {
		connection, err := client.DialContext(t.Context(), client.Options{HostPort: address, Logger: quiet{}})
		if err == nil {
			connection.Close()
			return s
		}
		select {
		case <-s.ended:
			t.Fatalf("the server ends: %s", said.String())
		case <-t.Context().Done():
			t.Fatal(err)
		case <-time.After(50 * time.Millisecond):
		}
	}
}

// stop ends the server. Another one can start on its file.
func (s *server) stop() {
	s.interrupt()
	<-s.ended
}

// interrupt tells the server to end.
func (s *server) interrupt() { _ = s.process.Process.Signal(os.Interrupt) }
