package tempoblock_test

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/block"
	"github.com/ringctl/ringctl/engine/bucket"
	"github.com/ringctl/ringctl/engine/bucket/local"
	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/internal/rangecache"
	"github.com/ringctl/ringctl/engine/query"
	"github.com/ringctl/ringctl/engine/query/executor"
	"github.com/ringctl/ringctl/engine/query/metrics"
	"github.com/ringctl/ringctl/engine/query/querytest"
	"github.com/ringctl/ringctl/engine/query/search"
	"github.com/ringctl/ringctl/engine/query/tags"
	"github.com/ringctl/ringctl/engine/tempoblock"
	"github.com/ringctl/ringctl/engine/tempoblock/tempotest"
	"github.com/ringctl/ringctl/engine/trace"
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
	r, err := executor.Run(ctx, req, sources, 1)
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
			result = fmt.Sprintf("%s\n%v %.6g", result, s.Labels, s.Values)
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
func TestResultsEqualThoseOfConvertedBlocks(t *testing.T) {
	for seed := range int64(6) {
		r := rand.New(rand.NewSource(seed))
		b, all := must(local.Open(t.TempDir())), querytest.Random(seed, 40)
		var metas []*block.Meta
		var want []columnar.Source
		for i := range 1 + r.Intn(2) {
			messages := slices.DeleteFunc(slices.Clone(all), func([]byte) bool { return r.Intn(3) == 0 })
			messages = append(messages, messages[:r.Intn(2)*5]...)
			l := tempotest.Layout{Version: 3 + int(seed%3), GroupTraces: 10 + r.Intn(40), PageBytes: 64 << r.Intn(6),
				PageVersion: 2 - r.Intn(3)/2, Text: "a", Number: []string{"a", "b"}[r.Intn(2)]}
			metas = append(metas, tempotest.UploadOTLP(t, b, l, "t", fmt.Sprint(i), messages))
			want = append(want, converted(t, b, metas[i]))
		}
		ids, cache := traceIDs(t, want), block.NewCache(64<<20)
		for range 80 {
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
