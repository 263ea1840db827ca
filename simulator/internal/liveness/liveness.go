// Package liveness lets a driver check an idle connection without giving it the socket. With the
// socket, the driver or io.Copy could move bytes past a dropped connection or the TLS relay.
//
// go-sql-driver/mysql calls [syscall.RawConn.Read] before it reuses a connection, and discards the
// connection if that fails.
package liveness

import (
	"errors"
	"net"
	"syscall"
)

// Probe is a [syscall.RawConn] without a descriptor, so its methods never call their argument.
type Probe func() error

// Read returns the result of the probe.
func (p Probe) Read(func(uintptr) bool) error { return p() }

// Write fails with [errors.ErrUnsupported].
func (Probe) Write(func(uintptr) bool) error { return errors.ErrUnsupported }

// Control succeeds, because socket options have no effect on a simulated connection.
func (Probe) Control(func(uintptr)) error { return nil }

// Check returns an error if conn's socket is closed or has unread data. It neither waits nor consumes
// data. A connection without a socket passes.
func Check(conn net.Conn) error {
	socket, ok := conn.(syscall.Conn)
	if !ok {
		return nil
	}
	raw, err := socket.SyscallConn()
	if err != nil {
		return err
	}
	if probe, ok := raw.(Probe); ok {
		return probe()
	}
	// Unlike Read, Control does not wait for another reader of the socket.
	var found error
	if err := raw.Control(func(fd uintptr) { found = peek(fd) }); err != nil {
		return err
	}
	return found
}
