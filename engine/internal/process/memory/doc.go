// Package memory tunes the garbage collector and returns the memory of an idle process to the system.
package memory
