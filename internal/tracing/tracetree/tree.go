// Package tracetree arranges the spans of a trace for display: as a tree with its critical path, and with printable text.
//
// Start with [New]. The package does no I/O. It accepts any parents: spans without one, or in a cycle, become roots.
package tracetree

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/tracing/topology"
)

// Trace is a tree of spans. It is immutable once it is shared.
type Trace struct {
	ID       string        `json:"id"`
	Start    time.Time     `json:"start"`
	Duration time.Duration `json:"durationNanos"`
	// Services are in the order of their first spans.
	Services []string `json:"services"`
	Errors   int      `json:"errors"`
	// Orphans counts the spans whose parent is not in the trace.
	Orphans int `json:"orphans"`
	// Partial is true if the server could not read or return all spans. Missing then describes them.
	Partial bool   `json:"partial"`
	Missing string `json:"missing,omitempty"`
	// Spans are in depth-first order, siblings by their start.
	Spans []Span `json:"spans"`
}

// Span is a span and its place in the tree.
type Span struct {
	ID       string `json:"id"`
	ParentID string `json:"parentId,omitempty"`
	Service  string `json:"service"`
	Name     string `json:"name"`
	Kind     string `json:"kind"`
	// Status is "unset", "ok" or "error".
	Status        string `json:"status"`
	StatusMessage string `json:"statusMessage,omitempty"`
	Depth         int    `json:"depth"`
	// Offset is the time from the start of the trace; 0 for a span without a start.
	Offset   time.Duration `json:"offsetNanos"`
	Duration time.Duration `json:"durationNanos"`
	// Skew has been added to the recorded times, because the clock of the span's process differs from its caller's.
	Skew time.Duration `json:"skewNanos,omitempty"`
	// Critical is the time for which the trace waited for this span itself, and for none of its children.
	Critical   time.Duration  `json:"criticalNanos"`
	Attributes map[string]any `json:"attributes,omitempty"`
	Resource   map[string]any `json:"resource,omitempty"`
	Scope      string         `json:"scope,omitempty"`
	Events     []Event        `json:"events,omitempty"`
	Links      []Link         `json:"links,omitempty"`

	// Parent is the index of the parent, -1 for a root. The descendants are the spans after this one and before End.
	Parent int `json:"-"`
	End    int `json:"-"`
	// Weight is the number of spans that this one stands for, by the sampling threshold in its trace state.
	Weight float64 `json:"-"`
	// ErrorsBelow counts the descendants that failed.
	ErrorsBelow int `json:"-"`
	// OnPath is true if the critical path passes through the span or a descendant. Segments add up to Critical.
	OnPath   bool      `json:"-"`
	Segments []Segment `json:"-"`

	start, end int64 // Unix nanoseconds; start is 0 if it is unknown
}

// Event is something that happened during a span.
type Event struct {
	Name string `json:"name"`
	// Offset is the time from the start of the trace.
	Offset     time.Duration  `json:"offsetNanos"`
	Attributes map[string]any `json:"attributes,omitempty"`
}

// Link refers to another span.
type Link struct {
	TraceID    string         `json:"traceId"`
	SpanID     string         `json:"spanId"`
	Attributes map[string]any `json:"attributes,omitempty"`
}

// Failed reports whether the status of the span is an error, or should be one by [Span.UnmarkedFailure].
func (s *Span) Failed() bool { return s.Status == "error" || s.UnmarkedFailure() != "" }

// StatusCodeKeys are the attributes with an HTTP status code, by the current conventions and by the earlier ones.
var StatusCodeKeys = []string{"http.response.status_code", "http.status_code"}

// UnmarkedFailure returns a text such as "HTTP 503" for a server that has responded with 5xx and has left the status
// of its span unset, as many proxies do. It returns "" for other spans.
func (s *Span) UnmarkedFailure() string {
	if s.Kind != "server" || s.Status != "unset" {
		return ""
	}
	for _, key := range StatusCodeKeys {
		code, err := strconv.Atoi(topology.Text(s.Attributes, key))
		if err == nil && code/100 == 5 {
			return "HTTP " + strconv.Itoa(code)
		}
	}
	return ""
}

// New builds the tree of an encoded TracesData message.
func New(id trace.ID, otlp []byte) (*Trace, error) {
	var d decoder
	if err := trace.Walk(otlp, &d); err != nil {
		return nil, err
	}
	t := &Trace{ID: id.String()}
	t.setTimes(d.spans)
	t.arrange(d.spans)
	t.correctSkew()
	t.count()
	t.findCriticalPath()
	return t, nil
}

// setTimes sets the range of the trace, and makes all other times relative to it.
func (t *Trace) setTimes(spans []Span) {
	var start, end int64
	for i := range spans {
		if s := &spans[i]; s.start > 0 {
			start, end = min(cmp.Or(start, s.start), s.start), max(end, s.end, s.start)
		}
	}
	t.Start, t.Duration = time.Unix(0, start).UTC(), time.Duration(end-start)
	for i := range spans {
		s := &spans[i]
		if s.start > 0 {
			s.Offset, s.Duration = time.Duration(s.start-start), time.Duration(max(s.end-s.start, 0))
		}
		for j := range s.Events {
			e := &s.Events[j]
			e.Offset = cmp.Or(e.Offset, time.Duration(start)+s.Offset) - time.Duration(start)
		}
	}
}

// arrange puts the spans in depth-first order. Of several spans with one ID, the first is the parent.
func (t *Trace) arrange(spans []Span) {
	order := make([]int, len(spans))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int {
		return cmp.Or(cmp.Compare(spans[a].Offset, spans[b].Offset), cmp.Compare(spans[a].ID, spans[b].ID))
	})
	known, children := make(map[string]bool, len(spans)), map[string][]int{}
	for _, i := range order {
		known[spans[i].ID] = true
		children[spans[i].ParentID] = append(children[spans[i].ParentID], i)
	}
	t.Spans = make([]Span, 0, len(spans))
	placed := make([]bool, len(spans))
	var place func(i, parent, depth int)
	place = func(i, parent, depth int) {
		if placed[i] {
			return
		}
		at, below := len(t.Spans), children[spans[i].ID]
		delete(children, spans[i].ID)
		placed[i], spans[i].Parent, spans[i].Depth = true, parent, depth
		t.Spans = append(t.Spans, spans[i])
		for _, child := range below {
			place(child, at, depth+1)
		}
		t.Spans[at].End = len(t.Spans)
	}
	for _, i := range children[""] {
		place(i, -1, 0)
	}
	for _, i := range order {
		if parent := spans[i].ParentID; parent != "" && !known[parent] {
			t.Orphans++
			place(i, -1, 0)
		}
	}
	for _, i := range order { // cycles
		place(i, -1, 0)
	}
}

func (t *Trace) count() {
	seen := map[string]bool{}
	for i := range t.Spans {
		if service := t.Spans[i].Service; !seen[service] {
			seen[service], t.Services = true, append(t.Services, service)
		}
	}
	for i := len(t.Spans) - 1; i >= 0; i-- {
		s, failed := &t.Spans[i], 0
		if s.Failed() {
			failed = 1
		}
		t.Errors += failed
		if s.Parent >= 0 {
			t.Spans[s.Parent].ErrorsBelow += s.ErrorsBelow + failed
		}
	}
}
