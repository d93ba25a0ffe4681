package executor

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/support/panics"
)

// broken panics when its columns are read.
type broken struct{ columnar.Segment }

func (broken) Name() string                   { return "broken" }
func (b broken) Segments() []columnar.Segment { return []columnar.Segment{b} }
func (broken) Columns([]columnar.Column, columnar.Scope, string) []columnar.Column {
	var none []int
	_ = none[len(none)]
	return nil
}

func (broken) Find(context.Context, trace.ID, []uint32) ([]uint32, error) {
	var none []int
	_ = none[len(none)]
	return nil, nil
}

func TestPanicsBecomeErrors(t *testing.T) {
	var b querytest.MemoryBuilder
	var otlp trace.Builder
	otlp.SetResource(&trace.Group{})
	otlp.SetScope(&trace.Group{})
	otlp.AddSpan(&trace.Span{TraceID: trace.ID{1}, SpanID: trace.SpanID{1}, Name: []byte("a"), Start: 5e9, End: 6e9})
	if err := trace.Walk(otlp.Append(nil), &b); err != nil {
		t.Fatal(err)
	}
	whole, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	src := []columnar.Source{broken{whole}, whole}
	var internal *panics.Error
	a, err := NewQuery(&query.Request{Search: &search.Request{Query: "{ name = `a` }"}}, nil, src[:1]).Run(t.Context(), 2)
	if err != nil || len(a.Search.Partial) != 1 ||
		!strings.Contains(a.Search.Partial[0].Text, "index out of range [0] with length 0 at panics_test.go:") {
		t.Errorf("search: %v %+v", err, a)
	}
	if _, err := NewQuery(&query.Request{TraceID: &trace.ID{1}}, nil, src).Run(t.Context(), 2); !errors.As(err,
		&internal) || !strings.Contains(err.Error(), "at panics_test.go:") {
		t.Errorf("trace: %v", err)
	}
	m := metrics.Request{Query: "{ name = `a` } | rate()", Start: 1, End: 10e9, Step: 10e9}
	if a, err := NewQuery(&query.Request{Metrics: &m}, nil, src[:1]).Run(t.Context(), 2); err != nil ||
		len(a.Metrics.Partial) != 1 {
		t.Errorf("metrics: %v %+v", err, a)
	}
}
