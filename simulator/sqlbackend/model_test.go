package sqlbackend_test

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/tidb-azure/tidbprivatelink/simulator"
)

// member is a row with the primary key (a, b), the unique key badge and an index on team.
type member struct{ a, b, badge, team int }

func (m member) String() string { return fmt.Sprintf("%d,%d,%d,%d", m.a, m.b, m.badge, m.team) }

const (
	memberColumns = "a, b, badge, team"
	teams         = 3
)

// members is the model of the table, by badge.
type members map[int]member

// conflict returns the row that has one of m's keys. The primary key takes precedence.
func (all members) conflict(m member) (member, bool) {
	for _, other := range all {
		if other.a == m.a && other.b == m.b {
			return other, true
		}
	}
	other, ok := all[m.badge]
	return other, ok
}

// change applies a random statement to the model, and returns the statement and its result.
func (all members) change(r *rand.Rand) (statement, result string) {
	var batch []member
	var values []string
	for range 1 + r.IntN(4) {
		parts := []int{1, 11, 111, 2} // many pairs of these have the same digits
		m := member{parts[r.IntN(len(parts))], parts[r.IntN(len(parts))], r.IntN(12), r.IntN(teams)}
		batch, values = append(batch, m), append(values, "("+m.String()+")")
	}
	insert, team := "INSERT INTO members ("+memberColumns+") VALUES "+strings.Join(values, ", "), r.IntN(teams)
	switch r.IntN(6) {
	case 0:
		maps.DeleteFunc(all, func(_ int, m member) bool { return m.team == team })
		return fmt.Sprint("DELETE FROM members WHERE team = ", team), ""
	case 1:
		for badge, m := range all {
			m.team = min(m.team, team)
			all[badge] = m
		}
		return fmt.Sprintf("UPDATE members SET team = %d WHERE team > %[1]d", team), ""
	case 2, 3:
		for _, m := range batch {
			if existing, ok := all.conflict(m); ok {
				m = member{existing.a, existing.b, existing.badge, m.team}
			}
			all[m.badge] = m
		}
		return insert + " ON DUPLICATE KEY UPDATE team = VALUES(team)", ""
	}
	next := maps.Clone(all)
	for _, m := range batch {
		if _, ok := next.conflict(m); ok {
			return insert, "error 1062"
		}
		next[m.badge] = m
	}
	maps.Copy(all, next)
	return insert, ""
}

// selected returns the matching rows in the order of the index on team.
func (all members) selected(matches func(member) bool) (rows []string) {
	byIndex := func(x, y member) int { return cmp.Or(x.team-y.team, x.a-y.a, x.b-y.b) }
	for _, m := range slices.SortedFunc(maps.Values(all), byIndex) {
		if matches(m) {
			rows = append(rows, m.String())
		}
	}
	return rows
}

// Each transaction commits, rolls back or loses its connection. Some are followed by a migration.
func TestTransactionsAgreeWithAModel(t *testing.T) {
	seeds := uint64(10)
	if testing.Short() {
		seeds = 2
	}
	for seed := range seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { compareWithModel(t, seed) })
		})
	}
}

func compareWithModel(t *testing.T, seed uint64) {
	w := newWorld(t, simulator.Options{Backend: newServer(t, nil).Dial})
	db, r, committed := w.connect(t, nil), rand.New(rand.NewPCG(seed, 0)), members{}
	db.SetMaxOpenConns(1)
	wantResult(t, db, "CREATE TABLE members (a INT, b INT, badge INT UNIQUE, team INT, PRIMARY KEY (a, b), KEY (team))", "")
	for step := range 20 {
		wantResult(t, db, "BEGIN", "")
		rows := maps.Clone(committed)
		for range 3 {
			statement, want := rows.change(r)
			wantResult(t, db, statement, want)
		}
		switch r.IntN(4) {
		case 0:
			wantResult(t, db, "ROLLBACK", "")
		case 1:
			w.resetConnections(t)
		default:
			wantResult(t, db, "COMMIT", "")
			committed = rows
		}
		switch r.IntN(10) {
		case 0:
			wantResult(t, db, fmt.Sprintf("ALTER TABLE members ADD extra%d INT AFTER b", step), "")
		case 1:
			wantResult(t, db, fmt.Sprintf("CREATE INDEX index%d ON members (b)", step), "")
		}

		check := func(clauses string, want []string) {
			t.Helper()
			wantResult(t, db, "SELECT "+memberColumns+" FROM members "+clauses, strings.Join(want, " "))
		}
		team, badge := r.IntN(teams), r.IntN(12)
		check(fmt.Sprint("WHERE team = ", team), committed.selected(func(m member) bool { return m.team == team }))
		check(fmt.Sprint("WHERE badge = ", badge), committed.selected(func(m member) bool { return m.badge == badge }))
		all := committed.selected(func(member) bool { return true })
		slices.Reverse(all)
		check("ORDER BY team DESC", all)
	}
}
