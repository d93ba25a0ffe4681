package tracepart

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand"
	"slices"
	"strings"
	"testing"

	"github.com/open-telemetry/opentelemetry-collector-contrib/processor/spanpruningprocessor"
	"go.opentelemetry.io/collector/component"
	"go.opentelemetry.io/collector/consumer"
	"go.opentelemetry.io/collector/pdata/ptrace"
	"go.opentelemetry.io/collector/processor"
	metricnoop "go.opentelemetry.io/otel/metric/noop"
	tracenoop "go.opentelemetry.io/otel/trace/noop"
	"go.uber.org/zap"

	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func newSpan(id, parent int, name string, duration int) *trace.Span {
	s := &trace.Span{TraceID: trace.ID{1}, Name: []byte(name), Start: uint64(1e9 + id), End: uint64(1e9 + id + duration)}
	binary.BigEndian.PutUint64(s.SpanID[:], uint64(id))
	binary.BigEndian.PutUint64(s.ParentID[:], uint64(parent))
	return s
}

// randomTree returns a trace in which many spans are similar, and the parent of each ID. No two take equally long.
func randomTree(r *rand.Rand) (otlp []byte, parents []int) {
	var b trace.Builder
	parents = []int{0, 0}
	b.AddSpan(newSpan(1, 0, "root", 1))
	for id, n := 2, 10+r.Intn(150); id < n; id++ {
		parents = append(parents, 1+r.Intn(max(1, id/(1+r.Intn(8))-1)))
		s := newSpan(id, parents[id], []string{"a", "a", "a", "b"}[r.Intn(4)], r.Intn(300)*1e6+id)
		s.Attrs = []trace.Attr{{Key: []byte("db.table"), Value: trace.IntValue(int64(r.Intn(2)))}}
		b.AddSpan(s)
	}
	return b.Append(nil), parents
}

func inPieces(otlp []byte, n uint32) (pieces Pieces) {
	for i := range n {
		for _, segment := range must(recent.NewSource("piece", must(trace.Share{Index: i, Of: n}.Select(otlp)))).Segments() {
			pieces = append(pieces, Piece{Segment: segment})
		}
	}
	return pieces
}

func eachSpan(traces ptrace.Traces, visit func(ptrace.Span)) {
	for _, resource := range traces.ResourceSpans().All() {
		for _, scope := range resource.ScopeSpans().All() {
			for _, span := range scope.Spans().All() {
				visit(span)
			}
		}
	}
}

func decode(otlp []byte) ptrace.Traces {
	return must(new(ptrace.ProtoUnmarshaler).UnmarshalTraces(otlp))
}

// describe leaves out the IDs, which the Collector draws at random. It says whether each span has its parent.
func describe(traces ptrace.Traces) string {
	has := map[[8]byte]bool{{}: true}
	eachSpan(traces, func(s ptrace.Span) { has[s.SpanID()] = true })
	var lines []string
	eachSpan(traces, func(s ptrace.Span) {
		times := []uint64{uint64(s.StartTimestamp()), uint64(s.EndTimestamp())}
		lines = append(lines, fmt.Sprint(s.Name(), times, s.Attributes().AsRaw(), has[s.ParentSpanID()]))
	})
	slices.Sort(lines)
	return strings.Join(lines, "\n")
}

func pruneInCollector(t *testing.T, otlp []byte, patterns []string, minSpans, depth int) (pruned ptrace.Traces) {
	factory := spanpruningprocessor.NewFactory()
	cfg := factory.CreateDefaultConfig().(*spanpruningprocessor.Config)
	cfg.GroupByAttributes = patterns
	cfg.MinSpansToAggregate = minSpans
	cfg.MaxParentDepth = depth
	settings := processor.Settings{ID: component.NewID(factory.Type()), TelemetrySettings: component.TelemetrySettings{
		Logger: zap.NewNop(), MeterProvider: metricnoop.NewMeterProvider(), TracerProvider: tracenoop.NewTracerProvider(),
	}}
	receiver := must(consumer.NewTraces(func(_ context.Context, traces ptrace.Traces) error {
		pruned = traces
		return nil
	}))
	stage := must(factory.CreateTraces(t.Context(), settings, cfg, receiver))
	if err := errors.Join(stage.ConsumeTraces(t.Context(), decode(otlp)), stage.Shutdown(t.Context())); err != nil {
		t.Fatal(err)
	}
	return pruned
}

