// Package testport reserves loopback ports for servers that start later or restart.
package testport

import (
	"net"
	"testing"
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
	client, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatalf("reserve %s: %v", address, err)
	}
	t.Cleanup(func() { _ = client.Close() })
	accepted, err := listener.Accept()
	if err != nil {
		t.Fatalf("reserve %s: %v", address, err)
	}
	t.Cleanup(func() { _ = accepted.Close() })
	return address
}
