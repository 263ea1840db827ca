//go:build unix

package liveness

import (
	"errors"
	"io"
	"os"
	"syscall"
)

// errUnreadData usually means that the server has sent its reason for closing the connection.
var errUnreadData = errors.New("the server has sent data on an idle connection")

// peek does not wait, because Go's sockets are nonblocking.
func peek(fd uintptr) error {
	n, _, err := syscall.Recvfrom(int(fd), make([]byte, 1), syscall.MSG_PEEK)
	switch {
	case errors.Is(err, syscall.EAGAIN), errors.Is(err, syscall.ENOTSOCK):
		return nil
	case err != nil:
		return os.NewSyscallError("recvfrom", err)
	case n == 0:
		return io.EOF
	}
	return errUnreadData
}
