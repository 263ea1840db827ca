package sqlbackend

import (
	"context"
	"errors"

	"github.com/dolthub/go-mysql-server/sql"
	"github.com/dolthub/go-mysql-server/sql/expression/function"
	"github.com/dolthub/vitess/go/mysql"
)

// sleep is the function SLEEP, which ends early if its connection closes. The rest of the statement still
// runs: a client may close right after it sends a write, and canceling a GROUP BY can hang the engine.
type sleep struct{ *function.Sleep }

type connectionKey struct{}

// withConnection lets [sleep] find the connection of a statement.
func withConnection(ctx context.Context, c *mysql.Conn) context.Context {
	return context.WithValue(ctx, connectionKey{}, c.ClientData)
}

// Function replaces the engine's SLEEP.
func (wrappedProvider) Function(_ *sql.Context, _, name string) (sql.Function, bool) {
	if name != "sleep" {
		return nil, false
	}
	return sql.Function1{Name: name, Fn: newSleep}, true
}

func newSleep(ctx *sql.Context, seconds sql.Expression) sql.Expression {
	return sleep{function.NewSleep(ctx, seconds).(*function.Sleep)}
}

func (s sleep) WithChildren(ctx *sql.Context, children ...sql.Expression) (sql.Expression, error) {
	return newSleep(ctx, children[0]), nil
}

// IsNonDeterministic keeps the planner from deferring the call, as it does by type for its own SLEEP.
func (sleep) IsNonDeterministic() bool { return true }

func (s sleep) Eval(ctx *sql.Context, row sql.Row) (any, error) {
	if conn, ok := ctx.Value(connectionKey{}).(*trackedConn); ok {
		ctx = ctx.WithContext(conn.open)
	}
	result, err := s.Sleep.Eval(ctx, row)
	if errors.Is(err, context.Canceled) {
		return result, nil
	}
	return result, err
}
