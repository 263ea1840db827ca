package sqlbackend_test

import (
	"context"
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

func TestInsertAfterAResetAddsOneRow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, simulator.Options{Backend: newServer(t, nil).Dial})
		db := w.connect(t, nil)
		wantResult(t, db, "CREATE TABLE orders (total INT)", "")
		for range 5 {
			w.resetConnections(t)
			wantResult(t, db, "INSERT INTO orders VALUES (5)", "")
		}
		wantResult(t, db, "SELECT COUNT(total) FROM orders", "5")
	})
}

func TestResetEndsSleepAndFinishesTheStatement(t *testing.T) {
	const thousandRows = "WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 1000) "
	for name, test := range map[string]struct{ statement, rows string }{
		"read":     {"SELECT SLEEP(3600)", "0"},
		"write":    {"INSERT INTO orders VALUES (1), (SLEEP(3600))", "2"},
		"GROUP BY": {thousandRows + "SELECT i % 2 AS odd, SUM(SLEEP(3600)) FROM n GROUP BY odd", "0"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t, simulator.Options{Backend: newServer(t, nil).Dial})
				db := w.connect(t, nil)
				wantResult(t, db, "CREATE TABLE orders (total INT)", "")
				interrupted := make(chan string)
				go func() { interrupted <- resultOf(t.Context(), db, test.statement) }()
				synctest.Wait()
				w.resetConnections(t)
				if got, want := <-interrupted, mysql.ErrInvalidConn.Error(); got != want {
					t.Errorf("the interrupted statement returned %q, want %q", got, want)
				}
				wantResult(t, db, "SELECT COUNT(total) FROM orders", test.rows) // would time out behind a statement that still runs
			})
		})
	}
}

func TestSlowQueryKeepsItsTLSConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		db := newWorld(t, simulator.Options{Backend: newServer(t, nil).Dial}).connect(t, nil)
		db.SetMaxOpenConns(1)
		wantResult(t, db, "SET @session = 'first'", "")
		wantResult(t, db, "SELECT SLEEP(1)", "0")
		synctest.Wait()
		wantResult(t, db, "SELECT @session", "first")
	})
}

// Drivers such as MariaDB's for Java send the next command before they read the last response.
func TestPipelinedCommandDoesNotCancelAQuery(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, simulator.Options{Backend: newServer(t, nil).Dial})
		var conn net.Conn
		db := w.connect(t, func(c *mysql.Config) {
			c.TLS = nil
			c.DialFunc = func(ctx context.Context, network, address string) (_ net.Conn, err error) {
				conn, err = w.network.DialContext(ctx, network, address)
				return conn, err
			}
		})
		wantResult(t, db, "SELECT 1", "1")
		result := make(chan string)
		go func() { result <- resultOf(t.Context(), db, "SELECT SLEEP(1), 'finished'") }()
		synctest.Wait()
		const quit = "\x01\x00\x00\x00\x01" // COM_QUIT has no response that the driver could misread
		if _, err := io.WriteString(conn, quit); err != nil {
			t.Fatal(err)
		}
		if got, want := <-result, "0,finished"; got != want {
			t.Errorf("the query returned %q, want %q", got, want)
		}
	})
}

func TestCloseEndsSleep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := newServer(t, nil)
		db := newWorld(t, simulator.Options{Backend: server.Dial}).connect(t, nil)
		wantResult(t, db, "SELECT 1", "1")
		result := make(chan string, 1)
		go func() { result <- resultOf(t.Context(), db, "SELECT SLEEP(3600)") }()
		synctest.Wait()
		if len(result) > 0 {
			t.Fatalf("the query returned %q before Close", <-result)
		}
		start := time.Now()
		if err := server.Close(); err != nil || time.Since(start) != 0 {
			t.Errorf("Close returned %v after %v, want nil at once", err, time.Since(start))
		}
	})
}

func (w *world) resetConnections(t *testing.T) {
	t.Helper()
	if cut, err := w.sim.CutIdleConnections(0, simulator.CutKindReset); cut != 1 || err != nil {
		t.Fatalf("CutIdleConnections = %d, %v; want 1", cut, err)
	}
}
