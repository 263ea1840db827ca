package live

import (
	"errors"
	"fmt"
	"strings"

	"github.com/tidb-azure/tidbprivatelink/internal/plumbing/pipeline"
)

// summary returns the verdict on each assumption among the steps, followed by the assumptions that the suite
// cannot check and the totals. It also returns an error if the check of a required assumption has run and not
// confirmed it.
func (s *stage) summary(steps []step) (string, error) {
	var text strings.Builder
	var failures []error
	totals := map[verdict]int{verdictCannotCheck: len(uncheckable)}
	for _, step := range steps {
		if step.assumption == nil {
			continue
		}
		o := s.outcomeOf(step)
		totals[o.verdict]++
		text.WriteString(o.format(step.assumption.statement))
		switch _, ran := s.outcomes[step.assumption]; {
		case o.verdict == verdictNotChecked && ran && !step.assumption.optional:
			failures = append(failures, fmt.Errorf("a required assumption could not be checked: %s", step.assumption.statement))
		case o.verdict == verdictFails:
			failures = append(failures, fmt.Errorf("a required assumption is false: %s", step.assumption.statement))
		}
	}
	for _, a := range uncheckable {
		text.WriteString(outcome{verdictCannotCheck, []string{a.reason}}.format(a.statement))
	}
	text.WriteString(formatTotals(totals))
	return text.String(), errors.Join(failures...)
}

// formatTotals omits the verdicts that did not occur, so that a search for FAILS finds only failures.
func formatTotals(totals map[verdict]int) string {
	var counts []string
	for _, v := range []verdict{verdictHolds, verdictDiffers, verdictFails, verdictNotChecked, verdictCannotCheck} {
		if totals[v] > 0 {
			counts = append(counts, fmt.Sprintf("%s %d", v, totals[v]))
		}
	}
	return "Totals: " + strings.Join(counts, ", ") + "\n"
}

// endpointLabel quotes an endpoint's name, because a name such as "declined" would read as a result.
func endpointLabel(name string) string { return fmt.Sprintf("endpoint %q", name) }

func (s *stage) outcomeOf(check step) outcome {
	if o, ok := s.outcomes[check.assumption]; ok {
		return o
	}
	if check.tidb && !s.settings.withTiDBCloud() {
		return outcome{verdictNotChecked, []string{"TiDB Cloud is not configured"}}
	}
	return outcome{verdictNotChecked, []string{"an earlier step failed, or the run stopped early"}}
}

func (o outcome) format(statement string) string {
	var text strings.Builder
	fmt.Fprintf(&text, "%-13s %s\n", o.verdict, statement)
	for _, detail := range o.details {
		fmt.Fprintf(&text, "%-13s   %s\n", "", pipeline.OneLine(detail))
	}
	return text.String()
}
