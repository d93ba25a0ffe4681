// Package memory tunes the garbage collector, tells when memory is scarce, and returns that of an idle process to the
// system.
package memory
