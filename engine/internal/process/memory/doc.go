// Package memory tunes the garbage collector, compares the heap with the memory limit, and returns unused memory to
// the system.
package memory
