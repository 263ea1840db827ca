package simulator

import (
	"cmp"
	"encoding/json"
	"fmt"
	"time"

	"github.com/tidb-azure/tidbprivatelink/simulator/internal/backdoor"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/kernel"
	"github.com/tidb-azure/tidbprivatelink/simulator/internal/world"
)

// door runs commands on a simulator on behalf of a caller.
type door struct {
	*Simulator
	// caller is the client that sent the command through the control API. It is empty for a
	// method call on Simulator, which gets no journal entry.
	caller string
}

// cause returns the cause to record for a command's changes. The caller must hold the lock
// and, if the command has a journal entry, add that entry next.
func (d door) cause(command string) kernel.Cause {
	c := kernel.Cause{Caller: cmp.Or(d.caller, callerBackDoor), Command: command}
	if d.caller != "" {
		c.Entry = d.journal.total() + 1
	}
	return c
}

// tell adds a journal entry for a command from the control API. The caller must hold the lock.
func (d door) tell(now time.Time, command string, args any, faultID string) {
	if d.caller == "" {
		return
	}
	if a, ok := args.(world.SeedArguments); ok && a.PrivateKey != "" {
		a.PrivateKey = kernel.Redacted
		args = a
	}
	text, err := json.Marshal(args)
	if err != nil {
		panic(fmt.Sprintf("simulator: cannot add %s to the journal: %v", command, err)) // arguments are plain values
	}
	d.journal.add(heldEntry{Time: now, Cloud: string(kernel.None), Caller: d.caller, Command: command, Arguments: string(text), FaultID: faultID})
}

// apply runs a command that changes or reads the clouds, and records it. It returns
// ErrNotRecorded if the command requires Options.Record and that is not set.
func (d door) apply(c *backdoor.Command[*world.State], args any) (result any, err error) {
	if c.NeedsRecord && d.recorder == nil {
		return nil, fmt.Errorf("%w: %s needs Options.Record", ErrNotRecorded, c.Name)
	}
	d.locked(func(now time.Time) { result, err = d.applyAt(now, c, args) })
	return result, err
}

// applyAt is apply at the time now. The caller holds the lock.
func (d door) applyAt(now time.Time, c *backdoor.Command[*world.State], args any) (any, error) {
	d.state.Because(d.cause(c.Name))
	result, err := c.Apply(d.state, now, args)
	if err != nil {
		d.state.RewindIDs()
		return result, err
	}
	if c.Recorded || c.Told {
		d.tell(now, c.Name, args, "")
	}
	if c.Recorded {
		d.touched++
		d.recordCall(now, c.Name, args, d.caller)
	}
	return result, nil
}
