// Package dedup divides the sources of a request into units that can be evaluated independently, such that every span
// counts once.
//
// Several segments may have the same span, because it was replicated or sent twice. Start with [Units]: it masks traces
// that are copies as a whole in all segments but one (copies.go), and joins the parts of traces that differ between
// segments into a segment of their own (joined.go), unless the request needs only their roots (roots.go). If several
// nodes share a request that needs whole traces, each evaluates a range of trace ids ([DivideIDs]) or uses its sources
// differently ([Use]). Blocks whose metadata says that they share no span are not searched for copies (settled.go),
// nor are blocks that an earlier request has compared (history.go).
//
// divide.go has the steps, their invariants and the reasons for their order. Which traces a request needs at all is
// decided by package planner; choose.go applies its choices.
//
// # Joining the parts of a trace
//
// If a trace has parts in several blocks, the job joins the parts. Joining is expensive: it reads the columns again,
// and its results are not cached. So the most common queries avoid the join:
//
//   - The test for root spans, nestedSetParent < 0, gives the right result in each part. The exception is a trace in
//     which a client span and a server span share an ID. Only those traces are joined.
//   - Some queries need only the root or the times of a trace. These are compare(), and metrics or lists of tags that
//     use rootName, rootServiceName or trace:duration. The job reads these values from the per-trace columns of the
//     blocks, and passes them to each part.
//   - Some conditions can be tested first on a few values of each part. These are conditions on the root or the
//     duration, and lower bounds such as count() > 3. The job joins only the traces that pass this first test. It also
//     checks only these traces for copies, which are spans that are stored more than once.
//
// A metrics query on single spans joins nothing, and only looks for copies of spans. For blocks, the query caches which
// spans are copies. It compares recent data only with the blocks that cover the same time range. So if a trace
// continues for hours, queries do not compare all its spans again and again.
//
// # Large traces
//
// A trace of more than 65,536 spans in several segments is joined alone. A filter on single spans evaluates its parts
// one after the other instead. Its copies are found for one share of the span IDs at a time.
package dedup
