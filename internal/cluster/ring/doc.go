// Package ring assigns keys to the instances of a hash ring.
//
// [Desc] is the value that nodes exchange: a map of instances with their
// tokens, states and heartbeats. [DecodeValue] reads it, and [Merge] combines
// two. [New] creates a [Ring] from it, an immutable snapshot for lookups:
// [Ring.Get] finds the replicas of a key without allocating memory, and other
// methods return ownership, token ranges, shuffle shards, quorum margins and
// simulated changes.
//
// The encoding, the merge rules and the lookups are compatible with dskit, the
// library of Tempo, Mimir, Loki and Pyroscope. In addition, this package
// preserves unknown protobuf fields, detects heartbeats in the future, and
// resolves duplicate tokens in a stable way.
//
// The package is pure: it does no I/O and starts no goroutine, and the time and
// the source of randomness are parameters. Copies of a Desc and a Ring share
// their slices. Never modify such a slice; replace it.
package ring
