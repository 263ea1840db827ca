package sqlbackend_test

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/tidb-azure/tidbprivatelink/endpoint"
	"github.com/tidb-azure/tidbprivatelink/simulator"
	"github.com/tidb-azure/tidbprivatelink/simulator/sqlbackend"
)

// idleLimit is after how long Azure cuts an idle connection where it does so first.
const idleLimit = 4 * time.Minute

// dies has the cuts after which a pool's next query fails.
type dies map[simulator.CutKind]bool

// TestGoPoolIdle: the settings that the manual names survive every cut, the defaults do not.
func TestGoPoolIdle(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		maxIdle time.Duration
		dies    dies
	}{
		"defaults": {0, dies{simulator.CutKindResetLater: true, simulator.CutKindSilence: true}},
		"settings": {3 * time.Minute, nil},
	} {
		for _, kind := range simulator.PossibleCutKinds() {
			t.Run(name+"/"+string(kind), func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					w := newWorld(t, simulator.Options{Backend: newServer(t, nil).Dial})
					db := w.connect(t, func(c *mysql.Config) { c.Timeout = time.Minute })
					db.SetConnMaxIdleTime(test.maxIdle)
					ask := func() error { return db.QueryRowContext(t.Context(), "SELECT 1").Scan(new(int)) }
					if err := ask(); err != nil {
						t.Fatal(err)
					}
					time.Sleep(idleLimit)
					cut, err := w.sim.CutIdleConnections(idleLimit, kind)
					if dropped := test.maxIdle > 0; err != nil || dropped != (cut == 0) {
						t.Errorf("%d connections were cut, %v", cut, err)
					}
					if err := ask(); (err != nil) != test.dies[kind] {
						t.Errorf("the next query: %v, want an error: %v", err, test.dies[kind])
					}
					if err := ask(); err != nil {
						t.Errorf("the query after it: %v", err)
					}
					if err := w.disconnect(); err != nil {
						t.Fatal(err)
					}
					if err := ask(); err == nil {
						t.Error("a query succeeds without an endpoint")
					}
				})
			})
		}
	}
}

// pool is a program that makes a pool of connections from a connection string. For each
// line that it reads it prints one: on "query" a result or an error. On "wait" idleLimit
// passes for it. Until "hurry", it must not give up on a connection because the machine is slow.
type pool struct {
	format  endpoint.Format
	program func(t *testing.T, text string) *exec.Cmd
	dies    dies
}

func pools() map[string]pool {
	all := dies{simulator.CutKindReset: true, simulator.CutKindResetLater: true, simulator.CutKindSilence: true}
	return map[string]pool{
		"mariadb":                    {endpoint.FormatMariaDBCLI, shellSession, all},
		"HikariCP":                   {endpoint.FormatJDBC, javaPool(connectorJ), nil},
		"HikariCP, MariaDB's driver": {endpoint.FormatJDBC, javaPool(mariaDBDriver), nil},
		"mysql2":                     {endpoint.FormatNodeJS, nodePool(""), dies{simulator.CutKindResetLater: true, simulator.CutKindSilence: true}},
		"mysql2 with settings":       {endpoint.FormatNodeJS, nodePool("maxIdle: 5, idleTimeout: 60000, "), nil},
		"SQLAlchemy":                 {endpoint.FormatPyMySQL, pythonPool(""), all},
		"SQLAlchemy with pre-ping":   {endpoint.FormatPyMySQL, pythonPool(", pool_pre_ping=True"), nil},
		"SQLAlchemy with a lifetime": {endpoint.FormatPyMySQL, pythonPool(", pool_recycle=180"), nil},
	}
}

// TestPoolsIdle: what Azure does to the idle connections of real pools, and that the
// settings which the manual names survive it. Nothing survives the end of the endpoint.
func TestPoolsIdle(t *testing.T) {
	t.Parallel()
	installed := false
	for name, p := range pools() {
		t.Run(name, func(t *testing.T) {
			p.program(t, "mariadb") // skips the case if its program is missing
			installed = true
			t.Parallel()
			// 15 minutes, after which the relay's system gives up, take half a second.
			w := newWorld(t, simulator.Options{Clock: simulator.Speed(2000), Backend: newServer(t, &sqlbackend.Options{Password: "s3cret"}).Dial})
			listener, err := net.Listen("tcp", "localhost:0")
			if err != nil {
				t.Fatal(err)
			}
			var open sync.WaitGroup
			var counting sync.Mutex // nothing opens while open is waited for
			relay(t, listener, func(ctx context.Context) (net.Conn, error) {
				conn, err := w.network.DialContext(ctx, "tcp", net.JoinHostPort(w.host, "4000"))
				if err != nil {
					return nil, err
				}
				counting.Lock()
				defer counting.Unlock()
				open.Add(1)
				return closing{conn, sync.OnceFunc(open.Done)}, nil
			})
			ca := writeCA(t, "ca140001.pem", w.sim.Authority()) // withPort must keep this name
			text, err := w.endpoint.ConnectionString(p.format, connectionOptions(t, p.format, ca))
			if err != nil {
				t.Fatal(err)
			}
			_, port, _ := net.SplitHostPort(listener.Addr().String())
			ask := converse(t, p.program(t, withPort(strings.ReplaceAll(text, w.host, "localhost"), port)))
			if got := ask("query"); got != "42" {
				t.Fatalf("the first query: %s", got)
			}
			for _, kind := range simulator.PossibleCutKinds() {
				ask("wait")
				if _, err := w.sim.CutIdleConnections(0, kind); err != nil {
					t.Fatal(err)
				}
				if kind == simulator.CutKindReset {
					counting.Lock()
					open.Wait()
					counting.Unlock()
					ask("") // it has seen the reset when it answers
				}
				if got := ask("query"); (got != "42") != p.dies[kind] {
					t.Errorf("%s: the next query: %s, want an error: %v", kind, got, p.dies[kind])
				}
				if got := ask("query"); got != "42" {
					t.Errorf("%s: the query after it: %s", kind, got)
				}
			}
			if err := w.disconnect(); err != nil {
				t.Fatal(err)
			}
			ask("hurry")
			if got := ask("query"); got == "42" {
				t.Error("a query succeeds without an endpoint")
			}
		})
	}
	if !installed {
		t.Skip("none of the pools is installed")
	}
}

