package sqlbackend

import (
	"github.com/dolthub/vitess/go/mysql"
	"github.com/dolthub/vitess/go/sqltypes"
)

// spool keeps results until the statement has ended, so that a client that reads slowly, or
// does something else between reads, does not block the other connections.
type spool struct {
	results []*sqltypes.Result
	more    []bool
}

// keep stores a copy of a result, because the engine reuses the memory.
func (s *spool) keep(r *sqltypes.Result, more bool) error {
	kept := *r
	kept.Rows = make([][]sqltypes.Value, len(r.Rows))
	for i, row := range r.Rows {
		kept.Rows[i] = make([]sqltypes.Value, len(row))
		for j, value := range row {
			if !value.IsNull() {
				value = sqltypes.MakeTrusted(value.Type(), append([]byte{}, value.Raw()...))
			}
			kept.Rows[i][j] = value
		}
	}
	s.results, s.more = append(s.results, &kept), append(s.more, more)
	return nil
}

// play passes the kept results to callback and then returns err, with which the
// statement ended.
func (s *spool) play(err error, callback mysql.ResultSpoolFn) error {
	for i, result := range s.results {
		if failed := callback(result, s.more[i]); failed != nil {
			return failed
		}
	}
	return err
}
