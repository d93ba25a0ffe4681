// Package livestore is the replica of the partitions write path: it holds the spans of one partition, together with the
// partition's other owners.
//
// The work is done by package replica, which it shares with ingesters. A live-store refuses spans while its partition is
// INACTIVE, so that the operator who deactivated it can rely on that, also when a distributor has not heard of it. Its
// spans stay readable.
//
// # With Kafka
//
// A live-store keeps a section until the progress covers it. If Kafka loses the records first, the live-store uploads
// its own block. It also does so at a shutdown while Kafka does not respond. A block with only a part of a section has
// another ID than the whole section.
//
// # Old lists of blocks
//
// A live-store that starts skips the sections that were built more than two polls ago. A query-frontend usually knows
// their blocks, but its list can be minutes old while no backend worker runs. So each response says for how long blocks
// have had the spans that the live-store has skipped or dropped. If the list of the query is older, the query-frontend
// lists the tenant's blocks itself, and repeats the query. If it cannot, the result is partial.
package livestore
