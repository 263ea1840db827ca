package command

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/mysqltls"
)

// parseBackend returns the backend for a value of -backend.
func parseBackend(value string) (simulator.Backend, error) {
	const remedy = "use mysql://HOST:PORT, such as mysql://127.0.0.1:3306"
	if strings.ContainsAny(value, "@?") { // the value is not printed, because it can contain a password
		return nil, errors.New("invalid -backend: users, passwords and options belong in the client's connection string; " + remedy)
	}
	address, isMySQL := strings.CutPrefix(value, "mysql://")
	_, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, fmt.Errorf("invalid -backend %q: %w; %s", value, err, remedy)
	}
	if !isMySQL {
		return simulator.BackendAt(address), nil
	}
	if number, err := strconv.ParseUint(port, 10, 16); err != nil || number == 0 {
		return nil, fmt.Errorf("invalid -backend %q: %q is not a port; %s", value, port, remedy)
	}
	return mysqlBackend(address), nil
}

// mysqlBackend reports a failed dial as a MySQL error. A local port has already accepted the
// client's connection, so the client would otherwise see it close without a cause.
func mysqlBackend(address string) simulator.Backend {
	dial := simulator.MySQLAt(address)
	return func(ctx context.Context, to simulator.Destination) (net.Conn, error) {
		conn, err := dial(ctx, to)
		if err != nil {
			return mysqltls.Reject(fmt.Errorf("cannot connect to the database server: %w; start it, or correct -backend", err)), nil
		}
		return conn, nil
	}
}
