// Package partition assigns keys to partitions and partitions to owners.
//
// Start with [Desc], the value that nodes exchange: [DecodeValue] reads it, [Merge]
// combines two, and functions such as [ChangeState] edit it. [New] creates a [Ring]
// from it, an immutable snapshot for lookups: [Ring.ActivePartitionForKey],
// [Ring.Writers] and [Ring.Readers].
//
// A partition changes its state as follows:
//
//	             +---------------------+
//	             v                     |
//	Pending -> Active -> Inactive -----+
//	   |                    ^
//	   +--------------------+
//
// or, as a table:
//
//	Pending  -> Active Inactive
//	Active   -> Inactive
//	Inactive -> Active
//
// A Pending partition waits for its owners, an Active one accepts writes, and an
// Inactive one is only read. A locked partition keeps its state. No change leads to
// Unknown or Deleted (a tombstone). Merging does not enforce these rules: it only
// compares timestamps.
//
// The tokens of a partition follow from its number. A partition stored without
// tokens, or with an unknown token scheme, receives these tokens in a Ring; its
// stored form does not change.
//
// The package is pure: time is a parameter, and nothing is logged. Copies of a Desc
// share their slices, which must not be modified.
package partition
