package search

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/query/internal/planner"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// Order selects and sorts the traces of a search. The zero value returns any matching traces, and prefers new ones.
type Order string

// The values of the hint order. Traces with equal times are sorted by id.
const (
	Slowest Order = "slowest" // by the time from the first start of a span to the last end
	Newest  Order = "newest"  // by the first start
	Oldest  Order = "oldest"
)

// Margin is the least time around the range of a search whose blocks complete its traces. Without it, the position of a
// trace would change when its blocks are merged.
const Margin = planner.TraceMargin

// OrderOf returns the order that the hints of a query ask for.
func OrderOf(q *traceql.Query) (Order, error) {
	h, ok := q.Hint("order")
	if !ok {
		return "", nil
	}
	o := Order(h.Str)
	if h.Type != traceql.TypeString || o != Slowest && o != Newest && o != Oldest {
		return "", &eval.UnsupportedError{What: fmt.Sprintf(`this value of the hint order; use %q, %q or %q`, Slowest, Newest, Oldest)}
	}
	return o, nil
}

// Position is the place of a trace in an [Order]. It does not depend on where the trace is stored.
type Position struct {
	Key int64 // lower comes first
	ID  trace.ID
}

// Position returns the place of a trace.
func (o Order) Position(t *Trace) Position { return Position{o.key(t.Start, t.End), t.ID} }

// key treats a trace without a start as the oldest and fastest one.
func (o Order) key(start, end int64) int64 {
	start = max(start, 0)
	switch {
	case o == Newest:
		return -start
	case o == Oldest:
		return start
	case start == 0 || end < start:
		return 0
	}
	return start - end
}

func (p Position) compare(o Position) int {
	return cmp.Or(cmp.Compare(p.Key, o.Key), bytes.Compare(p.ID[:], o.ID[:]))
}

// Merge is [Result.Merge] for results in the order.
func (o Order) Merge(into, from *Result, limit, spansPerSet int) {
	if o == "" {
		into.Merge(from, limit, spansPerSet)
		return
	}
	into.Merge(from, 0, spansPerSet)
	o.Sort(into)
	if limit > 0 && len(into.Traces) > limit {
		into.Traces = into.Traces[:limit]
	}
}

// Sort puts the traces of a result in the order.
func (o Order) Sort(r *Result) {
	slices.SortFunc(r.Traces, func(a, b Trace) int { return o.Position(&a).compare(o.Position(&b)) })
	r.seen = nil
}
