package recent

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"math/rand"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/query/tags"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// bare is a source or a segment that offers no shortcut: no cached result, no summary of traces, no bounds, no
// dictionary and no filter by which to skip rows. Queries on it choose no traces in advance, and join all shared ones.
type bare struct {
	columnar.Segment
	info     columnar.Info
	segments []columnar.Segment
}

func withoutShortcuts(source columnar.Source) columnar.Source {
	out := new(bare)
	for _, s := range source.Segments() {
		info := columnar.Info{Rows: s.Info().Rows, Start: 1, End: math.MaxInt64, Fields: s.Info().Fields}
		info.MaxID = trace.ID(bytes.Repeat([]byte{0xff}, len(trace.ID{})))
		out.segments = append(out.segments, &bare{Segment: s, info: info})
	}
	return out
}

func (*bare) NoShortcuts()                   {}
func (*bare) Name() string                   { return "bare" }
func (b *bare) Segments() []columnar.Segment { return b.segments }
func (b *bare) Info() *columnar.Info         { return &b.info }

func (b *bare) Traces(ctx context.Context) (*columnar.Traces, error) {
	t, err := b.Segment.Traces(ctx)
	if err != nil {
		return nil, err
	}
	return &columnar.Traces{IDs: t.IDs, Offsets: t.Offsets, Perm: t.Perm}, nil
}

func (b *bare) Columns(dst []columnar.Column, scope columnar.Scope, key string) []columnar.Column {
	derived := []string{
		columnar.KeyService, columnar.KeyContent, columnar.KeyNestedLeft, columnar.KeyNestedRight, columnar.KeyNestedParent,
	}
	if scope == columnar.ScopeTrace || (scope == columnar.ScopeIntrinsic && slices.Contains(derived, key)) {
		return dst
	}
	for _, c := range b.Segment.Columns(nil, scope, key) {
		dst = append(dst, bareColumn{c})
	}
	return dst
}

type bareColumn struct{ columnar.Column }

func (bareColumn) Stats() columnar.ColumnStats                  { return columnar.ColumnStats{} }
func (bareColumn) Dict(context.Context) (*columnar.Dict, error) { return nil, nil }

// scatteredSources returns heads, blocks and a merged block that share spans, and the same without shortcuts.
func scatteredSources(t *testing.T, seed int64) (with, without []columnar.Source) {
	t.Helper()
	r, dir := rand.New(rand.NewSource(seed)), t.TempDir()
	heads := []*head{newHead(), newHead(), newHead(), newHead(), newHead()}
	heads[0].spare = 1 // most of its attributes are in the overflow list
	for _, otlp := range querytest.Random(seed, 80) {
		for range 1 + r.Intn(2) {
			if _, _, err := heads[r.Intn(len(heads))].add(otlp, 1); err != nil {
				t.Fatal(err)
			}
		}
	}
	var blocks []*block.Block
	for _, h := range heads[:4] {
		blocks = append(blocks, sealed(t, dir, h.snapshot(), block.WriterOptions{GroupRows: 40, Blooms: true}))
	}
	for _, b := range []*block.Block{blocks[0], blocks[1], mergeAll(t, dir, blocks[2:], 300)} {
		again, err := block.Open(t.Context(), folder{dir: dir}, "t", b.Meta().ID, block.OpenOptions{Cache: block.NewCache(0)})
		if err != nil {
			t.Fatal(err)
		}
		with, without = append(with, b), append(without, withoutShortcuts(again))
	}
	last := heads[4].snapshot()
	growing := one{newSegment(last, 1, heads[4].summarize(last))}
	return append(with, growing), append(without, withoutShortcuts(growing))
}

// randomRequest returns a request as a function that prints its result, or nil if the request is invalid.
func randomRequest(t *testing.T, r *rand.Rand) (name string, run func([]columnar.Source) (any, []string, error)) {
	filter := "{ " + querytest.RandomFilter(r, 1) + " }"
	switch r.Intn(6) {
	case 0, 1:
		req := search.Request{Query: querytest.RandomQuery(r), Limit: 1000}
		if hint := []string{"", `order="newest"`, `order="oldest"`, `order="slowest"`}[r.Intn(4)]; hint != "" {
			req.Query += " with (" + hint + ")"
			req.Limit = 1 + r.Intn(10) // without an order, any traces within the limit would do
		}
		return fmt.Sprintf("%+v", req), func(in []columnar.Source) (any, []string, error) {
			res, err := querytest.RunSearch(t.Context(), in, req)
			if err != nil {
				return nil, nil, err
			}
			return res.Traces, gap.Texts(res.Partial), nil
		}
	case 2:
		req := tags.ValuesRequest{Tag: []string{"name", "rootName", ".a", "resource.service.name"}[r.Intn(4)], Query: filter}
		return fmt.Sprintf("%+v", req), func(in []columnar.Source) (any, []string, error) {
			res, err := tags.Values(t.Context(), in, req)
			if err != nil {
				return nil, nil, err
			}
			return res.Values, gap.Texts(res.Partial), nil
		}
	}
	req := metrics.Request{Query: querytest.RandomMetrics(r), Start: querytest.Epoch - 60e9, Step: 60e9}
	req.End = querytest.Epoch + (2+r.Int63n(3))*3600e9
	if r.Intn(2) == 0 { // as the panels about root spans, which repeat
		req.Query = "{ nestedSetParent < 0 } | " + []string{
			"rate()", "rate() by (rootName, rootServiceName)", "max_over_time(traceDuration)", "compare(" + filter + ")",
		}[r.Intn(4)]
	}
	plan, err := metrics.Prepare(req)
	if err != nil || strings.Contains(req.Query, "sum_") || strings.Contains(req.Query, "avg_") { // order matters
		return "", nil
	}
	return req.Query, func(in []columnar.Source) (any, []string, error) {
		res, err := querytest.RunMetrics(t.Context(), in, req)
		if err != nil {
			return nil, nil, err
		}
		return querytest.Series(t, plan, res), gap.Texts(res.Partial), nil
	}
}

