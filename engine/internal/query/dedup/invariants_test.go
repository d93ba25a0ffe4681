package dedup

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// checker checks the invariants of a [division] from the bytes of the spans, which the steps do not read.
type checker struct {
	ctx     context.Context
	o       Options
	matches func(trace.ID) bool // the trace can be in the result
	allUsed bool                // no source has a use that leaves spans to another place

	live     map[*segment]columnar.Bitmap // after the last step
	unmasked map[spanText]bool            // the spans after the first step
}

// spanText identifies a span and its copies.
type spanText struct {
	trace trace.ID
	otlp  string
}

// CheckedUnits is [NewestUnits] with a check of the invariants after every step. It returns the first violation.
func CheckedUnits(
	ctx context.Context, sources []columnar.Source, o Options, limit int, matches func(trace.ID) bool,
) (units []*Unit, err error) {
	k := &checker{ctx: ctx, o: o, matches: matches, live: map[*segment]columnar.Bitmap{}}
	k.allUsed = !slices.ContainsFunc(sources, func(s columnar.Source) bool { return useOf(s) != UseAll })
	c := newDivider(o)
	var violation error
	var last *division
	c.afterStep = func(step string, d *division) {
		if err := k.checkStep(step, d); err != nil && violation == nil {
			violation = fmt.Errorf("after the step %q: %w", step, err)
		}
		last = d
	}
	if units, _, err = c.divide(ctx, sources, limit); err != nil || violation != nil {
		return nil, cmp.Or(violation, err)
	}
	return units, k.checkUnits(last, units)
}

func (k *checker) wanted(d *division, id trace.ID) bool {
	_, chosen := d.chosen[id]
	return k.matches(id) && (d.chosen == nil || chosen)
}

func allRows(n int, live columnar.Bitmap) columnar.Bitmap {
	if live == nil {
		live = columnar.NewBitmap(n)
		live.Fill(n)
	}
	return live.Clone()
}

func (k *checker) spans(seg columnar.Segment, live columnar.Bitmap) (out []spanText, err error) {
	err = seg.Spans(k.ctx, allRows(seg.Info().Rows, live).Append(nil), func(r columnar.RawSpan) error {
		var s trace.Span
		err := trace.DecodeSpan(r.Span, &s)
		out = append(out, spanText{s.TraceID, string(r.Span)})
		return err
	})
	return out, err
}

func (k *checker) unitSpans(u *Unit) ([]spanText, error) {
	seg, err := u.segment(k.ctx)
	if err != nil {
		return nil, err
	}
	return k.spans(seg, u.live)
}

func (k *checker) checkStep(step string, d *division) error {
	kept, holders := map[spanText]bool{}, map[trace.ID]map[*segment]bool{}
	for _, p := range d.segments {
		if err := k.checkMask(p); err != nil {
			return err
		}
		spans, err := k.spans(p.seg, p.live)
		if err != nil {
			return err
		}
		for _, s := range spans {
			if holders[s.trace] == nil {
				holders[s.trace] = map[*segment]bool{}
			}
			kept[s], holders[s.trace][p] = true, true
		}
	}
	if k.unmasked == nil {
		k.unmasked = kept
		return nil
	}
	for _, u := range d.joined {
		spans, err := k.unitSpans(u)
		if err != nil {
			return err
		}
		for _, s := range spans {
			kept[s] = true
		}
	}
	for s := range k.unmasked {
		if k.allUsed && k.wanted(d, s.trace) && !kept[s] {
			return fmt.Errorf("invariant 3: a span of trace %s is lost", s.trace)
		}
	}
	if d.unnumbered {
		return nil
	}
	return k.checkShared(d, holders)
}

// checkMask checks invariant 1.
func (k *checker) checkMask(p *segment) error {
	live := allRows(p.info.Rows, p.live)
	for row := range live.All {
		if (p.lost != nil && p.lost.Has(row)) || (k.live[p] != nil && !k.live[p].Has(row)) {
			return fmt.Errorf("invariant 1: row %d is live, but is hidden or was masked", row)
		}
	}
	k.live[p] = live
	return nil
}

