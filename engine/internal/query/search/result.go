package search

import (
	"bytes"
	"cmp"
	"slices"
	"sort"

	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/query/tracepart"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Estimated memory without text.
const (
	sizeTrace   = 200
	sizeSet     = 100
	sizeSpan    = 80
	sizeService = 40
)

// size estimates the memory of the trace.
func (t *Trace) size() int64 {
	n := int64(sizeTrace + len(t.Services)*sizeService)
	if t.Part != nil {
		n += int64(len(t.Part.OTLP))
	}
	for i := range t.Services {
		n += 12 * int64(len(t.Services[i].Keys))
	}
	for i := range t.Sets {
		set := &t.Sets[i]
		n += sizeSet + eval.AttributesSize(set.Attrs) + 12*int64(len(set.Keys))
		for k := range set.Spans {
			n += sizeSpan + eval.AttributesSize(set.Spans[k].Attrs)
		}
	}
	return n
}

// Size estimates the memory of the result in bytes.
func (r *Result) Size() int64 {
	if len(r.seen) == len(r.Traces) {
		return r.size
	}
	return sizeOf(r.Traces)
}

func sizeOf(traces []Trace) int64 {
	n := int64(0)
	for i := range traces {
		n += traces[i].size()
	}
	return n
}

// Request asks for traces.
type Request struct {
	Query             string
	Start, End        int64 // Unix ns; traces with a span in [Start, End]; 0: open
	Limit             int   // most traces in the result; 0: DefaultLimit
	SpansPerSet       int   // most spans per spanset; 0: all
	Tenant            string
	Tokens            []ring.TokenRange // only traces with these tokens; nil: all
	IDs               []dedup.IDRange   // only traces with these ids; nil: all
	RecentBlockTokens []ring.TokenRange // see [dedup.Options]
	// SkipServices leaves out the counts per service, which read all spans of the traces.
	SkipServices bool
	// SpanKeys makes the result identify each span that it counts. Results with copies of the same spans can be merged then.
	SpanKeys bool
	// Order repeats [Plan.Order] for the code that divides the request and merges its results.
	Order Order
	// After continues an ordered search behind a trace; nil starts it.
	After *Position
	// Selection makes the search return [Trace.Part] of the one trace in IDs, instead of its matches.
	Selection *tracepart.Selection
}

// DefaultLimit is the limit of requests without one.
const DefaultLimit = 20

// Result is a complete or partial result.
type Result struct {
	Traces  []Trace // newest first, or in the order of the request
	Stats   eval.Stats
	Partial []gap.Gap // what is missing and why; empty: complete

	seen map[trace.ID]struct{} // ids of Traces; used while merging
	size int64                 // of Traces; used while merging
}

// Trace is a trace in a result.
type Trace struct {
	ID          trace.ID
	HasRoot     bool
	RootService string
	RootName    string
	Start, End  int64 // Unix ns
	Sets        []SpanSet
	Services    []ServiceStats // sorted by name
	// Unsure says that a merge could not tell copies from different spans with one ID, or which root is the first. Only
	// an evaluation of the whole trace in one place is then certain to be right.
	Unsure bool
	// Part answers [Request.Selection]. Parts cannot be merged, so the trace is Unsure if several places have one.
	Part *tracepart.Part
}

// SpanSet is a set of matching spans of one trace.
type SpanSet struct {
	Spans    []Span           // the first by start, up to SpansPerSet
	Matched  int              // number of matching spans
	Attrs    []eval.Attribute // values of by() and of aggregates
	Keys     []uint64         // of the matching spans, with [Request.SpanKeys]
	Contents []trace.Content  // one for each key, 0 if unknown; may be nil
}

// Span is a span in a result.
type Span struct {
	ID       trace.SpanID
	Name     string
	Start    int64 // Unix ns
	Duration int64 // ns
	Attrs    []eval.Attribute
}

// ServiceStats counts the spans of one service in a trace.
type ServiceStats struct {
	Name          string
	Spans, Errors int
	Keys          []uint64        // of the spans, with [Request.SpanKeys]
	Contents      []trace.Content // as in [SpanSet]
}

// Merge adds another partial result and combines traces that are in both. It keeps the newest traces up to the limit.
func (r *Result) Merge(o *Result, limit, spansPerSet int) {
	r.Stats.Add(o.Stats)
	r.AddGaps(o.Partial...)
	if len(o.Traces) == 0 {
		return
	}
	if r.seen == nil || len(r.seen) != len(r.Traces) {
		r.seen = make(map[trace.ID]struct{}, len(r.Traces)+len(o.Traces))
		r.see(r.Traces)
		r.size = sizeOf(r.Traces)
	}
	r.size += sizeOf(o.Traces)
	if r.disjoint(o) {
		r.Traces = mergeSorted(r.Traces, o.Traces)
	} else {
		r.join(o, spansPerSet)
	}
	r.see(o.Traces)
	if limit > 0 && len(r.Traces) > limit {
		for i := limit; i < len(r.Traces); i++ {
			delete(r.seen, r.Traces[i].ID)
			r.size -= r.Traces[i].size()
		}
		r.Traces = r.Traces[:limit]
	}
}

func (r *Result) see(list []Trace) {
	for i := range list {
		r.seen[list[i].ID] = struct{}{}
	}
}

func (r *Result) disjoint(o *Result) bool {
	for i := range o.Traces {
		if _, ok := r.seen[o.Traces[i].ID]; ok || i > 0 && o.Traces[i].compare(&o.Traces[i-1]) < 0 {
			return false
		}
	}
	return true
}

// join merges results with common traces.
func (r *Result) join(o *Result, spansPerSet int) {
	at := make(map[trace.ID]int, len(r.Traces))
	for i := range r.Traces {
		at[r.Traces[i].ID] = i
	}
	for i := range o.Traces {
		if k, ok := at[o.Traces[i].ID]; ok {
			r.Traces[k].merge(&o.Traces[i], spansPerSet)
		} else {
			at[o.Traces[i].ID] = len(r.Traces)
			r.Traces = append(r.Traces, o.Traces[i])
		}
	}
	sort.Slice(r.Traces, func(i, j int) bool { return r.Traces[i].compare(&r.Traces[j]) < 0 })
}

// compare orders traces by start, newest first.
func (t *Trace) compare(o *Trace) int {
	if t.Start != o.Start {
		return cmp.Compare(o.Start, t.Start)
	}
	return bytes.Compare(t.ID[:], o.ID[:])
}

// mergeSorted merges b into a from the end, so that only the traces behind an insertion move.
func mergeSorted(a, b []Trace) []Trace {
	i, j := len(a)-1, len(b)-1
	a = append(a, b...)
	for k := len(a) - 1; j >= 0 && i >= 0; k-- {
		if a[i].compare(&b[j]) > 0 {
			a[k] = a[i]
			i--
		} else {
			a[k] = b[j]
			j--
		}
	}
	copy(a, b[:j+1])
	return a
}

func (t *Trace) merge(o *Trace, spansPerSet int) {
	rootsDiffer := t.HasRoot && o.HasRoot && (t.RootService != o.RootService || t.RootName != o.RootName)
	t.Unsure = t.Unsure || o.Unsure || rootsDiffer || o.Part != nil
	if o.HasRoot && (!t.HasRoot || o.Start < t.Start) {
		t.HasRoot, t.RootService, t.RootName = true, o.RootService, o.RootName
	}
	t.Start, t.End = eval.EarlierStart(t.Start, o.Start), max(t.End, o.End)
	for _, set := range o.Sets {
		k := t.setLike(set.Attrs)
		if k < 0 {
			t.Sets = append(t.Sets, set)
			continue
		}
		t.Unsure = t.Sets[k].merge(&set, spansPerSet) || t.Unsure
	}
	for _, sv := range o.Services {
		i := sort.Search(len(t.Services), func(i int) bool { return t.Services[i].Name >= sv.Name })
		if i < len(t.Services) && t.Services[i].Name == sv.Name {
			t.Unsure = t.Services[i].merge(&sv) || t.Unsure
			continue
		}
		t.Services = append(t.Services, ServiceStats{})
		copy(t.Services[i+1:], t.Services[i:])
		t.Services[i] = sv
	}
}

// setLike returns the index of the set with equal attributes, or -1.
func (t *Trace) setLike(attrs []eval.Attribute) int {
	for i := range t.Sets {
		if sameAttributes(t.Sets[i].Attrs, attrs) {
			return i
		}
	}
	return -1
}

func sameAttributes(a, b []eval.Attribute) bool {
	if len(a) != len(b) {
		return false
	}
	for i := range a {
		if a[i].Key != b[i].Key || a[i].Value.Kind != b[i].Value.Kind || a[i].Value.Int != b[i].Value.Int ||
			!bytes.Equal(a[i].Value.Bytes, b[i].Value.Bytes) {
			return false
		}
	}
	return true
}

// addSpans adds the spans that are not shown yet.
func (x *SpanSet) addSpans(spans []Span, spansPerSet int) {
	unmatched := slices.Clone(x.Spans) // each is the copy of one span at most
	for _, sp := range spans {
		at := slices.IndexFunc(unmatched, func(o Span) bool {
			return o.ID == sp.ID && o.Start == sp.Start && o.Duration == sp.Duration && o.Name == sp.Name
		})
		if at < 0 {
			x.Spans = append(x.Spans, sp)
		} else {
			unmatched = slices.Delete(unmatched, at, at+1)
		}
	}
	sort.SliceStable(x.Spans, func(i, j int) bool { return x.Spans[i].Start < x.Spans[j].Start })
	if spansPerSet > 0 && len(x.Spans) > spansPerSet {
		x.Spans = x.Spans[:spansPerSet]
	}
}

// AddGaps records what the result lacks.
func (r *Result) AddGaps(gaps ...gap.Gap) {
	r.Partial = append(r.Partial, gaps...)
}
