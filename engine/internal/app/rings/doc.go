// Package rings connects a process to the rings of [config.RingTable], in gossip, Consul or etcd. Start with [Open].
//
// # Finding the cluster
//
// The record of a disk has the addresses of its process. A node on a new disk joins through these addresses too,
// because its seeds may be down, or may have restarted together. The bucket or the disk may be a copy, though. So a
// node joins or calls an address that neither its configuration nor its rings have shown only with a probe, see
// docs/formats/bucket.md.
//
// Each process also keeps the addresses of up to 16 other members in the file gossip-members, in its WAL directory.
//
// The first node of a cluster writes a cluster ID into ~cluster/, and nodes refuse nodes with another ID. A copy of the
// bucket has the same ID, and an emptied bucket has lost it, so a node that joins also checks that the other node finds
// its probe. If the bucket fails or refuses that write, the ID alone decides for the nodes in join_members, unless one
// of them has already turned out to use a copy. The rings keep an old address for a while, and a pod of another cluster
// may have that address and even the same name. So every call between nodes carries the cluster ID and the label.
//
// A starting node stays unready if every response of its join_members is a refusal. A node that is down refuses
// nothing, so the first node of a cluster can become ready alone.
package rings
