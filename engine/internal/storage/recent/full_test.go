package recent

import (
	"bytes"
	"fmt"
	"math"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// spanParts is a span with its resource and scope.
type spanParts struct {
	trace.Span
	resource trace.Resource
	scope    trace.Scope
}

// withLongText returns span number n, in which put places a distinct text.
func withLongText(n, size int, put func(*spanParts, []byte)) []byte {
	s := spanParts{Span: trace.Span{TraceID: trace.ID{1}, SpanID: trace.SpanID{1, byte(n)}}}
	put(&s, fmt.Append(bytes.Repeat([]byte("x"), size), n))
	var b trace.Builder
	b.SetResource(&trace.Group{Raw: trace.AppendResource(nil, &s.resource)})
	b.SetScope(&trace.Group{Raw: trace.AppendScope(nil, &s.scope)})
	b.AddSpan(&s.Span)
	return b.Append(nil)
}

func textAttrs(text []byte) []trace.Attr {
	return []trace.Attr{{Key: []byte("a"), Value: trace.StringValue(text)}}
}

// Wherever a span has long text, the head is full once that part has its share of memory.
func TestLongTextFillsAHead(t *testing.T) {
	testsize.OnlyLong(t)
	s := &Store{cfg: Config{MaxRows: math.MaxInt, TenantBytes: math.MaxInt64}}
	for place, put := range map[string]func(*spanParts, []byte){
		"name":        func(s *spanParts, text []byte) { s.Name = text },
		"status":      func(s *spanParts, text []byte) { s.StatusMessage = text },
		"trace state": func(s *spanParts, text []byte) { s.TraceState = text },
		"value":       func(s *spanParts, text []byte) { s.Attrs = textAttrs(text) },
		"key":         func(s *spanParts, text []byte) { s.Attrs = []trace.Attr{{Key: text}} },
		"second value": func(s *spanParts, text []byte) {
			s.Attrs = append(textAttrs(nil), textAttrs(text)...)
		},
		"event":    func(s *spanParts, text []byte) { s.Events = trace.AppendEvent(nil, &trace.Event{Name: text}) },
		"resource": func(s *spanParts, text []byte) { s.resource.Attrs = textAttrs(text) },
		"scope":    func(s *spanParts, text []byte) { s.scope.Attrs = textAttrs(text) },
	} {
		const want = 24
		h := newHead()
		for !s.isFull(h) && h.rows <= want {
			if n, _, err := h.add(withLongText(h.rows, maxColumnBytes/want, put), 1); n != 1 || err != nil {
				t.Fatalf("%s: got %d spans and %v, want one span", place, n, err)
			}
		}
		if h.rows != want {
			t.Errorf("%s: got a head of %d spans, want %d", place, h.rows, want)
		}
	}
}

func TestLongTextInManyColumnsFillsAHead(t *testing.T) {
	const want = 24
	s, h := &Store{cfg: Config{MaxRows: math.MaxInt, TenantBytes: math.MaxInt64}}, newHead()
	put := func(s *spanParts, text []byte) {
		s.Attrs = []trace.Attr{{Key: fmt.Append(nil, "prompt.", h.rows%8), Value: trace.StringValue(text)}}
	}
	for !s.isFull(h) && h.rows <= want {
		if n, _, err := h.add(withLongText(h.rows, maxColumnsBytes/want, put), 1); n != 1 || err != nil {
			t.Fatalf("got %d spans and %v, want one span", n, err)
		}
	}
	if h.rows != want {
		t.Errorf("got a head of %d spans, want %d", h.rows, want)
	}
}

// Tables that take several row groups of resources.parquet keep their entries and their order.
func TestLargeTables(t *testing.T) {
	var otlp []byte
	for n := range 50 {
		otlp = append(otlp, withLongText(n%40, 150_000, func(s *spanParts, text []byte) {
			s.resource.Attrs, s.scope.Name, s.Start = textAttrs(text), text, uint64(n)
		})...)
	}
	cols, err := NewColumns(otlp)
	if err != nil || len(cols.Resources) != 40 || len(cols.Scopes) != 40 {
		t.Fatalf("got %v, want 40 distinct resources and scopes", err)
	}
	stored, size := sealed(t, t.TempDir(), cols, block.WriterOptions{}), 0
	for scope, want := range map[columnar.Scope][]trace.Group{
		columnar.ScopeResource: cols.Resources, columnar.ScopeInstrumentation: cols.Scopes,
	} {
		table, err := stored.Segments()[0].Table(t.Context(), scope)
		if err != nil || table.Len() != len(want) {
			t.Fatalf("%v: got %v, want %d entries", scope, err, len(want))
		}
		for i := range want {
			size += len(want[i].Raw)
			if !bytes.Equal(table.Entry(i).Raw, want[i].Raw) {
				t.Errorf("%v %d: got other bytes than were sent", scope, i)
			}
		}
	}
	if got := stored.Meta().ResourcesRaw; got != int64(size) {
		t.Errorf("got %d bytes of resources in meta.json, want %d", got, size)
	}
}
