package inspect

import (
	"context"
	"errors"
	"net"
	"syscall"
)

// Machine is how programs on a machine resolve names and open connections.
type Machine struct {
	LookupHost  func(ctx context.Context, host string) ([]string, error)
	DialContext func(ctx context.Context, network, address string) (net.Conn, error)
}

// thisMachine returns the machine that the program runs on.
func thisMachine() Machine {
	return Machine{net.DefaultResolver.LookupHost, new(net.Dialer).DialContext}
}

// Package net creates some channels during the first lookup of a process. If that happens in a
// synctest bubble, a lookup anywhere else crashes the process. These two lookups create the channels
// before any bubble exists. Neither sends a query.
func init() {
	ended, cancel := context.WithCancel(context.Background())
	cancel()
	// Go's resolver creates the channels that guard the DNS configuration.
	_, _ = (&net.Resolver{PreferGo: true}).LookupHost(ended, "tidb.invalid")
	// The system's resolver creates the channel that limits its threads. A percent sign selects
	// that resolver, and a name with a NUL character is rejected before the system sees it.
	_, _ = new(net.Resolver).LookupHost(context.Background(), "%\x00")
}

// Sockets on Windows return these numbers, and never syscall.ECONNREFUSED and its relatives. No
// other system has error numbers in this range.
const (
	wsaENETUNREACH  = syscall.Errno(10051)
	wsaETIMEDOUT    = syscall.Errno(10060)
	wsaECONNREFUSED = syscall.Errno(10061)
	wsaEHOSTUNREACH = syscall.Errno(10065)
)

func isRefused(err error) bool {
	return errors.Is(err, syscall.ECONNREFUSED) || errors.Is(err, wsaECONNREFUSED)
}

func isTimeout(err error) bool {
	var timeout interface{ Timeout() bool }
	if errors.As(err, &timeout) && timeout.Timeout() {
		return true
	}
	return errors.Is(err, context.DeadlineExceeded) || errors.Is(err, wsaETIMEDOUT)
}

func isUnreachable(err error) bool {
	for _, target := range []error{syscall.ENETUNREACH, syscall.EHOSTUNREACH, wsaENETUNREACH, wsaEHOSTUNREACH} {
		if errors.Is(err, target) {
			return true
		}
	}
	return false
}
