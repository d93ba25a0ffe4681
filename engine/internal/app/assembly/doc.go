// Package assembly creates the components of a target, connects them, and starts and stops them in order.
// Start with [Open].
package assembly
