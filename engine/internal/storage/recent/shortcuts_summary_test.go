package recent

import (
	"context"
	"fmt"
	"maps"
	"math"
	"math/rand"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/executor"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	hourly "github.com/ringctl/ringctl/engine/internal/query/summary"
	"github.com/ringctl/ringctl/engine/internal/query/tags"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

const (
	firstHour       = hourly.Hour(490_000)
	summarizedHours = 6
)

// summarizedBucket has blocks that share spans and traces with their neighbours, and the summaries of their hours.
type summarizedBucket struct {
	blocks    map[string]columnar.Source
	summaries map[string]hourly.Object
	late      columnar.Source // has spans that no summary knows, and copies
	starts    map[trace.ID][]int64
	deleted   []trace.ID

	summarized int64 // spans of the last query
}

func (b *summarizedBucket) Open(_ context.Context, _, id string) (columnar.Source, error) {
	return b.blocks[id], nil
}

func (b *summarizedBucket) OpenTrace(ctx context.Context, tenantID, id string, _ trace.ID) (columnar.Source, error) {
	return b.Open(ctx, tenantID, id)
}

func (b *summarizedBucket) OpenWithoutFields(ctx context.Context, tenantID, id string) (columnar.Source, error) {
	return b.Open(ctx, tenantID, id)
}

func (b *summarizedBucket) OpenSummary(ctx context.Context, _ string, n hourly.Name) (*hourly.Summary, error) {
	if o := b.summaries[n.String()]; o != nil {
		return hourly.Open(ctx, n, o)
	}
	return nil, bucket.ErrNotFound
}

func (b *summarizedBucket) Deleted(context.Context, string, string) (func(string) []trace.ID, error) {
	return func(string) []trace.ID { return b.deleted }, nil
}

func (*summarizedBucket) SummaryFailed(string, hourly.Name, error) {}
func (b *summarizedBucket) CountSpans(summarized, _ int64)         { b.summarized = summarized }

// recallingBytes is a summary that keeps results.
type recallingBytes struct {
	hourly.Bytes
	results map[string]any
}

func (o recallingBytes) Recall(key string) any               { return o.results[key] }
func (o recallingBytes) Remember(key string, v any, _ int64) { o.results[key] = v }

func anyOf[T any](r *rand.Rand, list ...T) T { return list[r.Intn(len(list))] }

// edgeSpan returns a span whose duration and labels are often at an edge.
func edgeSpan(r *rand.Rand, s trace.Span, states []string) []byte {
	s.Name, s.StatusCode = []byte(anyOf(r, "get", "put", "", "nil")), trace.StatusCode(r.Intn(3))
	s.End = s.Start + uint64(anyOf(r, 0, -5, 1<<r.Intn(36)+r.Int63n(3)-1, 17<<20, r.Int63n(1e9)))
	s.TraceState = []byte(anyOf(r, states...))
	service := trace.Attr{Key: []byte(columnar.ServiceAttr), Value: trace.StringValue([]byte(anyOf(r, "a", "b", "")))}
	switch r.Intn(150) {
	case 0:
		service.Key = []byte("host")
	case 1:
		service.Value = trace.IntValue(7)
	}
	var b trace.Builder
	b.SetResource(&trace.Group{Raw: trace.AppendResource(nil, &trace.Resource{Attrs: []trace.Attr{service}})})
	b.SetScope(&trace.Group{})
	b.AddSpan(&s)
	return b.Append(nil)
}

func newSummarizedBucket(t *testing.T, r *rand.Rand, seed int64) *summarizedBucket {
	b := &summarizedBucket{blocks: map[string]columnar.Source{}, starts: map[trace.ID][]int64{}}
	heads, late := map[int64]*head{}, newHead()
	add := func(h *head, otlp []byte) {
		if _, _, err := h.add(otlp, 1); err != nil {
			t.Fatal(err)
		}
	}
	states := []string{"", "ot=th:c", "ot=th:e666"}[:1+seed%3]
	length := anyOf[int64](r, 2400e9, 3600e9) // of a block
	for n := range 250 {
		round := anyOf[int64](r, 1, 1, 1e9, 60e9, 3600e9)
		id, at := trace.ID{byte(n * 7), 15: 1}, firstHour.Start()+r.Int63n(summarizedHours*3600e9)/round*round
		for i := range byte(4) {
			s := trace.Span{TraceID: id, SpanID: trace.SpanID{7: i + 1}, ParentID: trace.SpanID{7: i}}
			s.Start, s.Kind = uint64(at+int64(i)), trace.SpanKind(r.Intn(4))
			if seed%2 == 1 && i < 2 && n%3 == 0 { // the halves of a span of Zipkin
				s.SpanID, s.ParentID, s.Kind = trace.SpanID{7: 2}, trace.SpanID{}, trace.SpanKindClient-trace.SpanKind(i)
			}
			otlp, copies := edgeSpan(r, s, states), 1+r.Intn(3)
			b.starts[id] = append(b.starts[id], int64(s.Start))
			if n < 2 {
				add(late, otlp)
				copies--
			}
			for range copies {
				k := (at + r.Int63n(300e9) - 150e9) / length
				if heads[k] == nil {
					heads[k] = newHead()
				}
				add(heads[k], otlp)
			}
		}
	}
	dir := t.TempDir()
	for k, h := range heads {
		b.blocks[fmt.Sprint(k)] = sealed(t, dir, h.snapshot(), block.WriterOptions{GroupRows: 60})
	}
	last := late.snapshot()
	b.late = one{newSegment(last, 1, late.summarize(last))}
	b.summarize(t, r)
	return b
}

func (b *summarizedBucket) summarize(t *testing.T, r *rand.Rand) {
	var inputs []hourly.Block
	for _, id := range slices.Sorted(maps.Keys(b.blocks)) {
		extent, err := hourly.Survey(t.Context(), b.blocks[id].Segments())
		if err != nil {
			t.Fatal(err)
		}
		inputs = append(inputs, hourly.Block{ID: id, Extent: extent, Source: b.blocks[id]})
	}
	b.summaries = map[string]hourly.Object{}
	for h := firstHour - 1; h <= firstHour+summarizedHours; h++ {
		some, limit := inputs, anyOf(r, 1e6, 1e6, 1e6, 1000+r.Intn(6000))
		if i := r.Intn(3 * len(inputs)); i < len(inputs) { // this block arrived after the summary was built
			some = slices.Delete(slices.Clone(inputs), i, i+1)
		}
		name, data, err := hourly.Build(t.Context(), h, some, func(int64) int { return limit }, context.Cause)
		if err != nil {
			t.Fatal(err)
		}
		b.summaries[name.String()] = recallingBytes{data, map[string]any{}}
	}
}

// randomSummaryRequest returns a request that summaries answer, or nearly so.
func randomSummaryRequest(r *rand.Rand) *query.Request {
	condition := func() string {
		return anyOf(r, "true", "true", "nestedSetParent<0", "nestedSetParent<0", "nestedSetParent >= 0", "status=error",
			"(kind = server || nestedSetParent < 0)", "!(kind = client)", `name =~ "g.*"`, `name != ""`,
			`resource.service.name = "a"`, "resource.service.name != nil", "resource.service.name > name",
			anyOf(r, "resource.service.name = 7", `.service.name = "a"`, "duration > 1ms", "nestedSetParent = 0"))
	}
	filter := "{" + condition() + anyOf(r, " && ", " && ", " || ", "} | {") + condition() + "}"
	round := anyOf[int64](r, 1, 1e9, 60e9, 3600e9)
	start := firstHour.Start() + r.Int63n(3*3600e9)/round*round - 3600e9
	end := start + 3600e9 + r.Int63n(7*3600e9)/round*round
	if r.Intn(6) == 0 {
		tag := anyOf(r, "name", "resource.service.name")
		return &query.Request{TagValues: &tags.ValuesRequest{Tag: tag, Query: anyOf(r, filter, ""), Start: start, End: end}}
	}
	text := filter + " | " + anyOf(r, "rate()", "count_over_time()", "quantile_over_time(duration, .1, .5, 1)",
		"histogram_over_time(duration)", anyOf(r, "min", "max", "sum", "avg")+"_over_time(duration)")
	text += anyOf(r, "", "", " by (resource.service.name)", " by (name, status)", " by (kind)")
	if r.Intn(8) == 0 {
		text = "(" + text + ") / ({ } | rate())"
	}
	return &query.Request{Metrics: &metrics.Request{
		Query: text + anyOf(r, "", " with (sample=true)", " with (extrapolate=true)"), Start: start, End: end,
		Step: 1e9 * anyOf[int64](r, 30, 60, 420, 600, 1350, 1800, 3600, 5400), Instant: r.Intn(4) == 0, Exemplars: r.Intn(9),
	}}
}

// disturbed returns the bucket and the sources of a job after something has happened that summaries do not know.
func (b *summarizedBucket) disturbed(r *rand.Rand) (c *summarizedBucket, job query.Job, open []columnar.Source) {
	c = new(*b)
	c.summaries = maps.Clone(b.summaries)
	job.Blocks, job.Summaries = slices.Sorted(maps.Keys(b.blocks)), slices.Sorted(maps.Keys(b.summaries))
	name, i := anyOf(r, job.Summaries...), r.Intn(len(job.Blocks))
	switch stored, _ := b.summaries[name].(recallingBytes); r.Intn(9) {
	case 0:
		open = append(open, b.late)
	case 1:
		c.deleted = []trace.ID{{byte(r.Intn(250) * 7), 15: 1}}
	case 2, 3:
		job.Blocks = slices.Delete(job.Blocks, i, i+1)
	case 4:
		c.summaries[name] = anyOf[hourly.Object](r, nil, stored.Bytes[:r.Intn(len(stored.Bytes))])
	case 5:
		damaged := slices.Clone(stored.Bytes)
		for k := r.Intn(len(damaged)); k < len(damaged); k += 50 {
			damaged[k]++
		}
		c.summaries[name] = damaged
	}
	return c, job, open
}

// run returns the labels of a result as text, and its values. It checks that each exemplar is a span.
func (b *summarizedBucket) run(t *testing.T, job query.Job, open []columnar.Source) (text string, values []float64) {
	q := executor.NewQuery(&job.Request, b, open)
	q.Open(t.Context(), job.RecentBlocks, dedup.UseRecentBlock)
	q.OpenSummarized(t.Context(), job.Blocks, job.Summaries, 2)
	res, err := q.Run(t.Context(), 1)
	if err != nil || len(res.Gaps()) > 0 {
		t.Fatalf("%+v: got %v and %+v, want a complete result", job.Metrics, err, res)
	}
	if job.Metrics == nil {
		return fmt.Sprint(res.TagValues.Values), nil
	}
	plan, _ := metrics.Prepare(*job.Metrics) // the run has succeeded
	for _, s := range querytest.Series(t, plan, res.Metrics) {
		text, values = text+fmt.Sprintln(s.Labels), append(values, s.Values...)
		for _, e := range s.Exemplars {
			if !slices.Contains(b.starts[e.Trace], e.Time) || slices.Contains(b.deleted, e.Trace) {
				t.Fatalf("%+v: got the exemplar %+v, want a span that is not deleted", job.Metrics, e)
			}
		}
	}
	return text, values
}

func testSummariesChangeNoResult(t *testing.T) {
	// Sums of fractions depend on their order, also between two scans.
	same := func(a, b float64) bool { return math.Abs(a-b) <= 1e-13*a || (math.IsNaN(a) && math.IsNaN(b)) }
	served := 0
	for seed := range testsize.Of(int64(20)) {
		r := rand.New(rand.NewSource(seed))
		whole := newSummarizedBucket(t, r, seed)
		var req *query.Request
		for n := range 120 {
			if next := randomSummaryRequest(r); n%2 == 0 || req.Metrics == nil || next.Metrics == nil {
				req = next
			} else { // a refresh, which finds results of the last range
				req.Metrics.Start, req.Metrics.End = next.Metrics.Start, next.Metrics.End
			}
			b, job, open := whole.disturbed(r)
			job.Request = *req
			if req.Metrics != nil && !query.NeedsWholeTraces(req.Metrics.Query) {
				job.Request = *req.WithTokens(nil, []ring.TokenRange{})
				job.RecentBlocks = slices.DeleteFunc(slices.Sorted(maps.Keys(b.blocks)), func(id string) bool {
					return n%4 > 1 || slices.Contains(job.Blocks, id) // a block that is left out may be with another job
				})
			}
			job.Deletions = "1"
			gotText, got := b.run(t, job, open)
			served += int(min(b.summarized, 1))
			job.Summaries = nil
			if wantText, want := b.run(t, job, open); gotText != wantText || !slices.EqualFunc(got, want, same) {
				t.Fatalf("seed %d, request %d, %+v %+v: got\n%s%v\nwant\n%s%v",
					seed, n, req.Metrics, req.TagValues, gotText, got, wantText, want)
			}
		}
	}
	if want := testsize.Of(900); served < want {
		t.Errorf("got %d queries that summaries have served, want at least %d", served, want)
	}
}
