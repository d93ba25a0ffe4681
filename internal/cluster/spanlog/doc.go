// Package spanlog writes spans to a Kafka topic and reads them back.
//
// Start with [Installation.Open]. Distributors call [Client.Write], which returns when Kafka has replicated the spans.
// Live-stores and block-builders read a partition with a [Reader].
//
// The records of a partition are divided into sections (section.go) by a rule that depends only on the records. Every
// reader therefore finds the same sections, and a section has the same block ID everywhere: a block-builder writes the
// section as that block, also when it repeats the work of another one, and a live-store knows which of its spans the
// block contains.
//
// Invariant: a record counts as stored only if a process of this installation has said so after an upload, about the
// topic with this ID (ledger.go). Every other record is still in the log, or is marked as lost (audit.go). A process
// touches only a topic that belongs to its installation, unless it is told otherwise (admission.go).
//
// Keys and records have the format of Grafana Tempo.
//
// # Crowded sections
//
// A section with more than 100 tenants lasts for crowded_section_duration. Another process, which has another setting,
// may end the same section after the ordinary section_duration. The section then exists in a short and a long version.
// To keep the two versions apart, the blocks of a crowded section get different IDs. If both versions exist, queries
// count their common spans once, like any other copies.
//
// # Progress
//
// The statement that records are stored is the progress of a partition: it names the topic by its ID, and lists section
// boundaries with their times. A live-store that starts uses the list to begin at the oldest section whose blocks may
// still be unknown to a querier.
//
// A block-builder writes the progress to the bucket every five minutes, and at its shutdown. After each section, it
// commits the same progress as the metadata of its offset. A commit without that metadata, or with the ID of another
// topic or cluster, is ignored. The block-builder then repeats what came after the progress in the bucket.
//
// # Holes
//
// Distributors, live-stores and block-builders all compare the progress with the log. If the log begins after the
// progress, live-stores get 30 s to upload their copies and to move the progress on. Then any process marks the rest as
// lost, with a record that no disk will serve. Until queriers know of the upload or of the mark, a live-store without
// the copies reports that its results are partial.
//
// # Open topics
//
// The bucket notes each topic that may have records which are in no block. If such a topic is gone, its last minutes
// are marked as lost. If the configuration no longer names it, the process refuses to start.
//
// # Owners
//
// A topic belongs to the first cluster that commits its ID to a consumer group without members. Kafka has no
// conditional commit, so two clusters that start in the same moment can both write for up to ten seconds. That group is
// tempod.TOPIC.owner. Its offset follows partition 0 every ten seconds, so that tools report no growing lag.
//
// # Settings of the topic
//
// If brokers refuse a new topic, tempod asks for records of 8 MiB, and after that leaves the refused settings to the
// brokers. It checks the settings every ten seconds, and writes nothing to a compacted topic, because Kafka would keep
// only the last record of each tenant. With a lower max.message.bytes, a span is rejected only if it exceeds that limit
// by itself. Without DescribeConfigs, a distributor finds the limit by trying. A topic that gains its first ID in an
// upgrade of the brokers stays the same topic.
//
// # Unreadable partitions
//
// While a new live-store cannot read its partition, queries work if Kafka confirms that the partition has no recent
// spans, to this live-store or through gossip to another one.
package spanlog
