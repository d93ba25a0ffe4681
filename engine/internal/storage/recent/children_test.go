package recent

import (
	"fmt"
	"math/rand"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/bucket/rangecache"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/executor"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/tags"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// spansWithRareKeys returns traces of a root, a child and an orphan. Each key has one type, and roots seldom have it.
func spansWithRareKeys(r *rand.Rand) []byte {
	list := trace.Value{Kind: trace.KindArray, Bytes: trace.AppendElement(nil, new(trace.IntValue(1)))}
	attrs := []trace.Attr{
		{Key: []byte("rare"), Value: trace.IntValue(2)}, {Key: []byte("text"), Value: trace.StringValue([]byte("x"))},
		{Key: []byte("list"), Value: list},
	}
	var b trace.Builder
	b.SetResource(querytest.Service("shop"))
	b.SetScope(&trace.Group{})
	for id := range byte(150) {
		for i, parent := range []byte{0, 1, 9}[:1+r.Intn(3)] {
			s := trace.Span{TraceID: trace.ID{id, 1}, SpanID: trace.SpanID{byte(i + 1)}, ParentID: trace.SpanID{parent}}
			s.Start = uint64(querytest.Epoch + 60e9 + int64(i))
			for _, a := range attrs {
				if r.Intn([]int{60, 10, 30}[i]) == 0 {
					s.Attrs = append(s.Attrs, a)
				}
			}
			b.AddSpan(&s)
		}
	}
	return b.Append(nil)
}

// The row groups are so small that a column has a root in some of them, and in others none.
func TestQueriesOnRootsWithColumnsOfChildren(t *testing.T) {
	for seed := range testsize.Of(int64(20)) {
		otlp := [][]byte{spansWithRareKeys(rand.New(rand.NewSource(seed)))}
		at := newSplitPlaces(t, rand.New(rand.NewSource(seed)), otlp)
		reference, err := querytest.NewReference(otlp)
		if err != nil {
			t.Fatal(err)
		}
		for _, spans := range []string{
			"nestedSetParent < 0", "nestedSetParent < 0 && span.rare != nil", "nestedSetParent < 0 && span.rare = nil",
			"nestedSetParent = -1 && span.rare != 1", "nestedSetParent <= 0 && span.rare != nil",
			"nestedSetParent != -1 && span.rare != nil", "nestedSetParent < 0 || span.rare != nil",
		} {
			at.check(t, "{ "+spans+" }")
			at.compare(t, "keys of "+spans, func(sources []columnar.Source) (any, error) {
				found, err := tags.Keys(t.Context(), sources, tags.Request{Query: "{ " + spans + " }"})
				if err != nil {
					return nil, err
				}
				return found.Scopes, nil
			})
			for _, sources := range at.split {
				reference.CheckCompare(t, sources, hourOf("{ "+spans+" } | compare({ span.rare != nil })"), 10_000)
			}
		}
	}
}

func TestQueriesOnRootsFetchNoPromptOfAChild(t *testing.T) {
	const traces, promptBytes = 200, 10_000
	var b trace.Builder
	b.SetResource(querytest.Service("agent"))
	b.SetScope(&trace.Group{})
	r, noise, dir := rand.New(rand.NewSource(1)), make([]byte, promptBytes), t.TempDir()
	for i := range byte(traces) {
		s := trace.Span{TraceID: trace.ID{i, 1}, SpanID: trace.SpanID{1}, Start: uint64(querytest.Epoch + 60e9)}
		b.AddSpan(&s)
		r.Read(noise)
		s.SpanID, s.ParentID = trace.SpanID{2}, s.SpanID
		s.Attrs = []trace.Attr{{Key: []byte("prompt"), Value: trace.StringValue(fmt.Appendf(nil, "%x", noise))}}
		b.AddSpan(&s)
	}
	columns, err := NewColumns(b.Append(nil))
	if err != nil {
		t.Fatal(err)
	}
	first := sealed(t, dir, columns, block.WriterOptions{})
	for _, m := range []*block.Meta{first.Meta(), mergeAll(t, dir, []*block.Block{first}, 300).Meta()} {
		for name, request := range map[string]query.Request{
			"comparison": {Metrics: new(hourOf("{ nestedSetParent < 0 } | compare({ status = error })"))},
			"breakdown":  {Metrics: new(hourOf("{ nestedSetParent < 0 && span.prompt != nil } | rate() by (span.prompt)"))},
			"keys":       {Tags: &tags.Request{Query: "{ nestedSetParent < 0 }"}},
		} {
			store := &counted{folder: folder{dir: dir}}
			ranges := rangecache.New(rangecache.StoreOf(store), rangecache.Config{MemoryBytes: 64 << 20, AheadBytes: 64 << 20})
			open, err := block.Open(t.Context(), ranges, "t", m.ID, block.OpenOptions{Meta: m})
			if err == nil {
				_, err = executor.NewQuery(&request, nil, []columnar.Source{open}).Run(t.Context(), 1)
			}
			if got, most := int(store.bytes()), traces*promptBytes/5; got > most || err != nil {
				t.Errorf("%s, level %d: got %d bytes and the error %v, want at most %d", name, m.Level, got, err, most)
			}
		}
	}
}
