package simulator

import (
	"syscall"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/liveness"
)

// SyscallConn lets a driver notice that an idle connection has been closed or reset.
func (l *line) SyscallConn() (syscall.RawConn, error) { return liveness.Probe(l.check), nil }

func (l *line) check() error {
	err := liveness.Check(l.Conn)
	if l.lost.Load() != nil {
		err = nil // nothing that the server does reaches the client
	}
	return l.failure("read", err)
}
