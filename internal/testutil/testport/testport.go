// Package testport reserves loopback ports for servers that start later or restart.
package testport

import (
	"net"
	"testing"
	"time"
)

// Reserve returns a loopback address that has no listener. A server can listen on the address any
// number of times. Until the test ends, the system does not assign the port to a listener that asks
// for port 0.
func Reserve(t testing.TB) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatalf("reserve a port: %v", err)
	}
	defer func() { _ = listener.Close() }()
	address := listener.Addr().String()

	// An accepted connection keeps the port in use after its listener is closed.
	dial(t, address)
	accepted, err := listener.Accept()
	if err != nil {
		t.Fatalf("reserve %s: %v", address, err)
	}
	t.Cleanup(func() { _ = accepted.Close() })

	// A child process that is starting has a copy of the listener until it calls exec. The system
	// resets a queued connection when the last copy is closed.
	queued := dial(t, address)
	_ = listener.Close()
	_ = queued.SetReadDeadline(time.Now().Add(10 * time.Second))
	_, _ = queued.Read(make([]byte, 1))
	return address
}

// dial returns a connection that stays open until the test ends.
func dial(t testing.TB, address string) net.Conn {
	t.Helper()
	conn, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatalf("reserve %s: %v", address, err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	return conn
}
