package backendworker

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/executor"
	querymetrics "github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/query/tags"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/engine/internal/storage/recent"
	"github.com/ringctl/ringctl/engine/internal/storage/tracemarks"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// markedBucket is a bucket of the tenant "t" with a clock, a reader that outlives workers, and a frontend's list of marks.
type markedBucket struct {
	t        *testing.T
	b        *catalogtest.Bucket
	now      time.Time
	rules    compactor.Config
	reader   *catalog.Catalog
	frontend *tracemarks.Store
	querier  *tracemarks.Store // never polls
}

func newMarkedBucket(t *testing.T, rules compactor.Config) *markedBucket {
	m := &markedBucket{t: t, now: time.Unix(0, querytest.Epoch).Add(2 * time.Hour), rules: rules}
	m.b = &catalogtest.Bucket{Now: func() time.Time { return m.now }}
	m.frontend, m.querier = tracemarks.NewStore(m.b, quiet), tracemarks.NewStore(m.b, quiet)
	var err error
	m.reader, err = catalog.Open(m.b, catalog.Config{Now: m.b.Now}, quiet, nil)
	m.must(err)
	return m
}

func (m *markedBucket) must(err error) {
	m.t.Helper()
	if err != nil {
		m.t.Fatal(err)
	}
}

// Open reads the bucket itself, so that a block that is gone cannot be opened.
func (m *markedBucket) Open(ctx context.Context, tenantID, id string) (columnar.Source, error) {
	return block.Open(ctx, m.b, tenantID, id, block.OpenOptions{})
}

func (m *markedBucket) Deleted(ctx context.Context, tenantID, version string) (func(string) []trace.ID, error) {
	marks, err := m.querier.AtLeast(ctx, tenantID, version)
	if err != nil {
		return nil, err
	}
	return marks.DeletedIn, nil
}

func (m *markedBucket) worker() *Worker {
	cfg := Config{Dir: m.t.TempDir(), Now: m.b.Now, Compaction: m.rules, Marks: tracemarks.NewStore(m.b, quiet), Open: m.Open}
	w, err := New(cfg, m.b, ownsAll{}, quiet, nil)
	m.must(err)
	return w
}

// cycle advances the clock and lets a worker do everything once.
func (m *markedBucket) cycle(w *Worker, d time.Duration) error {
	m.now = m.now.Add(d)
	ctx := m.t.Context()
	err := errors.Join(w.cfg.Marks.Refresh(ctx, ""), w.Maintain(ctx), w.ApplyMarks(ctx))
	w.MergeOne(ctx)
	return err
}

func (m *markedBucket) marks() *tracemarks.Marks {
	marks, err := m.frontend.Current(m.t.Context(), "t")
	m.must(err)
	return marks
}

// run evaluates a request on the visible blocks and on further sources.
func (m *markedBucket) run(req query.Request, sources ...columnar.Source) *query.Response {
	m.t.Helper()
	ctx := m.t.Context()
	req.Tenant, req.Deletions = "t", m.marks().Version()
	for _, meta := range m.reader.Blocks("t") {
		b, err := m.reader.OpenSource(ctx, "t", meta.ID)
		m.must(err)
		sources = append(sources, b)
	}
	r, err := executor.NewQuery(&req, querytest.DeletingBlocks{Blocks: m.Open, List: m.Deleted}, sources).Run(ctx, 2)
	if err != nil || len(r.Gaps()) > 0 {
		m.t.Fatalf("got %+v, %v; want a complete response", r, err)
	}
	return r
}

// stored returns the blocks in the bucket, also those that queries do not read.
func (m *markedBucket) stored() []*block.Meta {
	held, err := catalog.NewScanner(m.b).Scan(m.t.Context(), "t")
	m.must(err)
	if held["t"] == nil {
		return nil
	}
	return held["t"].Metas()
}

// withSecret returns a generated trace with one more span, whose resource, key and value no other trace has.
func withSecret(t *testing.T, otlp []byte) (id trace.ID, _ []byte) {
	var spans spanList
	if err := trace.Walk(otlp, &spans); err != nil {
		t.Fatal(err)
	}
	first := spans[0]
	secret := []byte("secret" + first.TraceID.String())
	attrs := []trace.Attr{{Key: secret, Value: trace.IntValue(1)}, {Key: []byte("b"), Value: trace.StringValue(secret)}}
	start := first.Start + 1e7 // not that of another root
	var b trace.Builder
	b.SetResource(&trace.Group{Raw: trace.AppendResource(nil, &trace.Resource{Attrs: attrs})})
	b.SetScope(&trace.Group{})
	b.AddSpan(&trace.Span{TraceID: first.TraceID, SpanID: trace.SpanID{7: 99}, Name: secret, Start: start, End: start + 1, Attrs: attrs})
	return first.TraceID, b.Append(slices.Clone(otlp))
}

type spanList []trace.Span

func (l *spanList) Resource(*trace.Group) error { return nil }
func (l *spanList) Scope(*trace.Group) error    { return nil }

