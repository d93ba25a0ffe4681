package eval_test

import (
	"slices"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

func TestFingerprints(t *testing.T) {
	a, b := trace.StringValue([]byte("a")), trace.StringValue([]byte("b"))
	var spans trace.Builder
	spans.SetResource(&trace.Group{})
	spans.SetScope(&trace.Group{})
	for i, attrs := range [][]trace.Attr{{{Key: []byte("k"), Value: a}}, nil, {{Key: []byte("k"), Value: b}}} {
		spans.AddSpan(&trace.Span{TraceID: trace.ID{byte(i + 1)}, SpanID: trace.SpanID{1}, Start: 1, End: 2, Attrs: attrs})
	}
	var builder querytest.MemoryBuilder
	if err := trace.Walk(spans.Append(nil), &builder); err != nil {
		t.Fatal(err)
	}
	segment, err := builder.Build()
	if err != nil {
		t.Fatal(err)
	}
	attr, err := traceql.ParseAttr("span.k")
	if err != nil {
		t.Fatal(err)
	}
	var scan eval.Scan
	scan.Begin(t.Context(), segment, nil)
	all := columnar.NewBitmap(3)
	all.SetRange(0, 3)
	got, want := []uint64{7, 7, 7}, []uint64{eval.Fingerprint(&a), 0, eval.Fingerprint(&b)}
	if _, err := scan.Fingerprints(attr, all, []uint32{0, 1, 2}, got); err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v and %v, want %v", got, err, want)
	}
}
