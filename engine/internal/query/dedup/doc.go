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
package dedup
