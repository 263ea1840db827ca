package sqlbackend_test

import (
	"context"
	"database/sql"
	"fmt"
	"io"
	"net"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	protocol "github.com/dolthub/vitess/go/mysql"
	"github.com/go-sql-driver/mysql"
	"github.com/google/go-cmp/cmp"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// session is one connection to a database.
type session struct {
	t    *testing.T
	db   *sql.DB
	conn net.Conn
}

// withSessions calls test in a bubble. Each call of connect opens a connection to a database whose
// table accounts has the balances 100 and 100, and runs the given statements.
func withSessions(t *testing.T, test func(t *testing.T, connect func(statements ...string) *session)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, simulator.Options{Backend: newServer(t, nil).Dial})
		connect := func(statements ...string) *session {
			s := &session{t: t}
			s.db = w.connect(t, func(config *mysql.Config) {
				config.TLS = nil // reset writes to the connection
				config.DialFunc = func(ctx context.Context, network, address string) (_ net.Conn, err error) {
					s.conn, err = w.network.DialContext(ctx, network, address)
					return s.conn, err
				}
			})
			s.db.SetMaxOpenConns(1)
			s.run(statements...)
			return s
		}
		connect("CREATE TABLE accounts (id INT PRIMARY KEY, balance INT)", "INSERT INTO accounts VALUES (1, 100), (2, 100)",
			"CREATE VIEW balances AS SELECT balance FROM accounts")
		test(t, connect)
	})
}

// run runs statements that return no rows.
func (s *session) run(statements ...string) {
	s.t.Helper()
	for _, statement := range statements {
		s.want(statement, "")
	}
}

func (s *session) want(statement, want string) {
	s.t.Helper()
	if got := resultOf(s.t.Context(), s.db, statement); got != want {
		s.t.Errorf("%s: got %q, want %q", statement, got, want)
	}
}

// send sends a command of the protocol without the Go driver, and returns the status flags of its OK packet.
func (s *session) send(command byte) (status byte) {
	s.t.Helper()
	if _, err := s.conn.Write([]byte{1, 0, 0, 0, command}); err != nil {
		s.t.Fatal(err)
	}
	var packet [11]byte
	if _, err := io.ReadFull(s.conn, packet[:]); err != nil {
		s.t.Fatal(err)
	}
	return packet[7]
}

func (s *session) reset() { s.send(protocol.ComResetConnection) }

const (
	autocommitOff = "SET autocommit = 0"
	readBalances  = "SELECT balance FROM accounts ORDER BY id"
	lockTimeout   = "error 1205"
)

func TestWhichStatementsBlockOthers(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		statement, result string
		blocks            bool
	}{
		{statement: readBalances, result: "100 100"},
		{statement: "/* tag */ SELECT 1 FROM balances UNION SELECT 1", result: "1"},
		{statement: "SELECT 'waits for update' FROM accounts WHERE id = 1", result: "waits for update"},
		{statement: `SELECT "id" FROM "accounts" WHERE "id" = 1`, result: "1"},
		{statement: "SHOW TABLES LIKE 'acc%'", result: "accounts"},
		{statement: "SET @total = (SELECT SUM(balance) FROM accounts)"},
		{statement: "USE test"},
		{statement: "CREATE USER reader"},
		{statement: "CREATE TABLE other (id INT)"},
		{statement: "SELEC 1", result: "error 1105"},
		{statement: "INSERT INTO accounts VALUES (1, 0)", result: "error 1062"},
		{statement: "BEGIN", blocks: true},
		{statement: "INSERT INTO accounts VALUES (3, 0)", blocks: true},
		{statement: "WITH one AS (SELECT 1) DELETE FROM accounts WHERE id = 2", blocks: true},
		{statement: "SELECT id FROM accounts WHERE id = 1 FOR /* tag */ UPDATE", result: "1", blocks: true},
		{statement: "select id from accounts where id = 1 lock in share mode", result: "1", blocks: true},
		{statement: "WITH a AS (SELECT 1 FROM accounts FOR UPDATE) SELECT * FROM a UNION SELECT 1", result: "1", blocks: true},
		{statement: "SET @balance = (SELECT balance FROM accounts WHERE id = 1 FOR UPDATE)", blocks: true},
	} {
		t.Run(test.statement, func(t *testing.T) {
			withSessions(t, func(_ *testing.T, connect func(...string) *session) {
				first, second := connect(autocommitOff, "SET sql_mode = 'ANSI_QUOTES'"), connect()
				first.want(test.statement, test.result)
				const write = "UPDATE accounts SET balance = 1 WHERE id = 1"
				if test.blocks {
					second.want(write, lockTimeout)
					first.run("ROLLBACK")
				}
				second.run(write)
			})
		})
	}
}

