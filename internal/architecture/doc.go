// Package architecture tests design rules that the compiler does not check: packages depend on
// each other in one direction, the simulator's core is pure, the public API is documented and
// cheap to import, and tests stay out of the user's home directory.
package architecture
