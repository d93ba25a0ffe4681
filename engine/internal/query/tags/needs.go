package tags

import (
	"context"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// readAhead implements collector.
func (c *valueCollector) readAhead(ctx context.Context, f *filter, units []*dedup.Unit) (context.Context, func()) {
	needs := f.needs.Clone()
	if f.pipe == nil && inTable(c.attr) {
		needs.Services = c.attr.Name == columnar.ServiceAttr
		needs.Tables = !needs.Services || c.attr.Scope == traceql.ScopeInstrumentation
	} else {
		needs.AddAttr(c.attr)
	}
	return planUnits(ctx, paceOf(c.maxStale), needs, units)
}

// visitsAll implements collector. A list of values is limited, and prefers the newest.
func (*valueCollector) visitsAll() bool { return false }

// rowNeeds implements collector.
func (c *valueCollector) rowNeeds() (needs readplan.Needs) {
	needs.AddAttr(c.attr)
	return needs
}

// readAhead implements collector. With a filter, the columns of the keys that no matching span has
// had so far are read in each segment with a match.
func (c *keyCollector) readAhead(ctx context.Context, f *filter, units []*dedup.Unit) (context.Context, func()) {
	if f.pipe == nil {
		return planUnits(ctx, paceOf(c.req.MaxStale), readplan.Needs{Tables: c.wantsTables()}, units)
	}
	ctx, endKeys := planUnits(ctx, readplan.OnMatch, c.rowNeeds(), units)
	ctx, endFilter := planUnits(ctx, paceOf(c.req.MaxStale), f.needs, units)
	return ctx, func() { endFilter(); endKeys() }
}

func (c *keyCollector) wantsTables() bool {
	return c.wants(columnar.ScopeResource) || c.wants(columnar.ScopeInstrumentation)
}

// rowNeeds implements collector.
func (c *keyCollector) rowNeeds() readplan.Needs {
	keys := readplan.Needs{Tables: c.wantsTables(), Attributes: c.wants(columnar.ScopeSpan), OnlyRoots: c.noChildren}
	if c.req.MaxStale == 0 {
		keys.Known = c.knows
	}
	for scope, column := range map[columnar.Scope]string{
		columnar.ScopeResource: columnar.KeyResource, columnar.ScopeInstrumentation: columnar.KeyScope,
		columnar.ScopeEvent: columnar.KeyEvents, columnar.ScopeLink: columnar.KeyLinks,
	} {
		if c.wants(scope) {
			keys.Add(columnar.ScopeIntrinsic, column)
		}
	}
	return keys
}

func planUnits(ctx context.Context, pace readplan.Pace, needs readplan.Needs, units []*dedup.Unit) (context.Context, func()) {
	return readplan.Begin(ctx, pace, needs, func() []readplan.Step { return dedup.Steps(units) })
}

func paceOf(maxStale int) readplan.Pace {
	if maxStale > 0 {
		return readplan.UntilDone
	}
	return readplan.All
}

// inTable reports whether the tables of a block have all values of an attribute.
func inTable(a *traceql.Attr) bool {
	if a.Intrinsic != traceql.NotIntrinsic {
		return a.Intrinsic == traceql.InstrumentationName || a.Intrinsic == traceql.InstrumentationVersion
	}
	return a.Scope == traceql.ScopeResource || a.Scope == traceql.ScopeInstrumentation
}
