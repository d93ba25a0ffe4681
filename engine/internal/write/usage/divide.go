package usage

import (
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/support/naming"
)

// share is the bytes of an export that belong to one series.
type share struct {
	values string // of the labels, joined
	bytes  int64
}

// divide returns the shares of an export in the order of their first span. The spans of a resource divide its bytes and
// those of its scopes evenly.
func (l *layout) divide(otlp []byte) []share {
	d := divider{layout: l, index: map[string]int{}, ofResource: make([][]byte, len(l.dimensions))}
	_ = trace.Walk(otlp, &d) // it is valid
	d.endResource()
	return d.shares
}

// divider implements trace.Visitor.
type divider struct {
	*layout
	shares []share
	index  map[string]int // in shares

	// Of the current resource.
	ofResource [][]byte // values by dimension
	common     int64    // bytes outside of spans
	spans      []int    // their shares

	span   trace.Span
	values [][]byte
	key    []byte
}

// fieldSize returns the size of a field with tag and length, 0 for an absent one.
func fieldSize(b []byte) int64 {
	if b == nil {
		return 0
	}
	return int64(1 + protowire.SizeBytes(len(b)))
}

// Resource implements trace.Visitor.
func (d *divider) Resource(g *trace.Group) error {
	d.endResource()
	d.common, d.spans = fieldSize(g.Raw)+fieldSize(g.SchemaURL), d.spans[:0]
	clear(d.ofResource)
	trace.EachResourceAttr(g.Raw, func(a *trace.Attr) { d.take(d.ofResource, a, false) })
	return nil
}

// Scope implements trace.Visitor.
func (d *divider) Scope(g *trace.Group) error {
	const framing = 2 // as Tempo counts it
	d.common += framing + fieldSize(g.Raw) + fieldSize(g.SchemaURL)
	return nil
}

// take sets the values that an attribute is the first to have. Only strings that are not empty count.
func (d *divider) take(values [][]byte, a *trace.Attr, ofSpan bool) {
	if a.Value.Kind != trace.KindString || len(a.Value.Bytes) == 0 {
		return
	}
	for i := range d.dimensions {
		if x := &d.dimensions[i]; values[i] == nil && x.Attribute == string(a.Key) && (ofSpan && x.Span || !ofSpan && x.Resource) {
			values[i] = a.Value.Bytes
		}
	}
}

// Span implements trace.Visitor.
func (d *divider) Span(raw []byte) error {
	var at int
	if d.inSpans || len(d.spans) == 0 {
		at = d.shareOf(raw)
	} else {
		at = d.spans[0]
	}
	d.shares[at].bytes += fieldSize(raw)
	d.spans = append(d.spans, at)
	return nil
}

// shareOf returns the share of a span. Its attributes replace those of the resource.
func (d *divider) shareOf(raw []byte) int {
	d.values = append(d.values[:0], make([][]byte, len(d.dimensions))...)
	if d.inSpans && trace.DecodeSpan(raw, &d.span) == nil {
		for i := range d.span.Attrs {
			d.take(d.values, &d.span.Attrs[i], true)
		}
	}
	d.key = d.key[:0]
	for i, v := range d.values {
		if v == nil {
			v = d.ofResource[i]
		}
		if i > 0 {
			d.key = append(d.key, separator...)
		}
		if v == nil {
			d.key = append(d.key, missing...)
		} else {
			d.key = append(d.key, naming.Printable(string(v))...)
		}
	}
	at, ok := d.index[string(d.key)]
	if !ok {
		at, d.shares = len(d.shares), append(d.shares, share{values: string(d.key)})
		d.index[d.shares[at].values] = at
	}
	return at
}

func (d *divider) endResource() {
	for i, at := range d.spans {
		n := int64(len(d.spans))
		if d.shares[at].bytes += d.common / n; int64(i) < d.common%n {
			d.shares[at].bytes++
		}
	}
}
