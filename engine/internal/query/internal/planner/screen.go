package planner

import (
	"cmp"
	"context"
	"math"
	"sync"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// Screen is a necessary condition on a whole trace that a few values of each part decide. Testing it is much cheaper
// than comparing and joining the spans of the parts, and copies of spans cannot make a trace fail it:
//
//   - The duration follows from the first start and the last end of the parts.
//   - The root of the whole is also the root of its own part. If the whole has none, no part has.
//   - A spanset has no more spans than pass the first filter in all parts together.
type Screen struct {
	duration, count bounds
	spans, root     eval.Condition // nil: true
	needs           readplan.Needs
}

// bounds is a closed range.
type bounds struct{ low, high int64 }

var unbounded = bounds{math.MinInt64, math.MaxInt64}

// narrow restricts the range to the x with "x op operand", if the operand is a whole number.
func (b *bounds) narrow(op traceql.Op, operand traceql.Static) {
	if operand.Type != traceql.TypeInt && operand.Type != traceql.TypeDuration {
		return
	}
	switch n := operand.Int; op { // an overflow leaves the range as it is
	case traceql.OpGt:
		b.low = max(b.low, n+1)
	case traceql.OpGe:
		b.low = max(b.low, n)
	case traceql.OpLt:
		b.high = min(b.high, n-1)
	case traceql.OpLe:
		b.high = min(b.high, n)
	case traceql.OpEq:
		b.low, b.high = max(b.low, n), min(b.high, n)
	}
}

// NewScreen derives the condition from a pipeline. It returns nil if it finds none of the three kinds.
func NewScreen(p *traceql.Pipeline) (*Screen, error) {
	c := &Screen{duration: unbounded, count: unbounded}
	var first traceql.Field
	for i, stage := range p.Stages {
		if f, ok := stage.(*traceql.Filter); ok && i == 0 {
			first = f.Expr
		}
		if f, ok := stage.(*traceql.ScalarFilter); ok {
			a, isAggregate := f.Left.(*traceql.Aggregate)
			if n, ok := f.Right.(*traceql.Number); ok && isAggregate && a.Func == traceql.Count {
				c.count.narrow(f.Op, n.Value)
			}
		}
	}
	root := operands(first, func(f traceql.Field) bool {
		tested, op, operand := comparedIntrinsic(f)
		if tested == traceql.TraceDuration {
			c.duration.narrow(op, operand)
		}
		return tested == traceql.TraceRootName || tested == traceql.TraceRootService
	})
	switch {
	case c.duration != unbounded:
		c.needs.AddSummaries()
	case root == nil && c.count.low <= 1:
		return nil, nil
	}
	return c, cmp.Or(c.compile(&c.spans, ownConditions(first)), c.compile(&c.root, root))
}

// comparedIntrinsic recognizes "intrinsic op literal".
func comparedIntrinsic(f traceql.Field) (traceql.Intrinsic, traceql.Op, traceql.Static) {
	if x, ok := f.(*traceql.Binary); ok {
		a, isAttr := x.Left.(*traceql.Attr)
		if lit, isLit := x.Right.(*traceql.Lit); isAttr && isLit && !a.Parent {
			return a.Intrinsic, x.Op, lit.Value
		}
	}
	return traceql.NotIntrinsic, 0, traceql.Static{}
}

func (c *Screen) compile(dst *eval.Condition, f traceql.Field) (err error) {
	if f != nil {
		c.needs.AddExpr(f)
		*dst, err = eval.NewCondition(f)
	}
	return err
}

// screened sums up the parts of a trace.
type screened struct {
	start, end, spans int64
	hasRoot           bool // some part passes the condition on the root
}

const sizeScreened = 32

// MatchShared returns the shared traces that can be in the result, by index.
func (c *Screen) MatchShared(
	ctx context.Context, segments []Segment, sharedTraces int, run Runner,
) (columnar.Bitmap, error) {
	memory := budget.FromContext(ctx).Part()
	defer memory.Release()
	if err := memory.Take(sizeScreened * int64(sharedTraces)); err != nil {
		return nil, err
	}
	wholes := make([]screened, sharedTraces)
	for i := range wholes {
		wholes[i].end = math.MinInt64
	}
	var mu sync.Mutex
	add := func(index int, part screened) {
		mu.Lock()
		defer mu.Unlock()
		t := &wholes[index]
		t.start, t.end = eval.EarlierStart(t.start, part.start), max(t.end, part.end)
		t.spans, t.hasRoot = t.spans+part.spans, t.hasRoot || part.hasRoot
	}
	ctx, end := announceShared(ctx, c.needs, segments)
	defer end()
	hasShared := func(i int) bool { return len(segments[i].Shared) > 0 }
	err := scanEach(ctx, segments, run, hasShared, func(i int, s *eval.Scan) error { return c.read(s, segments[i], add) })
	out := columnar.NewBitmap(sharedTraces)
	for i, t := range wholes {
		if d := t.end - t.start; t.hasRoot && t.spans >= max(c.count.low, 1) && c.duration.low <= d && d <= c.duration.high {
			out.Set(uint32(i))
		}
	}
	return out, err
}

// read passes on the parts of shared traces that have live rows in a segment.
func (c *Screen) read(s *eval.Scan, p Segment, add func(index int, part screened)) error {
	rows, err := p.sharedRows(s)
	if err != nil {
		return err
	}
	spans, ofSpans := passing(s, c.spans, rows)
	rooted, ofRoots := passing(s, c.root, rows)
	live, ofTraces := s.TracesOf(rows)
	err = cmp.Or(ofSpans, ofRoots, ofTraces)
	var times *eval.TraceSummaries
	if err == nil && c.duration != unbounded {
		times, err = s.TraceTimes(live)
	}
	if err != nil {
		return err
	}
	var list []uint32
	count := func(t Shared, rows columnar.Bitmap) int64 {
		list = s.TraceRows(t.Number, rows, list[:0])
		return int64(len(list))
	}
	for _, t := range p.Shared {
		if !live.Has(t.Number) {
			continue
		}
		part := screened{spans: count(t, spans), hasRoot: c.root == nil || count(t, rooted) > 0}
		if times != nil {
			part.start, part.end = times.Start(t.Number), times.End(t.Number)
		}
		add(t.Index, part)
	}
	return nil
}
