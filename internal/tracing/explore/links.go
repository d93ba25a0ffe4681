package explore

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

const (
	// LinksWithin is the usual time before and after a trace in which spans that link to it are searched.
	LinksWithin = time.Hour
	// linkingTraces and linkingSpans limit the incoming links: their traces, and those of one trace.
	linkingTraces, linkingSpans = 100, 20
)

// LinkList has the links of a trace in both directions. Its coverage is that of the search for incoming links.
type LinkList struct {
	// Query finds the incoming links.
	Query string `json:"query"`
	Coverage
	Outgoing []Link `json:"outgoing"`
	Incoming []Link `json:"incoming"`
	// More is true if there may be further incoming links.
	More bool `json:"more"`
}

// Link connects a span of a trace with another span.
type Link struct {
	// SpanID is the span in this trace. It is "" if the server does not name the target of an incoming link.
	SpanID       string `json:"spanId,omitempty"`
	OtherTraceID string `json:"otherTraceId"`
	OtherSpanID  string `json:"otherSpanId"`
	// Operation is that of the span which has the link.
	Operation
}

// Links returns the links that the spans of a trace have, and those of other traces that point to it, up to some time
// before and after the trace. If the search fails, the result has only the former, and is partial. With a
// time of 0 it does not search.
func Links(ctx context.Context, api API, t *tracetree.Trace, within time.Duration) *LinkList {
	list, own := &LinkList{Outgoing: []Link{}, Incoming: []Link{}}, map[string]bool{}
	for i := range t.Spans {
		span := &t.Spans[i]
		own[span.ID] = true
		for _, l := range span.Links {
			list.Outgoing = append(list.Outgoing, Link{span.ID, l.TraceID, l.SpanID, Operation{span.Service, span.Name}})
		}
	}
	list.Query = fmt.Sprintf("{ link:traceID = %q } | select(name, %s, link:spanID)", t.ID, serviceAttribute)
	if within == 0 {
		return list
	}
	start := time.Unix(max(t.Start.Add(-within).Unix(), 1), 0) // 0 would search all times
	s := newSession(api, Range{start, t.Start.Add(t.Duration).Add(within)})
	traces, spans, err := s.search(ctx, list.Query, linkingTraces, linkingSpans)
	if err != nil {
		s.missing = append(s.missing, tracetree.Line(err.Error()))
	}
	list.More = s.isFull(len(traces), linkingTraces) || slices.ContainsFunc(traces, func(other Summary) bool {
		return other.Matched > linkingSpans && other.ID != t.ID
	})
	slices.SortFunc(spans, func(a, b MatchedSpan) int {
		return cmp.Or(a.Start.Compare(b.Start), cmp.Compare(a.TraceID, b.TraceID), cmp.Compare(a.ID, b.ID))
	})
	for _, span := range spans {
		target := fullSpanID(span.Fields["link:spanID"])
		if !own[target] { // Tempo may return another link of the span
			target = ""
		}
		if span.TraceID != t.ID {
			from := Operation{span.Fields["service.name"], span.Name}
			list.Incoming = append(list.Incoming, Link{target, span.TraceID, fullSpanID(span.ID), from})
		}
	}
	list.Coverage = s.coverage()
	return list
}

// fullSpanID restores the leading zeros that a server has left out.
func fullSpanID(id string) string { return strings.Repeat("0", max(16-len(id), 0)) + id }
