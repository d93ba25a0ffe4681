package metrics

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/query/internal/planner"
	"github.com/ringctl/ringctl/engine/internal/support/freelist"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// Labels of compare().
const (
	LabelName   = "__name__"
	LabelBucket = "__bucket"
	labelType   = "__meta_type"
	labelError  = "__meta_error"
	tooMany     = "__too_many_values__"
)

// sides are the values of labelType for the other spans and the selected ones.
var sides = [...]string{"baseline", "selection"}

// comparison evaluates compare(): it counts the values of every attribute in the selected spans and in all others.
type comparison struct {
	selection  eval.Condition
	start, end int64 // select only spans that start in [start, end]; both 0: all
	top        int
	onlyRoots  bool // it counts no other spans
	// recount holds the only groups and values that a second pass counts; nil in the first pass.
	recount       map[comparedGroup]*valueSet
	recountedKeys map[traceql.Scope]map[string]bool // of the attributes among them

	extractKey string // see extractSlot
	units      freelist.List[comparedUnit]
}

func newComparison(m *traceql.MetricPipe) (*comparison, error) {
	p, err := eval.NewCondition(m.Selection.Expr)
	return &comparison{
		selection: p, start: m.Start, end: m.End, top: m.TopN, onlyRoots: new(planner.TraceUse).AddMetric(m),
		extractKey: (&traceql.Query{Pipeline: m.Pipeline}).String(),
	}, err
}

// comparison returns the compare() of the query, or nil. It cannot be combined with other functions.
func (p *Plan) comparison() *comparison {
	if len(p.functions) != 1 {
		return nil
	}
	return p.functions[0].comparison
}

// ListsFields reports whether the request needs [columnar.Info.Fields], as compare() does.
func (r *Request) ListsFields() bool {
	p, err := Prepare(Request{Query: r.Query, Start: r.Start, End: r.End, Step: r.Step, Instant: r.Instant})
	return err != nil || p.comparison() != nil
}

// An attribute is tallied if it has more than maxUntallied values, or their series more than maxUntalliedPoints steps.
// Without tallies, a unit keeps up to maxCompared values.
const (
	maxUntallied       = 64
	maxUntalliedPoints = 1 << 14
	maxCompared        = 1000
)

// seriesPerGroup returns how many values of an attribute get a series on each side. With tallies it is the same in all units.
func (c *comparison) seriesPerGroup(p *Plan, attrs int) int {
	if c.recount != nil {
		return max(2*c.top, min(maxCompared, 8*maxUntalliedPoints/p.v.n))
	}
	if p.req.Tally {
		return max(c.top, min(maxUntallied, maxUntalliedPoints/p.v.n))
	}
	return min(maxCompared, max(c.top, MaxValues/(2*p.v.n*attrs+1)))
}

var keyEscapes = strings.NewReplacer(`\\`, `\`, `\"`, `"`)

// unquoteKey returns a key from its form in the name of an attribute. The parser refuses some keys that spans can have.
func unquoteKey(name string) string {
	if len(name) < 2 || name[0] != '"' {
		return name
	}
	return keyEscapes.Replace(name[1 : len(name)-1])
}

// setRecount restricts the comparison to some values.
func (c *comparison) setRecount(tallies []*Tally) {
	c.recount, c.recountedKeys = map[comparedGroup]*valueSet{}, map[traceql.Scope]map[string]bool{}
	for _, scope := range listScopes {
		c.recountedKeys[scope] = map[string]bool{}
	}
	for _, t := range tallies {
		c.recount[t.group()] = newValueSet(t.Fingerprints, t.Dropped)
		for scope, keys := range c.recountedKeys {
			if key, ok := strings.CutPrefix(t.Attr, scope.String()+"."); ok {
				keys[unquoteKey(key)] = true
			}
		}
	}
}

var comparedIntrinsics = [...]traceql.Intrinsic{
	traceql.Name, traceql.Status, traceql.StatusMessage, traceql.Kind,
	traceql.TraceRootName, traceql.TraceRootService, traceql.InstrumentationName, traceql.InstrumentationVersion,
}

// columnAttrs lists the intrinsics and the attributes of spans to count. With an overflow list, the latter are only
// those with some keys.
func (c *comparison) columnAttrs(s *eval.Scan, overflow bool, keys []string) (out []*traceql.Attr) {
	for _, i := range comparedIntrinsics {
		out = append(out, &traceql.Attr{Intrinsic: i})
	}
	if !overflow {
		for _, f := range s.Fields() {
			if f.Scope == columnar.ScopeSpan {
				keys = append(keys, f.Key)
			}
		}
		slices.Sort(keys)
	}
	for _, key := range slices.Compact(keys) {
		if !c.onlyRoots || !s.RootsLack(key) {
			out = append(out, &traceql.Attr{Scope: traceql.ScopeSpan, Name: key})
		}
	}
	return slices.DeleteFunc(out, func(a *traceql.Attr) bool { return c.recount != nil && !c.counts(a.String()) })
}

// counts reports whether this pass counts an attribute on some side.
func (c *comparison) counts(attr string) bool {
	recounted := func(side string) bool { return c.recount[comparedGroup{side, attr}] != nil }
	return c.recount == nil || slices.ContainsFunc(sides[:], recounted)
}

// countsListed reports whether this pass counts attributes of a scope without a column. Those of spans with some sorted
// keys have one.
func (c *comparison) countsListed(scope traceql.Scope, columns []string) bool {
	for key := range c.recountedKeys[scope] {
		if _, found := slices.BinarySearch(columns, key); !found || scope != traceql.ScopeSpan {
			return true
		}
	}
	return c.recount == nil
}

// cutLabels marks an attribute with more values than shown.
func cutLabels(kind, attr string) []eval.Attribute {
	return []eval.Attribute{{Key: labelType, Value: trace.StringValue([]byte(kind))}, {Key: attr, Value: trace.Value{}}, {Key: labelError, Value: trace.StringValue([]byte(tooMany))}}
}

// topCompared keeps the totals and the most frequent values of each attribute and side, and marks attributes with
// further values.
func topCompared(ctx context.Context, series []Series, top int) ([]Series, error) {
	type group struct{ kind, attr string }
	by, said := map[group][]int{}, map[group]bool{}
	if err := sortSeries(ctx, series); err != nil { // decides between equally frequent values
		return nil, err
	}
	var out []Series
	totals := make([]float64, len(series))
	for i := range series {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		for _, v := range series[i].Values {
			totals[i] += v
		}
		l := series[i].Labels
		if len(l) < 2 {
			continue // from a node of another release
		}
		kind := string(l[0].Value.Bytes)
		g := group{kind, l[1].Key}
		if len(l) > 2 {
			said[g] = true
		}
		if len(l) > 2 || kind == "baseline_total" || kind == "selection_total" {
			out = append(out, series[i])
			continue
		}
		by[g] = append(by[g], i)
	}
	for g, list := range by {
		if len(list) > top && !said[g] {
			one := &series[list[0]]
			out = append(out, Series{Labels: cutLabels(g.kind, g.attr), Values: make([]float64, len(one.Values))})
		}
		err := eval.Sort(ctx, list, func(a, b int) int { return cmp.Or(cmp.Compare(totals[b], totals[a]), cmp.Compare(a, b)) })
		if err != nil {
			return nil, err
		}
		for _, i := range list[:min(len(list), top)] {
			out = append(out, series[i])
		}
	}
	return out, nil
}
