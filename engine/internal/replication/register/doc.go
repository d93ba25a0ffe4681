// Package register knows which disks may hold acknowledged spans that are not in the bucket, also after every process
// has restarted.
//
// Each replica keeps the record of its own disk ([Own]), and each process collects the records ([Register]). A result
// is complete unless the disks that it has done without may have all copies of a span, see [ringapi.HolderIsNeeded].
// The first three sections explain why that rule is right. docs/decisions/0032-absent-replicas.md has the reasons, the
// limits and the alternatives.
//
// The records also show other installations on the bucket. Their records only concern results (installation.go,
// others.go). A process that is no part of a cluster keeps a simpler one (single.go).
//
// # No query overlooks a record
//
// A replica acknowledges a push only under an open record that claims no more copies than the push gets. Each push
// names its number of copies, and whether they are in different zones. A replica opens its record at its start, and not
// at its first push, so that no disk can take spans and vanish unnoticed. It claims at least two copies until a push
// has fewer, because a replica that has just started may see only itself in the ring. Only a disk that has found no
// partner in the ring or the bucket for three seconds claims one copy in advance, because the bucket may be down at its
// first push. The record stays open until the replica stops, is drained, or belongs to a write path that no tenant
// uses.
//
// One kind of disk opens its record only at its first push: a new disk whose ring has no more members than there are
// absent open disks. These may be a running cluster that it cannot reach, whose queries an open record would stop. Such
// a disk has no majority, so its record is always in the bucket before a span is acknowledged.
//
// A new or weaker record must first be fenced (fence.go, exchange.go). The witnesses of a ring are its members and its
// absent open disks. Each zone has the same weight, which its witnesses share, so that the loss of the largest zone
// leaves a majority.
//
//   - The replica tells the record to more than half of the witnesses, which note it in their file replicas.json. Until
//     then its pushes wait. That happens at a start and for the first push with fewer copies, so ordinary writes need
//     neither calls nor the bucket.
//   - A query asks first: before it is planned, the querier exchanges records with at least half of the witnesses. One
//     witness is in both halves. While all agree, an exchange is one small call with a hash of the records.
//   - A replica that finds no majority tells the bucket and more than half of the healthy witnesses instead. That
//     happens after a power cut, beyond a split of the network, and when it founds its ring. So a query also reads the
//     bucket while an open disk does not serve, or no witness responds. The replica reads the bucket after writing to
//     it. So if two replicas found a ring together, at least one finds the other. A replica that has witnesses refuses
//     pushes while it reaches neither their majority nor the bucket.
//   - The members that a new disk cannot reach do not miss it. So a query reads the bucket if the last read is a second
//     old (fresh.go), and a new disk that only the bucket has fenced waits for that second.
//   - A new disk becomes a witness only when a majority has noted its record, because it learns the other records that
//     way. A disk that needs no record is a witness at once.
//   - Before a replica closes a record, it writes the records that the bucket lacks, because the closed disk may be the
//     only witness that a query knows.
//
// So a querier knows of new ingesters even if gossip has not reached it, and marks the result. The ring entry of a
// replica has its record too, for ringctl and for the previous release.
//
// # A record ends or claims more only through evidence
//
// Time is no evidence, and neither is a missing ring entry. There are three kinds (evidence.go):
//
//   - The replica has uploaded its spans. A replica that stops notes that in its last record. If a result needs that
//     disk, the querier says how new the list of blocks must be, and the query-frontend lists the tenant again.
//   - The members have copied the spans. One member asks all members whether each has copied its share from all others
//     since the disk has gone. Every span is then on all its owners. The same evidence lets a record claim more copies
//     after the replication factor has risen.
//   - An operator has given the disk up. ringctl forget says whether the operator has confirmed a loss. tempod gives up
//     no more than that.
//
// Copying proves nothing about spans that only absent disks have. So no record is closed that way while it may be a
// part of an absent quorum, and a forgotten disk counts for such a quorum until the members have copied. The evidence
// must be later than the last response of the disk by distributor.remote_timeout, because an export that the disk has
// stored can be acknowledged for so long. A replica that finds its record closed opens it again.
//
// A replica on a new disk is not ready until the members have copied the spans of the absent disks. So a rollout of
// pods without volumes never destroys a last copy. While a member is down, that holds the rollout up until the member
// is back or forgotten. Replicas that upload their spans when they stop leave no absent disk, so the usual rollout
// waits for nothing.
//
// With Kafka, a live-store holds only copies of records. Its record counts only while no owner of its partition
// answers, and until block-builders have read the partition. A block-builder that finds that Kafka has deleted records
// writes a record for them, which no disk will ever serve.
//
// # A disk that has lost spans has a new ID
//
// A replica on an empty or damaged disk takes a new random ID, and the former ID is then absent (identity.go). A volume
// that returns from a snapshot has the right ID but too few spans. So each replica keeps a count that grows in each
// second in which spans have arrived. It tells the count to two witnesses each second, and to the bucket each minute. A
// replica that hears a count which it has never had takes a new ID. A replica that starts while the bucket is down may
// write a newer record with its lower count. So the first read of the bucket takes all records of a disk, and a replica
// that has never read the bucket does not declare its spans uploaded.
//
// # Entries that only count against the quorums
//
// The members remove the entry of a dead ingester whose record is not needed, if a successor has joined its zone or 15
// minutes have passed, and enough healthy ingesters remain. That gives nothing up, because the record counts until the
// members have copied the spans. The removal must come first, because it makes them the owners of these spans. The
// successor of a dead live-store removes its owner entry likewise.
//
// Gossip keeps a tombstone for five minutes. A node that was cut off for longer brings back the entries of replicas
// that have left meanwhile, and these would count against the quorums. So the members remove an ACTIVE entry without a
// heartbeat if the record of its disk says that the replica has stopped or was forgotten, unless unregister_on_shutdown
// is off. They do that with their next heartbeat, so requests can fail for about five seconds.
//
// # The model
//
// model_test.go explores all interleavings of four disks, two exports, a bucket that can fail, and a query in every
// state. The disks may also found their ring together, or be on both sides of a split. The model finds a wrong result
// as soon as the fence, the evidence, the first call of the query or one of the smaller rules above is taken away. The
// robustness test attacks the real code.
package register