func TestReaderDoesNotWaitForAWriter(t *testing.T) {
	t.Parallel()
	withSessions(t, func(_ *testing.T, connect func(...string) *session) {
		writer := connect(autocommitOff, "UPDATE accounts SET balance = 0")
		reader := connect("SET NAMES utf8mb4", autocommitOff, "ROLLBACK")
		reader.want(readBalances, "100 100")
		reader.want("SELECT * FROM balances", "100 100")
		reader.run("COMMIT")
		connect().want(readBalances, lockTimeout) // with autocommit on, a read waits

		writer.run("COMMIT")
		reader.want(readBalances, "0 0") // the manual lists this read as not repeatable
	})
}

// The engine's commit writes back every table that the session has read.
func TestReaderKeepsTheWritesOfOthers(t *testing.T) {
	t.Parallel()
	for _, next := range []string{"COMMIT", "BEGIN", "SET autocommit = 1", "SELECT 1 FROM balances LIMIT 0", "CREATE TABLE other (id INT)"} {
		t.Run(next, func(t *testing.T) {
			withSessions(t, func(_ *testing.T, connect func(...string) *session) {
				reader := connect(autocommitOff)
				reader.want(readBalances, "100 100")
				writer := connect("UPDATE accounts SET balance = 0")
				reader.run(next, "COMMIT")
				writer.want(readBalances, "0 0")
			})
		})
	}
}

func TestEndOfATransactionWithoutAutocommit(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		end  func(*session)
		want string
	}{
		"commit":        {func(s *session) { s.run("COMMIT") }, "0 0"},
		"rollback":      {func(s *session) { s.run("ROLLBACK") }, "100 100"},
		"autocommit on": {func(s *session) { s.run("SET autocommit = 1") }, "0 0"},
		"reset":         {(*session).reset, "100 100"},
		"close":         {func(s *session) { _ = s.conn.Close() }, "100 100"},
		"commit after an error": {func(s *session) {
			s.want("INSERT INTO accounts VALUES (1, 0)", "error 1062")
			s.run("COMMIT")
		}, "0 0"},
	} {
		t.Run(name, func(t *testing.T) {
			withSessions(t, func(_ *testing.T, connect func(...string) *session) {
				test.end(connect(autocommitOff, "UPDATE accounts SET balance = 0"))
				connect().want(readBalances, test.want)
			})
		})
	}
}

func TestFailedProcedureKeepsItsEarlierWrites(t *testing.T) {
	t.Parallel()
	withSessions(t, func(_ *testing.T, connect func(...string) *session) {
		caller := connect("CREATE PROCEDURE half() BEGIN UPDATE accounts SET balance = 0; INSERT INTO accounts VALUES (1, 0); END", autocommitOff)
		caller.want("CALL half()", "error 1062")
		caller.run("COMMIT")
		connect().want(readBalances, "0 0")
	})
}

func TestResetRestoresAutocommit(t *testing.T) {
	t.Parallel()
	withSessions(t, func(t *testing.T, connect func(...string) *session) {
		pooled := connect(autocommitOff, "BEGIN", "DELETE FROM accounts")
		pooled.reset()
		if status := pooled.send(protocol.ComPing); status != protocol.ServerStatusAutocommit {
			t.Errorf("the status flags are %#x, want only autocommit", status)
		}
		pooled.run("UPDATE accounts SET balance = 7")
		connect().want(readBalances, "7 7")
	})
}

