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
