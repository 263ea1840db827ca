// Package schema reads the types that a deployment template declares for its parameters and
// outputs, including the user-defined types that Bicep compiles to definitions and $ref.
package schema
