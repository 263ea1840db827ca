package backdoor

import (
	"strconv"

	"github.com/tidb-azure/tidbprivatelink/internal/sim/nearest"
)

// CommandError is simulator.CommandError, which describes its fields.
type CommandError struct {
	Command string
	Status  int
	Found   string
	Remedy  string
}

const (
	statusInvalid  = 400
	statusMissing  = 404
	statusConflict = 409
)

// Error names the command, what is wrong and what to do about it.
func (e *CommandError) Error() string {
	text := "simulator: " + e.Command + ": " + e.Found
	if e.Remedy != "" {
		text += ": " + e.Remedy
	}
	return text
}

// UnknownCommand returns the error for a name that is in no table.
func UnknownCommand(name string, valid []string) error {
	return &CommandError{name, statusMissing, "unknown command" + nearest.Hint(name, valid), "list the commands with Simulator.Commands or GET /_sim/commands"}
}

// Invalid returns the error for wrong arguments. If remedy is "", the error lists the
// arguments of the command.
func Invalid(found, remedy string) *CommandError {
	return &CommandError{Status: statusInvalid, Found: found, Remedy: remedy}
}

// Missing returns the error for a thing, such as a cluster, that does not exist.
func Missing(thing, id, remedy string) *CommandError {
	return &CommandError{Status: statusMissing, Found: thing + " " + strconv.Quote(id) + " does not exist", Remedy: remedy}
}

// Conflict returns the error for a state that does not allow the command.
func Conflict(found, remedy string) *CommandError {
	return &CommandError{Status: statusConflict, Found: found, Remedy: remedy}
}
