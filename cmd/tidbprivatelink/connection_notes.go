package main

import (
	"context"
	"fmt"
	"os/exec"
	"strings"
	"time"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
)

// connectionNotes returns setup advice for a connection string: where to put the CA certificate,
// whether the client enforces TLS, and how to keep a pool working when Azure drops idle
// connections.
func (m machine) connectionNotes(ctx context.Context, format endpoint.Format, host, ca string) string {
	if ca == "" {
		ca = "ca.pem"
	}
	switch format {
	case endpoint.FormatMySQLCLI:
		switch m.mysqlClient(ctx) {
		case clientOracle:
			return ""
		case clientMariaDB:
			return "The MariaDB client is installed on this machine and does not support these options. Use --format " + slug(endpoint.FormatMariaDBCLI) + ".\n"
		}
		return "This command is for Oracle's MySQL client. For the MariaDB client, which Debian and Ubuntu install as mysql, use --format " + slug(endpoint.FormatMariaDBCLI) + ".\n"
	case endpoint.FormatMariaDBCLI:
		if m.mysqlClient(ctx) == clientOracle {
			return "Oracle's MySQL client is installed on this machine and does not support these options. Use --format " + slug(endpoint.FormatMySQLCLI) + ".\n"
		}
	case endpoint.FormatMyCLI:
		return "Warning: mycli does not enforce TLS. " + noteInClear + "For a client that enforces TLS, use --format " + slug(endpoint.FormatMySQLCLI) + " or " + slug(endpoint.FormatMariaDBCLI) + ".\n"
	case endpoint.FormatGoDriver:
		return fmt.Sprintf(`Register the TLS configuration before you call sql.Open:
  ca, err := os.ReadFile(%q)
  config, err := endpoint.TLSConfig(%q, ca)
  err = mysql.RegisterTLSConfig("tidb", config)
Azure drops idle connections, so limit the pool's idle time:
  db.SetConnMaxIdleTime(3 * time.Minute)
`, ca, host)
	case endpoint.FormatJDBC:
		return fmt.Sprintf(`Import the CA certificate into your trust store:
  keytool -importcert -noprompt -alias tidb -file %s -keystore TRUST_STORE
Azure drops idle connections. With HikariCP, set keepaliveTime=120000.
This URL is for MySQL Connector/J. MariaDB Connector/J 2.7 and earlier also accept the URL, but those versions do not use TLS unless you add &useSsl=true.
`, shellWord(ca))
	case endpoint.FormatPython:
		return "This code requires mysqlclient 2.2 or later. The python3-mysqldb package in Debian 12 is too old, so on Debian 12 use --format " + slug(endpoint.FormatPyMySQL) + ".\n" + notePython
	case endpoint.FormatPyMySQL:
		return "Warning: PyMySQL enforces TLS only in version 1.2.0 and later, and Debian 12 ships 1.0.2. " + noteInClear + notePython
	case endpoint.FormatNodeJS:
		return "Azure drops idle connections. With mysql.createPool, set idleTimeout: 60000 and keep maxIdle below connectionLimit.\n"
	}
	return ""
}

// clientNote suggests the connection string format for the installed command-line client.
func (m machine) clientNote(ctx context.Context) string {
	format, whose := endpoint.FormatMySQLCLI, "Oracle's MySQL"
	switch m.mysqlClient(ctx) {
	case clientUnknown:
		return ""
	case clientMariaDB:
		format, whose = endpoint.FormatMariaDBCLI, "The MariaDB"
	}
	return whose + " client is installed. To get a command for it, run '" + name + " connection-string ENDPOINT --format " + slug(format) + "'.\n"
}

// noteInClear explains the risk of a client that does not enforce TLS.
const noteInClear = "If TLS is not enforced, a server that impersonates the cluster can turn off encryption and read your password and queries.\n"

const notePython = "Azure drops idle connections. With SQLAlchemy, set pool_pre_ping=True and pool_recycle=180.\n"

// shellWord quotes a file name for a shell.
func shellWord(s string) string { return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'" }

// mysqlClient identifies a command-line database client.
type mysqlClient int

const (
	clientUnknown mysqlClient = iota
	clientOracle
	clientMariaDB
)

// mysqlClient detects which client is installed.
func (m machine) mysqlClient(ctx context.Context) mysqlClient {
	if m.version == nil {
		return clientUnknown
	}
	switch mysql := m.version(ctx, "mysql"); {
	case strings.Contains(mysql, "MariaDB"), mysql == "" && m.version(ctx, "mariadb") != "":
		return clientMariaDB
	case mysql != "":
		return clientOracle
	}
	return clientUnknown
}

// versionTimeout limits how long a client may take to print its version.
const versionTimeout = 2 * time.Second

// versionOf returns the output of "program --version", or "" if the program cannot be run.
func versionOf(ctx context.Context, program string) string {
	ctx, cancel := context.WithTimeout(ctx, versionTimeout)
	defer cancel()
	out, err := exec.CommandContext(ctx, program, "--version").Output()
	if err != nil {
		return ""
	}
	return string(out)
}
