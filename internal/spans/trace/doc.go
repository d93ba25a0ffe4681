// Package trace reads and writes spans in OTLP encoding without copying them.
//
// # Overview
//
// A distributor indexes an export request with [Batch], which finds each span and
// its trace in one pass. [Batch.AppendSubset] copies the spans of some traces for a
// replica without encoding them again.
//
// A replica iterates over the spans with [Walk] and decodes them with
// [DecodeSpan]. The decoded [Span] aliases the input, so that reusing it avoids
// allocations. Events, links, arrays and maps are decoded on demand ([EachEvent],
// [EachLink], [Value.Elements], [Value.Entries]).
//
// Queries encode results with [AppendSpan] and [AppendAttr]. [Builder] groups the
// spans of several sources by resource and scope and drops duplicates.
// [FromJSON] and [AppendJSON] convert between OTLP/JSON and protobuf.
//
// The messages of the OpenTelemetry trace protocol are described by a table,
// schema.go, instead of generated code.
//
// # Conventions
//
// Returned byte slices alias the input and must not be appended to. Copied
// messages keep their unknown fields. A repeated field follows the rules of
// protobuf: the last scalar wins, messages merge. Malformed input yields a
// [*MalformedError] with the offset and path of the field.
package trace
