package expression

import "strconv"

// Budget limits the work of the evaluators that share it. The zero value is a full budget.
type Budget struct {
	// Scale multiplies the limits. Zero means 1.
	Scale int

	steps, size int
}

// Spend uses a number of steps and bytes, and returns [Budget.Err].
func (b *Budget) Spend(steps, bytes int) error {
	b.steps += steps
	b.size += bytes
	return b.Err()
}

// Err returns a [NotSimulatedError] if the budget is exceeded.
func (b *Budget) Err() error {
	switch scale := max(b.Scale, 1); {
	case b.steps > scale*mostSteps:
		return errTooMuch(strconv.Itoa(scale*mostSteps) + " evaluation steps, including its modules,")
	case b.size > scale*mostSize:
		return errTooMuch(strconv.Itoa(scale*mostSize>>20) + " MB of evaluated values, including its modules,")
	}
	return nil
}