// checkShared checks invariant 2. holders has the segments with live rows of each trace.
func (k *checker) checkShared(d *division, holders map[trace.ID]map[*segment]bool) error {
	traceOf, indexOf := map[int]trace.ID{}, map[trace.ID]int{}
	for _, p := range d.segments {
		listed := map[trace.ID]bool{}
		for _, t := range p.shared {
			id := p.traces.IDs[t.Number]
			other, usedIndex := traceOf[t.Index]
			index, knownTrace := indexOf[id]
			if t.Index >= d.shared || (usedIndex && other != id) || (knownTrace && index != t.Index) {
				return fmt.Errorf("invariant 2: trace %s has the index %d of %d, which is not its own", id, t.Index, d.shared)
			}
			traceOf[t.Index], indexOf[id], listed[id] = id, t.Index, true
		}
		for id, in := range holders {
			if len(in) > 1 && in[p] && k.wanted(d, id) && !listed[id] {
				return fmt.Errorf("invariant 2: trace %s is in %d segments, but not shared in one", id, len(in))
			}
		}
	}
	return nil
}

// checkUnits checks invariant 4.
func (k *checker) checkUnits(d *division, units []*Unit) error {
	seen, unitOf := map[spanText]bool{}, map[trace.ID]*Unit{}
	wholes := map[trace.ID][]unitSpan{}
	for _, u := range units {
		spans, err := k.unitSpans(u)
		if err != nil {
			return err
		}
		for _, s := range spans {
			switch {
			case !k.wanted(d, s.trace):
			case seen[s]:
				return fmt.Errorf("invariant 4: a span of trace %s counts twice", s.trace)
			case k.o.JoinTraces && !k.o.OnlyRoots && unitOf[s.trace] != nil && unitOf[s.trace] != u:
				return fmt.Errorf("invariant 4: trace %s is in two units", s.trace)
			}
			seen[s], unitOf[s.trace] = true, u
			var span trace.Span
			if err := trace.DecodeSpan([]byte(s.otlp), &span); err != nil {
				return err
			}
			wholes[s.trace] = append(wholes[s.trace], unitSpan{span, u})
		}
	}
	for id, spans := range wholes {
		for i := 0; i < len(spans) && k.o.JoinTraces && k.wanted(d, id); i++ {
			if err := k.checkPart(spans[i].unit, spans); err != nil {
				return fmt.Errorf("invariant 4: trace %s: %w", id, err)
			}
		}
	}
	return nil
}

type unitSpan struct {
	trace.Span
	unit *Unit
}

// checkPart checks that a unit shows a trace as all its spans do, as far as the options ask for that. No two of the
// spans start at the same time.
func (k *checker) checkPart(u *Unit, whole []unitSpan) error {
	slices.SortFunc(whole, func(a, b unitSpan) int { return cmp.Compare(a.Start, b.Start) })
	root, end, hasOwnRoot := []byte(nil), uint64(0), false
	for _, s := range slices.Backward(whole) {
		if end = max(end, s.End); s.ParentID == (trace.SpanID{}) {
			root, hasOwnRoot = s.Name, hasOwnRoot || s.unit == u
		}
		isClient := func(c unitSpan) bool {
			return c.SpanID == s.SpanID && c.Kind == trace.SpanKindClient && c.unit != s.unit
		}
		if s.Kind == trace.SpanKindServer && !k.o.NoRootTest && slices.ContainsFunc(whole, isClient) {
			return fmt.Errorf("server span %s lies apart from its client, and may pass for a root", s.SpanID)
		}
	}
	var scan eval.Scan
	defer scan.End()
	if err := u.Begin(k.ctx, &scan); err != nil {
		return err
	}
	traces, err := scan.Segment().Traces(k.ctx)
	if err != nil {
		return err
	}
	sum, err := scan.TraceSummaries(nil)
	if err != nil {
		return err
	}
	n := uint32(slices.Index(traces.IDs, whole[0].TraceID))
	showsRoot := !k.o.OnlyRoots || (k.o.RootNames && (hasOwnRoot || !k.o.SkipsChildren))
	if got := sum.RootName(n); showsRoot && string(got) != string(root) {
		return fmt.Errorf("got the root %q, want %q", got, root)
	}
	got := eval.Times{Start: sum.Start(n), End: sum.End(n)}
	want := eval.Times{Start: int64(whole[0].Start), End: int64(end)}
	if (!k.o.OnlyRoots || k.o.TraceTimes) && got != want {
		return fmt.Errorf("got the times %v, want %v", got, want)
	}
	return nil
}
