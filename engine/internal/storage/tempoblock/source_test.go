package tempoblock_test

import (
	"context"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"math/rand"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/bucket/rangecache"
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/executor"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/query/tags"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/engine/internal/storage/tempoblock"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/support/clock"
	"github.com/ringctl/ringctl/internal/testing/tempotest"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// store lets a rangecache.Reader read a bucket.
type store struct{ bucket.Bucket }

func (s store) ReadRange(ctx context.Context, name string, off, n int64) ([]byte, error) {
	p := make([]byte, n)
	got, err := s.ReadAt(ctx, name, p, off)
	return p[:got], err
}

func withRanges(b bucket.Bucket) bucket.Bucket {
	return rangecache.New(store{b}, rangecache.Config{MemoryBytes: 64 << 20, AheadBytes: 64 << 20})
}

func converted(t *testing.T, b bucket.Bucket, m *block.Meta) columnar.Source {
	t.Helper()
	dir := t.TempDir()
	meta := must(tempoblock.Convert(t.Context(), b, m.Tenant, m.ID, filepath.Join(dir, m.Tenant, m.ID)))
	return must(block.Open(t.Context(), must(local.Open(dir)), m.Tenant, m.ID, block.OpenOptions{Meta: meta}))
}

func inPlace(t *testing.T, b bucket.Bucket, m *block.Meta, cache *block.Cache, fields bool) *tempoblock.Block {
	t.Helper()
	open := must(tempoblock.OpenBlock(t.Context(), b, m, cache))
	if fields {
		if err := open.ListFields(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	return open
}

// resultOf returns the response to a request as text, without statistics.
func resultOf(ctx context.Context, req *query.Request, sources []columnar.Source) string {
	r, err := executor.NewQuery(req, nil, sources).Run(ctx, 1)
	if err != nil {
		return err.Error()
	}
	var result any
	switch {
	case req.TraceID != nil:
		result = must(tempotest.Describe(r.Trace))
	case r.Search != nil:
		result = fmt.Sprintf("%+v %v", r.Search.Traces, r.Search.Partial)
	case r.Metrics != nil:
		series, err := must(metrics.Prepare(*req.Metrics)).Series(ctx, r.Metrics)
		if err != nil {
			return err.Error()
		}
		result = r.Metrics.Partial
		for _, s := range series.Series {
			result = fmt.Sprintf("%v\n%v %.6g", result, s.Labels, s.Values)
		}
	case r.Tags != nil:
		result = fmt.Sprint(r.Tags.Scopes, r.Tags.Partial)
	default:
		result = fmt.Sprint(r.TagValues.Values, r.TagValues.Partial)
	}
	return strings.ReplaceAll(fmt.Sprint(result, r.Missing), "} {", "}\n{")
}

// randomRequest returns a request of any kind, and whether it needs the fields of segments.
func randomRequest(r *rand.Rand, start int64, ids []trace.ID) (req *query.Request, fields bool) {
	pick := func(list ...string) string { return list[r.Intn(len(list))] }
	filter := pick("", "{ "+querytest.RandomFilter(r, 1)+" }")
	unordered := strings.NewReplacer("sum_over", "max_over", "avg_over", "min_over") // the rounding of sums depends on their order
	m := &metrics.Request{Query: unordered.Replace(querytest.RandomMetrics(r)), Start: start, End: start + 3600e9, Step: 600e9}
	switch r.Intn(12) {
	case 0:
		return &query.Request{TraceID: &ids[r.Intn(len(ids))]}, false
	case 1:
		return &query.Request{Tags: &tags.Request{Query: filter}}, true
	case 2, 3:
		tag := pick(".a", "span.a", "span.b", "span.c", "resource.a", "event.a", "link.a", "instrumentation.a", "name", "status",
			"statusMessage", "event:name", "instrumentation:name", "resource.service.name", "rootName")
		return &query.Request{TagValues: &tags.ValuesRequest{Tag: tag, Query: filter}}, true
	case 4:
		m.Query = "{} | compare({ " + querytest.RandomFilter(r, 1) + " }, 1000)"
		return &query.Request{Metrics: m}, true
	case 5, 6:
		return &query.Request{Metrics: m}, strings.Contains(m.Query, "compare")
	}
	q := querytest.RandomQuery(r) + pick("", "", " | select(span.a, span.b, span.c, event.a, nestedSetLeft)")
	return &query.Request{Search: &search.Request{Query: q, Limit: 1000, SpansPerSet: r.Intn(3)}}, false
}

func traceIDs(t *testing.T, sources []columnar.Source) (ids []trace.ID) {
	for _, source := range sources {
		for _, s := range source.Segments() {
			ids = append(ids, must(s.Traces(t.Context())).IDs...)
		}
	}
	return ids
}

// TestResultsEqualThoseOfConvertedBlocks spreads traces, with copies, over blocks of random layouts.
// repeater copies spans, and lets some of them repeat the key of an attribute with the value of another.
type repeater struct {
	trace.Builder
	r *rand.Rand
}

func (x *repeater) Resource(g *trace.Group) error {
	x.SetResource(g)
	return nil
}

func (x *repeater) Scope(g *trace.Group) error {
	x.SetScope(g)
	return nil
}

func (x *repeater) Span(raw []byte) error {
	var s trace.Span
	err := trace.DecodeSpan(raw, &s)
	if n := len(s.Attrs); n > 0 && x.r.Intn(4) == 0 {
		key := []string{"b", "c"}[x.r.Intn(2)] // not a, to which a layout may give two columns, unlike Tempo
		s.Attrs = append(s.Attrs, trace.Attr{Key: []byte(key), Value: s.Attrs[x.r.Intn(n)].Value})
	}
	x.AddSpan(&s)
	return err
}

func withRepeatedKeys(t *testing.T, r *rand.Rand, messages [][]byte) (changed [][]byte) {
	for _, otlp := range messages {
		x := &repeater{r: r}
		if err := trace.Walk(otlp, x); err != nil {
			t.Fatal(err)
		}
		changed = append(changed, x.Append(nil))
	}
	return changed
}

func TestResultsEqualThoseOfConvertedBlocks(t *testing.T) {
	for seed := range int64(6) {
		r := rand.New(rand.NewSource(seed))
		b := must(local.Open(t.TempDir()))
		all := withRepeatedKeys(t, r, querytest.Random(seed, 40))
		var metas []*block.Meta
		var want []columnar.Source
		for i := range 1 + r.Intn(2) {
			messages := slices.DeleteFunc(slices.Clone(all), func([]byte) bool { return r.Intn(3) == 0 })
			messages = append(messages, messages[:r.Intn(2)*5]...)
			l := tempotest.Layout{Version: 3 + int(seed%3), GroupTraces: 10 + r.Intn(40), PageBytes: 64 << r.Intn(6),
				PageVersion: 2 - r.Intn(3)/2, Text: "a", Number: []string{"a", "b"}[r.Intn(2)]}
			metas = append(metas, tempoblock.UploadOTLP(t, b, l, "t", fmt.Sprint(i), messages))
			want = append(want, converted(t, b, metas[i]))
		}
		ids, cache := traceIDs(t, want), block.NewCache(64<<20)
		for range testsize.Of(80) {
			if r.Intn(4) == 0 {
				cache = block.NewCache([]int64{256 << 10, 64 << 20}[r.Intn(2)])
			}
			req, fields := randomRequest(r, querytest.Epoch, ids)
			var got []columnar.Source
			reads := []bucket.Bucket{b, withRanges(b)}[r.Intn(2)]
			for _, m := range metas {
				got = append(got, inPlace(t, reads, m, cache, fields))
			}
			for _, run := range []string{"first", "second"} {
				if got, want := resultOf(t.Context(), req, got), resultOf(t.Context(), req, want); got != want {
					t.Fatalf("seed %d, %s run of %s: got\n%s", seed, run, must(json.Marshal(req)), difference(got, want))
				}
			}
		}
	}
}

// bytesRead returns what a first search reads of a block.
func bytesRead(t *testing.T, b bucket.Bucket, m *block.Meta, q string) int64 {
	var meter columnar.Meter
	open := inPlace(t, b, m, block.NewCache(64<<20), false)
	must(executor.NewQuery(&query.Request{Search: &search.Request{Query: q}}, nil,
		[]columnar.Source{open}).Run(columnar.WithMeter(t.Context(), &meter), 1))
	n, _ := meter.Total()
	return n
}

func TestSearchReadsOnlyItsColumns(t *testing.T) {
	b := must(local.Open(t.TempDir()))
	l := tempotest.Layout{Version: 4, GroupTraces: 500, PageBytes: 1 << 16, PageVersion: 2, Text: "a", Number: "b"}
	m := tempoblock.UploadOTLP(t, b, l, "t", "b", querytest.Random(1, 500))
	for q, percent := range map[string]int64{
		`{ span.absent = 1 }`: 1, `{ span.c = "absent" }`: 1, `{ span.c =~ "absent.*" }`: 30, `{ name = "absent" }`: 1, `{ duration > 1h }`: 0,
	} {
		if got, most := bytesRead(t, b, m, q), m.DataBytes*percent/100; got > most {
			t.Errorf("%s read %d of %d bytes, want at most %d", q, got, m.DataBytes, most)
		}
	}
}

// Searches show services, and resources are the widest part of Tempo's blocks.
func TestServicesAreReadWithoutResources(t *testing.T) {
	text := func(s string) trace.Value { return trace.StringValue([]byte(s)) }
	service := func(v trace.Value) trace.Attr { return trace.Attr{Key: []byte("service.name"), Value: v} }
	for name, last := range map[string][]trace.Attr{"text": nil, "number": {service(trace.IntValue(7))}} {
		r := rand.New(rand.NewSource(1))
		var messages [][]byte
		for i := range byte(30) {
			noise := make([]byte, 4000)
			r.Read(noise)
			attrs := []trace.Attr{service(text([]string{"cart", "db"}[i%2])), {Key: []byte("noise"), Value: text(fmt.Sprintf("%x", noise))}}
			if i%3 == 0 {
				attrs = append(attrs[1:], last...)
			}
			var m trace.Builder
			m.SetResource(&trace.Group{Raw: trace.AppendResource(nil, &trace.Resource{Attrs: attrs})})
			m.SetScope(&trace.Group{})
			m.AddSpan(&trace.Span{TraceID: trace.ID{i + 1}, SpanID: trace.SpanID{1}, Start: uint64(querytest.Epoch), End: uint64(querytest.Epoch)})
			messages = append(messages, m.Append(nil))
		}
		b := must(local.Open(t.TempDir()))
		m := tempoblock.UploadOTLP(t, b, tempotest.Layout{Version: 4, GroupTraces: 20, PageBytes: 1 << 16, PageVersion: 2},
			"t", "b", messages)
		for _, req := range []*query.Request{
			{Search: &search.Request{Query: `{ resource.service.name = 7 || .service.name = "db" }`, Limit: 100}},
			{Search: &search.Request{Query: `{ resource.service.name != nil && resource.noise != "" }`, Limit: 100}},
			{TagValues: &tags.ValuesRequest{Tag: "resource.service.name"}},
			{Metrics: &metrics.Request{Query: `{} | rate() by (.service.name)`, Start: querytest.Epoch - 60e9, End: querytest.Epoch + 60e9, Step: 60e9}},
		} {
			got := resultOf(t.Context(), req, []columnar.Source{inPlace(t, b, m, block.NewCache(64<<20), false)})
			if want := resultOf(t.Context(), req, []columnar.Source{converted(t, b, m)}); got != want || !strings.Contains(got, "db") && !strings.Contains(got, "[100 98]") {
				t.Errorf("%s, %s: got\n%s\nwant results with db, and\n%s", name, must(json.Marshal(req)), got, want)
			}
		}
		if got := bytesRead(t, b, m, `{ resource.service.name = "cart" }`); last == nil && got > m.DataBytes/20 {
			t.Errorf("a search by service read %d of %d bytes, want at most a twentieth", got, m.DataBytes)
		}
	}
}

// slowStore takes one second for each read.
type slowStore struct{ store }

func (s slowStore) ReadRange(ctx context.Context, name string, off, n int64) ([]byte, error) {
	if err := clock.Sleep(ctx, time.Second); err != nil { // a query may end before what it has read ahead arrives
		return nil, err
	}
	return s.store.ReadRange(ctx, name, off, n)
}

func TestRoundTripsDoNotGrowWithRowGroups(t *testing.T) {
	b := new(catalogtest.Bucket)
	l := tempotest.Layout{Version: 5, GroupTraces: 2, PageBytes: 1 << 16, PageVersion: 2, Text: "a", Number: "b"}
	m := tempoblock.UploadOTLP(t, b, l, "t", "b", querytest.Random(1, 60))
	rate := metrics.Request{Query: `{ span.c > 0 } | rate() by (resource.service.name)`, Start: querytest.Epoch, End: querytest.Epoch + 3600e9}
	for _, req := range []*query.Request{{Metrics: &rate}, {Tags: &tags.Request{}}, {Search: &search.Request{Query: `{ span.c = "absent" }`}}} {
		synctest.Test(t, func(t *testing.T) {
			ranges := rangecache.New(slowStore{store{b}}, rangecache.Config{MemoryBytes: 64 << 20, AheadBytes: 64 << 20})
			open := inPlace(t, ranges, m, block.NewCache(64<<20), false)
			ranges.Forget("t/b/") // the file is so small that much of it came with the footer
			began := time.Now()
			if req.Tags != nil {
				must(0, open.ListFields(t.Context()))
			}
			must(executor.NewQuery(req, nil, []columnar.Source{open}).Run(t.Context(), 1))
			if got := time.Since(began) / time.Second; got > 5 {
				t.Errorf("%s: %d round trips for 30 row groups, want at most 5", must(json.Marshal(req)), got)
			}
		})
	}
}

// TestDamageIsReported flips single bytes. A result may only change if it says so, or if the byte is in the footer,
// which has no checksum.
func TestDamageIsReported(t *testing.T) {
	good := new(catalogtest.Bucket)
	l := tempotest.Layout{Version: 5, GroupTraces: 10, PageBytes: 1 << 16, PageVersion: 2, Text: "a", Number: "b"}
	m := tempoblock.UploadOTLP(t, good, l, "t", "b", querytest.Random(1, 20))
	req := &query.Request{Search: &search.Request{Query: `{ } | select(.a, .b, event.a)`, Limit: 100}}
	want := resultOf(t.Context(), req, []columnar.Source{inPlace(t, good, m, block.NewCache(1<<20), false)})
	r, reported := rand.New(rand.NewSource(1)), 0
	for range 200 {
		b, at, inFooter := good.Clone(), r.Intn(int(m.DataBytes)), false
		must(0, b.Damage("t/b/"+block.DataName, func(data []byte) []byte {
			inFooter = at >= len(data)-8-int(binary.LittleEndian.Uint32(data[len(data)-8:]))
			data = slices.Clone(data)
			data[at] ^= 1 << r.Intn(8)
			return data
		}))
		open, err := tempoblock.OpenBlock(t.Context(), b, m, block.NewCache(1<<20))
		if err != nil {
			continue
		}
		switch got := resultOf(t.Context(), req, []columnar.Source{open}); {
		case strings.Contains(got, "block b of tenant t is damaged") && open.Damaged():
			reported++
		case got != want && !inFooter:
			t.Fatalf("byte %d: got\n%s", at, difference(got, want))
		}
	}
	if reported == 0 {
		t.Error("no damage was reported")
	}
}

// TestLookupReadsFewPages needs columns above the size at which they are read whole.
func TestLookupReadsFewPages(t *testing.T) {
	r, b := rand.New(rand.NewSource(1)), new(catalogtest.Bucket)
	var messages [][]byte
	for i := range 256 {
		text := make([]byte, 1024)
		r.Read(text)
		var one trace.Builder
		one.SetResource(&trace.Group{})
		one.SetScope(&trace.Group{})
		one.AddSpan(&trace.Span{TraceID: trace.ID{1, byte(i)}, SpanID: trace.SpanID{1}, StatusMessage: hex.AppendEncode(nil, text)})
		messages = append(messages, one.Append(nil))
	}
	m := tempoblock.UploadOTLP(t, b, tempotest.Layout{Version: 4, GroupTraces: 256, PageBytes: 8 << 10, PageVersion: 2},
		"t", "b", messages)
	open := inPlace(t, b, m, block.NewCache(1<<20), false)
	for _, i := range []byte{0, 3, 4, 100, 255} {
		var meter columnar.Meter
		id := trace.ID{1, i}
		source := must(open.OpenTrace(columnar.WithMeter(t.Context(), &meter), id))
		got, want := resultOf(t.Context(), &query.Request{TraceID: &id}, []columnar.Source{source}), must(tempotest.Describe(messages[i]))
		if n, _ := meter.Total(); !strings.HasPrefix(got, want) || n > m.DataBytes/10 {
			t.Errorf("trace %d: read %d of %d bytes, want at most a tenth; got\n%s", i, n, m.DataBytes, difference(got, want))
		}
	}
}
