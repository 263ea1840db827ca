package sqlbackend_test

import (
	"bytes"
	"crypto/rand"
	"crypto/x509"
	"database/sql"
	"errors"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// These tests of simulator.MySQLAt are in this module because it has a MySQL driver.

// realServer returns the address of a server that has the database test, and root without a password.
func realServer(tb testing.TB) string {
	tb.Helper()
	address := os.Getenv("TEST_DB_ADDRESS")
	if address == "" {
		tb.Skip("set TEST_DB_ADDRESS, as .ci/mariadb does")
	}
	return address
}

func mustExec(t *testing.T, db *sql.DB, statement string, args ...any) {
	t.Helper()
	if _, err := db.Exec(statement, args...); err != nil {
		t.Fatalf("%s: %v", statement, err)
	}
}

// newTable returns the name of an empty table with the column data.
func newTable(t *testing.T, w *world) string {
	t.Helper()
	db, name := w.connect(t, nil), "t_"+rand.Text()
	db.SetMaxIdleConns(0) // leaves no connection for a test to cut
	mustExec(t, db, "CREATE TABLE "+name+" (data LONGBLOB)")
	t.Cleanup(func() { mustExec(t, db, "DROP TABLE "+name) })
	return name
}

func TestRealServerLogins(t *testing.T) {
	address := realServer(t)
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, simulator.Options{Backend: simulator.MySQLAt(address)})
		root, user := w.connect(t, nil), rand.Text()
		account := user + "@'" + resultOf(t.Context(), root, "SELECT SUBSTRING_INDEX(USER(), '@', -1)") + "'"
		mustExec(t, root, "CREATE USER "+account+" IDENTIFIED BY 's3cret'")
		defer mustExec(t, root, "DROP USER "+account)
		as := func(password string) func(*mysql.Config) {
			return func(c *mysql.Config) { c.User, c.Passwd, c.DBName = user, password, "" }
		}
		for _, test := range []struct {
			name   string
			change func(*mysql.Config)
			want   string
		}{
			{"first login", as("s3cret"), "1"},
			{"second login, for which MySQL has cached the password", as("s3cret"), "1"},
			{"wrong password", as("wrong"), "error 1045"},
			{"wrong database", func(c *mysql.Config) { c.DBName = "missing" }, "error 1049"},
			{"no TLS", func(c *mysql.Config) { c.TLS = nil }, "1"},
		} {
			if got := resultOf(t.Context(), w.connect(t, test.change), "SELECT 1"); got != test.want {
				t.Errorf("%s: %s, want %s", test.name, got, test.want)
			}
		}

		err := w.connect(t, func(c *mysql.Config) { c.TLS.RootCAs = x509.NewCertPool() }).PingContext(t.Context())
		if !errors.As(err, new(x509.UnknownAuthorityError)) {
			t.Errorf("without the CA: %v, want an unknown authority", err)
		}
		err = w.connect(t, func(c *mysql.Config) { c.TLS.ServerName = "db.example.com" }).PingContext(t.Context())
		if !errors.As(err, new(x509.HostnameError)) {
			t.Errorf("with another host name: %v, want a host name error", err)
		}
	})
}

func TestRealServerStoresLargeValues(t *testing.T) {
	address := realServer(t)
	sent := make([]byte, 3<<20)
	_, _ = rand.Read(sent)
	for name, compress := range map[string]bool{"uncompressed": false, "compressed": true} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, simulator.Options{Backend: simulator.MySQLAt(address), Clock: simulator.Speed(2000)})
			table := newTable(t, w)
			db := w.connect(t, func(c *mysql.Config) { _ = c.Apply(mysql.EnableCompression(compress)) })
			mustExec(t, db, "INSERT INTO "+table+" VALUES (?)", sent)
			var got []byte
			if err := db.QueryRowContext(t.Context(), "SELECT data FROM "+table).Scan(&got); err != nil || !bytes.Equal(got, sent) {
				t.Errorf("read %d bytes, %v; want the %d that were stored", len(got), err, len(sent))
			}
		})
	}
}

// TestRealServerInVirtualTime lets an hour pass in a bubble while a socket to the server is open.
func TestRealServerInVirtualTime(t *testing.T) {
	address := realServer(t)
	for _, kind := range simulator.PossibleCutKinds() {
		t.Run(string(kind), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t, simulator.Options{Backend: simulator.MySQLAt(address)})
				table, db := newTable(t, w), w.connect(t, nil)
				conn, err := db.Conn(t.Context())
				if err != nil {
					t.Fatal(err)
				}
				defer func() { _ = conn.Close() }()
				if _, err := conn.ExecContext(t.Context(), "INSERT INTO "+table+" VALUES ('kept')"); err != nil {
					t.Fatal(err)
				}
				time.Sleep(time.Hour)
				if cut, err := w.sim.CutIdleConnections(time.Hour, kind); cut != 1 || err != nil {
					t.Fatalf("CutIdleConnections = %d, %v; want 1", cut, err)
				}
				if _, err := conn.ExecContext(t.Context(), "INSERT INTO "+table+" VALUES ('lost')"); err == nil {
					t.Error("a statement passed the dropped connection")
				}
				wantResult(t, db, "SELECT data FROM "+table, "kept")
			})
		})
	}
}
