package sqlbackend

import (
	"slices"
	"strings"

	"github.com/dolthub/go-mysql-server/memory"
	"github.com/dolthub/go-mysql-server/sql"
	"github.com/dolthub/go-mysql-server/sql/expression/function"
	"github.com/dolthub/go-mysql-server/sql/expression/function/aggregation/window"
)

// functions are those that drivers, health checks and tests of connections call. Keep the
// package's documentation in step.
var functions = strings.Fields(`coalesce concat connection_id convert_tz count current_timestamp current_user database
	get_lock if ifnull is_free_lock is_used_lock last_insert_id lower mod now release_all_locks release_lock repeat replace
	schema sleep timediff unix_timestamp upper user utc_timestamp version`)

func isListed(name string) bool { return slices.Contains(functions, strings.ToLower(name)) }

func refuseFunction(name string) error { return refuse("the function " + strings.ToUpper(name)) }

// provider has the databases, and decides which of the engine's functions a statement can call.
type provider struct {
	*memory.DbProvider
	db *database
}

// Function overrides the engine's function if it returns true.
func (p provider) Function(_ *sql.Context, _, name string) (sql.Function, bool) {
	switch name {
	case "sleep":
		return sql.Function1{Name: name, Fn: func(ctx *sql.Context, seconds sql.Expression) sql.Expression {
			return waiting{function.NewSleep(ctx, seconds), p.db.running}
		}}, true
	case "get_lock":
		return sql.Function2{Name: name, Fn: func(ctx *sql.Context, lock, seconds sql.Expression) sql.Expression {
			return waiting{function.CreateNewGetLock(ctx, p.db.engine.LS)(ctx, lock, seconds), p.db.running}
		}}, true
	}
	refused := func(*sql.Context, ...sql.Expression) (sql.Expression, error) {
		// For a call with OVER, the engine drops the error unless a window function comes with it.
		return &window.RowNumber{}, refuseFunction(name)
	}
	return sql.FunctionN{Name: name, Fn: refused}, !isListed(name)
}

// checkFunctions refuses the functions that have their own syntax, such as TRIM and REGEXP, for
// which the engine does not ask [provider].
func checkFunctions(ctx *sql.Context, node sql.Node) (err error) {
	holder, ok := node.(sql.Expressioner)
	if !ok {
		return nil
	}
	for _, e := range holder.Expressions() {
		sql.Inspect(ctx, e, func(_ *sql.Context, e sql.Expression) bool {
			if call, ok := e.(sql.FunctionExpression); ok && !isListed(call.FunctionName()) {
				err = refuseFunction(call.FunctionName())
			}
			return err == nil
		})
	}
	return err
}
