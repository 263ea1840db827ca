package live

import (
	"context"
	"fmt"
	"time"
)

// measurements judge the times that the other steps have measured. One run can refute these limits, but not prove them.
var measurements = []step{
	assume(assumption{statement: "operations take at most 10 minutes, after which the client reports them as overdue", optional: true, check: operationsAreOnTime}),
	assume(assumption{statement: "reads show a write within ConfirmAfter (2 minutes)", check: func(_ context.Context, s *stage) error {
		writes := s.lag.results()
		for _, w := range writes {
			s.observe("%v", w)
		}
		return visibleWithin(writes, s.settings.confirmation())
	}}),
	assume(assumption{statement: "reads show a write within Audit's default interval (1 minute)", optional: true, check: func(_ context.Context, s *stage) error {
		return visibleWithin(s.lag.results(), s.settings.confirmation()/2)
	}}),
}

// An operation is asynchronous work of a cloud.
type operation struct {
	name string
	took time.Duration
}

// timed measures an operation. One that fails early, or that could not be watched, says nothing about its duration.
func (s *stage) timed(name string, wait func() error) error {
	began := time.Now()
	err := wait()
	if took := since(began); err == nil {
		s.operations = append(s.operations, operation{name, took})
	} else if took > patience && !isUndecided(err) {
		s.operations = append(s.operations, operation{name + " (unfinished)", took})
	}
	return err
}

func operationsAreOnTime(_ context.Context, s *stage) error {
	if len(s.operations) == 0 {
		return inconclusive("no operation was measured")
	}
	overdue := 0
	for _, o := range s.operations {
		s.observe("%s: %v", o.name, o.took)
		if o.took > patience {
			overdue++
		}
	}
	if overdue > 0 {
		return fmt.Errorf("%d of %d operations took longer", overdue, len(s.operations))
	}
	return nil
}

// visibleWithin takes a write for late only if a later read has shown it. Otherwise, its operation may have failed.
func visibleWithin(writes []visibility, limit time.Duration) error {
	var measured, late, unseen int
	for _, w := range writes {
		switch seen := w.visibleAt != never; {
		case seen && w.staleAt >= limit:
			late++
		case seen:
			measured++
		case w.staleAt >= limit:
			unseen++
		}
	}
	switch {
	case late > 0:
		return fmt.Errorf("%d of %d writes were not visible after %v", late, len(writes), limit)
	case unseen > 0:
		return inconclusive("%d of %d writes were not visible at their last read, and may have failed or been undone", unseen, len(writes))
	case measured == 0:
		return inconclusive("no write was measured")
	}
	return nil
}
