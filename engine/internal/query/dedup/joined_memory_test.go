package dedup_test

import (
	"encoding/binary"
	"errors"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Joining a large trace fails before its memory is allocated.
func TestJoiningTakesItsMemoryFirst(t *testing.T) {
	const spans = 1000
	var src []columnar.Source
	for part := range 2 {
		var b querytest.MemoryBuilder
		var otlp trace.Builder
		otlp.SetResource(&trace.Group{})
		otlp.SetScope(&trace.Group{})
		for i := range spans {
			s := trace.Span{TraceID: trace.ID{1}, Name: []byte("a"), Start: 5e9, End: 6e9}
			binary.BigEndian.PutUint64(s.SpanID[:], uint64(1+part*spans+i))
			otlp.AddSpan(&s)
		}
		if err := trace.Walk(otlp.Append(nil), &b); err != nil {
			t.Fatal(err)
		}
		m, err := b.Build()
		if err != nil {
			t.Fatal(err)
		}
		src = append(src, m)
	}
	for _, q := range []string{"{ } | count() > 1", "{ name = `a` } >> { name = `a` } || { }"} {
		p, err := search.Prepare(search.Request{Query: q})
		if err != nil {
			t.Fatal(err)
		}
		units, err := p.Units(t.Context(), src, nil)
		if err != nil || len(units) != 1 {
			t.Fatal(units, err)
		}
		for most, enough := range map[int64]bool{dedup.SizeJoined * 2 * spans: true, dedup.SizeJoined*2*spans - 1: false} {
			own := (*budget.Budget)(nil).Query(most, "key")
			_, err := units[0].Segment(budget.NewContext(t.Context(), own))
			var limit *budget.LimitError
			if errors.As(err, &limit) == enough || enough && err != nil {
				t.Errorf("%s, %d bytes: %v", q, most, err)
			}
		}
	}
}
