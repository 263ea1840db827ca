package sqlbackend_test

import "testing"

// prepare prepares a statement, and returns a function that executes it.
func (s *session) prepare(statement string) (execute func(arguments ...any)) {
	s.t.Helper()
	prepared, err := s.db.PrepareContext(s.t.Context(), statement)
	if err != nil {
		s.t.Fatalf("prepare %s: %v", statement, err)
	}
	s.t.Cleanup(func() { _ = prepared.Close() })
	return func(arguments ...any) {
		s.t.Helper()
		if _, err := prepared.ExecContext(s.t.Context(), arguments...); err != nil {
			s.t.Errorf("execute %s: %v", statement, err)
		}
	}
}

const addAccount = "INSERT INTO accounts VALUES (?, ?)"

// The engine copies a statement's tables when it prepares the statement, and a commit writes them back.
func TestPreparedStatementKeepsTheWritesOfOthers(t *testing.T) {
	t.Parallel()
	for _, mode := range []string{"SET autocommit = 1", autocommitOff} {
		t.Run(mode, func(t *testing.T) {
			withSessions(t, func(_ *testing.T, connect func(...string) *session) {
				first := connect(mode)
				insert := first.prepare(addAccount)
				second := connect("INSERT INTO accounts VALUES (3, 30)")
				insert(4, 40)
				first.run("COMMIT")
				second.want(readBalances, "100 100 30 40")
			})
		})
	}
}

func TestPrepareBesideATransaction(t *testing.T) {
	t.Parallel()
	withSessions(t, func(_ *testing.T, connect func(...string) *session) {
		writer := connect("BEGIN", "UPDATE accounts SET balance = 0")
		insert := connect().prepare(addAccount)
		writer.run("COMMIT")
		insert(3, 30)
		writer.want(readBalances, "0 0 30")
	})
}

func TestPrepareKeepsItsTransactionOpen(t *testing.T) {
	t.Parallel()
	for end, want := range map[string]string{"COMMIT": "0 0 30", "ROLLBACK": "100 100"} {
		t.Run(end, func(t *testing.T) {
			withSessions(t, func(_ *testing.T, connect func(...string) *session) {
				writer, reader := connect("BEGIN", "UPDATE accounts SET balance = 0"), connect()
				insert := writer.prepare(addAccount)
				reader.want(readBalances, lockTimeout)
				insert(3, 30)
				writer.run(end)
				reader.want(readBalances, want)
			})
		})
	}
}
