// Package gossip shares small merged values between the nodes of a cluster and tracks which nodes are alive. It runs
// on hashicorp/memberlist and is wire compatible with dskit (Tempo, Mimir, Loki, Pyroscope).
//
// There are three ways to use it:
//
//   - [Open] starts a full node: a [Cluster] that gossips, keeps a [Store] of values, merges received changes and
//     forwards them. Every tempod process runs one.
//   - A [Dialer] queries a node without joining: [Dialer.Pull] reads its whole view in one exchange, [Dialer.Send]
//     sends it one change. The member list does not change.
//   - [JoinAsGuest] joins as a node that only receives: it sends no state, forwards nothing, probes no node and always
//     leaves. It suits programs that need every change as it spreads.
//
// Package wire encodes and decodes messages with size limits. transport.go and stream.go carry them over TCP or TLS
// and remove labels and compression. store.go merges values; it is pure, and time is a parameter. queue.go selects
// the changes to gossip next, short.go shortens heartbeats, and zones.go keeps most of them within a zone. cluster.go
// and join.go connect these parts to memberlist, and identity.go keeps other clusters out.
//
// The package does not know what a value means: a [Codec] decodes it, and a [Value] merges itself. A [View] contains
// values of unknown codecs as received, but a node neither stores nor forwards them.
package gossip