// closing is a connection that tells when it is closed.
type closing struct {
	net.Conn
	closed func()
}

func (c closing) Close() error {
	defer c.closed()
	return c.Conn.Close()
}

// patience is how long a program that does not hang may take for one answer.
const patience = 3 * time.Minute

// converse starts a program and returns a function that sends it a line and returns the
// one that it prints.
func converse(t *testing.T, program *exec.Cmd) (ask func(string) string) {
	t.Helper()
	program.Env = append(os.Environ(), "HOME="+t.TempDir())
	var complaints strings.Builder
	program.Stderr = &complaints
	in, err := program.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, err := program.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := program.Start(); err != nil {
		t.Fatal(err)
	}
	hanging := time.AfterFunc(patience, func() { _ = program.Process.Kill() })
	t.Cleanup(func() {
		_ = in.Close() // which ends it
		defer hanging.Stop()
		if err := program.Wait(); err != nil {
			t.Errorf("%v\n%s", err, complaints.String())
		}
	})
	lines := bufio.NewScanner(out)
	return func(line string) string {
		t.Helper()
		hanging.Reset(patience)
		if _, err := fmt.Fprintln(in, line); err != nil || !lines.Scan() {
			t.Fatalf("%s: the program has ended: %v", line, err)
		}
		return lines.Text()
	}
}

// shellSession is no pool but one session of a command line client, which ends with its
// connection; then another one begins.
func shellSession(t *testing.T, text string) *exec.Cmd {
	program, _, _ := strings.Cut(text, " ")
	if _, err := exec.LookPath(program); err != nil {
		t.Skip(err)
	}
	if err := exec.CommandContext(t.Context(), "bash", "-c", "type coproc").Run(); err != nil {
		t.Skipf("this test needs Bash 4 or later for coproc: %v", err)
	}
	return exec.Command("bash", "-c", `
trap "" PIPE
begin() {
	coproc client { `+text+` --protocol=tcp --connect-timeout=180 --batch --skip-column-names --unbuffered 2>&1; }
	exec 3<&"${client[0]}" 4>&"${client[1]}"
}
begin
while read -r line; do
	answer=
	if [ "$line" = query ]; then
		echo "SELECT 6 * 7;" >&4
		read -r answer <&3
		[ "$answer" = 42 ] || { wait; begin; }
	fi
	echo "$answer"
done`)
}

// nodePool makes a pool of mysql2 with the same options as the connection, and some more.
func nodePool(settings string) func(*testing.T, string) *exec.Cmd {
	return func(t *testing.T, text string) *exec.Cmd {
		return exec.Command("node", "-e", nodeModule(t)+`
const { mock } = require("node:test")
mock.timers.enable({ apis: ["setTimeout", "Date"] })
const pool = `+strings.Replace(text, "createConnection({", "createPool({"+settings, 1)+`
require("readline").createInterface({ input: process.stdin }).on("line", (line) => {
  if (line === "wait") {
    mock.timers.tick(`+fmt.Sprint(idleLimit.Milliseconds())+`)
  }
  if (line !== "query") console.log("")
  else pool.query("SELECT 6 * 7 AS n", (err, rows) => console.log(err ? err.code : rows[0].n))
}).on("close", () => process.exit())`)
	}
}

// pythonPool makes a pool of SQLAlchemy, whose connections the connection string opens.
func pythonPool(settings string) func(*testing.T, string) *exec.Cmd {
	return func(t *testing.T, text string) *exec.Cmd {
		return exec.Command(pythonWith(t, "pymysql, sqlalchemy"), "-uc", `
import sys, time, pymysql, sqlalchemy
passed, clock = 0, time.time
time.time = lambda: clock() + passed
pool = sqlalchemy.create_engine("mysql+pymysql://", creator=lambda: `+text+settings+`)
for line in sys.stdin:
    if line == "wait\n":
        passed += `+fmt.Sprint(idleLimit.Seconds())+`
    if line != "query\n":
        print()
        continue
    try:
        with pool.connect() as conn:
            print(conn.execute(sqlalchemy.text("SELECT 6 * 7")).scalar())
    except sqlalchemy.exc.DBAPIError as err:
        print(str(err.orig).replace("\n", " "))
`)
	}
}