func TestShortcutsChangeNoResult(t *testing.T) {
	testsize.NotShort(t)
	t.Run("summaries", testSummariesChangeNoResult)
	t.Run("segments", testSegmentsChangeNoResult)
}

// Each span lies in the segment of its time, so most segments of a trace are outside the range of the search.
func TestTracesOfSeveralDaysInMemoryBlocksAndMergedBlocks(t *testing.T) {
	const hour = int64(time.Hour)
	found := 0
	for seed := range 1 + testsize.Of(int64(10)) {
		r, dir := rand.New(rand.NewSource(seed)), t.TempDir()
		start := querytest.Epoch - 9*hour
		traces, err := querytest.OverDays(querytest.Random(seed, 20), seed, start, start+hour)
		if err != nil {
			t.Fatal(err)
		}
		all := newHead()
		byTime := &spansByTime{}
		for _, otlp := range traces {
			if _, _, err := all.add(otlp, 1); errors.Join(err, trace.Walk(otlp, byTime)) != nil {
				t.Fatal("the spans cannot be read")
			}
		}
		cols := all.snapshot()
		memory := []columnar.Source{one{newSegment(cols, 1, all.summarize(cols))}}
		var blocks []*block.Block
		var apart []columnar.Source
		for _, period := range slices.Sorted(maps.Keys(byTime.periods)) {
			h := newHead()
			if _, _, err := h.add(byTime.periods[period].Append(nil), 1); err != nil {
				t.Fatal(err)
			}
			b := sealed(t, dir, h.snapshot(), block.WriterOptions{GroupRows: 40})
			blocks = append(blocks, b)
			apart = append(apart, b)
		}
		merged := []columnar.Source{mergeAll(t, dir, blocks, 300)}
		for range 20 {
			req := search.Request{Query: querytest.RandomQuery(r), Start: start, End: start + hour, Limit: 100}
			want, invalid := querytest.RunSearch(t.Context(), memory, req)
			if invalid != nil {
				continue
			}
			found += len(want.Traces)
			for _, sources := range [][]columnar.Source{apart, merged} {
				got, err := querytest.RunSearch(t.Context(), sources, req)
				if err != nil || summarize(got) != summarize(want) {
					t.Fatalf("seed %d, %s in %d blocks: got %v\n%s\nwant\n%s",
						seed, req.Query, len(sources), err, summarize(got), summarize(want))
				}
			}
		}
	}
	if found == 0 {
		t.Error("no search has found a trace")
	}
}

// summarize describes the spansets, roots, times and services of the traces.
func summarize(r *search.Result) string {
	if r == nil {
		return ""
	}
	text := querytest.Canonical(r)
	for _, t := range r.Traces {
		text += fmt.Sprintln(t.ID, t.RootService, t.RootName, t.Start, t.End, t.Services)
	}
	return text
}

// spansByTime divides spans into periods of three hours.
type spansByTime struct {
	periods         map[uint64]*trace.Builder
	resource, scope trace.Group
}

func (d *spansByTime) Resource(g *trace.Group) error {
	d.resource = *g
	return nil
}

func (d *spansByTime) Scope(g *trace.Group) error {
	d.scope = *g
	return nil
}

func (d *spansByTime) Span(raw []byte) error {
	var s trace.Summary
	if err := trace.ReadSummary(raw, &s); err != nil {
		return err
	}
	if d.periods == nil {
		d.periods = map[uint64]*trace.Builder{}
	}
	period := s.Start / uint64(3*time.Hour)
	b := cmp.Or(d.periods[period], new(trace.Builder))
	d.periods[period] = b
	b.SetResource(&d.resource)
	b.SetScope(&d.scope)
	_, err := b.Add(raw)
	return err
}

func testSegmentsChangeNoResult(t *testing.T) {
	found := 0
	for seed := range testsize.Of(int64(15)) {
		with, without := scatteredSources(t, seed)
		r := rand.New(rand.NewSource(seed))
		for range 60 {
			name, run := randomRequest(t, r)
			if run == nil {
				continue
			}
			n := 3 + r.Intn(2) // with or without the head, which caches nothing
			want, _, invalid := run(without[:n])
			for repeat := 0; repeat < 3 && invalid == nil; repeat++ { // blocks cache some values only on a repeat
				got, partial, err := run(with[:n])
				if err != nil || len(partial) > 0 || fmt.Sprint(got) != fmt.Sprint(want) {
					t.Fatalf("seed %d, repeat %d of %s: got %v %v\n%v\nwant\n%v", seed, repeat, name, err, partial, got, want)
				}
			}
			if invalid == nil && fmt.Sprint(want) != "[]" {
				found++
			}
		}
	}
	if want := testsize.Of(300); found < want {
		t.Errorf("got %d results that are not empty, want at least %d", found, want)
	}
}
