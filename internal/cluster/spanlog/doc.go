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
package spanlog
