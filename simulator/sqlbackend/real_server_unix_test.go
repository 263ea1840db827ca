//go:build unix

package sqlbackend_test

import (
	"database/sql"
	"syscall"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// BenchmarkRealServer compares MySQLAt with BackendAt, behind which the client uses the server's own
// TLS. It measures this process, which contains the client and the simulator but not the server. The
// two take turns in batches, so that other processes affect both alike.
func BenchmarkRealServer(b *testing.B) {
	address := realServer(b)
	open := func(backend simulator.Backend, change func(*mysql.Config)) *sql.DB {
		return newWorld(b, simulator.Options{Backend: backend, Clock: simulator.Speed(2000)}).connect(b, change)
	}
	relayed := open(simulator.MySQLAt(address), nil)
	baseline := open(simulator.BackendAt(address), func(c *mysql.Config) { c.TLS.InsecureSkipVerify = true })
	for _, size := range []struct {
		name         string
		bytes, batch int
	}{{"10 B", 10, 200}, {"1 MB", 1_000_000, 10}} {
		b.Run(size.name, func(b *testing.B) {
			query(b, relayed, size.bytes) // logs in
			query(b, baseline, size.bytes)
			var used [2]time.Duration
			for b.Loop() {
				for i, db := range []*sql.DB{relayed, baseline} {
					start := processorTime(b)
					for range size.batch {
						query(b, db, size.bytes)
					}
					used[i] += processorTime(b) - start
				}
			}
			b.ReportMetric(0, "ns/op") // hides the elapsed time of both batches together
			b.ReportMetric(float64(used[0].Microseconds())/float64(b.N*size.batch), "cpu-µs/query")
			b.ReportMetric(float64(used[0])/float64(used[1]), "x-BackendAt")
		})
	}
}

func processorTime(b *testing.B) time.Duration {
	b.Helper()
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		b.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