// Writers of three kinds move money while other connections read a view, which commits.
func TestConcurrentTransfers(t *testing.T) {
	t.Parallel()
	withSessions(t, func(_ *testing.T, connect func(...string) *session) {
		const rounds = 10
		read := "SET @balance = (SELECT balance FROM accounts WHERE id = 1%s)"
		withdraw, deposit := "UPDATE accounts SET balance = @balance - 1 WHERE id = 1", "UPDATE accounts SET balance = balance + 1 WHERE id = 2"
		var all sync.WaitGroup
		for _, statements := range [][]string{
			{"BEGIN", fmt.Sprintf(read, ""), withdraw, deposit, "COMMIT"},
			{autocommitOff, fmt.Sprintf(read, " FOR UPDATE"), withdraw, deposit, "COMMIT"},
			{autocommitOff, deposit, fmt.Sprintf(read, ""), withdraw, "COMMIT"},
		} {
			writer, reader := connect(), connect(autocommitOff)
			all.Go(func() {
				for range rounds {
					writer.run(statements...)
				}
			})
			all.Go(func() {
				for range rounds {
					reader.want("SELECT SUM(balance) FROM balances", "200")
				}
			})
		}
		all.Wait()
		connect().want(readBalances, "70 130")
	})
}

// The manual lists this difference. In MySQL, the second call would get the lock after its release.
func TestWaitingGetLockBlocksTheHolder(t *testing.T) {
	t.Parallel()
	withSessions(t, func(t *testing.T, connect func(...string) *session) {
		holder, waiter := connect(), connect()
		holder.want("SELECT GET_LOCK('migration', 0)", "1")
		var waiting sync.WaitGroup
		waiting.Go(func() { waiter.want("SELECT GET_LOCK('migration', 1)", "0") })
		synctest.Wait()
		start := time.Now()
		holder.want("SELECT RELEASE_LOCK('migration')", "1")
		if waited := time.Since(start).Round(time.Second); waited != time.Second {
			t.Errorf("RELEASE_LOCK took %v, want 1s", waited)
		}
		waiting.Wait()
	})
}

// pythonTransactions prints the IDs that a second connection sees after each step of the first.
const pythonTransactions = `
import importlib, sys
driver = importlib.import_module(sys.argv[1])

def connect():
    return driver.connect(host="127.0.0.1", port=int(sys.argv[2]), user="root", database="test")

def show(step):
    cursor = reader.cursor()
    cursor.execute("SELECT id FROM orders ORDER BY id")
    print(step, [row[0] for row in cursor.fetchall()])

writer = connect()
cursor = writer.cursor()
cursor.execute("CREATE TABLE orders (id INT PRIMARY KEY)")
cursor.execute("INSERT INTO orders VALUES (1)")
reader = connect()
show("open")
writer.rollback()
show("rollback")
cursor.execute("INSERT INTO orders VALUES (2)")
writer.commit()
show("commit")
cursor.execute("INSERT INTO orders VALUES (3)")
writer.close()
reader.cursor().execute("INSERT INTO orders VALUES (4)")
show("close")
`

// Python's drivers turn autocommit off by default. The old ones do that only if the greeting reports it as on.
func TestPythonTransactions(t *testing.T) {
	t.Parallel()
	pythonWith(t, "pymysql")
	for name, driver := range map[string]struct{ module, check string }{
		"PyMySQL before 1.2": {"pymysql", "; assert pymysql.VERSION < (1, 2)"},
		"PyMySQL":            {"pymysql", ""},
		"mysqlclient":        {"MySQLdb", ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			python := pythonWith(t, driver.module+driver.check)
			out, err := combined(t, "", python, "-c", pythonTransactions, driver.module, serve(t, newServer(t, nil), nil, nil))
			if diff := cmp.Diff("open []\nrollback []\ncommit [2]\nclose [2, 4]\n", out); diff != "" || err != nil {
				t.Errorf("error %v, output (-want +got):\n%s", err, diff)
			}
		})
	}
}