func TestPrunerAgreesWithTheCollector(t *testing.T) {
	for seed := range int64(150) {
		r := rand.New(rand.NewSource(seed))
		otlp, _ := randomTree(r)
		patterns := [][]string{nil, {"db.*"}}[r.Intn(2)]
		minSpans := 2 + r.Intn(5)
		depth := r.Intn(4) - 1
		pruner := must(NewPruner(patterns, minSpans, depth))
		got, dropped, err := pruner.Apply(t.Context(), inPieces(otlp, uint32(1+r.Intn(3))))
		if err != nil {
			t.Fatal(err)
		}
		want := pruneInCollector(t, otlp, patterns, minSpans, depth)
		if describe(decode(got)) != describe(want) || dropped != decode(otlp).SpanCount()-want.SpanCount() {
			t.Fatalf("seed %d: got %d fewer spans and\n%s\nwant\n%s", seed, dropped, describe(decode(got)), describe(want))
		}
		if _, _, err := pruner.Apply(t.Context(), InMemory(got)); dropped > 0 && !errors.Is(err, ErrPruned) {
			t.Fatalf("seed %d: pruning again got %v, want %v", seed, err, ErrPruned)
		}
	}
}

func TestFilterKeepsTheRelativesOfMatches(t *testing.T) {
	for seed := range int64(100) {
		r := rand.New(rand.NewSource(seed))
		otlp, parents := randomTree(r)
		match := 1 + r.Intn(len(parents)-1)
		above := r.Intn(4) - 1
		below := r.Intn(4) - 1
		isBelow := func(id, ancestor, most int) bool {
			for ; id != 0 && id != ancestor && most != 0; most-- {
				id = parents[id]
			}
			return id == ancestor
		}
		var got, want []int
		for id := 1; id < len(parents); id++ {
			if isBelow(id, match, below) || isBelow(match, id, above) {
				want = append(want, id)
			}
		}
		filter := must(NewFilter(fmt.Sprintf(`{ span:id = "%016x" }`, match), above, below))
		kept, dropped, err := filter.Apply(t.Context(), inPieces(otlp, uint32(1+r.Intn(3))))
		if err != nil {
			t.Fatal(err)
		}
		eachSpan(decode(kept), func(s ptrace.Span) { got = append(got, int(number(trace.SpanID(s.SpanID())))) })
		slices.Sort(got)
		if !slices.Equal(got, want) || dropped != len(parents)-1-len(want) {
			t.Fatalf("seed %d: got %v and %d others, want %v", seed, got, dropped, want)
		}
	}
}

func TestLeavesTakeNoMemory(t *testing.T) {
	const leaves = 20_000
	var b trace.Builder
	b.AddSpan(newSpan(1, 0, "job", 1))
	for i := range leaves {
		b.AddSpan(newSpan(2+i, 1, strings.Repeat("SELECT ", 20), 5))
	}
	all := inPieces(b.Append(nil), 20)
	ctx := budget.NewContext(t.Context(), budget.New(0, "").Query(64<<10, "the test"))
	if _, dropped, err := must(NewPruner(nil, 5, 1)).Apply(ctx, all); err != nil || dropped != leaves-1 {
		t.Errorf("pruning dropped %d spans with the error %v, want %d", dropped, err, leaves-1)
	}
	if _, dropped, err := must(NewFilter(`{ name = "job" }`, All, 0)).Apply(ctx, all); err != nil || dropped != leaves {
		t.Errorf("the filter dropped %d spans with the error %v, want %d", dropped, err, leaves)
	}
}
