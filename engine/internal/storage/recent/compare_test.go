package recent

import (
	"encoding/binary"
	"fmt"
	"math/rand"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/executor"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// compare() on blocks agrees with the reference for any range and step, and only its first run reads the attributes.
// One root span has no service.name.
func TestCompareReusesBlocks(t *testing.T) {
	for seed := range int64(4) {
		var nameless trace.Builder
		nameless.SetResource(&trace.Group{})
		nameless.SetScope(&trace.Group{})
		start := uint64(querytest.Epoch + int64(30*time.Minute))
		nameless.AddSpan(&trace.Span{TraceID: trace.ID{1}, SpanID: trace.SpanID{1}, Start: start, End: start})
		otlp := append(querytest.Traces(seed, 200), nameless.Append(nil))
		reference, err := querytest.NewReference(otlp)
		if err != nil {
			t.Fatal(err)
		}
		cols, err := NewColumns(slices.Concat(otlp...))
		if err != nil {
			t.Fatal(err)
		}
		sources := []columnar.Source{sealed(t, t.TempDir(), cols, block.WriterOptions{GroupRows: 400})}
		first := int64(0)
		for run := range int64(4) {
			req := metrics.Request{
				Query: "{ nestedSetParent < 0 } | compare({ status = error })", Step: (run + 1) * int64(time.Minute),
				Start: querytest.Epoch + run*int64(7*time.Minute), End: querytest.Epoch + int64(40*time.Minute),
			}
			r, err := querytest.RunMetrics(t.Context(), sources, req)
			if err != nil {
				t.Fatal(err)
			}
			if run == 0 {
				first = r.Stats.Reads
			} else if got := r.Stats.Reads; got > first/10 {
				t.Fatalf("seed %d, run %d: got %d reads after %d, want only those of the selection", seed, run, got, first)
			}
			reference.CheckCompare(t, sources, req, 10_000)
		}
	}
}

// visits returns traces of ten spans. Their attributes have few values, or large dictionaries that the root spans need
// little of, much of, or not at all.
func visits(r *rand.Rand, traces int) []byte {
	var b trace.Builder
	long := func(n int) string { return fmt.Sprintf("%x", rand.New(rand.NewSource(int64(n))).Perm(12)) }
	for t := range traces {
		b.SetResource(querytest.Service(fmt.Sprint("s", r.Intn(3))))
		b.SetScope(&trace.Group{})
		for i := range 10 {
			s := trace.Span{Name: fmt.Append(nil, "n", r.Intn(4)), StatusCode: trace.StatusCode(r.Intn(3))}
			binary.BigEndian.PutUint64(s.TraceID[:], uint64(t)+1)
			s.SpanID[7], s.ParentID[7] = byte(i+1), byte(i)
			s.Start = uint64(querytest.Epoch + r.Int63n(3600e9))
			s.End = s.Start + uint64(r.Intn(1e9))
			add := func(key, text string) {
				s.Attrs = append(s.Attrs, trace.Attr{Key: []byte(key), Value: trace.StringValue([]byte(text))})
			}
			add("url", long(r.Intn(700)))
			add("shard", fmt.Sprint(r.Intn(40+t/4)))
			if i == 0 {
				add("body", strings.Repeat("text ", 100+r.Intn(2)))
			} else {
				add("body", long(r.Intn(600)))
				add("statement", long(r.Intn(600)))
			}
			b.AddSpan(&s)
		}
	}
	return b.Append(nil)
}

// A user changes the spans, the selection, its window, the range and the step of compare(). Whatever the blocks have
// cached, the result is that of the reference, and the same on several threads.
func TestCompareWhileUserExplores(t *testing.T) {
	testsize.OnlyLong(t)
	for seed := range int64(2) {
		r := rand.New(rand.NewSource(seed))
		otlp := visits(r, 600)
		reference, err := querytest.NewReference([][]byte{otlp})
		if err != nil {
			t.Fatal(err)
		}
		cols, err := NewColumns(otlp)
		if err != nil {
			t.Fatal(err)
		}
		sources := []columnar.Source{sealed(t, t.TempDir(), cols, block.WriterOptions{GroupRows: 2000})}
		one := func(of ...string) string { return of[r.Intn(len(of))] }
		for range 12 {
			from := querytest.Epoch + r.Int63n(1800e9)
			req := metrics.Request{
				Query: fmt.Sprintf("{ %s } | compare({ %s }, 3%s)", one("nestedSetParent < 0", `name = "n1"`),
					one("status = error", "duration > 900ms", `span.url =~ ".*[0-5]]"`),
					one("", fmt.Sprintf(", %d, %d", from, from+900e9))),
				Start: querytest.Epoch + r.Int63n(1200e9), End: querytest.Epoch + 3000e9,
				Step: []int64{1e9, 60e9, 600e9}[r.Intn(3)], MaxSeries: 500,
			}
			reference.CheckCompare(t, sources, req, req.MaxSeries)
			if got, want := compareOn(t, sources, req, 4), compareOn(t, sources, req, 1); !reflect.DeepEqual(got, want) {
				t.Fatalf("seed %d, %s: got %.500v on several threads, want %.500v", seed, req.Query, got, want)
			}
		}
	}
}

func compareOn(t *testing.T, sources []columnar.Source, req metrics.Request, threads int) []metrics.Series {
	run := func(req metrics.Request) (*metrics.Result, error) {
		r, err := executor.NewQuery(&query.Request{Metrics: &req}, nil, sources).Run(t.Context(), threads)
		if err != nil {
			t.Fatal(err)
		}
		return r.Metrics, nil
	}
	req.Tally = true
	plan, err := metrics.Prepare(req)
	if err != nil {
		t.Fatal(err)
	}
	result, _ := run(req)
	if err := plan.Recount(t.Context(), result, run); err != nil {
		t.Fatal(err)
	}
	return querytest.Series(t, plan, result)
}
