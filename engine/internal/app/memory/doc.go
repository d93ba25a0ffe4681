// Package memory divides the memory of a process and keeps it within its limit: see [Shares] and [Accountant]. It also
// tunes the garbage collector, and returns unused memory to the system.
package memory
