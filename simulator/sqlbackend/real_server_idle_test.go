//go:build unix

package sqlbackend_test

import (
	"bufio"
	"context"
	"database/sql"
	"net"
	"os"
	"os/exec"
	"os/user"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/tidb-azure/tidbprivatelink/internal/testutil/testport"
	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// awaitEnd returns when conn shows that its server has left.
func awaitEnd(t *testing.T, conn net.Conn) {
	t.Helper()
	raw, err := conn.(syscall.Conn).SyscallConn()
	if err != nil {
		t.Fatal(err)
	}
	for ticks, limit := time.Tick(10*time.Millisecond), time.After(time.Minute); raw.Read(func(uintptr) bool { return true }) == nil; {
		select {
		case <-ticks:
		case <-limit:
			t.Fatal("the connection still looks open")
		}
	}
}

// routes are the ways in which a client reaches a real server.
var routes = map[string]struct {
	backendAt func(string) simulator.Backend
	secure    func(*mysql.Config)
}{
	"MySQLAt with TLS":      {simulator.MySQLAt, func(*mysql.Config) {}},
	"MySQLAt without TLS":   {simulator.MySQLAt, func(c *mysql.Config) { c.TLS = nil }},
	"BackendAt without TLS": {simulator.BackendAt, func(c *mysql.Config) { c.TLS = nil }},
	"BackendAt with the server's TLS, if it has any": {simulator.BackendAt, func(c *mysql.Config) {
		c.TLS.InsecureSkipVerify, c.AllowFallbackToPlaintext = true, true
	}},
}

// watchedPool keeps the connections that it has dialed. Only one goroutine may use it.
type watchedPool struct {
	*sql.DB
	dialed []net.Conn
}

func newWatchedPool(t *testing.T, route, address string) *watchedPool {
	t.Helper()
	w, p := newWorld(t, simulator.Options{Backend: routes[route].backendAt(address), Clock: simulator.Speed(2000)}), &watchedPool{}
	p.DB = w.connect(t, func(c *mysql.Config) {
		routes[route].secure(c)
		c.DBName = ""
		c.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
			conn, err := w.network.DialContext(ctx, network, address)
			p.dialed = append(p.dialed, conn)
			return conn, err
		}
	})
	return p
}

// wantReconnection waits until the server has closed the pool's connection, and expects two queries to share a new one.
func (p *watchedPool) wantReconnection(t *testing.T) {
	t.Helper()
	before := len(p.dialed)
	awaitEnd(t, p.dialed[before-1])
	wantResult(t, p.DB, "SELECT 1", "1")
	wantResult(t, p.DB, "SELECT 2", "2")
	if got := len(p.dialed) - before; got != 1 {
		t.Errorf("the pool dialed %d times, want 1", got)
	}
}

func TestRealServerClosesIdleConnection(t *testing.T) {
	address := realServer(t)
	for route := range routes {
		t.Run(route, func(t *testing.T) {
			t.Parallel()
			pool, other := newWatchedPool(t, route, address), newWatchedPool(t, route, address)
			mustExec(t, other.DB, "KILL "+resultOf(t.Context(), pool.DB, "SELECT CONNECTION_ID()"))
			pool.wantReconnection(t)
			mustExec(t, pool.DB, "SET wait_timeout = 1")
			pool.wantReconnection(t)
		})
	}
}

// startMariaDB starts a separate server without accounts or TLS, and returns a function that shuts it down.
func startMariaDB(t *testing.T, dir, address string) (stop func()) {
	t.Helper()
	t.Setenv("PATH", os.Getenv("PATH")+":/usr/sbin")
	if _, err := exec.LookPath("mariadbd"); err != nil {
		t.Skip(err)
	}
	account, err := user.Current()
	if err != nil {
		t.Fatal(err)
	}
	host, port, _ := net.SplitHostPort(address)
	server := exec.Command("mariadbd", "--no-defaults", "--skip-grant-tables", "--skip-ssl", "--user="+account.Username,
		"--datadir="+dir, "--tmpdir="+dir, "--socket=socket", "--bind-address="+host, "--port="+port)
	log, err := server.StderrPipe()
	if err == nil {
		err = server.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	stop = sync.OnceFunc(func() {
		_ = server.Process.Signal(syscall.SIGTERM)
		_ = server.Wait()
	})
	t.Cleanup(stop)
	var printed []string
	for lines := bufio.NewScanner(log); lines.Scan(); printed = append(printed, lines.Text()) {
		if strings.Contains(lines.Text(), "ready for connections") {
			return stop
		}
	}
	t.Fatalf("MariaDB does not start:\n%s", strings.Join(printed, "\n"))
	return nil
}

func TestRealServerRestarts(t *testing.T) {
	dir, address := t.TempDir(), testport.Reserve(t)
	stop := startMariaDB(t, dir, address)
	pools := map[string]*watchedPool{}
	for route := range routes {
		pools[route] = newWatchedPool(t, route, address)
		wantResult(t, pools[route].DB, "SELECT 1", "1")
	}
	stop()
	startMariaDB(t, dir, address)
	for route, pool := range pools {
		t.Run(route, pool.wantReconnection)
	}
}