func (l *spanList) Span(raw []byte) error {
	*l = append(*l, trace.Span{})
	return trace.DecodeSpan(raw, &(*l)[len(*l)-1])
}

// checkResults compares every kind of query with the reference on the traces that are left.
func (m *markedBucket) checkResults(r *rand.Rand, left map[trace.ID][]byte, deleted []trace.ID, head columnar.Source) {
	m.t.Helper()
	m.must(m.reader.Refresh(m.t.Context()))
	reference, err := querytest.NewReference(slices.Collect(maps.Values(left)))
	m.must(err)
	same := func(what string, got, want []string, err error) {
		m.t.Helper()
		slices.Sort(got)
		if slices.Sort(want); err == nil && !slices.Equal(got, want) {
			m.t.Fatalf("%s:\ngot  %q\nwant %q", what, got, want)
		}
	}
	for _, text := range []string{"{}", `{ .b != nil }`, querytest.RandomQuery(r)} {
		q, err := traceql.Parse(text)
		if _, refused := search.Prepare(search.Request{Query: text}); err != nil || refused != nil {
			continue
		}
		lines, err := reference.Search(q)
		var got, want []string
		for line := range strings.Lines(lines) {
			want = append(want, line[:strings.IndexAny(line, " :")])
		}
		for _, found := range m.run(query.Request{Search: &search.Request{Query: text, Limit: 1000}}, head).Search.Traces {
			got = append(got, strings.TrimLeft(found.ID.String(), "0"))
		}
		same(text, got, slices.Compact(want), err)
	}
	for _, filter := range []string{"", `{ .b != nil }`} {
		for _, tag := range []string{"name", "span.b", "resource.b"} {
			var got, want []string
			for id := range left {
				want = append(want, "secret"+id.String())
			}
			for _, v := range m.run(query.Request{TagValues: &tags.ValuesRequest{Tag: tag, Query: filter}}, head).TagValues.Values {
				if strings.HasPrefix(v.Str, "secret") {
					got = append(got, v.Str)
				}
			}
			same("values of "+tag+" "+filter, got, want, nil)
		}
	}
	keys := fmt.Sprint(m.run(query.Request{Tags: &tags.Request{}}, head).Tags)
	if got, want := strings.Count(keys, "secret"), 2*len(left); got != want {
		m.t.Fatalf("got %d secret keys, want %d: %s", got, want, keys)
	}
	count := querymetrics.Request{Query: `{ name =~ "secret.*" } | count_over_time()`, Start: querytest.Epoch - 1, End: m.now.UnixNano(), Instant: true}
	total := 0.0
	for _, series := range m.run(query.Request{Metrics: &count}, head).Metrics.Functions[0].Series {
		total += series.Counts[0]
	}
	if int(total) != len(left) {
		m.t.Fatalf("counted %v traces, want %d", total, len(left))
	}
	for _, id := range deleted {
		if got := m.run(query.Request{TraceID: &id}, head).Trace; len(got) > 0 {
			m.t.Fatalf("got %d bytes of the deleted trace %s, want none", len(got), id)
		}
	}
}

// Deleted traces leave every result at once and the bucket later, and no other span is lost. Meanwhile blocks are merged,
// a replica returns with old spans, and workers die at any operation.
func TestDeletionsAgainstReference(t *testing.T) {
	for seed := range testsize.Of(int64(6)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			r, m := rand.New(rand.NewSource(seed)), newMarkedBucket(t, compactor.Config{MaxInputs: 3})
			left, sent := map[trace.ID][]byte{}, map[trace.ID][]byte{}
			var ids, deleted []trace.ID
			var parts [6][]byte // the last one is recent data
			for _, generated := range querytest.Random(seed, 30) {
				id, otlp := withSecret(t, generated)
				left[id], sent[id], ids = otlp, otlp, append(ids, id)
				for _, at := range r.Perm(len(parts))[:1+r.Intn(2)] {
					parts[at] = append(parts[at], otlp...)
				}
			}
			head, err := recent.NewSource("recent spans", parts[5])
			m.must(err)
			for _, otlp := range parts[:5] {
				catalogtest.UploadOTLP(t, m.b, "t", m.now, otlp)
			}
			m.checkResults(r, left, nil, head) // fills the caches of the blocks
			w := m.worker()
			for step := range 14 {
				if step%4 == 0 {
					batch := ids[len(deleted):][:1+r.Intn(3)]
					_, err := m.frontend.Delete(t.Context(), "t", batch, tracemarks.Origin{Time: m.now})
					m.must(err)
					deleted = append(deleted, batch...)
					maps.DeleteFunc(left, func(id trace.ID, _ []byte) bool { return slices.Contains(batch, id) })
				}
				if step%5 == 3 { // a block with only a deleted trace
					catalogtest.UploadOTLP(t, m.b, "t", m.now, sent[deleted[r.Intn(len(deleted))]])
				}
				var operations atomic.Int64
				last := 1 + r.Int63n(150)
				m.b.Before = func(string, string) error {
					if operations.Add(1) > last {
						return errors.New("the worker is dead")
					}
					return nil
				}
				if err := m.cycle(w, 20*time.Minute); operations.Load() > last {
					w = m.worker()
				} else {
					m.must(err)
				}
				m.b.Before = nil
				m.checkResults(r, left, deleted, head)
			}
			for range 12 {
				m.must(m.cycle(w, 3*time.Hour)) // an interrupted upload stays for a day
			}
			m.checkResults(r, left, deleted, head)
			m.checkRemoved(deleted)
		})
	}
}

