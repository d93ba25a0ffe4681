package recent

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// spansWithImages returns two export requests. They have 50 values of 300 kB that differ only at their end. Value 0 is
// in five spans, value 1 in three, and each other in one.
func spansWithImages(kind trace.ValueKind) (otlp [][]byte) {
	values := []int{0, 0, 0, 0, 1, 1}
	for i := range 50 {
		values = append(values, i)
	}
	for half := range 2 {
		var b trace.Builder
		b.SetResource(querytest.Service("chat"))
		b.SetScope(&trace.Group{})
		for i := half; i < len(values); i += 2 {
			s := trace.Span{SpanID: trace.SpanID{7: 1}, Start: uint64(querytest.Epoch + 1), End: uint64(querytest.Epoch + 1)}
			binary.BigEndian.PutUint64(s.TraceID[:], uint64(i+1))
			image := fmt.Appendf(bytes.Repeat([]byte("aäb€"), 43_000), "%02d", values[i])
			s.Attrs = []trace.Attr{{Key: []byte("image"), Value: trace.Value{Kind: kind, Bytes: image}}}
			b.AddSpan(&s)
		}
		otlp = append(otlp, b.Append(nil))
	}
	return otlp
}

func TestCompareShortensHugeLabels(t *testing.T) {
	testsize.NotShort(t)
	for kind, label := range map[trace.ValueKind]*regexp.Regexp{
		trace.KindString: regexp.MustCompile(`^(aäb€){10}a… \(301002 bytes, hash [0-9a-f]{16}\)$`),
		trace.KindBytes:  regexp.MustCompile(`^… \(301006 bytes, hash [0-9a-f]{16}\)$`),
	} {
		for place, sources := range placesOfText(t, spansWithImages(kind)) {
			req := metrics.Request{
				Query: "{ } | compare({ status = error }, 3)", Start: querytest.Epoch, End: querytest.Epoch + 60e9, Instant: true,
			}
			ctx := budget.NewContext(t.Context(), budget.New(0, "").Query(10<<20, "limit"))
			r, err := querytest.RunMetrics(ctx, sources, req)
			if err != nil {
				t.Fatalf("kind %d in %s: got %v, want a result within less memory than the values take", kind, place, err)
			}
			plan, err := metrics.Prepare(req)
			if err != nil {
				t.Fatal(err)
			}
			got, err := plan.Series(t.Context(), r)
			if err != nil {
				t.Fatal(err)
			}
			var counts []float64
			for _, s := range got.Series {
				if len(s.Labels) != 2 || s.Labels[1].Key != "span.image" || string(s.Labels[0].Value.Bytes) != "baseline" {
					continue
				}
				if counts = append(counts, s.Values[0]); !label.Match(s.Labels[1].Value.Bytes) {
					t.Errorf("kind %d in %s: got the label %.200q, want %s", kind, place, s.Labels[1].Value.Bytes, label)
				}
			}
			if slices.Sort(counts); !slices.Equal(counts, []float64{1, 3, 5}) {
				t.Errorf("kind %d in %s: got the counts %v, want 1, 3 and 5", kind, place, counts)
			}
		}
	}
}

func TestCompareBoundsLongKeys(t *testing.T) {
	testsize.NotShort(t)
	var b trace.Builder
	b.SetResource(querytest.Service("db"))
	b.SetScope(&trace.Group{})
	for i := range 5000 {
		s := trace.Span{TraceID: trace.ID{1, byte(i >> 8), byte(i)}, SpanID: trace.SpanID{1}, Start: 1e18, End: 1e18}
		s.Attrs = []trace.Attr{{Key: fmt.Appendf(nil, "query.%02000d", i), Value: trace.IntValue(1)}}
		b.AddSpan(&s)
	}
	req := metrics.Request{Query: "{ } | compare({ status = error })", Start: 1e18 - 1, End: 1e18 + 1, Instant: true}
	r, err := querytest.RunMetrics(t.Context(), placesOfText(t, [][]byte{b.Append(nil), nil})["block"], req)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := strings.Join(gap.Texts(r.Partial), "; "), "8 MiB of keys"; !strings.Contains(got, want) {
		t.Errorf("got the gaps %q, want %q", got, want)
	}
}
