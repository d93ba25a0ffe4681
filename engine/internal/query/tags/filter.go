package tags

import (
	"context"
	"strings"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/query/internal/planner"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// filter selects the spans whose tags are listed.
type filter struct {
	pipe       *eval.Pipeline // nil: every span
	needs      readplan.Needs // of pipe
	candidates *dedup.Candidates
	use        planner.TraceUse
	series     planner.SeriesUse
	noChildren bool // it matches only root spans
	start, end int64
	share      *Traces // nil: all
}

// newFilter compiles the filter of a request and ignores what is incomplete. It fails only for queries that are too
// long, and at the end of ctx.
func newFilter(ctx context.Context, text string, start, end int64) (*filter, error) {
	f := &filter{start: start, end: end}
	if len(text) > traceql.MaxQueryBytes {
		_, err := traceql.Parse(text)
		return nil, err
	}
	q := lenient(ctx, text)
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if q == nil || matchesAll(q.Pipeline) {
		return f, nil
	}
	pipe, err := eval.NewPipeline(q.Pipeline)
	if err != nil {
		return f, nil // valid, but not supported: list the tags of all spans
	}
	if f.candidates, err = dedup.NewCandidates(q.Pipeline); err != nil {
		return f, nil
	}
	f.pipe = &pipe
	f.needs.AddStage(q.Pipeline)
	f.series.AddStages(q.Pipeline.Stages...)
	f.noChildren = f.use.AddStages(q.Pipeline.Stages...)
	return f, nil
}

func matchesAll(p *traceql.Pipeline) bool {
	if p == nil || len(p.Stages) != 1 {
		return p == nil || len(p.Stages) == 0
	}
	f, ok := p.Stages[0].(*traceql.Filter)
	if !ok || f.Expr == nil {
		return ok
	}
	lit, ok := f.Expr.(*traceql.Lit)
	return ok && lit.Value.Type == traceql.TypeBool && lit.Value.Bool()
}

// collector collects the keys or values of spans.
type collector interface {
	// visit adds those of the rows (nil: all in the segment).
	visit(s *eval.Scan, rows columnar.Bitmap) (done bool, err error)
	// complete reports whether the segment has nothing new. It neither evaluates the filter nor reads data pages.
	complete(s *eval.Scan) (bool, error)
	// visitsAll reports whether no limit can end the visits early, so that their order does not matter.
	visitsAll() bool
	// rowNeeds returns what visit reads for some rows of a segment.
	rowNeeds() readplan.Needs
	// readAhead announces what filtering and visiting the units reads.
	readAhead(ctx context.Context, f *filter, units []*dedup.Unit) (_ context.Context, end func())
}

// each visits every segment, usually the newest block first, with the matching rows (nil: all), until the collector is
// done. The scan is only valid during the call. Segments that fail leave gaps.
func (f *filter) each(
	ctx context.Context, sources []columnar.Source, st *eval.Stats, c collector,
) (gaps []gap.Gap, err error) {
	meter, outer := &columnar.Meter{}, columnar.MeterFrom(ctx)
	ctx = columnar.WithMeter(ctx, meter)
	defer func() {
		st.Bytes, st.Reads = meter.Total()
		outer.Add(st.Bytes)
	}()
	units, err := f.units(ctx, sources)
	if err != nil {
		return nil, err
	}
	dedup.SortByBlock(units)
	if f.pipe == nil && c.visitsAll() {
		units = f.withEdgesLast(units)
	}
	ctx, endEdges := f.readEdgesAhead(ctx, c, units)
	defer endEdges()
	ctx, end := c.readAhead(ctx, f, units)
	defer end()
	var s eval.Scan
	for _, u := range units {
		done, err := f.run(ctx, u, &s, st, c)
		switch {
		case ctx.Err() != nil:
			return nil, ctx.Err()
		case budget.IsExceeded(err):
			return nil, err
		case err != nil:
			gaps = append(gaps, u.Gap(err))
		case done:
			return gaps, nil
		}
	}
	return gaps, nil
}

func (f *filter) needsTraces() bool { return f.use != planner.TraceUse{} }

// units returns every segment as a unit, because copies of a span have the same tags. Only filters that need whole
// traces require joined traces.
func (f *filter) units(ctx context.Context, sources []columnar.Source) ([]*dedup.Unit, error) {
	if f.needsTraces() {
		o := dedup.Options{Start: f.start, End: f.end, Candidates: f.candidates, LazyFields: true}
		o.SetUse(f.use)
		if t := f.share; t != nil {
			o.Tenant, o.Tokens, o.RecentBlockTokens, o.IDs = t.Tenant, t.Tokens, t.RecentBlockTokens, t.IDs
		}
		return dedup.Units(ctx, sources, o)
	}
	return dedup.SegmentUnits(ctx, sources, f.start, f.end), nil
}

func (f *filter) run(ctx context.Context, u *dedup.Unit, s *eval.Scan, st *eval.Stats, c collector) (done bool, err error) {
	ctx, end := budget.Step(ctx)
	defer end()
	defer s.End()
	if err := u.Begin(ctx, s); err != nil {
		return false, err
	}
	st.Segments++
	atEdge := !f.covers(s.Info)
	if f.pipe == nil && !atEdge {
		if s.NearHidden() || u.Whole() == nil {
			return c.visit(s, s.Rows())
		}
		return c.visit(s, nil)
	}
	if f.pipe != nil {
		st.Traces, st.Spans = st.Traces+int64(s.Info.Traces), st.Spans+int64(s.Len)
	}
	if complete, err := c.complete(s); err != nil || complete {
		st.Skipped++
		return false, err
	}
	rows, err := f.matches(s, st)
	if err == nil && atEdge && !rows.Empty() {
		rows, err = f.inRange(s, rows)
	}
	if err != nil || rows.Empty() {
		return false, err
	}
	return c.visit(s, rows)
}

// matches returns the rows that pass the filter.
func (f *filter) matches(s *eval.Scan, st *eval.Stats) (columnar.Bitmap, error) {
	if f.pipe == nil {
		return s.Rows(), nil
	}
	share, err := f.pipe.Share(s)
	if err != nil || share == 0 {
		st.Skipped++
		return nil, err
	}
	rows := s.Bitmap()
	copy(rows, s.Rows())
	out, err := f.pipe.Run(s, eval.Spansets{Rows: rows})
	return out.Rows, err
}

// lenient parses a query that is still being typed: it drops conditions that are incomplete or invalid. It returns nil
// if no condition is left, and at the end of ctx.
func lenient(ctx context.Context, text string) *traceql.Query {
	q, err := traceql.Parse(text)
	if err != nil {
		body, ok := onlyFilter(text)
		if !ok {
			return nil
		}
		if body = repair(ctx, body, 0); body == "" {
			return nil
		}
		if q, err = traceql.Parse("{" + body + "}"); err != nil {
			return nil
		}
	}
	if m, ok := q.Metric.(*traceql.MetricPipe); ok {
		q.Pipeline = m.Pipeline
	}
	if q.Pipeline == nil {
		return nil
	}
	dropUnfinished(q.Pipeline)
	return q
}

// dropUnfinished removes an attribute at the end whose operator is still missing.
func dropUnfinished(p *traceql.Pipeline) {
	if len(p.Stages) != 1 {
		return
	}
	f, ok := p.Stages[0].(*traceql.Filter)
	if !ok {
		return
	}
	last := &f.Expr
	for {
		b, ok := (*last).(*traceql.Binary)
		if !ok || !b.Op.Boolean() {
			break
		}
		if _, bare := b.Right.(*traceql.Attr); bare {
			*last = b.Left
			return
		}
		last = &b.Right
	}
	if _, bare := f.Expr.(*traceql.Attr); bare {
		f.Expr = nil
	}
}

// onlyFilter returns the text between the braces of a query that consists of one filter. The closing brace may be
// missing.
func onlyFilter(text string) (body string, ok bool) {
	body, ok = strings.CutPrefix(strings.TrimSpace(text), "{")
	if !ok {
		return "", false
	}
	end := len(body)
	for i := 0; i < len(body); i = skipToken(body, i) {
		if body[i] == '}' {
			end = i
			break
		}
	}
	return body[:end], end == len(body) || strings.TrimSpace(body[end+1:]) == ""
}

// skipToken returns the position after a string, or after one byte of anything else.
func skipToken(s string, i int) int {
	quote := s[i]
	if quote != '"' && quote != '`' {
		return i + 1
	}
	for i++; i < len(s); i++ {
		switch {
		case s[i] == '\\' && quote == '"':
			i++
		case s[i] == quote:
			return i + 1
		}
	}
	return len(s)
}

// repair keeps the valid conditions of a boolean expression.
func repair(ctx context.Context, body string, depth int) string {
	if depth > traceql.MaxDepth {
		return ""
	}
	var any []string
	for _, group := range splitTop(body, "||") {
		var all []string
		for _, term := range splitTop(group, "&&") {
			if ctx.Err() != nil {
				return ""
			}
			if term = repairTerm(ctx, term, depth); term != "" {
				all = append(all, term)
			}
		}
		if len(all) > 0 {
			any = append(any, strings.Join(all, " && "))
		}
	}
	return strings.Join(any, " || ")
}

// repairTerm returns a condition if it is valid, the valid part of one in parentheses, or an empty string.
func repairTerm(ctx context.Context, term string, depth int) string {
	term = strings.TrimSpace(term)
	if term == "" {
		return ""
	}
	if q, err := traceql.Parse("{" + term + "}"); err == nil && q.Pipeline != nil && len(q.Pipeline.Stages) == 1 {
		return term
	}
	inner, ok := strings.CutPrefix(term, "(")
	if !ok {
		return ""
	}
	if inner = repair(ctx, strings.TrimSuffix(inner, ")"), depth+1); inner == "" {
		return ""
	}
	return "(" + inner + ")"
}

// splitTop splits at an operator outside of parentheses and strings.
func splitTop(s, op string) []string {
	var parts []string
	from, depth := 0, 0
	for i := 0; i < len(s); {
		switch {
		case s[i] == '(':
			depth++
		case s[i] == ')':
			depth--
		case depth == 0 && strings.HasPrefix(s[i:], op):
			parts = append(parts, s[from:i])
			i += len(op)
			from = i
			continue
		}
		i = skipToken(s, i)
	}
	return append(parts, s[from:])
}
