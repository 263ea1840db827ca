// Package schema reads what a deployment template declares about the values of its parameters and
// outputs.
package schema
