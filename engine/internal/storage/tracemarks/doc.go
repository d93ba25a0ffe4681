// Package tracemarks keeps the deletions and pins of traces in the bucket.
//
// A [Deletion] is an immutable list of trace ids. Queries hide these traces, and the backend worker rewrites the blocks
// that have them. It records in a [Progress] which blocks have none, so that queries need not look there. Spans that
// return from a sender, a replica or Kafka are accepted and hidden, and left out when their block is uploaded.
//
// A [Pin] is a copy of a trace that retention does not remove.
//
// A refusal notes that a limit has refused spans of a trace, see [Store.Refuse].
//
// Start with [NewStore]. docs/formats/bucket.md describes the objects.
package tracemarks
