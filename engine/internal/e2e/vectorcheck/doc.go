// Package vectorcheck compares the ring and gossip packages with golden vectors. testdata holds what dskit computes for
// the same input; each file has a category and its cases.
package vectorcheck
