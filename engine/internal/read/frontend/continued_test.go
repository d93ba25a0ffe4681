package frontend

import (
	"encoding/binary"
	"fmt"
	"math/rand"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/executor"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/query/summary"
	"github.com/ringctl/ringctl/engine/internal/query/tags"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// wholeResult returns the result of a request as text.
func wholeResult(t *testing.T, req *query.Request, r *query.Response) string {
	t.Helper()
	switch {
	case len(r.Gaps()) > 0:
		return strings.Join(gap.Texts(r.Gaps()), "; ")
	case req.Search != nil:
		return foundText(r.Search)
	case req.Metrics != nil:
		return seriesOf(t, *req.Metrics, r.Metrics)
	}
	return strings.Join(valueTexts(r.TagValues), "\n")
}

// compareWithOnePlace checks that a cluster returns what one evaluation of all spans returns. It returns that result.
func compareWithOnePlace(t *testing.T, s *scattered, req query.Request, streaming bool) string {
	t.Helper()
	want, err := executor.NewQuery(&req, nil, s.sources()).Run(t.Context(), 1)
	if err != nil {
		return "" // the query is not supported
	}
	got, err := s.run(t, req, streaming)
	if err != nil {
		t.Fatalf("%s: %v", textOf(&req), err)
	}
	g, w := wholeResult(t, &req, got.Response), wholeResult(t, &req, want)
	if g != w {
		t.Fatalf("%s with %d queriers\ngot\n%s\nwant\n%s", textOf(&req), s.queriers, g, w)
	}
	return w
}

func TestRandomQueriesOnContinuedTraces(t *testing.T) {
	lines := 0
	for seed := range int64(10) {
		r := rand.New(rand.NewSource(seed))
		s := scatterTraces(t, r, querytest.Traces(seed, 40), true)
		s.local, s.cached = seed%5 == 4, seed%3 == 1
		for range testsize.Of(30) {
			req := query.Request{Search: &search.Request{Query: querytest.RandomQuery(r), Limit: 10000}}
			text := querytest.RandomMetrics(r) // sums of floats depend on the order
			if r.Intn(2) == 0 && !strings.Contains(text, "sum_") && !strings.Contains(text, "avg_") {
				req = query.Request{Metrics: &metrics.Request{
					Query: text, Start: querytest.Epoch + 7e9, End: querytest.Epoch + 3400e9, Step: 60e9,
				}}
				if seed%2 == 1 { // the range and its margin must hold the whole traces
					req.Metrics.Start, req.Metrics.Step = querytest.Epoch-int64(querytest.UnusualRange), int64(6*time.Hour)
				}
			}
			lines += strings.Count(compareWithOnePlace(t, s, req, r.Intn(2) == 0), "\n")
		}
	}
	if lines < testsize.Of(1000) {
		t.Errorf("compared only %d lines", lines)
	}
}

// timeline builds a cluster with real blocks, in which each span lies where its end puts it. Spans of the last period
// are in recent data, and each earlier period has a block. A span that ends close to the next period is in both blocks.
type timeline struct {
	period time.Duration
	heads  [replicas]trace.Builder
	blocks map[int]*trace.Builder
}

// add adds a span that started and ended some time ago. The number 1 is the root, and the parent of all other spans.
func (l *timeline) add(traceNumber, number int, name string, started, ended time.Duration) {
	s := trace.Span{TraceID: catalogtest.TraceID(traceNumber), Name: []byte(name)}
	s.Start, s.End = uint64(querytest.Epoch-int64(started)), uint64(querytest.Epoch-int64(ended))
	binary.BigEndian.PutUint64(s.SpanID[:], uint64(number))
	if number > 1 {
		s.ParentID[7] = 1
	}
	if ended < l.period {
		owner := int(trace.Token("", s.TraceID) / (tokensOf(0).Last + 1))
		l.heads[owner].AddSpan(&s)
		l.heads[(owner+1)%replicas].AddSpan(&s)
		return
	}
	for _, n := range slices.Compact([]int{int(ended / l.period), max(1, int((ended-l.period/20)/l.period))}) {
		if l.blocks[n] == nil {
			l.blocks[n] = &trace.Builder{}
		}
		l.blocks[n].AddSpan(&s)
	}
}

func (l *timeline) cluster(t testing.TB, queriers int) *scattered {
	t.Helper()
	s := &scattered{queriers: queriers, stored: map[string]columnar.Source{}}
	store, cache := &catalogtest.Bucket{}, block.NewCache(1<<30)
	for n, spans := range l.blocks {
		m := catalogtest.UploadOTLP(t, store, "t", time.Unix(0, querytest.Epoch), spans.Append(nil))
		b, err := block.Open(t.Context(), store, "t", m.ID, block.OpenOptions{Cache: cache})
		if err != nil {
			t.Fatal(err)
		}
		listed := Block{ID: fmt.Sprint(n), Start: m.Start.UnixNano(), End: m.End.UnixNano(), Bytes: m.DataBytes}
		s.stored[listed.ID], s.list = b, append(s.list, listed)
	}
	slices.SortFunc(s.list, func(a, b Block) int { return int(b.End - a.End) })
	l.fillHeads(t, s)
	return s
}

func (l *timeline) fillHeads(t testing.TB, s *scattered) {
	for k := range l.heads {
		head, err := recent.NewSource("head", l.heads[k].Append(nil))
		if err != nil {
			t.Error(err)
		}
		s.held[k].Store(&head)
	}
}

// longTraces returns messages that have waited in a queue, and jobs whose root ends last, for up to a day.
func longTraces(r *rand.Rand) *timeline {
	l := &timeline{period: recentAge / 2, blocks: map[int]*trace.Builder{}}
	var ages []time.Duration
	for _, minutes := range []int{1, 20, 40, 61, 70, 91, 100, 121, 151, 170, 181, 300, 1440} {
		ages = append(ages, time.Duration(minutes)*time.Minute)
	}
	for n := 1; n <= 25; n++ {
		first := r.Intn(len(ages))
		last := r.Intn(min(first, 3) + 1)
		began, between, ended := ages[first], ages[last+r.Intn(first-last+1)], ages[last]
		switch r.Intn(4) {
		case 0:
			l.add(n, 1, "job", began, ended)
			l.add(n, 2, "step", began, began)
			l.add(n, 3, "step", between, between)
		case 1: // its root is lost
			l.add(n, 2, "step", began, began)
			l.add(n, 3, "step", ended, ended)
		case 2:
			l.add(n, 1, "produce", began, began)
		default:
			l.add(n, 1, "produce", began, began)
			l.add(n, 2, "consume", ended, ended)
		}
	}
	return l
}

func countOverTwoDays(spans string) query.Request {
	end := summary.Hour(querytest.Epoch / int64(time.Hour)).End()
	return query.Request{Metrics: &metrics.Request{
		Query: spans + " | count_over_time() by (name)", Start: end - int64(48*time.Hour), End: end, Step: int64(time.Hour),
	}}
}

func TestLongTracesAreWhole(t *testing.T) {
	requests := []query.Request{
		countOverTwoDays("{ nestedSetParent < 0 }"), countOverTwoDays("{ trace:duration > 1h }"),
		{TagValues: &tags.ValuesRequest{Tag: "trace:id", Query: `{ rootName = "" }`}},
	}
	for _, text := range []string{
		`{ name = "produce" } >> { name = "consume" }`, `{ name = "consume" } !<< { name = "produce" }`,
		`{ rootName = "job" && name = "step" }`, `{ } | count() = 1`, `{ } | count() = 3`,
	} {
		requests = append(requests, query.Request{Search: &search.Request{Query: text, Limit: 100, SpansPerSet: 3}})
	}
	var withSummaries atomic.Int64
	for seed := range int64(2 + testsize.Of(20)) {
		r := rand.New(rand.NewSource(seed))
		s := longTraces(r).cluster(t, 1+r.Intn(3))
		s.cached, s.local = seed%3 == 1, seed%7 == 3
		for h := summary.Hour(querytest.Epoch/int64(time.Hour)) - 48; seed%2 == 0 && h.Start() < querytest.Epoch; h++ {
			s.summaries = append(s.summaries, fmt.Sprintf("%d/summary-1-%x-0-307ff-1-1", h, h))
		}
		s.beforeJob = func(job *query.Job) {
			if !job.Recent && len(job.Summaries) > 0 {
				withSummaries.Add(1)
			}
		}
		for _, req := range requests {
			compareWithOnePlace(t, s, req, r.Intn(2) == 0)
		}
	}
	if withSummaries.Load() == 0 {
		t.Error("got no second round that leaves old blocks to summaries, want some")
	}
}

// waitingMessages returns 30 messages that were produced hours ago. The first one has a consumer.
func waitingMessages() *timeline {
	l := &timeline{period: recentAge / 2, blocks: map[int]*trace.Builder{}}
	for n := 1; n <= 30; n++ {
		l.add(n, 1, "produce", 5*time.Hour, 5*time.Hour)
	}
	l.add(1, 2, "consume", time.Minute, time.Minute)
	return l
}

// Before each job, another consumer arrives. No consumer may ever be seen without its producer.
func TestTracesThatContinueDuringTheQuery(t *testing.T) {
	l := waitingMessages()
	s, consumed := l.cluster(t, 1), 1
	var mu sync.Mutex
	s.beforeJob = func(*query.Job) {
		mu.Lock()
		defer mu.Unlock()
		consumed++
		l.add(consumed, 2, "consume", time.Minute, time.Minute)
		l.fillHeads(t, s)
	}
	req := query.Request{Search: &search.Request{Query: `{ name = "produce" } !>> { name = "consume" }`, Limit: 100}}
	got, err := s.run(t, req, false)
	if err != nil {
		t.Fatal(err)
	}
	if text := wholeResult(t, &req, got.Response); text != "" || consumed < 5 {
		t.Errorf("got %q after %d consumers, want no trace after at least 5", text, consumed)
	}
}

func TestLookupsOfOpenTracesThatGetNoResult(t *testing.T) {
	req := query.Request{Search: &search.Request{Query: `{ name = "produce" } >> { name = "consume" }`, Limit: 100}}
	s := waitingMessages().cluster(t, 1)
	s.beforeJob = func(job *query.Job) {
		if job.Locate != nil {
			job.Blocks = []string{"lost"}
		}
	}
	if got, err := s.run(t, req, false); err != nil || len(got.Missing) == 0 {
		t.Errorf("with a failed lookup: got %v and the error %v, want a partial result", got, err)
	}
}

// ordinaryTraces returns short traces of 10 spans over three hours. Every nth lacks its root; none does with 0.
func ordinaryTraces(traces, nth int) *timeline {
	l := &timeline{period: recentAge / 5, blocks: map[int]*trace.Builder{}}
	for n := 1; n <= traces; n++ {
		age := 3 * time.Hour / time.Duration(traces) * time.Duration(n)
		for number := 1; number <= 10; number++ {
			if number > 1 || nth == 0 || n%nth != 0 {
				l.add(n, number, fmt.Sprint("op ", (n+number*number)%7), age+time.Second/time.Duration(number), age)
			}
		}
	}
	return l
}

func TestShortTracesNeedOneRound(t *testing.T) {
	s := ordinaryTraces(600, 2).cluster(t, 3)
	var rounds atomic.Int64
	s.beforeJob = func(job *query.Job) {
		if job.Recent {
			rounds.Add(1)
		}
	}
	compareWithOnePlace(t, s, countOverTwoDays(`{ name = "op 1" } ~ { name = "op 2" }`), false)
	if got := rounds.Load(); got != 1 {
		t.Errorf("got %d jobs for the replicas, want 1", got)
	}
}

// BenchmarkOpenTraces runs queries in turn with and without the check for open traces, and reports the ratio of their
// times. The cluster has a million spans in three hours, and runs in one process.
func BenchmarkOpenTraces(b *testing.B) {
	for _, nth := range []int{0, 20} {
		s := ordinaryTraces(100_000, nth).cluster(b, 3)
		for name, req := range map[string]query.Request{
			"search":  {Search: &search.Request{Query: `{ name = "op 1" } >> { name = "op 2" }`, Limit: 20}},
			"metrics": countOverTwoDays(`{ name = "op 1" } >> { name = "op 2" }`),
			"roots":   countOverTwoDays(`{ nestedSetParent < 0 }`),
		} {
			b.Run(fmt.Sprintf("rootless=1in%d/%s", nth, name), func(b *testing.B) {
				f := s.frontend()
				timed := func(beforeJob func(*query.Job)) float64 {
					s.beforeJob = beforeJob
					began := time.Now()
					if _, err := (&session{f: f, ctx: b.Context()}).runTenant(req, timeRange{}); err != nil {
						b.Fatal(err)
					}
					return time.Since(began).Seconds()
				}
				var ratios []float64
				for b.Loop() {
					ratios = append(ratios, timed(nil)/timed(func(job *query.Job) { job.Open = nil }))
				}
				slices.Sort(ratios)
				b.ReportMetric(ratios[len(ratios)/2], "median-ratio")
			})
		}
	}
}
