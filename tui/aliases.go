package tui

import (
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

// The types that an implementation of [TraceSource] needs.
type (
	// TraceSearch is a TraceQL search.
	TraceSearch = traceclient.Search
	// TraceResults is the result of a search.
	TraceResults = traceclient.Results
	// TraceSummary is a trace in the result of a search.
	TraceSummary = traceclient.Summary
	// TraceMatchedSpan is a span in the result of a search.
	TraceMatchedSpan = traceclient.MatchedSpan
	// TraceMillis is the duration of a [TraceSummary].
	TraceMillis = traceclient.Millis
	// Trace is a trace with its spans in the order of their tree.
	Trace = tracetree.Trace
	// TraceSpan is a span of a [Trace].
	TraceSpan = tracetree.Span
	// TraceEvent is an event of a [TraceSpan].
	TraceEvent = tracetree.Event
	// TraceLink is a link of a [TraceSpan].
	TraceLink = tracetree.Link
	// TraceSegment is a part of the critical path of a [Trace].
	TraceSegment = tracetree.Segment
	// TraceCell is a character of the timeline of a [TraceSpan].
	TraceCell = tracetree.Cell
)
