// Package membership maintains this process's entries in the rings and watches rings.
//
// It has four types, each with a blocking Run method:
//
//   - [Instance] registers an instance in an instance ring, sends its heartbeats and removes it.
//   - [Watcher] watches an instance ring.
//   - [Partition] creates a partition if it is missing, registers as its owner, activates it, and deletes abandoned ones.
//   - [PartitionWatcher] watches a partition ring.
//
// The Ring methods return immutable snapshots without blocking. All decisions are pure functions of state,
// ring and time, in instancestate.go, forget.go and partitionstate.go. The types above execute them in a
// compare-and-swap, schedule them, and report events through slog and metrics.
//
//	           join_after over            observe_period over
//	(none) ──▶ PENDING ──────────▶ JOINING ──────────▶ ACTIVE ──▶ LEAVING ──▶ (none)
//	   │                              ▲  │ lost a token: take another, observe again
//	   │                              └──┘                ▲
//	   └── tokens known from the file, or none wanted ────┘
//
// The package changes entries of other processes in two cases only: if configured, it removes instances
// without a heartbeat for a long time, and partitions without owners.
package membership
