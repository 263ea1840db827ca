package kernel

import "slices"

// Failure is the scripted outcome of an operation.
type Failure struct {
	Code, Message string
	// Number distinguishes the failures of one target. Add sets it.
	Number int
}

// Failures stores scripted failures by their target, in the order in which they will happen.
// A target without failures has no entry.
type Failures map[string][]Failure

// Add schedules a failure after the target's other failures and returns it with its number.
func (all *Failures) Add(target string, f Failure) Failure {
	if *all == nil {
		*all = Failures{}
	}
	queue := (*all)[target]
	if f.Number = 1; len(queue) > 0 {
		f.Number = queue[len(queue)-1].Number + 1
	}
	(*all)[target] = append(queue, f)
	return f
}

// Take removes and returns the target's next failure. ok is false if there is none.
func (all Failures) Take(target string) (f Failure, ok bool) {
	queue, ok := all[target]
	if ok {
		f = queue[0]
		all.Remove(target, 0)
	}
	return f, ok
}

// Remove removes the target's failure at index i.
func (all Failures) Remove(target string, i int) {
	if all[target] = slices.Delete(all[target], i, i+1); len(all[target]) == 0 {
		delete(all, target)
	}
}

// Len returns the number of failures of all targets.
func (all Failures) Len() (n int) {
	for _, queue := range all {
		n += len(queue)
	}
	return n
}
