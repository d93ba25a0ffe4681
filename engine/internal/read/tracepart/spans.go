// Package tracepart reduces a trace for a lookup: [Filter] selects spans by TraceQL, and [Pruner] replaces similar
// spans by summaries. Traces are OTLP TracesData.
//
// Both read a trace as a stream, up to three times. Their memory follows their result and the spans that have children,
// so a trace of millions of leaves needs little. They take it from the budget of their context.
package tracepart

import (
	"context"
	"encoding/binary"

	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Spans calls visit with parts of a trace that together have each span once. A part is valid until visit returns. The
// trace may have grown since the last call.
type Spans func(visit func(otlp []byte) error) error

// InMemory returns the spans of an encoded trace.
func InMemory(otlp []byte) Spans {
	return func(visit func([]byte) error) error { return visit(otlp) }
}

// walk passes each span to a function, and the resources and scopes to out unless that is nil.
func (all Spans) walk(ctx context.Context, out *output, span func(raw []byte) error) error {
	return all(func(otlp []byte) error { return trace.Walk(otlp, &walker{ctx: ctx, out: out, span: span}) })
}

type walker struct {
	ctx   context.Context
	out   *output
	span  func(raw []byte) error
	spans int
}

// Resource implements trace.Visitor.
func (w *walker) Resource(g *trace.Group) error {
	if w.out != nil {
		w.out.resource.set(g)
	}
	return nil
}

// Scope implements trace.Visitor.
func (w *walker) Scope(g *trace.Group) error {
	if w.out != nil {
		w.out.scope.set(g)
	}
	return nil
}

// Span implements trace.Visitor.
func (w *walker) Span(raw []byte) error {
	w.spans++
	if w.spans%1024 == 0 && w.ctx.Err() != nil {
		return w.ctx.Err()
	}
	return w.span(raw)
}

// output collects the spans of a result. It copies a resource or a scope only when one of its spans is kept.
type output struct {
	memory          *budget.Budget
	b               trace.Builder
	resource, scope pendingGroup
}

type pendingGroup struct {
	trace.Group
	isNew bool
}

func (p *pendingGroup) set(g *trace.Group) {
	p.Group = trace.Group{Raw: g.Raw, SchemaURL: g.SchemaURL, Unknown: append(p.Unknown[:0], g.Unknown...)}
	p.isNew = true
}

// sizeKept is the memory of a span in a [trace.Builder], apart from its bytes.
const sizeKept = 64

// add keeps a span, with the current resource and scope.
func (o *output) add(raw []byte) error {
	before := o.b.Bytes()
	if o.resource.isNew {
		o.b.SetResource(&o.resource.Group)
	}
	if o.resource.isNew || o.scope.isNew {
		o.b.SetScope(&o.scope.Group)
	}
	o.resource.isNew = false
	o.scope.isNew = false
	if _, err := o.b.Add(raw); err != nil {
		return err
	}
	return o.memory.Take(sizeKept + 2*int64(o.b.Bytes()-before)) // here and in the encoded result
}

func number(id trace.SpanID) uint64 { return binary.BigEndian.Uint64(id[:]) }
