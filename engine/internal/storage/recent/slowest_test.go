package recent

import (
	"context"
	"encoding/binary"
	"math/rand"
	"reflect"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// TestSlowestTracesSkipRowGroups includes traces that are long only because their short parts lie in two blocks.
func TestSlowestTracesSkipRowGroups(t *testing.T) {
	r, dir := rand.New(rand.NewSource(1)), t.TempDir()
	var with, without []columnar.Source
	for part := range uint64(2) {
		h, out := newHead(), &trace.Builder{}
		out.SetResource(&trace.Group{})
		out.SetScope(&trace.Group{})
		for n := range uint64(1000) {
			span := &trace.Span{SpanID: trace.SpanID{1, byte(part)}, Start: uint64(querytest.Epoch) + part*2e9}
			span.End, span.Name = span.Start+uint64(r.Intn(1e9)), []byte{'a' + byte(part)}
			binary.BigEndian.PutUint64(span.TraceID[:], n+1)
			if n%250 != 0 {
				span.TraceID[15] = byte(part)
			}
			out.AddSpan(span)
		}
		if _, _, err := h.add(out.Append(nil), 1); err != nil {
			t.Fatal(err)
		}
		b := sealed(t, dir, h.snapshot(), block.WriterOptions{GroupRows: 10})
		with, without = append(with, b), append(without, withoutShortcuts(b))
	}
	for _, filter := range []string{`{ duration > 1ms }`, `{ name = "b" }`, `{ duration < 500ms }`} {
		run := func(sources []columnar.Source) []search.Trace {
			found, err := querytest.RunSearch(t.Context(), sources,
				search.Request{Query: filter + ` with (order="slowest")`, Limit: 7})
			if err != nil {
				t.Fatal(err)
			}
			return found.Traces
		}
		if got, want := run(with), run(without); len(got) != 7 || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v, want %+v", filter, got, want)
		}
	}
	read := map[columnar.Segment]bool{}
	var watched []columnar.Source
	for _, s := range with[0].Segments() {
		watched = append(watched, one{&watchedSegment{s.(boundedSegment), read}})
	}
	_, err := querytest.RunSearch(t.Context(), watched, search.Request{Query: `{} with (order="slowest")`, Limit: 7})
	if err != nil || len(read) == 0 || len(read) > len(watched)/4 {
		t.Errorf("got %d of %d row groups read and the error %v, want at most a quarter", len(read), len(watched), err)
	}
}

type boundedSegment interface {
	columnar.Segment
	LongestTrace() (int64, bool)
}

// watchedSegment notes that its traces were read.
type watchedSegment struct {
	boundedSegment
	read map[columnar.Segment]bool
}

func (s *watchedSegment) Traces(ctx context.Context) (*columnar.Traces, error) {
	s.read[s] = true
	return s.boundedSegment.Traces(ctx)
}
