package testport

import (
	"net"
	"testing"
)

// listenOnce opens and closes a listener, and returns the address that it had.
func listenOnce(t *testing.T, address string) string {
	t.Helper()
	listener, err := net.Listen("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	if err := listener.Close(); err != nil {
		t.Fatal(err)
	}
	return listener.Addr().String()
}

// Linux assigns ports at random, so several of the 1,000 listeners would get one of the 50 ports
// if those ports were not reserved.
func TestReservedPortsAreNotAssignedBetweenRestarts(t *testing.T) {
	reserved := map[string]bool{}
	for range 50 {
		reserved[listenOnce(t, Reserve(t))] = true
	}
	for range 1000 {
		if address := listenOnce(t, "127.0.0.1:0"); reserved[address] {
			t.Errorf("another listener got the reserved address %s", address)
		}
	}
	for address := range reserved {
		listenOnce(t, address)
	}
}
