package base

import "github.com/tidb-azure/tidbprivatelink/simulator"

const SimulatedSpeed = simulatedSpeed

// TerminalMachine returns an interactive machine with a spinner, whose built-in simulator has the given speed.
func TerminalMachine(speed float64) Machine {
	return Machine{Interactive: true, live: true, clock: simulator.Speed(speed)}
}
