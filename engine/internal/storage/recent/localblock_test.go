package recent

import (
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/executor"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// closedBlock returns a store whose only block, with some spans of tenant a, was closed for lack of use.
func closedBlock(t *testing.T, otlp []byte) (s *Store, dir string) {
	t.Helper()
	now := time.Unix(1_700_000_000, 0)
	s = small(t, Config{Now: func() time.Time { return now }})
	if err := errors.Join(s.Push(t.Context(), "a", otlp), s.Flush(t.Context())); err != nil {
		t.Fatal(err)
	}
	b := s.tenants["a"].blocks[0]
	for _, wantOpen := range []bool{true, false} {
		now = now.Add(openFor / 2)
		if s.cutAndSeal(t.Context()); b.open != nil != wantOpen {
			t.Fatalf("at %s: got open %v, want %v", now.Sub(b.used), b.open != nil, wantOpen)
		}
	}
	return s, filepath.Join(s.blocksDir(), "a", b.meta.ID)
}

func TestALargeBlockIsClosedToo(t *testing.T) {
	noise := make([]byte, 2*smallBlock)
	_, _ = rand.NewChaCha8([32]byte{}).Read(noise) // cannot fail
	var b trace.Builder
	b.SetResource(&trace.Group{})
	b.SetScope(&trace.Group{})
	attrs := []trace.Attr{{Key: []byte("noise"), Value: trace.BytesValue(noise)}}
	b.AddSpan(&trace.Span{TraceID: trace.ID{1}, SpanID: trace.SpanID{1}, Start: 1e18, End: 1e18, Attrs: attrs})
	s, _ := closedBlock(t, b.Append(nil))
	if got := s.tenants["a"].blocks[0].meta.Bytes(); got <= smallBlock {
		t.Errorf("got a block of %d bytes, want more than %d", got, smallBlock)
	}
}

func TestAClosedBlockIsOpenedAgain(t *testing.T) {
	s, _ := closedBlock(t, spansWithKeys(0, 3, 1))
	keys, err := s.SpanKeys(t.Context(), "a", time.Unix(0, 0), nil, 0, 1)
	if err != nil || len(keys) != 3 {
		t.Errorf("got %d keys and the error %v, want 3", len(keys), err)
	}
	sources := s.Sources("a", nil)
	if info := sources[0].Segments()[0].Info(); len(sources) != 1 || info.Rows != 3 || len(info.Fields) == 0 {
		t.Errorf("got %d sources, the first with %+v; want one with 3 rows and their keys", len(sources), info)
	}
}

func TestAClosedBlockThatCannotBeOpenedIsAGap(t *testing.T) {
	s, dir := closedBlock(t, spansWithKeys(0, 3, 1))
	if err := os.Truncate(filepath.Join(dir, block.DataName), 10); err != nil {
		t.Fatal(err)
	}
	r, err := executor.NewQuery(&query.Request{Tenant: "a", TraceID: &trace.ID{1}}, nil,
		s.Sources("a", nil)).Run(t.Context(), 1)
	if err != nil || len(r.Gaps()) != 1 || !strings.Contains(gap.Texts(r.Gaps())[0], filepath.Base(dir)) {
		t.Errorf("got the response %+v and the error %v, want one gap that names the block", r, err)
	}
	if held, err := s.Holds(t.Context(), "a", []trace.ID{{0xff, 1}}); err == nil {
		t.Errorf("got the held traces %v, want an error", held)
	}
	for _, byContent := range []bool{false, true} {
		if keys, err := s.SpanKeys(t.Context(), "a", time.Unix(0, 0), nil, 0, 1); err == nil {
			t.Errorf("by content %v: got the keys %v, want an error", byContent, keys)
		}
	}
}