func (m *markedBucket) checkRemoved(deleted []trace.ID) {
	m.t.Helper()
	if p := m.marks().Progress; p.Pending != 0 || len(p.Clean) != len(m.stored()) {
		m.t.Errorf("got the progress %+v, want all %d blocks clean", p, len(m.stored()))
	}
	for _, meta := range m.stored() {
		b, err := block.Open(m.t.Context(), m.b, "t", meta.ID, block.OpenOptions{})
		m.must(err)
		summary, err := bucket.ReadAll(m.t.Context(), m.b, block.Path("t", meta.ID)+block.MetaName, block.MaxMeta)
		m.must(err)
		for _, segment := range b.Segments() {
			resources, err := segment.Table(m.t.Context(), columnar.ScopeResource)
			m.must(err)
			for i := range resources.Len() {
				summary = append(summary, resources.Entry(i).Raw...)
			}
		}
		for _, id := range deleted {
			if otlp, err := b.Find(m.t.Context(), id); err != nil || len(otlp) > 0 || bytes.Contains(summary, []byte("secret"+id.String())) {
				m.t.Errorf("block %s: got spans, resources or keys of the deleted trace %s (%v), want none", meta.ID, id, err)
			}
		}
	}
}

func (m *markedBucket) pinnedSpans(id trace.ID) int {
	m.marks()
	otlp, err := m.frontend.PinnedSpans(m.t.Context(), "t", id)
	m.must(err)
	var spans spanList
	m.must(trace.Walk(otlp, &spans))
	return len(spans)
}

// A pin keeps a trace and its late spans beyond the retention, until the trace is deleted. Then nothing stays.
func TestPinOutlivesRetention(t *testing.T) {
	m := newMarkedBucket(t, compactor.Config{Retention: 5 * time.Hour})
	id, w := catalogtest.TraceID(1), m.worker()
	start := m.now
	catalogtest.UploadBlock(t, m.b, "t", start, m.now, []catalogtest.Span{{Trace: 1, Number: 1}, {Trace: 2, Number: 2}})
	m.must(m.reader.Refresh(t.Context()))
	m.must(m.frontend.Pin(t.Context(), "t", id, m.run(query.Request{TraceID: &id}).Trace, tracemarks.Origin{Time: m.now}))
	m.must(m.cycle(w, time.Minute))
	catalogtest.UploadBlock(t, m.b, "t", start, m.now, []catalogtest.Span{{Trace: 1, Number: 3}})
	for range 10 {
		m.must(m.cycle(w, time.Hour))
	}
	if blocks, spans := len(m.stored()), m.pinnedSpans(id); blocks != 0 || spans != 2 {
		t.Fatalf("after the retention: got %d blocks and %d pinned spans, want 0 and 2", blocks, spans)
	}
	_, err := m.frontend.Delete(t.Context(), "t", []trace.ID{id}, tracemarks.Origin{Time: m.now})
	m.must(err)
	if spans := m.pinnedSpans(id); spans != 0 {
		t.Errorf("after the deletion: got %d pinned spans, want 0", spans)
	}
	for range 5 {
		m.must(m.cycle(w, 12*time.Hour))
	}
	if names := m.b.Names(); len(names) > 0 {
		t.Errorf("after the deletion has expired: got the objects %v, want none", names)
	}
}

// With a size limit, the bucket stays near it while blocks arrive and are merged, and the newest spans stay.
func TestSizeLimitRemovesOldestBlocks(t *testing.T) {
	testsize.OnlyLong(t)
	m := newMarkedBucket(t, compactor.Config{})
	upload := func(n int) int64 {
		return catalogtest.UploadBlock(t, m.b, "t", m.now, m.now, []catalogtest.Span{{Trace: n, Number: n}}).Bytes()
	}
	m.rules.MaxStored = 25 * upload(1)
	w, traces := m.worker(), []int{1}
	for n := 2; n <= 90; n++ {
		traces = append(traces, n)
		upload(n)
		m.must(m.cycle(w, 30*time.Minute))
		m.must(m.reader.Refresh(t.Context()))
		size := int64(0)
		for _, meta := range m.stored() {
			size += meta.Bytes()
		}
		if size > m.rules.MaxStored*5/4 {
			t.Fatalf("after %d blocks: got %d bytes, want at most a quarter more than %d", n, size, m.rules.MaxStored)
		}
	}
	got, err := catalogtest.Read(t.Context(), m.reader, "t", m.reader.Blocks("t"), traces)
	m.must(err)
	if len(got) < 20 || len(got) > 60 || !slices.Equal(got, traces[len(traces)-len(got):]) {
		t.Errorf("got the spans %v, want the newest 20 to 60", got)
	}
}
