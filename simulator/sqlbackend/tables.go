package sqlbackend

import (
	"slices"

	"github.com/dolthub/go-mysql-server/memory"
	"github.com/dolthub/go-mysql-server/sql"
	"github.com/dolthub/go-mysql-server/sql/expression"
)

// wrappedProvider works around two defects of the in-memory tables in go-mysql-server v0.20.0. See
// [indexScan] for reads and [keyEditor] for writes.
//
// After an upgrade of the engine, pass the plain provider in newDatabase. If TestStatements and
// TestTransactionsAgreeWithAModel still pass, delete this file, index_scan.go and key_editor.go.
type wrappedProvider struct{ *memory.DbProvider }

func (p wrappedProvider) Database(ctx *sql.Context, name string) (sql.Database, error) {
	found, err := p.DbProvider.Database(ctx, name)
	if db, ok := found.(*memory.Database); ok {
		return wrappedDatabase{db}, err
	}
	return found, err
}

type wrappedDatabase struct{ *memory.Database }

func (d wrappedDatabase) GetTableInsensitive(ctx *sql.Context, name string) (sql.Table, bool, error) {
	table, found, err := d.Database.GetTableInsensitive(ctx, name)
	return wrapTable(table), found, err
}

// wrappedTable is a table as one statement sees it.
type wrappedTable struct {
	*memory.Table
	pending claims // shared by the two editors of an upsert
}

func wrapTable(table sql.Table) sql.Table {
	if t, ok := table.(*memory.Table); ok {
		return &wrappedTable{t, claims{}}
	}
	return table
}

func (t *wrappedTable) WithProjections(columns []string) sql.Table {
	return wrapTable(t.Table.WithProjections(columns))
}

func (t *wrappedTable) IndexedAccess(ctx *sql.Context, lookup sql.IndexLookup) sql.IndexedTable {
	return t.wrapAccess(t.Table.IndexedAccess(ctx, lookup))
}

func (t *wrappedTable) GetForeignKeyEditor(ctx *sql.Context) sql.ForeignKeyEditor {
	return t.wrapEditor(t.Table.GetForeignKeyEditor(ctx), t.PrimaryKeySchema())
}

func (t *wrappedTable) Inserter(ctx *sql.Context) sql.RowInserter { return t.GetForeignKeyEditor(ctx) }
func (t *wrappedTable) Updater(ctx *sql.Context) sql.RowUpdater   { return t.GetForeignKeyEditor(ctx) }
func (t *wrappedTable) Deleter(ctx *sql.Context) sql.RowDeleter   { return t.GetForeignKeyEditor(ctx) }
func (t *wrappedTable) Replacer(ctx *sql.Context) sql.RowReplacer { return t.GetForeignKeyEditor(ctx) }

// RewriteInserter returns the editor with which ALTER TABLE copies the rows.
func (t *wrappedTable) RewriteInserter(
	ctx *sql.Context, oldSchema, newSchema sql.PrimaryKeySchema, oldColumn, newColumn *sql.Column, indexed []sql.IndexColumn,
) (sql.RowInserter, error) {
	inserter, err := t.Table.RewriteInserter(ctx, oldSchema, newSchema, oldColumn, newColumn, indexed)
	return t.wrapInserter(inserter, newSchema), err
}

// BuildIndex returns the editor with which CREATE INDEX copies the rows.
func (t *wrappedTable) BuildIndex(ctx *sql.Context, index sql.IndexDef) (sql.RowInserter, error) {
	inserter, err := t.Table.BuildIndex(ctx, index)
	return t.wrapInserter(inserter, t.PrimaryKeySchema()), err
}

// AddColumn also updates the positions that the indexes store. Otherwise, the engine fills their entries
// from other columns, and panics if those have another type.
func (t *wrappedTable) AddColumn(ctx *sql.Context, column *sql.Column, order *sql.ColumnOrder) error {
	if err := t.Table.AddColumn(ctx, column, order); err != nil {
		return err
	}
	indexes, err := t.GetIndexes(ctx)
	for _, each := range indexes {
		if index, ok := each.(*memory.Index); ok {
			index.Exprs = inSchema(index.Exprs, t.PrimaryKeySchema().Schema)
		}
	}
	return err
}

// inSchema returns the columns of an index with their positions in the schema.
func inSchema(columns []sql.Expression, schema sql.Schema) []sql.Expression {
	columns = slices.Clone(columns)
	for i, column := range columns {
		field, ok := column.(*expression.GetField)
		if at := positionOf(column, schema); ok && at >= 0 {
			columns[i] = field.WithIndex(at)
		}
	}
	return columns
}

// positionOf returns the position of an index's column in the schema, or -1. It searches by name,
// because the position that the index stores is out of date after some schema changes.
func positionOf(column sql.Expression, schema sql.Schema) int {
	if named, ok := column.(sql.Nameable); ok {
		return schema.IndexOfColName(named.Name())
	}
	return -1
}
